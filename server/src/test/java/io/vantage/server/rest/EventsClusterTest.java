package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.raft.AtomixCluster;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.AssignSwitch;
import io.vantage.network.NetworkCommand.ConnectSwitch;
import io.vantage.network.Receipt;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.seer.elector.Seer;
import io.vantage.seer.elector.Strategies;
import io.vantage.seer.elector.SwitchMover;
import io.vantage.seer.measurement.RequestCounters;
import io.vantage.seer.placement.Load;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Delays;
import io.vantage.server.admin.Health;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.backup.Backups;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.events.RecentEvents;
import io.vantage.server.events.Subscribers;
import io.vantage.server.rest.EventTap.Received;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the event streams of three replicas with the real Raft implementation in this JVM. */
@Tag("slow")
class EventsClusterTest {
  private static final int RULES = 150;
  private static final String START = "system:0.0,p1:0.0,p2:0.0";
  private static final List<DatapathId> SWITCHES =
      List.of(new DatapathId(1), new DatapathId(2), new DatapathId(3));

  /** A replica with its API. */
  private record Node(AtomixCluster cluster, ReplicatedNetwork network, Seer seer, RestServer rest)
      implements AutoCloseable {
    Receipt submit(NetworkCommand command) {
      return get(network.submit(command));
    }

    EventTap tap(String lastId) {
      return EventTap.open("http://127.0.0.1:" + rest.port(), "", lastId);
    }

    @Override
    public void close() {
      rest.close();
      seer.close();
      cluster.close();
    }
  }

  private final InMemoryNetwork wires = new InMemoryNetwork(1);
  private final List<Replica> members =
      IntStream.rangeClosed(1, 3)
          .mapToObj(n -> new Replica(new ReplicaId("r" + n), "127.0.0." + (60 + n), 17_200))
          .toList();
  private final List<Node> nodes = new ArrayList<>();

  @TempDir Path directory;

  @BeforeEach
  void start() {
    members.forEach(member -> nodes.add(open(member.id())));
    List<CompletableFuture<Void>> starts =
        nodes.stream().map(node -> node.cluster().start()).toList();
    starts.forEach(EventsClusterTest::get);
    for (DatapathId dpid : SWITCHES) {
      PartitionId partition = PartitionId.data(dpid.value() == 2 ? 2 : 1);
      everywhere(new AssignSwitch(dpid, partition));
      everywhere(new ConnectSwitch(description(dpid), List.of()));
    }
  }

  private void everywhere(NetworkCommand command) {
    Receipt receipt = nodes.get(0).submit(command);
    nodes.forEach(node -> get(node.network().await(receipt, TIMEOUT)));
  }

  @AfterEach
  void stop() {
    nodes.forEach(Node::close);
    wires.close();
  }

  private Node open(ReplicaId replica) {
    ClusterSettings settings =
        TestSettings.lan(replica, members, directory.resolve(replica.name()))
            .withDataPartitions(2)
            .given();
    LocalView view = new LocalView(settings.partitions());
    RecentEvents events = RecentEvents.of(view);
    AtomixCluster cluster = new AtomixCluster(settings, wires, view::open, failure -> {});
    events.follow(cluster);
    ReplicatedNetwork network = new ReplicatedNetwork(cluster, view);
    ReplicaSettings served =
        SettingsReader.read(
            Map.of("seer.strategy", "native", "http.port", 0, "credentials", "credentials"),
            directory);
    Seer seer =
        new Seer(
            cluster,
            view,
            new RequestCounters(),
            () -> new Load(0.25, 0.1, 0.5),
            served.seer(),
            name -> Strategies.named(name, List.of(replica), served.seer().vantageStrategy(), 0),
            new SwitchMover(view, dpid -> false, network::submit));
    ReplicatedState state = new ReplicatedState(cluster, network);
    Paths paths = new Paths(view::topology);
    Dispatcher dispatcher =
        new Dispatcher(
            cluster,
            network,
            paths,
            port -> true,
            new JsonSettings(),
            TimeSource.real(Clock.systemUTC()));
    AppControl apps =
        new AppControl(cluster, network, dispatcher.apps(), Set.of(), directory, Optional.empty());
    RestServer server =
        new RestServer(
            served,
            TestApi.identity(served),
            new Administration(
                served,
                state,
                seer,
                apps,
                dispatcher,
                new NoSwitches(),
                () -> new Health(List.of())),
            new Backups(
                cluster, network, view, apps, served.assignment(), owner -> false, key -> false),
            new Subscribers(events, cluster, Subscribers.Limits.DEFAULTS),
            dispatcher,
            new Delays(System::nanoTime),
            key -> false);
    return new Node(cluster, network, seer, server);
  }

  private static SwitchInfo description(DatapathId dpid) {
    return new SwitchInfo(dpid, OpenFlowVersion.OF_1_3, SwitchDescription.UNKNOWN, 5, true);
  }

