package io.vantage.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tables, groups and timeouts, in simulated time and without a socket. */
class DatapathTest {
  private static final DatapathId DPID = new DatapathId(1);
  private static final long SECOND = 1_000_000_000L;
  private static final String L2 = "0000000000020000000000010800";
  private static final String UDP =
      L2 + "4500001e00010000401100000a0000010a000002" + "11110035000a0000" + "abcd";

  private final AtomicLong now = new AtomicLong(1);
  private final List<String> events = new ArrayList<>();
  private final Datapath datapath =
      new Datapath(
          DPID,
          IntStream.rangeClosed(1, 4)
              .mapToObj(port -> new Port(DPID, port, "eth", MacAddress.ZERO, true, 0))
              .toList(),
          now::get,
          new Recorder());

  private final class Recorder implements Datapath.Outlet {
    @Override
    public void transmit(int port, Frame frame) {
      events.add(port + ":" + HexFormat.of().formatHex(frame.bytes()));
    }

    @Override
    public void packetIn(PacketIn packet) {
      events.add("packet-in " + packet.cookie());
    }

    @Override
    public void flowRemoved(FlowRemoved removed) {
      events.add("removed " + removed.key().priority() + " " + removed.reason());
    }
  }

  private static FlowRule.Builder rule(int priority) {
    return FlowRule.on(DPID).table(0).priority(priority).cookie(priority);
  }

  private void add(FlowRule.Builder... rules) {
    for (FlowRule.Builder rule : rules) {
      datapath.execute(new FlowMod(FlowMod.Command.ADD, rule.build(), true));
    }
  }

  private static Action output(int port) {
    return new Action.Output(port);
  }

  private static MatchField to(String prefix) {
    return Field.IP_DST.is(IpPrefix.parse(prefix));
  }

  private void receive(int port, String hex) {
    datapath.receive(port, Frame.of(HexFormat.of().parseHex(hex)));
  }

  @Test
  void shouldTakeTheHighestPriorityAmongMasksAndExactMatches() {
    add(
        rule(5).match(MatchField.IPV4, to("10.0.0.2")).output(1),
        rule(7).match(MatchField.IPV4, to("10.0.0.0/8")).output(2),
        rule(6).match(MatchField.IPV4, to("12.0.0.0/8")).output(3),
        rule(0).output(PortNumbers.CONTROLLER));

    receive(3, UDP);
    receive(4, UDP.replace("0a000002", "0c000002"));
    receive(3, UDP.replace("0a000002", "0d000002"));

    assertThat(events).extracting(event -> event.substring(0, 2)).containsExactly("2:", "3:", "pa");
  }

  @Test
  void shouldReplaceTheRuleWithTheSameKeyAndGoOnCounting() {
    add(rule(5).output(1));
    receive(3, UDP);
    add(rule(5).output(2));

    receive(3, UDP);

    assertThat(events).containsExactly("1:" + UDP, "2:" + UDP);
    assertThat(datapath.flowStatistics()).singleElement().matches(flow -> flow.packets() == 2);
  }

  @Test
  void shouldGoThroughTablesWithMetadataAndChangedFrames() {
    String tagged = UDP.substring(0, 24) + "81000007" + UDP.substring(24);
    add(
        rule(5)
            .actions(
                new Action.SetField(Field.METADATA.is(5, -1)),
                new Action.PushVlan(0x8100),
                new Action.SetField(Field.VLAN_VID.is(7)))
            .gotoTable(2),
        rule(6)
            .table(2)
            .match(Field.METADATA.is(5, 0xf), Field.VLAN_VID.is(7))
            .actions(output(1), new Action.PopVlan(), output(2)));

    receive(3, UDP);

    assertThat(events).containsExactly("1:" + tagged, "2:" + UDP);
  }

  @Test
  void shouldSendAPacketWithAnExpiredTtlToTheController() {
    add(rule(5).actions(new Action.DecrementTtl(), output(1)));

    receive(3, UDP);
    receive(3, UDP.replace("00004011", "00000111"));

    assertThat(events)
        .hasSize(2)
        .endsWith("packet-in 5")
        .first()
        .asString()
        .startsWith("1:" + L2 + "4500001e000100003f11");
  }

  private void group(Group.Type type, Group.Bucket... buckets) {
    Group group = new Group(DPID, 1, type, List.of(buckets), "");
    datapath.execute(new SwitchMessage.GroupMod(SwitchMessage.Command.ADD, group));
    add(rule(5).actions(new Action.ToGroup(1), output(4)));
  }

  private static Group.Bucket bucket(int weight, Action... actions) {
    return new Group.Bucket(weight, PortNumbers.ANY, List.of(actions));
  }

  @Test
  void shouldGiveEveryBucketItsOwnCopy() {
    Action setAddress = new Action.SetField(Field.ETH_DST.is(new MacAddress(9)));
    group(Group.Type.ALL, bucket(0, setAddress, output(1)), bucket(0, output(2)));

    receive(3, UDP);

    assertThat(events)
        .containsExactly("1:000000000009" + UDP.substring(12), "2:" + UDP, "4:" + UDP);
  }

  @Test
  void shouldSpreadFlowsOverBucketsByWeightAndKeepAFlowTogether() {
    group(Group.Type.SELECT, bucket(1, output(1)), bucket(3, output(2)));

    for (int i = 0; i < 400; i++) {
      String flow = UDP.replace("1111", String.format("%04x", 1_000 + i));
      receive(4, flow);
      receive(4, flow);
    }

    for (int i = 0; i < events.size(); i += 2) {
      assertThat(events.get(i)).isEqualTo(events.get(i + 1));
    }
    assertThat(events.stream().filter(e -> e.startsWith("1:")).count()).isBetween(120L, 280L);
  }

  @Test
  void shouldExpireRulesInVirtualTime() {
    add(rule(1).hardTimeoutSeconds(10), rule(2).match(Field.IN_PORT.is(3)).idleTimeoutSeconds(4));

    now.addAndGet(3 * SECOND);
    receive(3, UDP);
    now.addAndGet(3 * SECOND);
    datapath.expire();
    assertThat(events).isEmpty();
    now.addAndGet(SECOND);
    datapath.expire();
    now.addAndGet(3 * SECOND);
    datapath.expire();

    assertThat(events).containsExactly("removed 2 IDLE_TIMEOUT", "removed 1 HARD_TIMEOUT");
  }
}
