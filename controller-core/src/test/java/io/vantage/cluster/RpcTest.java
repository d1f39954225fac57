package io.vantage.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.rule.Action;
import io.vantage.network.store.LocalView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RpcTest {
  private static final ReplicaId R2 = new ReplicaId("r2");
  private static final ReplicaId R3 = new ReplicaId("r3");

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Rpc<String, String> QUESTION =
      Rpc.of("question", String.class, String.class);

  private record Actions(Optional<List<Action>> all) {}

  private final LocalView view = new LocalView(FakeCluster.partitionIds(1));
  private final FakeCluster cluster = new FakeCluster(new ReplicaId("r1"), 1, view::stateMachine);

  @AfterEach
  void close() {
    cluster.close();
  }

  private CompletableFuture<Map<ReplicaId, Boolean>> ask() {
    return QUESTION.callMajority(cluster, "why", TIMEOUT);
  }

  @Test
  void shouldWaitOnlyUntilAMajorityHasResponded() {
    List.of(R2, R3).forEach(cluster::addMember);
    cluster.answer(R2, "question", (from, payload) -> new CompletableFuture<>());
    cluster.answer(R3, "question", (from, payload) -> CompletableFuture.completedFuture(payload));

    assertThat(ask()).isCompletedWithValue(Map.of(R3, true));
  }

  @Test
  void shouldReportWhoDoesNotRespond() {
    List.of(R2, R3).forEach(cluster::addMember);

    assertThat(ask()).isCompletedWithValue(Map.of(R2, false, R3, false));
  }

  @Test
  void shouldNeedNobodyElseIfItIsAlone() {
    assertThat(ask()).isCompletedWithValue(Map.of());
  }

  @Test
  void shouldLeaveOutReplicasThatFailOrSendAMalformedResponse() {
    List.of(R2, R3).forEach(cluster::addMember);
    QUESTION.serve(
        cluster.messaging(), (from, text) -> CompletableFuture.completedFuture(from + " " + text));
    cluster.answer(
        R2, "question", (from, bytes) -> CompletableFuture.completedFuture(new byte[] {1, 2, 3}));

    assertThat(QUESTION.callAll(cluster, "why", TIMEOUT).join())
        .isEqualTo(Map.of(cluster.local(), "r1 why"));
  }

  @Test
  void shouldFindTheSealedTypesInsideAMessage() {
    Rpc<Actions, Actions> echo = Rpc.of("echo", Actions.class, Actions.class);
    echo.serve(cluster.messaging(), (from, request) -> CompletableFuture.completedFuture(request));
    Actions nested =
        new Actions(Optional.of(List.of(new Action.WriteActions(List.of(new Action.Output(1))))));

    assertThat(echo.call(cluster.messaging(), cluster.local(), nested, TIMEOUT))
        .isCompletedWithValue(nested);
  }
}
