package io.vantage.runtime.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.raft.AtomixCluster;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.TimeSource;
import io.vantage.kit.DefaultSettings;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Atomic updates of a map on the real engine, with an installed app on each of three replicas. */
@InVirtualTime
class MapUpdatesTest {
  private final InMemoryNetwork wires = new InMemoryNetwork(1);
  private final List<Replica> members =
      IntStream.rangeClosed(1, 3)
          .mapToObj(n -> new Replica(new ReplicaId("r" + n), "127.0.0." + (40 + n), 17_100))
          .toList();
  private final List<Node> nodes = new ArrayList<>();
  @TempDir Path directory;

  private final class Node implements InternalApp {
    final AtomixCluster cluster;
    final Dispatcher dispatcher;
    AppMap<String> map;

    Node(ReplicaId id) {
      ClusterSettings settings =
          TestSettings.lan(id, members, directory.resolve(id.name())).withDataPartitions(1).given();
      LocalView view = new LocalView(settings.partitions());
      cluster = new AtomixCluster(settings, wires, view::stateMachine, failure -> {});
      dispatcher =
          new Dispatcher(
              cluster,
              new ReplicatedNetwork(cluster, view),
              new Paths(view::topology),
              port -> true,
              new DefaultSettings(),
              TimeSource.real(Clock.systemUTC()));
    }

    @Override
    public String name() {
      return "mine";
    }

    @Override
    public void start(InternalContext given) {
      map = given.map("words", word -> word, word -> word);
    }

    CompletableFuture<Optional<String>> append(String word) {
      return map.update("all", before -> Optional.of(before.orElse("") + word));
    }

    void end() {
      cluster.close();
      dispatcher.close();
    }
  }

  @BeforeEach
  void start() {
    members.forEach(member -> nodes.add(new Node(member.id())));
    Async.allOf(nodes.stream().map(node -> node.cluster.start()).toList()).join();
    nodes.forEach(node -> node.dispatcher.apps().start(node, Apps.Isolation.OWN_THREAD));
  }

  @AfterEach
  void stop() {
    nodes.forEach(Node::end);
    wires.close();
  }

  /** Each update appends its own word, so every result shows all that came before it. */
  @Test
  void shouldApplyEveryUpdateOnceAndInOneOrderWhileTheLeaderDies() {
    record Call(Node node, String word, CompletableFuture<Optional<String>> result) {}
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      Node node = nodes.get(i % 3);
      calls.add(new Call(node, "<" + i + ">", node.append("<" + i + ">")));
    }
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> calls.stream().filter(call -> call.result.isDone()).count() >= 20);
    Node leader =
        nodes.stream()
            .filter(node -> node.cluster.partition(PartitionId.data(1)).isUpToDateLeader())
            .findFirst()
            .orElseThrow();
    assertThat(calls).anyMatch(call -> call.node != leader && !call.result.isDone());

    nodes.remove(leader);
    leader.end();

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> calls.stream().allMatch(call -> call.result.isDone()));
    String all = nodes.get(0).append("").join().orElseThrow();
    assertThat(all.split(">")).doesNotHaveDuplicates();
    for (Call call : calls) {
      if (call.node != leader || !call.result.isCompletedExceptionally()) {
        assertThat(all).startsWith(call.result.join().orElseThrow());
        assertThat(call.result.join().orElseThrow()).endsWith(call.word);
      }
    }
    for (Node node : nodes) {
      assertThat(
              calls.stream().filter(call -> call.node == node).map(call -> all.indexOf(call.word)))
          .as("in the order of the calls")
          .isSorted();
    }
  }

  @Test
  void shouldSeeWhatAnotherReplicaHasJustBeenToldIsCommitted() {
    for (int i = 1; i <= 30; i++) {
      assertThat(nodes.get(i % 3).append("x").join()).contains("x".repeat(i));
    }
    assertThat(nodes.get(1).map.update("all", before -> Optional.empty()).join()).isEmpty();
    assertThat(nodes.get(2).append("y").join()).contains("y");
  }

  @Test
  void shouldGoOnAfterAFunctionThatThrows() {
    var failed = nodes.get(0).map.update("all", before -> Optional.of(before.orElseThrow()));

    assertThat(nodes.get(0).append("x").join()).contains("x");
    assertThatThrownBy(failed::join).hasRootCauseMessage("No value present");
  }

  @Test
  void shouldGiveUpIfOthersAlwaysComeFirst() {
    var starved =
        nodes
            .get(0)
            .map
            .update(
                "all",
                before -> {
                  nodes.get(1).map.put("all", "theirs").join();
                  return Optional.of("ours");
                });

    assertThatThrownBy(starved::join)
        .hasMessageContaining("other replicas always changed it first");
    assertThat(nodes.get(0).map.get("all")).contains("theirs");
  }

  @Test
  void shouldBoundTheUpdatesThatWait() {
    IntStream.range(0, MapUpdates.MAX_WAITING).forEach(i -> nodes.get(0).append(""));

    assertThatThrownBy(nodes.get(0).append("")::join).hasCauseInstanceOf(OverloadedException.class);
  }
}
