package io.vantage.network.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.network.DrainState;
import io.vantage.network.TestNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DrainTest {
  private static final ReplicaId OTHER = new ReplicaId("r2");
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);

  private final VirtualTime time = new VirtualTime();
  private final TestNetwork network = TestNetwork.withPartitions(2, Optional.of(time));
  private final ReplicaId local = network.cluster().local();
  private final Drain drain =
      new Drain(network.cluster(), network.network(), Duration.ofSeconds(1));
  private final VirtualTime timer = time.another();

  @BeforeEach
  void addMember() {
    network.cluster().addMember(OTHER);
  }

  @AfterEach
  void close() {
    timer.shutdown();
    network.close();
  }

  @Test
  void shouldLetAnotherReplicaLeadTheSystemPartitionWhileTheStateOfOneIsStale() {
    start(CompletableFuture.completedFuture(null));
    time.advance(Duration.ofSeconds(20));
    assertThat(leader(PartitionId.SYSTEM)).isEqualTo(local);

    network.cluster().fail(P1, "it has stopped here");
    time.advance(Duration.ofSeconds(10));

    assertThat(leader(PartitionId.SYSTEM)).isEqualTo(OTHER);
    assertThat(leader(P2)).isEqualTo(local);
  }

  @Test
  void shouldLetAnotherReplicaLeadTheSystemPartitionWhileItCatchesUpForLong() {
    network.cluster().comeBack(false);
    drain();
    start(new CompletableFuture<>());

    time.advance(Duration.ofSeconds(10));

    assertThat(leader(PartitionId.SYSTEM)).isEqualTo(OTHER);
    assertThat(leader(P1)).as("its configuration may be an old one").isEqualTo(local);
  }

  @Test
  void shouldTakeBackWhatItLedIfItIsUndrainedAsSoonAsItHasCaughtUp() {
    drain();
    network.cluster().lead(P1, Optional.of(OTHER));
    CompletableFuture<Void> joined = new CompletableFuture<>();
    start(joined);
    time.advance(Duration.ofMillis(150));

    joined.complete(null);
    time.advance(Duration.ofMillis(10));
    undrain();
    time.advance(Duration.ofSeconds(2));

    assertThat(leader(P1)).isEqualTo(local);
  }

  @Test
  void shouldNotTakeBackWhatAPersonHasMovedSince() {
    drain();
    start(CompletableFuture.completedFuture(null));
    time.advance(Duration.ofSeconds(1));
    assertThat(List.of(leader(P1), leader(P2))).containsOnly(OTHER);

    network.cluster().finish(Drain.forgetFormerLeader(P1, network.network())).join();
    undrain();
    time.advance(Duration.ofSeconds(30));

    assertThat(leader(P1)).isEqualTo(OTHER);
    assertThat(leader(P2)).isEqualTo(local);
  }

  @Test
  void shouldLeadTheSameAsBeforeWhenReplicasAreDrainedOneRightAfterTheOther() {
    network.cluster().lead(P2, Optional.of(OTHER));
    drain();
    start(CompletableFuture.completedFuture(null));
    time.advance(Duration.ofSeconds(1));

    undrain();
    network.cluster().finish(Drain.begin(OTHER, network.cluster(), network.network())).join();
    time.advance(Duration.ofSeconds(1));
    network.cluster().finish(Drain.end(OTHER, network.network())).join();

    assertThat(leader(P1)).isEqualTo(local);
    assertThat(network.view().drainState())
        .isEqualTo(new DrainState(List.of(), List.of(new DrainState.FormerLeader(P2, OTHER))));
  }

  @Test
  void shouldGiveUpWhatItCannotTakeBack() {
    drain();
    start(CompletableFuture.completedFuture(null));
    time.advance(Duration.ofSeconds(1));
    network.cluster().refuse(local);
    undrain();

    time.advance(Duration.ofSeconds(10));
    assertThat(network.view().drainState().drained()).isEmpty();
    assertThat(network.view().drainState().formerlyLedBy(local))
        .containsExactly(PartitionId.SYSTEM, P1, P2);
    time.advance(Duration.ofSeconds(20));

    assertThat(network.view().drainState()).isEqualTo(DrainState.NONE);
  }

  @Test
  void shouldHandOverTheSystemPartitionEverMoreRarelyWhileAllReplicasAreStale() {
    start(CompletableFuture.completedFuture(null));
    network.cluster().fail(P1, "it has stopped here");

    int handovers = 0;
    for (int second = 0; second < 600; second++) {
      time.advance(Duration.ofSeconds(1));
      if (leader(PartitionId.SYSTEM).equals(OTHER)) {
        handovers++;
        network.cluster().lead(PartitionId.SYSTEM, Optional.of(local));
      }
    }

    assertThat(handovers).isBetween(3, 8);
  }

  @Test
  void shouldHandEachPartitionOverToItsPreferredSuccessor() {
    ReplicaId third = new ReplicaId("r3");
    network.cluster().addMember(third);
    network.cluster().partition(P1).preferSuccessors(List.of(local, third, OTHER));
    network.cluster().partition(P2).preferSuccessors(List.of(third, OTHER));
    drain();

    start(CompletableFuture.completedFuture(null));
    time.advance(Duration.ofSeconds(1));

    assertThat(leader(P1)).isEqualTo(third);
    assertThat(leader(P2)).isEqualTo(third);
  }

  @Test
  void shouldTryAnotherReplicaWhenThePreferredOneDoesNotTakeOver() {
    ReplicaId busy = new ReplicaId("r3");
    network.cluster().addMember(busy);
    network.cluster().refuse(busy);
    network.cluster().partition(P1).preferSuccessors(List.of(busy, OTHER));
    drain();

    start(CompletableFuture.completedFuture(null));
    time.advance(Duration.ofSeconds(1));

    assertThat(leader(P1)).isEqualTo(OTHER);
  }

  private void start(CompletableFuture<Void> joined) {
    drain.start(timer, joined);
  }

  private void drain() {
    network.cluster().finish(Drain.begin(local, network.cluster(), network.network())).join();
  }

  private void undrain() {
    network.cluster().finish(Drain.end(local, network.network())).join();
  }

  private ReplicaId leader(PartitionId partition) {
    return network.cluster().partition(partition).leadership().leader().orElseThrow();
  }
}
