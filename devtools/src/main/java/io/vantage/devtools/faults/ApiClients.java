package io.vantage.devtools.faults;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Simulates API clients on every replica. Each client increments its own counter in the replicated
 * state, and changes flow rules, groups and meters.
 */
final class ApiClients {
  static final String MAP = "count";

  private static final double MEAN_PAUSE_MILLIS = 30;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /** The number of rules that all clients change. */
  private static final int SHARED_RULES = 40;

  /**
   * A client picks a number to decide what to change. Numbers below this one select the group or
   * the meter of a switch, and higher numbers select a flow rule.
   */
  private static final int RESOURCES = 8;

  /**
   * The number of flow rules that forward to the group of their switch. That group may not exist.
   */
  private static final int USERS_OF_GROUPS = 4;

  /** Pads each value, so that the logs grow and are compacted every few seconds. */
  private static final String PADDING = " " + ".".repeat(1000);

  private final World world;
  private final SwitchRing ring;
  private final InvariantChecker checker;
  private final SplittableRandom random;
  private final Map<StateKey, Long> requested = new HashMap<>();

  /** The number of changes so far of each rule. */
  private final Map<FlowKey, Integer> changes = new HashMap<>();

  /**
   * For each rule that only one client changes, whether it must exist. A rule is listed only if its
   * last change was acknowledged.
   */
  private final Map<FlowKey, Boolean> mustExist = new HashMap<>();

  private int answered;
  private int failed;

  /**
   * The number of changes that were sent after the faults ended, and are not yet acknowledged and
   * readable.
   */
  private int pending;

  ApiClients(World world, SwitchRing ring, InvariantChecker checker) {
    this.ring = ring;
    this.world = world;
    this.checker = checker;
    this.random = world.simulation.random("callers");
  }

  int answered() {
    return answered;
  }

  int failed() {
    return failed;
  }

  /** Sends requests to a replica until the load ends, whenever it is ready. */
  void callAt(ReplicaId id) {
    world.duringLoad(
        (long) (-Math.log(1 - random.nextDouble()) * MEAN_PAUSE_MILLIS),
        () -> {
          world.cluster.replica(id).filter(SimulatedReplica::isReady).ifPresent(this::call);
          callAt(id);
        });
  }

  private void call(SimulatedReplica replica) {
    checker.ready(replica);
    int client = random.nextInt(SimulatedReplica.CALLERS);
    boolean incrementsCounter = random.nextInt(3) > 0;
    int rule =
        random.nextBoolean()
            ? random.nextInt(SHARED_RULES)
            : SHARED_RULES + SimulatedReplica.CALLERS * replica.process() + client;
    boolean add = random.nextInt(3) > 0;
    replica.call(
        client,
        api -> {
          if (incrementsCounter) {
            incrementCounter(replica, client);
          } else if (rule < RESOURCES) {
            changeResource(replica, rule, add, client);
          } else {
            change(replica, rule, add);
          }
        });
  }

  /**
   * Makes every client of a replica send a change. Together, their counters are in all partitions.
   * Any failure is a violation.
   */
  void callAll(SimulatedReplica replica) {
    for (int i = 0; i < SimulatedReplica.CALLERS; i++) {
      int client = i;
      pending++;
      replica.call(
          client,
          api ->
              incrementCounter(replica, client)
                  .whenComplete((read, error) -> {
                    pending--;
                    if (error != null) {
                      world.history.violation(
                          "client %d of %s cannot change state: %s"
                              .formatted(client, replica.id(), error));
                    }
                  }));
    }
  }

  /**
   * Increments the client's counter. The result completes when the change can be read on a replica.
   */
  private CompletableFuture<Void> incrementCounter(SimulatedReplica replica, int client) {
    Network network = replica.controller().network();
    String name = replica.id() + "-" + replica.process() + "-" + client;
    StateKey key = new StateKey(InvariantChecker.APP, StateKey.ofMap(MAP), name);
    PartitionId partition = network.view().partitionOf(key);
    long value = requested.merge(key, 1L, Long::sum);
    checker.requested(key, value);
    return network
        .submit(
            new NetworkCommand.PutState(
                partition, key, value + PADDING, NetworkCommand.PutState.ANY_VERSION))
        .whenComplete((receipt, error) -> {
          if (error != null) {
            failed++;
          } else {
            answered++;
            checker.acknowledged(key, value);
          }
        })
        .thenCompose(receipt -> read(key, value, receipt));
  }

