package io.vantage.testbed.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.datapath.simulated.FaultySwitch.Defect;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkEvent.LinkChanged;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.server.Controller;
import io.vantage.simulator.Machine;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links that fall silent and ports that flap, in a ring of switches with three replicas. */
@InVirtualTime
@Tag("slow")
class LinkFaultsTest {
  private static final int PARTITIONS = 2;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final long GLANCE_MILLIS = 20;

  private static final FaultySwitch.Witness NOBODY =
      new FaultySwitch.Witness() {
        @Override
        public Runnable claims(SwitchListener replica) {
          return () -> {};
        }

        @Override
        public void changes(SwitchListener replica, Role role, SwitchMessage change) {}
      };

  @TempDir private Path directory;

  private final Simulation simulation = Simulation.current().orElseThrow();
  private final SplittableRandom random = simulation.random("faults");
  private final List<FaultySwitch> switches = new ArrayList<>();
  private final Map<String, Object> settings =
      new HashMap<>(
          Map.of("partitions", PARTITIONS, "seer.strategy", "off", "discovery.interval", "300ms"));
  private SimulatedCluster cluster;
  private int linksLost;
  private double packetInsLost;
  private boolean congested;

  /** Port 1 of each switch leads to port 2 of the next; all delays are one way. */
  private void start(int count, int ports, long delayMillis) {
    cluster =
        new SimulatedCluster(
            simulation,
            new SimulatedCluster.Config(3, settings, Limits.defaults(), 2, TaskCosts::nanos),
            directory);
    Duration delay = Duration.ofMillis(delayMillis);
    ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    for (int id = 1; id <= count; id++) {
      switches.add(
          new FaultySwitch(time, id, ports, delay, random, NOBODY) {
            @Override
            protected void send(PacketIn packet) {
              if (random.nextDouble() >= packetInsLost) {
                super.send(packet);
              }
            }

            @Override
            protected List<PortCounters> portCounters() {
              long packets = congested ? System.currentTimeMillis() : 0;
              return List.of(new PortCounters(1, packets, 0, 0, 0, 0, 0, 0, 0));
            }
          });
    }
    for (int i = 0; i < count; i++) {
      switches.get(i).wire(1, switches.get((i + 1) % count), 2);
    }
    for (ReplicaId id : cluster.ids()) {
      cluster.ids().stream()
          .filter(other -> !other.equals(id))
          .forEach(other -> cluster.network().delay(id, other, delay));
      cluster.launch(id, this::connect, error -> fail("no start", error));
    }
    within(TIMEOUT, () -> cluster.isComplete() && everywhere(view -> links(view) == 2 * count));
    simulation.sleep(SECOND.multipliedBy(3));
  }

  private void connect(SimulatedReplica replica) {
    Controller controller = replica.controller();
    switches.forEach(each -> each.connect(controller.southbound(), replica.switchLoop()));
    controller
        .network()
        .view()
        .subscribe((partition, index, event) -> {
          if (event instanceof LinkChanged link && link.change() == Change.REMOVED) {
            linksLost++;
          }
        });
  }

  private static int links(NetworkView view) {
    return view.topology().links().size();
  }

  private static List<ConnectPoint> damped(NetworkView view) {
    return PortAlarm.damped(view, System.currentTimeMillis()).stream()
        .map(PortAlarm::port)
        .toList();
  }

  private boolean everywhere(Predicate<NetworkView> condition) {
    return cluster.running().stream()
        .allMatch(it -> condition.test(it.controller().network().view()));
  }

  private boolean isSettled(ConnectPoint port) {
    return cluster.running().stream()
        .anyMatch(it -> it.controller().southbound().discovery.isSettled(port));
  }

  private void within(Duration limit, BooleanSupplier condition) {
    for (long millis = 0; !condition.getAsBoolean(); millis += GLANCE_MILLIS) {
      assertThat(millis).as("milliseconds").isLessThan(limit.toMillis());
      simulation.sleep(Duration.ofMillis(GLANCE_MILLIS));
    }
  }

