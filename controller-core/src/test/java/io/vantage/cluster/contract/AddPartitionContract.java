package io.vantage.cluster.contract;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static io.vantage.cluster.contract.TestCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions are added to a running cluster. */
@InVirtualTime
public abstract class AddPartitionContract extends Contract {
  private static final PartitionId P1 = PartitionId.data(1);
  protected static final PartitionId P2 = PartitionId.data(2);
  protected static final PartitionId P3 = PartitionId.data(3);

  @TempDir private Path directory;
  protected final InMemoryNetwork network = new InMemoryNetwork(1);
  protected TestCluster cluster;

  /** The setting of the replicas that start from now on. */
  private int configured = 1;

  protected AddPartitionContract(Engine engine) {
    super(engine);
  }

  @AfterEach
  void close() {
    cluster.close();
    network.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldAddOnceAndKeepItWhateverTheSettingsSay(int size) {
    start(size);
    cluster.at(size).addPartition(P2).join();
    cluster.at(1).addPartition(P2).join();
    assertRefused(cluster.at(1).addPartition(PartitionId.data(4)), "next partition is p3, not p4");
    commit(1, "kept");

    cluster.ids().forEach(cluster::stop);
    configured = 5;
    cluster.start();

    assertThat(cluster.at(1).partitions()).containsOnlyKeys(PartitionId.SYSTEM, P1, P2);
    assertThat(cluster.agreed(P2)).containsExactly("kept");
  }

  @Test
  void shouldLetAReplicaThatWasDownVoteInTheNewPartitionAtOnce() {
    start(3);
    cluster.stop(id(3));
    cluster.at(1).addPartition(P2).join();
    commit(1, "without-r3");
    cluster.stop(id(1));

    cluster.launch(id(3)).orTimeout(20, TimeUnit.SECONDS).join();
    commit(3, "without-r1");

    assertThat(cluster.agreed(P2)).containsExactly("without-r3", "without-r1");
  }

  /** r3 has never had it and r2 has lost it: together they must not take it for new. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldNotBeginItAgainWithoutTheOnlyReplicaThatHasIt(int setting) throws IOException {
    start(3);
    cluster.stop(id(3));
    cluster.at(1).addPartition(P2).join();
    commit(1, "acknowledged");
    network.filter((from, to, subject, answer, payload) ->
        !subject.contains("p2") || !(from.equals(id(1)) || to.equals(id(1))));
    wipe(2);
    configured = setting;

    cluster.launch(id(3));
    cluster.launch(id(2));
    await(() -> cluster.at(2).partitions().containsKey(P2));
    sleepUninterruptibly(Duration.ofSeconds(10));
    assertThat(cluster.log(id(2), P2).appliedIndex()).isZero();

    network.filter((from, to, subject, answer, payload) -> true);
    commit(2, "later");
    assertThat(cluster.agreed(P2)).containsExactly("acknowledged", "later");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void shouldTellAnEmptyDiskThePartitionsWhateverItsSettingsSay(int setting) throws IOException {
    start(3);
    cluster.at(1).addPartition(P2).join();
    commit(1, "before");
    wipe(3);
    configured = setting;

    CompletableFuture<Void> joined = cluster.launch(id(3));
    List<PartitionCount> reportedCounts = new ArrayList<>();
    cluster.at(3).onPartitionCount(reportedCounts::add);
    joined.join();
    assertThat(cluster.at(3).partitions()).containsOnlyKeys(PartitionId.SYSTEM, P1, P2);
    assertThat(cluster.machine(id(3), P2).applied()).containsExactly("before");

    cluster.stop(id(1));
    cluster.at(3).addPartition(P3).join();
    assertThat(reportedCounts).containsExactly(new PartitionCount(1, 2), new PartitionCount(1, 3));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 400})
  void shouldEndWithTheSamePartitionsEverywhereIfTheLeaderDiesMeanwhile(int millis) {
    start(3);
    ReplicaId leader = cluster.leader(PartitionId.SYSTEM);
    cluster.at(leader).addPartition(P2);
    sleepUninterruptibly(Duration.ofMillis(millis));
    cluster.stop(leader);

    cluster.at(cluster.leader(PartitionId.SYSTEM)).addPartition(P2).join();
    cluster.launch(leader).join();

    commit(1, "after");
    assertThat(cluster.agreed(P2)).containsExactly("after");
  }

  protected void start(int size) {
    cluster =
        engine
            .newCluster(
                size,
                directory,
                network,
                settings ->
                    settings
                        .withDataPartitions(configured)
                        .withTiming(ClusterSettings.Timing.of(500, 80)))
            .start();
  }

  private void wipe(int number) throws IOException {
    cluster.stop(id(number));
    MoreFiles.deleteRecursively(
        directory.resolve(id(number).name()), RecursiveDeleteOption.ALLOW_INSECURE);
  }

  private void commit(int at, String update) {
    cluster.log(id(at), P2).propose(RecordingMachine.update(update)).join();
  }

  protected static void assertRefused(CompletableFuture<Void> change, String reason) {
    assertThatThrownBy(change::join)
        .hasCauseInstanceOf(MemberChangeException.class)
        .hasMessageContaining(reason);
  }

  protected static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(condition);
  }
}
