package io.vantage.apps.verification;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.Composition;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The way of one packet through the tables of one switch, like {@code ovs-appctl ofproto/trace}.
 *
 * @param rules the rules that the packet matches, in order
 * @param outputs the copies that leave the switch, in order
 * @param incomplete why the trace may lack rules and outputs, or empty if it is complete
 */
public record SwitchTrace(List<FlowRule> rules, List<Output> outputs, Optional<String> incomplete) {

  /**
   * A packet that leaves the switch.
   *
   * @param port the port, which may be {@link PortNumbers#CONTROLLER}
   */
  public record Output(int port, PacketFields packet) {}

  /**
   * Returns the rule that ends the packet's way. Further apps may still count the packet after it.
   */
  FlowRule decidingRule() {
    List<FlowRule> ending =
        Lists.reverse(rules).stream().filter(rule -> rule.gotoTable().isEmpty()).toList();
    return ending.stream()
        .filter(
            rule -> AppStage.isOwn(rule.table()) && rule.drops() && !Composition.isTableMiss(rule))
        .findFirst()
        .orElse(Iterables.getFirst(ending, Iterables.getLast(rules)));
  }

  static SwitchTrace of(
      PacketTracer tracer, DatapathId dpid, RuleTables tables, PacketFields packet) {
    Recorder recorder = new Recorder(tracer, dpid, tables);
    new Pipeline(recorder, packet).run();
    return new SwitchTrace(recorder.rules, recorder.outputs, recorder.incomplete);
  }

  /**
   * Returns a packet that has the values of a match. Its time to live is 64, and its other fields
   * are 0.
   *
   * @param frame the frame to start from, or empty to build one
   * @throws IllegalArgumentException if the match has a mask or lacks the ingress port
   */
  public static PacketFields packet(Match values, Optional<byte[]> frame) {
    checkArgument(
        values.get(Field.IN_PORT).isPresent(),
        "needs the port at which the packet arrives, as in in_port=1");
    PacketFields packet = new PacketFields(0, 0, frame.orElseGet(() -> emptyFrame(values)));
    for (MatchField value : values.fields()) {
      // Flags such as +syn have a mask, and so does "any" VLAN.
      checkArgument(
          value.isExact()
              || Set.of(Field.TCP_FLAGS, Field.CT_STATE, Field.VLAN_VID).contains(value.field()),
          "a packet has exact values, but %s has a mask",
          value);
      packet =
          value.equals(MatchField.UNTAGGED)
              ? packet
              : packet.with(value.isExact() ? value : value.field().is(value.value(), -1));
    }
    return packet;
  }

  private static byte[] emptyFrame(Match values) {
    int type = values.get(Field.ETH_TYPE).map(MatchField::number).orElse(0x05ff);
    int protocol = values.get(Field.IP_PROTO).map(MatchField::number).orElse(0);
    InetAddress zero = IpPrefix.address(new byte[type == EthernetFrame.IPV6 ? 16 : 4]);
    ByteBuffer payload = ByteBuffer.allocate(46);
    if (type == EthernetFrame.IPV4 || type == EthernetFrame.IPV6) {
      payload = Frames.ip(protocol, zero, zero, 32);
      // Neighbour discovery has an option with a link-layer address after 24 bytes.
      byte option = (byte) (values.get(Field.IPV6_ND_SLL).isPresent() ? 1 : 2);
      payload.put(payload.position() + 24, new byte[] {option, 1});
    } else if (Field.Protocol.MPLS.missingFrom(values.fields()).isEmpty()) {
      payload.putInt(1 << 8 | 64).put(Frames.ip(0, zero, zero, 0).array());
    }
    byte[] frame = Frames.ethernet(MacAddress.ZERO, MacAddress.ZERO, 0, type, payload.array());
    return new PacketFields(0, 0, frame).with(Field.IP_TTL.is(64)).frame();
  }

  private static final class Recorder implements Pipeline.Tables {

    private final List<FlowRule> rules = new ArrayList<>();
    private final List<Output> outputs = new ArrayList<>();
    private Optional<String> incomplete = Optional.empty();

    private final NetworkView view;
    private final Topology topology;
    private final DatapathId dpid;
    private final RuleTables tables;

    Recorder(PacketTracer tracer, DatapathId dpid, RuleTables tables) {
      this.view = tracer.view;
      this.topology = tracer.topology;
      this.dpid = dpid;
      this.tables = tables;
    }

    private String ownerOf(FlowRule rule) {
      return rule.owner().isEmpty() ? tables.originalRule(rule).owner() : rule.owner();
    }

    private void giveUp(String reason) {
      incomplete = incomplete.or(() -> Optional.of(reason));
    }

    @Override
    public Optional<FlowRule> lookup(int table, PacketFields packet) {
      Optional<FlowRule> found = tables.matching(table, packet).findFirst();
      found
          .filter(rule -> !Composition.connectsApps(rule))
          .ifPresent(rule ->
              rules.add(
                  Composition.includes(rule) && !tables.originalRule(rule).owner().isEmpty()
                      ? tables.originalRule(rule)
                      : rule.toBuilder()
                          .owner(ownerOf(rule))
                          .purpose(tables.originalRule(rule).purpose())
                          .build()));
      if (found.isEmpty() && topology.switches().get(dpid).version() == OpenFlowVersion.OF_1_0) {
        outputs.add(new Output(PortNumbers.CONTROLLER, packet));
      }
      return found;
    }

    @Override
    public List<Group.Bucket> buckets(int id, byte[] frame) {
      Optional<Group> group =
          view.groups(dpid).stream()
              .map(GroupEntry::group)
              .filter(each -> each.id() == id)
              .findFirst();
      if (group.isEmpty()
          || (group.get().type() == Group.Type.SELECT && group.get().buckets().size() > 1)) {
        giveUp(
            "group "
                + Integer.toUnsignedString(id)
                + (group.isEmpty()
                    ? " is not stored in Vantage"
                    : " has the type select, so the switch chooses a bucket by a hash"));
        return List.of();
      }
      return tables
          .egress
          .apply(group.get())
          .bucketsFor(0, port -> topology.isUp(new ConnectPoint(dpid, port)));
    }

    @Override
    public Optional<PacketFields> track(Action.Conntrack action, PacketFields packet) {
      if (action.table().isPresent() || action.nat().isPresent()) {
        giveUp("only the switch knows the state of its connection tracking");
      }
      return Optional.empty();
    }

    @Override
    public Optional<Integer> member(Action.Bundle bundle, PacketFields packet) {
      giveUp("the switch chooses one of the ports " + bundle.members() + " by a hash");
      return Optional.empty();
    }

    @Override
    public void looped() {
      outputs.clear();
      giveUp("the rules resubmit the packet in a loop, so the switch drops it");
    }

    @Override
    public Collection<Integer> ports() {
      return topology.portsOf(dpid).stream().map(Port::number).toList();
    }

    @Override
    public void transmit(int port, PacketFields packet) {
      if (port == PortNumbers.NORMAL) {
        giveUp("the port normal leaves the packet to the switch's own forwarding");
      } else if (!PortNumbers.isOrdinary(port) || topology.isUp(new ConnectPoint(dpid, port))) {
        outputs.add(new Output(port, packet));
      }
    }

    @Override
    public void packetIn(Optional<FlowRule> rule, int reason, PacketFields packet) {
      outputs.add(new Output(PortNumbers.CONTROLLER, packet));
    }
  }
}
