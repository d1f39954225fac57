package io.vantage.devtools.policy;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.datapath.simulated.PlainSwitch;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.Refusal;
import io.vantage.openflow.capture.Captures;
import io.vantage.runtime.apps.PacketFilter;
import io.vantage.server.remote.Subscriber;
import io.vantage.server.remote.Subscription;
import io.vantage.server.remote.SwitchCommand;
import io.vantage.server.remote.Verdict;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Remote apps on three real replicas in simulated time. Numbered frames enter three switches at
 * port 1; the port where one leaves tells which app has claimed it.
 */
@Tag("slow")
class RemoteAppsTest {
  private static final int TYPE = 0x88b5;
  private static final int FIRST = 2;
  private static final int SECOND = 3;
  private static final List<PartitionId> PARTITIONS =
      List.of(PartitionId.SYSTEM, PartitionId.data(1), PartitionId.data(2));

  @TempDir private Path directory;

  @BeforeAll
  static void loadJackson() {
    RandomPoliciesTest.loadJackson();
  }

  @Test
  void shouldServeAllSwitchesThroughAReplicaThatLeadsNone() throws Exception {
    run(
        1,
        world -> {
          world.lead(world.replica(0));
          Client app = world.subscribe("a", 1, FIRST, false);
          world.send(30);
          assertThat(world.left(FIRST)).containsExactlyInAnyOrderElementsOf(numbers(30));

          PacketIn own = new PacketIn(new DatapathId(2), 1, -1, 0, 0, 0, frame(77));
          world.at(1, () -> app.subscriber.send(new SwitchCommand.SendPacket(own, to(SECOND))));
          assertThat(world.left(SECOND)).containsExactly(77);
        });
  }

  @Test
  void shouldConfirmASubscriptionOnlyWhenADistantMasterKnowsIt() throws Exception {
    run(
        1,
        world -> {
          world.lead(world.replica(2));
          world
              .cluster
              .network()
              .delay(world.replica(0).id(), world.replica(2).id(), Duration.ofMillis(300));
          Client app = world.subscribe("a", 0, FIRST, false);
          assertThat(Async.until(() -> app.isSubscribed, Duration.ofSeconds(3)).join()).isTrue();
          world.send(9);
          assertThat(world.left(FIRST)).containsExactlyInAnyOrderElementsOf(numbers(9));
        });
  }