  /**
   * Checks that a read which waits for a change sees it on any replica
   * (docs/concepts/guarantees.md).
   */
  private CompletableFuture<Void> read(StateKey key, long value, Receipt receipt) {
    List<SimulatedReplica> ready =
        world.cluster.running().stream().filter(SimulatedReplica::isReady).toList();
    if (ready.isEmpty()) {
      return CompletableFuture.failedFuture(new IllegalStateException("no replica is ready"));
    }
    SimulatedReplica replica = ready.get((int) (value % ready.size()));
    Network network = replica.controller().network();
    return network
        .await(receipt, READ_TIMEOUT)
        .thenRun(() -> {
          long seen = value(network.view(), key);
          if (seen < value) {
            world.history.violation(
                replica.id() + " shows " + key + " = " + seen + " instead of " + value);
          }
        });
  }

  /** Checks that all changes since the end of the faults were acknowledged and can be read. */
  void checkAnswers() {
    if (pending > 0) {
      world.history.violation(pending + " changes were not answered, or cannot be read");
    }
  }

  static long value(NetworkView view, StateKey key) {
    return view.state(key).map(ApiClients::number).orElse(0L);
  }

  static long number(StateEntry entry) {
    return number(entry.value());
  }

  static long number(String value) {
    return Long.parseLong(value.substring(0, value.indexOf(' ')));
  }

  private void changeResource(SimulatedReplica replica, int number, boolean add, int variant) {
    DatapathId dpid = ring.switches.get(number % ring.switches.size()).id();
    String owner = InvariantChecker.APP;
    List<Action> output = List.of(new Action.Output(1 + variant % 2));
    List<Group.Bucket> buckets = List.of(new Group.Bucket(0, PortNumbers.ANY, output));
    Group group = new Group(dpid, 1, Group.Type.ALL, buckets, owner);
    Meter meter = new Meter(dpid, 1, Meter.Unit.KBPS, 1000 + variant, 0, owner);
    NetworkCommand command =
        number < RESOURCES / 2
            ? add ? new NetworkCommand.PutGroup(group) : new NetworkCommand.RemoveGroup(dpid, 1)
            : add ? new NetworkCommand.PutMeter(meter) : new NetworkCommand.RemoveMeter(dpid, 1);
    var _ = replica.controller().network().submit(command);
  }

  private void change(SimulatedReplica replica, int number, boolean add) {
    DatapathId dpid = ring.switches.get(number % ring.switches.size()).id();
    FlowRule rule =
        FlowRule.on(dpid)
            .table(0)
            .priority(1000)
            .match(Field.ETH_DST.is(new MacAddress(number + 1)))
            .actions(
                number < RESOURCES + USERS_OF_GROUPS ? new Action.ToGroup(1) : new Action.Output(1))
            .owner(InvariantChecker.APP)
            .build();
    NetworkCommand command =
        add
            ? new NetworkCommand.AddFlows(dpid, List.of(rule))
            : new NetworkCommand.RemoveFlows(dpid, List.of(rule.key()));
    int change = changes.merge(rule.key(), 1, Integer::sum);
    mustExist.remove(rule.key());
    CompletableFuture<?> answer = replica.controller().network().submit(command);
    answer.whenComplete((receipt, error) -> {
      if (error != null) {
        failed++;
        return;
      }
      answered++;
      if (number >= SHARED_RULES && changes.get(rule.key()) == change) {
        mustExist.put(rule.key(), add);
      }
    });
  }

  /**
   * Returns a function that finds lost changes. It takes the keys of existing rules, and lists each
   * change that was acknowledged before this call but is not reflected in those keys. It ignores
   * rules that have been changed again since.
   */
  Function<Set<FlowKey>, List<String>> lostRuleFinder() {
    Map<FlowKey, Boolean> settled = Map.copyOf(mustExist);
    Map<FlowKey, Integer> before = Map.copyOf(changes);
    return rules ->
        settled.keySet().stream()
            .filter(rule -> before.get(rule).equals(changes.get(rule)))
            .filter(rule -> rules.contains(rule) != settled.get(rule))
            .map(rule -> "the last change of " + rule)
            .toList();
  }

  /** Returns acknowledged updates that are missing at the end. */
  List<String> lost(NetworkView view) {
    List<String> lost = new ArrayList<>();
    checker
        .acknowledged()
        .forEach((key, value) -> {
          long seen = value(view, key);
          if (seen < value || seen > requested.get(key)) {
            lost.add(
                key
                    + " = "
                    + seen
                    + ", acknowledged "
                    + value
                    + ", requested "
                    + requested.get(key));
          }
        });
    mustExist.forEach((rule, shouldExist) -> {
      if (view.flow(rule).isPresent() != shouldExist) {
        lost.add(
            "the last change of " + rule + ", which must " + (shouldExist ? "" : "not ") + "exist");
      }
    });
    return lost;
  }
}