  private void pause(int leastMillis, int mostMillis) {
    simulation.sleep(Duration.ofMillis(random.nextInt(leastMillis, mostMillis)));
  }

  private ReplicaId anyReplica() {
    return cluster.ids().get(random.nextInt(cluster.ids().size()));
  }

  private void moveLeader(PartitionId partition) {
    ReplicaId from = cluster.leader(partition).orElse(anyReplica());
    ReplicaId to = cluster.ids().get((cluster.ids().indexOf(from) + 1) % cluster.ids().size());
    cluster
        .replica(from)
        .orElseThrow()
        .call(0, it -> it.cluster().partition(partition).transfer(to, SECOND));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void shouldNoticeASilentLinkWithinASecond(int delayMillis) {
    start(4, 2, delayMillis);
    for (int i = 0; i < 8; i++) {
      FaultySwitch sw = switches.get(i % 4);
      int port = 1 + i / 4;
      pause(1, 300);
      sw.setSilent(port, true);
      within(SECOND, () -> everywhere(view -> links(view) == 7));
      assertThat(everywhere(view -> view.topology().failedLinks().size() == 1))
          .as("is remembered, so that its ports cannot pass for edge ports")
          .isTrue();
      sw.setSilent(port, false);
      within(SECOND, () -> everywhere(view -> links(view) == 8));
    }
  }

  @Test
  void shouldNoticeASilentLinkInAboutFiveSecondsByDefault() {
    settings.remove("discovery.interval");
    start(4, 2, 1);
    for (FaultySwitch sw : switches) {
      pause(5_000, 7_000);
      sw.setSilent(1, true);
      within(Duration.ofMillis(5_500), () -> everywhere(view -> links(view) == 7));
      sw.setSilent(1, false);
      within(TIMEOUT, () -> everywhere(view -> links(view) == 8));
    }
  }

  @Test
  void shouldKeepALinkThatLosesItsProbesAmongOtherTraffic() {
    start(4, 2, 1);
    congested = true;

    switches.get(0).setSilent(1, true);
    simulation.sleep(SECOND.multipliedBy(40));
    assertThat(linksLost).isZero();

    // The traffic may come from something else that the cable now leads to.
    within(SECOND.multipliedBy(40), () -> linksLost > 0);
  }

  /** Behind a patch panel, no port goes down. */
  @Test
  void shouldNotKeepTheOldLinkOfAMovedCableForTheTrafficOfItsNewOne() {
    start(4, 3, 1);
    congested = true;
    Link old = new Link(switches.get(1).at(2), switches.get(0).at(1));

    switches.get(0).wire(1, switches.get(2), 3);
    switches.get(1).wire(2, switches.get(3), 3);

    within(
        SECOND.multipliedBy(3), () -> everywhere(view -> !view.topology().links().contains(old)));
  }

  @Test
  void shouldKeepTheLinksOfASwitchThatStallsForSomeRoundsOfProbes() {
    start(4, 2, 1);
    switches.get(0).set(Defect.STALLED, true);
    simulation.sleep(SECOND.multipliedBy(14));
    switches.get(0).set(Defect.STALLED, false);
    simulation.sleep(SECOND.multipliedBy(10));
    assertThat(linksLost).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 80})
  void shouldLoseNoLinkWhenAllElseIsSlow(int delayMillis) {
    start(4, 2, delayMillis);
    for (int i = 0; i < 30; i++) {
      Machine machine = cluster.machine(anyReplica());
      FaultySwitch sw = switches.get(random.nextInt(switches.size()));
      PartitionId partition = PartitionId.data(1 + random.nextInt(PARTITIONS));
      Consumer<Boolean> fault =
          switch (i % 6) {
            case 0 -> machine::freeze;
            case 1 -> on -> machine.contention(on ? 0.98 : 0);
            case 2 -> on -> sw.set(Defect.STALLED, on);
            case 3 -> on -> moveLeader(partition);
            case 4 -> on -> packetInsLost = on ? 0.9 : 0;
            default -> on -> sw.restart();
          };
      fault.accept(true);
      pause(500, 2000);
      fault.accept(false);
      pause(400, 800);
    }
    assertThat(linksLost).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldHoldBackAFlappingLinkWithAnAlarmThoughLeadersMove(boolean silently) {
    start(4, 2, 1);
    FaultySwitch sw = switches.get(0);
    Consumer<Boolean> works = silently ? up -> sw.setSilent(1, !up) : up -> sw.setPort(1, up);
    for (int i = 1; i <= 10; i++) {
      works.accept(false);
      pause(900, 1000);
      works.accept(true);
      pause(700, 800);
      boolean flaps = i >= 5;
      assertThat(everywhere(view -> links(view) == (flaps ? 6 : 8))).as("flap %d", i).isTrue();
      List<ConnectPoint> alarms = flaps ? List.of(sw.at(1)) : List.of();
      assertThat(everywhere(view -> damped(view).equals(alarms))).as("flap %d", i).isTrue();
      if (flaps) {
        assertThat(isSettled(sw.at(1)) || isSettled(switches.get(1).at(2)))
            .as("an edge after flap %d", i)
            .isFalse();
      }
      if (i == 7) {
        IntStream.rangeClosed(1, PARTITIONS).forEach(n -> moveLeader(PartitionId.data(n)));
      }
    }
    within(
        Duration.ofSeconds(6),
        () -> everywhere(view -> links(view) == 8 && damped(view).isEmpty()));
    within(SECOND, () -> isSettled(sw.at(1)) && isSettled(switches.get(1).at(2)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldUseAFlappingLinkUntilThereIsAStableDetour(boolean detourFlaps) {
    start(4, 2, 1);
    FaultySwitch sw = switches.get(0);
    FaultySwitch detour = switches.get(2);
    for (int i = 1; i <= 8; i++) {
      sw.setPort(1, false);
      detour.setPort(1, false);
      pause(200, 300);
      sw.setPort(1, true);
      detour.setPort(1, detourFlaps);
      pause(1400, 1500);
      assertThat(everywhere(view -> links(view) == (detourFlaps ? 8 : 6)))
          .as("flap %d", i)
          .isTrue();
      assertThat(isSettled(sw.at(1))).as("flap %d", i).isTrue();
    }
    assertThat(everywhere(view -> damped(view).contains(sw.at(1)))).isTrue();

    detour.setPort(1, true);
    for (int i = 1; i <= 5; i++) {
      sw.setPort(1, false);
      pause(200, 300);
      sw.setPort(1, true);
      pause(700, 800);
    }
    assertThat(everywhere(view -> links(view) == 6 && !view.topology().hasLinkFrom(sw.at(1))))
        .isTrue();
  }

  @Test
  @Tag("release")
  void shouldShowWhatTheSwitchesHaveTwoSecondsAfterTwoHundredPortsHaveFlappedForAMinute() {
    start(10, 20, 1);
    for (long end = simulation.now() + 60_000_000_000L; simulation.now() < end; pause(1, 20)) {
      FaultySwitch sw = switches.get(random.nextInt(10));
      Port port = sw.ports().get(random.nextInt(20));
      sw.setPort(port.number(), !port.up());
    }
    simulation.sleep(SECOND.multipliedBy(2));

    List<Port> ports = switches.stream().flatMap(each -> each.ports().stream()).toList();
    for (SimulatedReplica replica : cluster.running()) {
      NetworkView view = replica.controller().network().view();
      assertThat(view.topology().ports().values()).containsExactlyElementsOf(ports);
      assertThat(damped(view)).isNotEmpty();
    }
    switches.forEach(each -> each.ports().forEach(port -> each.setPort(port.number(), true)));
    within(
        Duration.ofSeconds(6),
        () -> everywhere(view -> links(view) == 20 && damped(view).isEmpty()));
  }
}
