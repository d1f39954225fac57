package io.vantage.seer.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.DatapathId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.seer.placement.CommitReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestCountersTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final DatapathId DPID = new DatapathId(1);
  private static final NetworkCommand COMMAND = new NetworkCommand.RaiseGeneration(DPID, 1);

  private final RequestCounters traffic = new RequestCounters();
  private FakeCluster cluster;
  private Network plain;

  @BeforeEach
  void start() {
    LocalView view = new LocalView(FakeCluster.partitionIds(1));
    cluster = new FakeCluster(R1, 1, id -> traffic.counted(id, view.stateMachine(id)));
    plain = new ReplicatedNetwork(cluster, view);
    plain.submit(new NetworkCommand.AssignSwitch(DPID, P1)).join();
    traffic.packetIns.perSecond(0);
    traffic.commands.perSecond(0);
    traffic.commits.perSecond(0);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void shouldCountPacketIns() {
    assertThat(traffic.isQuiet()).isTrue();
    traffic.packetInCounter().accept(DPID);
    traffic.packetInCounter().accept(DPID);

    assertThat(traffic.isQuiet()).isFalse();
    assertThat(rounded(traffic.packetIns)).isEqualTo(Map.of(DPID, 2L));
    assertThat(traffic.isQuiet()).isTrue();
  }

  @Test
  void shouldCountCommandsFromOutsideAndAllCommits() {
    traffic.fromOutside(plain, cluster).submit(COMMAND).join();
    traffic.fromInside(plain, cluster).submit(COMMAND).join();

    assertThat(rounded(traffic.commands)).isEqualTo(Map.of(P1, 1L));
    assertThat(rounded(traffic.commits)).isEqualTo(Map.of(P1, 2L));
  }

  /** Returns the events in the first second after the start. */
  private static <K> Map<K, Long> rounded(Rates<K> rates) {
    return Maps.transformValues(rates.perSecond(1_000), Math::round);
  }

  @Test
  void shouldTimeCommitsAtTheirSource() {
    traffic.fromInside(plain, cluster).submit(COMMAND).join();

    List<CommitReport> reports = traffic.takeReports();
    assertThat(reports).hasSize(1);
    CommitReport report = reports.get(0);
    assertThat(report.leader()).isEqualTo(R1);
    assertThat(report.partition()).isEqualTo(P1);
    assertThat(report.delayMillis()).isPositive();
  }

  @Test
  void shouldTimeABoundedNumberOfCommitsAPeriod() {
    Network network = traffic.fromInside(plain, cluster);
    for (int i = 0; i < 500; i++) {
      network.submit(COMMAND).join();
    }

    assertThat(traffic.takeReports()).hasSize(8);
    network.submit(COMMAND).join();
    assertThat(traffic.takeReports()).hasSize(1);
  }

  @Test
  void shouldNotBlameALeaderForAChangeOfLeader() {
    Network network =
        traffic.fromInside(
            new Network() {
              @Override
              public NetworkView view() {
                return plain.view();
              }

              @Override
              public CompletableFuture<Receipt> submit(NetworkCommand command) {
                cluster.lead(P1, Optional.of(R1));
                return plain.submit(command);
              }

              @Override
              public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
                return plain.await(receipt, timeout);
              }
            },
            cluster);

    network.submit(COMMAND).join();

    assertThat(traffic.takeReports()).isEmpty();
  }

  @Test
  void shouldLeaveFailuresToTheCaller() {
    NetworkCommand unknown = new NetworkCommand.RaiseGeneration(new DatapathId(9), 1);

    assertThat(traffic.fromOutside(plain, cluster).submit(unknown)).isCompletedExceptionally();
    assertThat(traffic.isQuiet()).isTrue();
    assertThat(traffic.takeReports()).isEmpty();
  }
}
