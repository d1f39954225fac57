package io.vantage.openflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.Link;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.fake.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/**
 * Three switches in a ring, through random requests and faults: every switch ends with one master,
 * and with exactly the rules, groups and links that the cluster shows. The second switch knows only
 * one replica. A repetition is a seed.
 */
@Tag("slow")
class LivesTest {
  private static final int REPLICAS = 3;
  private static final int PARTITIONS = 3;
  private static final int PORTS = 3;
  private static final int STEPS = 60;
  private static final int NONE = 0;

  private final Scenario scenario = new Scenario(REPLICAS, PARTITIONS);
  private final List<SimulatedSwitch> switches = new ArrayList<>();
  private Random random;
  private int cutOff = NONE;

  @RepeatedTest(35)
  void shouldServeEverySwitchAfterAnyLife(RepetitionInfo repetition) {
    random = new Random(repetition.getCurrentRepetition());
    start();
    for (int step = 0; step < STEPS; step++) {
      scenario.pass(Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? 3000 : 60)));
      live();
    }
    endAllFaults();
    scenario.pass(Duration.ofSeconds(25));

    switches.forEach(this::check);
    Set<Link> links = new HashSet<>();
    for (int i = 0; i < switches.size(); i++) {
      Link link = new Link(switches.get(i).at(1), next(i).at(2));
      links.addAll(List.of(link, link.reversed()));
    }
    for (int replica = 1; replica <= REPLICAS; replica++) {
      assertThat(scenario.view(replica).topology().links()).hasSameElementsAs(links);
    }
    if (repetition.getCurrentRepetition() % 3 == 0) {
      requireRest();
    }
  }

  /**
   * Whatever has been put right stays so: nothing is committed or written again. After some lives
   * only, since it takes longer than a life.
   */
  private void requireRest() {
    scenario.pass(Duration.ofSeconds(30)); // a switch may still move to a partition nearby
    switches.forEach(SimulatedSwitch::requests);
    long before = commits();
    scenario.pass(Duration.ofMinutes(1));

    assertThat(commits()).as("commits").isEqualTo(before);
    for (SimulatedSwitch sw : switches) {
      assertThat(sw.requests()).as("requests to %s", sw.id()).isSubsetOf("NO_CHANGE");
    }
  }

  private long commits() {
    return scenario.cluster().member(1).partitions().values().stream()
        .mapToLong(PartitionLog::appliedIndex)
        .sum();
  }

  private SimulatedSwitch next(int index) {
    return switches.get((index + 1) % switches.size());
  }

  private void start() {
    scenario.cluster().commitSlowly(Duration.ofMillis(1 + random.nextInt(80)));
    OpenFlowVersion last = random.nextInt(4) == 0 ? OpenFlowVersion.OF_1_0 : OpenFlowVersion.OF_1_3;
    switches.add(scenario.newSwitch(1, OpenFlowVersion.OF_1_3, PORTS));
    switches.add(scenario.newSwitch(2, OpenFlowVersion.OF_1_3, PORTS));
    switches.add(scenario.newSwitch(3, last, PORTS));
    for (int i = 0; i < switches.size(); i++) {
      switches.get(i).wire(1, next(i), 2);
      switches.get(i).installSlowly(Duration.ofMillis(Math.max(0, random.nextInt(60) - 30)));
    }
    scenario.connectToAll(switches.get(0));
    switches.get(1).connect(scenario.replica(anyReplica()));
    scenario.connectToAll(switches.get(2));
    scenario.pass(Duration.ofSeconds(4));
  }

  private int anyReplica() {
    return 1 + random.nextInt(REPLICAS);
  }

  private void live() {
    SimulatedSwitch sw = switches.get(random.nextInt(switches.size()));
    SimulatedSwitch connectedToAll = switches.get(2 * random.nextInt(2));
    PartitionId partition = PartitionId.data(1 + random.nextInt(PARTITIONS));
    PartitionId log = random.nextInt(4) == 0 ? PartitionId.SYSTEM : partition;
    int replica = anyReplica();
    int group = 1 + random.nextInt(2);
    switch (random.nextInt(29)) {
      case 0, 1, 2, 3, 4 -> submit(new NetworkCommand.AddFlows(sw.id(), List.of(anyRule(sw))));
      case 5, 6 -> submit(new NetworkCommand.RemoveFlows(sw.id(), List.of(anyRule(sw).key())));
      case 7, 8 -> {
        if (sw.version() == OpenFlowVersion.OF_1_3) {
          String owner = "owner " + random.nextInt(2);
          submit(
              new NetworkCommand.PutGroup(
                  new Group(sw.id(), group, Group.Type.ALL, List.of(), owner)));
        }
      }
      case 9 -> submit(new NetworkCommand.RemoveGroup(sw.id(), group));
      case 10 -> submit(new NetworkCommand.BeginMove(sw.id(), partition));
      case 11, 12, 13 -> {
        if (replica != cutOff) {
          scenario.cluster().elect(log, replica);
        }
      }
      case 14 -> scenario.cluster().depose(log);
      case 15 -> sw.restart();
      case 16 -> {
        if (connectedToAll.isConnectedTo(scenario.replica(replica))) {
          connectedToAll.disconnect(scenario.replica(replica));
        } else {
          connectedToAll.connect(scenario.replica(replica));
        }
      }
      case 17 -> {
        if (cutOff == NONE) {
          cutOff = replica;
          scenario.cluster().cutOff(replica);
        }
      }
      case 18, 19 -> scenario.cluster().cutOff(replica, log);
      case 20 -> {
        scenario.cluster().heal(replica);
        cutOff = cutOff == replica ? NONE : cutOff;
      }
      case 21 -> scenario.setClock(replica, Duration.ofSeconds(random.nextInt(40) - 20));
      case 22, 23 ->
          sw.flows().values().stream()
              .filter(FlowRule::hasTimeout)
              .findFirst()
              .ifPresent(rule -> sw.expire(rule.key()));
      case 24 -> sw.flows().keySet().stream().findFirst().ifPresent(sw::loseFlow);
      case 25 -> sw.deleteGroup(group);
      case 26 -> sw.deleteAllFlows();
      default -> sw.setPort(1 + random.nextInt(PORTS), random.nextBoolean());
    }
  }

  private void submit(NetworkCommand command) {
    scenario.network(anyReplica()).submit(command);
  }

  private FlowRule anyRule(SimulatedSwitch sw) {
    boolean toGroup = random.nextBoolean() && sw.version() == OpenFlowVersion.OF_1_3;
    int target = 1 + random.nextInt(2);
    return FlowRule.on(sw.id())
        .table(0)
        .priority(100 + random.nextInt(3))
        .match(Field.IN_PORT.is(1 + random.nextInt(2)))
        .actions(toGroup ? new Action.ToGroup(target) : new Action.Output(target))
        .idleTimeoutSeconds(random.nextInt(3) == 0 ? 10 : 0)
        .build();
  }

  private void endAllFaults() {
    for (int replica = 1; replica <= REPLICAS; replica++) {
      scenario.cluster().heal(replica);
      scenario.setClock(replica, Duration.ZERO);
      for (SimulatedSwitch sw : List.of(switches.get(0), switches.get(2))) {
        if (!sw.isConnectedTo(scenario.replica(replica))) {
          sw.connect(scenario.replica(replica));
        }
      }
    }
    for (PartitionId log : scenario.cluster().member(1).partitions().keySet()) {
      scenario.cluster().elect(log, anyReplica());
    }
    for (SimulatedSwitch sw : switches) {
      for (int port = 1; port <= PORTS; port++) {
        sw.setPort(port, true);
      }
    }
  }

  private void check(SimulatedSwitch sw) {
    assertThat(scenario.masters(sw)).as("masters of %s", sw.id()).hasSize(1);
    List<GroupEntry> groups = scenario.view(1).groups(sw.id());
    assertThat(groups).allMatch(entry -> entry.state() == FlowState.ADDED);
    assertThat(groups).extracting(entry -> entry.group().id()).hasSameElementsAs(sw.groups());
    Map<FlowKey, List<Action>> desired = new HashMap<>();
    Map<FlowKey, List<Action>> present = new HashMap<>();
    sw.flows().forEach((key, rule) -> present.put(key, rule.actions()));
    for (FlowEntry entry : scenario.view(1).flows(sw.id())) {
      FlowRule rule = entry.rule();
      if (entry.state() == FlowState.ADDED) {
        desired.put(rule.key(), rule.actions());
      } else {
        assertThat(entry.state()).as("%s", entry).isEqualTo(FlowState.FAILED);
        assertThat(rule.actions())
            .as("%s", entry)
            .noneMatch(a -> a instanceof Action.ToGroup to && sw.groups().contains(to.group()));
        present.remove(rule.key()); // the rule that it was to replace
      }
    }
    assertThat(present).as("rules of %s", sw.id()).isEqualTo(desired);
  }
}