  private static <T> T get(CompletableFuture<T> future) {
    return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Adds rules to a switch through all replicas concurrently, several per command. */
  private CompletableFuture<Void> write() {
    return CompletableFuture.allOf(
        IntStream.range(0, 3)
            .mapToObj(n -> CompletableFuture.runAsync(() -> write(n, n, 0)))
            .toArray(CompletableFuture[]::new));
  }

  private void write(int replica, int number, int first) {
    DatapathId dpid = SWITCHES.get(number);
    for (int i = first; i < first + RULES; i += 3) {
      List<FlowRule> rules =
          IntStream.range(i, i + 3)
              .mapToObj(priority -> FlowRule.on(dpid).table(0).priority(priority).build())
              .toList();
      nodes.get(replica).submit(new AddFlows(dpid, rules));
    }
  }

  @Test
  void shouldTellTheSameEventsInTheSameOrderAtEveryReplica() {
    try (EventTap one = nodes.get(0).tap(START);
        EventTap two = nodes.get(1).tap(START)) {
      get(write());

      await().until(() -> flows(one.received()) == 3 * RULES);
      await().until(() -> flows(two.received()) == 3 * RULES);
      for (PartitionId partition : nodes.get(0).cluster().partitions().keySet()) {
        List<Received> there = of(partition, one.received());
        assertThat(there).isNotEmpty();
        assertThat(of(partition, two.received()))
            .extracting(Received::data)
            .isEqualTo(there.stream().map(Received::data).toList());
      }
      await().untilAsserted(() -> assertThat(two.id()).isEqualTo(one.id()));
    }
  }

  @Test
  void shouldTellAllEventsOfAnAddedPartitionAlsoToWhoWasAwayMeanwhile() {
    PartitionId added = PartitionId.data(3);
    DatapathId dpid = new DatapathId(4);
    try (EventTap staying = nodes.get(1).tap(START)) {
      staying.await(1);
      nodes.forEach(node -> get(node.cluster().addPartition(added)));
      everywhere(new AssignSwitch(dpid, added));
      everywhere(new ConnectSwitch(description(dpid), List.of()));
      everywhere(new AddFlows(dpid, List.of(FlowRule.on(dpid).table(0).build())));

      try (EventTap returning = nodes.get(2).tap(START)) {
        await().until(() -> flows(of(added, staying.received())) == 1);
        await().until(() -> flows(of(added, returning.received())) == 1);
        await().untilAsserted(() -> assertThat(returning.id()).isEqualTo(staying.id()));
      }
    }
  }

  @Test
  void shouldMissNothingAndRepeatNothingWhenASubscriberMovesBetweenReplicas() {
    CompletableFuture<Void> writer = write();
    List<Received> moved = new ArrayList<>();
    String id = START;
    for (int i = 0; flows(moved) < 3 * RULES; i++) {
      EventTap tap = nodes.get(i % 3).tap(id);
      tap.await(1);
      tap.close();
      moved.addAll(tap.received());
      id = tap.id();
    }
    get(writer);

    assertThat(moved.stream().filter(Received::hasPlace))
        .extracting(Received::place)
        .doesNotHaveDuplicates();
    assertThat(types(moved)).doesNotContain("gap", "overrun");
    try (EventTap reference = nodes.get(0).tap(START)) {
      await().until(() -> flows(reference.received()) == 3 * RULES);
      for (PartitionId partition : nodes.get(0).cluster().partitions().keySet()) {
        assertThat(of(partition, moved))
            .extracting(Received::data)
            .isEqualTo(of(partition, reference.received()).stream().map(Received::data).toList());
      }
    }
  }

  @Test
  void shouldGoOnAtAReplicaThatWasRestarted() {
    EventTap before = nodes.get(2).tap(START);
    get(write());
    await().until(() -> flows(before.received()) == 3 * RULES);
    nodes.get(2).close();
    before.awaitEnd();
    write(0, 1, RULES);

    nodes.set(2, open(members.get(2).id()));
    get(nodes.get(2).cluster().start());
    try (EventTap after = nodes.get(2).tap(before.id())) {
      write(0, 2, RULES);

      await().until(() -> flows(after.received()) >= 2 * RULES);
      List<Received> all = new ArrayList<>(before.received());
      all.addAll(after.received());
      assertThat(types(all)).doesNotContain("gap", "overrun");
      assertThat(flows(all)).isEqualTo(5 * RULES);
      assertThat(all.stream().filter(Received::hasPlace))
          .extracting(Received::place)
          .doesNotHaveDuplicates();
    }
  }

  private static List<Received> of(PartitionId partition, List<Received> told) {
    return told.stream()
        .filter(Received::hasPlace)
        .filter(event -> event.partition().equals(partition.name()))
        .toList();
  }

  private static long flows(List<Received> told) {
    return told.stream().filter(event -> event.type().equals("flow-changed")).count();
  }

  private static Set<String> types(List<Received> told) {
    Set<String> types = new LinkedHashSet<>();
    told.forEach(event -> types.add(event.type()));
    return types;
  }
}