  @Test
  void shouldConfirmASubscriptionAlthoughAMasterCannotBeReached() throws Exception {
    run(
        1,
        world -> {
          world.lead(world.replica(2));
          world.cluster.network().cut(world.replica(0).id(), world.replica(2).id());
          Client app = world.subscribe("a", 0, FIRST, false);
          world.simulation.sleep(Duration.ofSeconds(2));
          assertThat(app.isSubscribed).isTrue();
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void shouldLoseNoPacketWhileTheLeadersMove(long seed) throws Exception {
    run(
        seed,
        world -> {
          world.subscribe("a", 0, FIRST, false);
          for (int move = 0; move < 9; move++) {
            world.inject(5);
            world.beginToLead(world.replica(move % 3));
            world.inject(45);
          }
          world.simulation.sleep(Duration.ofSeconds(3));
          assertThat(world.left(FIRST)).containsExactlyInAnyOrderElementsOf(numbers(450));
        });
  }

  @Test
  void shouldOfferPacketsToAllAppsAndLetTheFirstNameForward() throws Exception {
    run(
        1,
        world -> {
          Client last = world.subscribe("c", 0, SECOND, false);
          Client second = world.subscribe("b", 1, FIRST, false);
          Client first = world.subscribe("a", 2, 0, false);
          world.send(9);
          assertThat(List.of(first.offered, second.offered, last.offered)).containsOnly(9);
          assertThat(world.left(FIRST)).hasSize(9);
          assertThat(world.left(SECOND)).isEmpty();

          world.at(1, second.subscriber::close);
          world.send(9);
          assertThat(world.left(SECOND)).hasSize(9);
        });
  }

  @Test
  void shouldPassOnEachPacketOnceWhileAnAppIsLateAndUseItAgainLater() throws Exception {
    run(
        1,
        world -> {
          Client slow = world.subscribe("a", 1, FIRST, false);
          world.subscribe("b", 2, SECOND, false);
          slow.delayMillis = 1500;
          world.send(300);
          assertThat(world.left(FIRST)).isEmpty();
          assertThat(world.left(SECOND)).containsExactlyInAnyOrderElementsOf(numbers(300));
          assertThat(slow.offered).as("packets that it was still offered").isLessThan(200);
          assertThat(slow.notices).anyMatch(text -> text.contains("missed its deadline"));

          slow.delayMillis = 1;
          world.send(30);
          assertThat(world.left(FIRST)).hasSize(30);
        });
  }

  @Test
  void shouldWaitLongerForAnAppIfNoOtherOneWouldGetItsPackets() throws Exception {
    run(
        1,
        world -> {
          Client slow = world.subscribe("a", 1, FIRST, false);
          world.subscribe("only-arp", 2, SECOND, false, Match.of(MatchField.ARP));
          slow.delayMillis = 2500;
          world.send(30);
          assertThat(world.left(FIRST)).containsExactlyInAnyOrderElementsOf(numbers(30));
          assertThat(slow.notices).isEmpty();

          slow.delayMillis = 60_000;
          world.send(1);
          world.simulation.sleep(Duration.ofSeconds(8));
          assertThat(slow.notices).singleElement().asString().contains("missed its deadline");
        });
  }

  @Test
  void shouldNotConvergeWhileAnAppIsBusyAtAReplicaThatLeadsNothing() throws Exception {
    run(
        1,
        world -> {
          world.lead(world.replica(2));
          Client client = world.subscribe("a", 0, FIRST, false, Match.of(MatchField.ARP));
          world.simulation.sleep(Duration.ofSeconds(3));
          assertThat(world.pendingWork(2)).isEmpty();

          client.isBusy = true;
          assertThat(world.pendingWork(2)).containsExactly("r1: app a is changing its rules");
        });
  }

  @Test
  void shouldEndTheOlderOfTwoAppsWithOneName() throws Exception {
    run(
        1,
        world -> {
          Client older = world.subscribe("a", 2, FIRST, false);
          Client newer = world.subscribe("a", 0, SECOND, false);
          world.send(9);
          assertThat(older.notices).containsExactly("another app with the name a has started");
          assertThat(newer.notices).isEmpty();
          assertThat(world.left(SECOND)).hasSize(9);
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void shouldKeepPacketsFromTheNextAppWhileAnAppMovesFromADeadReplica(long seed) throws Exception {
    run(
        seed,
        world -> {
          world.lead(world.replica(2));
          world.subscribe("a", 0, FIRST, false);
          world.subscribe("b", 2, SECOND, false);
          world.kill(0);
          world.inject(30);
          world.subscribe("a", 1, FIRST, false);
          world.simulation.sleep(Duration.ofSeconds(3));
          assertThat(world.left(FIRST)).containsExactlyInAnyOrderElementsOf(numbers(30));
          assertThat(world.left(SECOND)).isEmpty();
        });
  }

  @Test
  void shouldForgetAnAppThatDoesNotComeBack() throws Exception {
    run(
        1,
        world -> {
          world.lead(world.replica(2));
          world.subscribe("a", 0, FIRST, false);
          world.subscribe("b", 2, SECOND, false);
          world.kill(0);
          world.send(300);
          assertThat(world.left(SECOND)).containsExactlyInAnyOrderElementsOf(numbers(300));
          assertThat(world.replica(2).controller().remoteApps().names()).containsExactly("b");
        });
  }

  @Test
  void shouldSendAnAppAwayFromAnIsolatedReplicaAndOfferItsPacketsAgain() throws Exception {
    run(
        1,
        world -> {
          world.lead(world.replica(2));
          world.deadlineMillis = 60_000;
          Client cutOff = world.subscribe("a", 0, FIRST, false);
          world.cluster.network().isolate(world.replica(0).id(), world.cluster.ids().subList(1, 3));
          world.send(30);
          assertThat(cutOff.notices)
              .containsExactly("this replica cannot reach a majority of the cluster");

          world.subscribe("a", 1, FIRST, false);
          world.simulation.sleep(Duration.ofSeconds(1));
          assertThat(world.left(FIRST)).containsExactlyInAnyOrderElementsOf(numbers(30));
        });
  }

  private void run(long seed, Consumer<Network> story) throws Exception {
    try (Simulation simulation = new Simulation(seed)) {
      simulation.run(() -> {
        story.accept(new Network(simulation, directory));
        return true;
      });
    }
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static List<Action> to(int port) {
    return List.of(new Action.Output(port));
  }

  private static byte[] frame(int number) {
    byte[] payload = ByteBuffer.allocate(46).putInt(number).array();
    return Frames.ethernet(new MacAddress(99), new MacAddress(1 + number % 3), 0, TYPE, payload);
  }

  /** Sends every packet out of one port; passes all on if that is 0. */
  private static final class Client implements Subscriber.Outlet {
    private final ScheduledExecutorService thread;
    private final int port;
    private final List<String> notices = new ArrayList<>();
    private Subscriber subscriber;
    private int delayMillis = 20;
    private int offered;
    private boolean isSubscribed;
    private boolean isBusy;

    Client(ScheduledExecutorService thread, int port) {
      this.thread = thread;
      this.port = port;
    }

    @Override
    public boolean packet(long id, PacketIn packet) {
      offered++;
      Verdict verdict = port == 0 ? Verdict.PASS : Verdict.claim(to(port));
      thread.schedule(() -> subscriber.answer(id, verdict), delayMillis, MILLISECONDS);
      return true;
    }

    @Override
    public boolean copy(PacketIn packet) {
      return true;
    }

    @Override
    public void subscribed() {
      isSubscribed = true;
    }

    @Override
    public void flowRemoved(FlowRemoved removed) {}

    @Override
    public void refused(Refusal refusal) {}

    @Override
    public void standingBy() {}

    @Override
    public boolean isBusy() {
      return isBusy;
    }

    @Override
    public CompletableFuture<AppRequest.Response> request(AppRequest request) {
      return new CompletableFuture<>();
    }

    @Override
    public void heartbeat(boolean hasStandby) {}

    @Override
    public void warn(String message) {
      notices.add(message);
    }

    @Override
    public void end(String reason) {
      notices.add(reason);
    }

    @Override
    public void leave(String reason) {
      notices.add(reason);
      subscriber.close();
    }
  }

  private static final class Network {
    private record Departure(int port, int number) {}

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final List<PlainSwitch> switches = new ArrayList<>();
    private final List<Departure> departures = new ArrayList<>();
    private int injected;
    private int deadlineMillis = 1000;

    Network(Simulation simulation, Path directory) {
      this.simulation = simulation;
      Map<String, ?> settings = Map.of("partitions", 2, "seer.strategy", "off", "apps", List.of());
      var shape = new SimulatedCluster.Config(3, settings, Limits.defaults(), 2, thread -> 20_000);
      cluster = new SimulatedCluster(simulation, shape, directory);
      ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
      for (int number = 1; number <= 3; number++) {
        PlainSwitch sw = new PlainSwitch(time, number, 3);
        IntStream.rangeClosed(1, 3).forEach(port -> sw.tap(port, frame -> depart(port, frame)));
        switches.add(sw);
      }
      for (ReplicaId id : cluster.ids()) {
        cluster.launch(
            id,
            replica ->
                switches.forEach(
                    each -> each.connect(replica.controller().southbound(), replica.switchLoop())),
            error -> {
              throw new AssertionError(id + " does not start", error);
            });
      }
      while (!cluster.isComplete()) {
        simulation.sleep(Duration.ofMillis(100));
      }
      simulation.sleep(Duration.ofSeconds(4));
    }

    private void depart(int port, byte[] frame) {
      if (EthernetHeader.type(frame) == TYPE) {
        int number = ByteBuffer.wrap(frame).getInt(EthernetHeader.LENGTH);
        departures.add(new Departure(port, number));
      }
    }

    List<Integer> left(int port) {
      return departures.stream().filter(each -> each.port == port).map(Departure::number).toList();
    }

    SimulatedReplica replica(int index) {
      return cluster.replica(cluster.ids().get(index)).orElseThrow();
    }

    /** Runs code in a replica, and lets it take effect. */
    void at(int replica, Runnable code) {
      replica(replica).call(0, controller -> code.run());
      simulation.sleep(Duration.ofMillis(100));
    }

    List<String> pendingWork(int replica) {
      CompletableFuture<List<String>> work = new CompletableFuture<>();
      replica(replica)
          .call(
              0,
              it ->
                  it.startAdministration(() -> true, List::of, new Captures(Clock.systemUTC()))
                      .switches
                      .pendingWork()
                      .thenAccept(work::complete));
      simulation.sleep(Duration.ofSeconds(3));
      return work.getNow(List.of("no answer"));
    }

    void beginToLead(SimulatedReplica leader) {
      for (PartitionId id : PARTITIONS) {
        leader.call(
            0, it -> it.cluster().partition(id).transfer(leader.id(), Duration.ofSeconds(1)));
      }
    }

    void lead(SimulatedReplica leader) {
      beginToLead(leader);
      simulation.sleep(Duration.ofSeconds(3));
      PARTITIONS.forEach(id -> assertThat(cluster.leader(id)).contains(leader.id()));
    }

    Client subscribe(String name, int home, int port, boolean late) {
      return subscribe(name, home, port, late, Match.ANY);
    }

    Client subscribe(String name, int home, int port, boolean late, Match match) {
      Client client = new Client(replica(home).switchLoop(), port);
      var filters = List.of(new PacketFilter(List.of(), match, /* failsClosed= */ false));
      var wanted =
          new Subscription(
              name,
              filters,
              List.of(),
              late,
              false,
              deadlineMillis,
              deadlineMillis,
              simulation.now(),
              0,
              false,
              "",
              "{}",
              List.of());
      var apps = replica(home).controller().remoteApps();
      at(home, () -> client.subscriber = apps.subscribe(wanted, client));
      return client;
    }

    void kill(int index) {
      SimulatedReplica dead = cluster.kill(cluster.ids().get(index));
      switches.forEach(each -> each.disconnect(dead.controller().southbound()));
      cluster.running().forEach(other -> other.notifyExit(dead.id()));
    }

    void inject(int count) {
      for (int i = 0; i < count; i++, injected++) {
        switches.get(injected % 3).receive(1, frame(injected));
        simulation.sleep(Duration.ofMillis(10));
      }
    }

    void send(int count) {
      inject(count);
      simulation.sleep(Duration.ofSeconds(3));
    }
  }
}
