package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.apps.verification.Trace;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortCounters;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * From switch 1, two ways lead to 2 and 3, and from each of them two more, by 4 to 7, to switch 8.
 * A link to a switch is at the port with its number.
 */
class MultipathTest {
  private static final int CONNECTIONS = 64;

  private final Forwarding app = new Forwarding();
  private final Fabric fabric = new Fabric(app);
  private FakeHost sender;
  private FakeHost receiver;
  private int port = 1000;

  @AfterEach
  void close() {
    fabric.close();
  }

  private void build(OpenFlowVersion ofSwitch2, boolean multipath) {
    for (int number = 1; number <= 8; number++) {
      fabric.addSwitch(number, 9, number == 2 ? ofSwitch2 : OpenFlowVersion.OF_1_3);
    }
    for (int link : List.of(12, 13, 24, 25, 36, 37, 48, 58, 68, 78)) {
      fabric.connect(at(link / 10, link % 10), at(link % 10, link / 10));
    }
    sender = fabric.addHost(1, at(1, 9));
    receiver = fabric.addHost(2, at(8, 9));
    fabric.configure(app, new Forwarding.Settings(multipath));
    fabric.rest();
    fabric.introduce(sender, receiver);
  }

  @Test
  void shouldUseEveryShortestPath() {
    build(OpenFlowVersion.OF_1_3, true);

    assertThat(carriers()).containsExactly(4, 5, 6, 7);
  }

  @Test
  void shouldAvoidALinkWhileItIsCut() {
    build(OpenFlowVersion.OF_1_3, true);

    fabric.cut(at(4, 8), at(8, 4));
    fabric.rest();
    assertThat(carriers()).containsExactly(5, 6, 7);

    fabric.mend(at(4, 8), at(8, 4));
    fabric.rest();
    assertThat(carriers()).containsExactly(4, 5, 6, 7);
  }

  @Test
  void shouldNotSplitAtASwitchWithoutGroups() {
    build(OpenFlowVersion.OF_1_0, true);

    assertThat(carriers()).containsExactly(4, 6, 7);
  }

  @Test
  void shouldFollowItsSettingAndLeaveNoGroup() {
    build(OpenFlowVersion.OF_1_3, false);
    assertThat(carriers()).containsExactly(4);

    fabric.configure(app, new Forwarding.Settings(true));
    fabric.advance(Duration.ofSeconds(6));
    assertThat(fabric.groups(1)).hasSize(1);

    fabric.configure(app, new Forwarding.Settings(false));
    fabric.advance(Duration.ofSeconds(40));
    assertThat(fabric.groups(1)).isEmpty();
    fabric.introduce(sender, receiver);
    assertThat(carriers()).containsExactly(4);
  }

  @Test
  void shouldTraceEveryPath() {
    build(OpenFlowVersion.OF_1_3, true);
    fabric.desireTableMissRules();
    fabric
        .network()
        .apply(
            new NetworkCommand.AddFlows(
                new DatapathId(5), List.of(FlowRule.on(new DatapathId(5)).priority(500).build())));

    PacketTracer tracer = PacketTracer.ofDesiredRules(fabric.network().view(), true);
    List<Trace> traces = TestTraffic.parse("h1", "h2", "udp/9").trace(tracer, false);

    assertThat(traces).hasSize(4);
    assertThat(Trace.firstUnexpected(Trace.Outcome.ALLOWED, traces).reason())
        .contains("switch 0000000000000005", "drops it");
  }

  /** Returns those of the switches 4 to 7 that carry connections; all must arrive, by rules. */
  private List<Integer> carriers() {
    long misses = fabric.misses();
    List<Long> before = IntStream.range(4, 8).mapToObj(this::received).toList();
    for (int i = 0; i < CONNECTIONS; i++) {
      sender.sendUdp(receiver, ++port);
      fabric.rest();
      assertThat(receiver.heardUdp(sender, port)).isOne();
    }
    assertThat(fabric.misses()).isEqualTo(misses);
    return IntStream.range(4, 8)
        .filter(each -> received(each) > before.get(each - 4))
        .boxed()
        .toList();
  }

  private long received(int dpid) {
    return fabric.counters(dpid).stream().mapToLong(PortCounters::receivedBytes).sum();
  }
}
