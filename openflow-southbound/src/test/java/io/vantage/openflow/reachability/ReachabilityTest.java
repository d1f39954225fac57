package io.vantage.openflow.reachability;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.model.DatapathId;
import io.vantage.network.TestNetwork;
import io.vantage.openflow.session.SwitchLoop;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReachabilityTest {
  private static final DatapathId DPID = new DatapathId(1);

  private final VirtualTime time = new VirtualTime();
  private final FakeCluster cluster = TestNetwork.replicas(2, 1, time).get(0).cluster();

  private Reachability started(int replica) {
    return new Reachability(
        cluster.member(replica), new SwitchLoop(time, "all"), dpid -> {}, dpid -> {});
  }

  @Test
  void shouldLearnWhatTheOthersHaveAsSoonAsItHasStarted() {
    Reachability first = started(1);
    started(2);
    first.connected(DPID);
    time.advance(Duration.ofSeconds(10));

    Reachability restarted = started(2);
    restarted.connected(DPID);
    time.advance(Duration.ofMillis(100));

    assertThat(restarted.live(DPID)).containsExactly(new ReplicaId("r1"), new ReplicaId("r2"));
  }
}
