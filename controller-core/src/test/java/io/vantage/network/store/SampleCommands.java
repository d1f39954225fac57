package io.vantage.network.store;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.Nat;
import io.vantage.network.Fence;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.ConfirmRevisions.Span;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchImage;
import io.vantage.network.TableMigration;
import io.vantage.network.TestNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/** One value of every command, with every kind of action and match field among them. */
final class SampleCommands {
  private static final DatapathId SWITCH = new DatapathId(0xfedc_ba98_7654_3210L);
  private static final MacAddress MAC = MacAddress.parse("02:00:5e:10:00:ff");
  private static final IpPrefix NET4 = IpPrefix.parse("10.1.0.0/16");
  private static final IpPrefix NET6 = IpPrefix.parse("2001:db8::/32");
  private static final InetAddress ADDRESS4 = IpPrefix.parse("10.0.0.1").address();
  private static final InetAddress ADDRESS6 = IpPrefix.parse("2001:db8::1").address();

  private SampleCommands() {}

  static List<NetworkCommand> all() {
    return Stream.of(
            settled(),
            moves(),
            states(),
            conditional(),
            declared(),
            decisions(),
            migrations(),
            pauses(),
            latest())
        .flatMap(List::stream)
        .toList();
  }

  /** Every step of two moves; the first is committed, the second aborted. */
  static List<NetworkCommand> moves() {
    DatapathId other = new DatapathId(2);
    PartitionId p1 = PartitionId.data(1);
    return List.of(
        new NetworkCommand.BeginMove(SWITCH, p1),
        new NetworkCommand.DecideMove(SWITCH, 1, true, ""),
        new NetworkCommand.DecideMove(SWITCH, 1, false, "no leader"),
        new NetworkCommand.EndMove(SWITCH, 2, 12_345_678),
        new NetworkCommand.FreezeSwitch(SWITCH, 1),
        new NetworkCommand.StageSwitch(SWITCH, 1, 1L << 24, 0, false, image()),
        new NetworkCommand.StageSwitch(other, 1, 7, 0, true, SwitchImage.EMPTY),
        new NetworkCommand.ActivateSwitch(SWITCH, 1, 300),
        new NetworkCommand.UnstageSwitch(SWITCH, 1),
        new NetworkCommand.UnfreezeSwitch(SWITCH, 1),
        new NetworkCommand.ReleaseSwitch(SWITCH, 1),
        new NetworkCommand.AfterMove(1, new NetworkCommand.DisconnectSwitch(SWITCH)));
  }

  private static List<NetworkCommand> declared() {
    SwitchInfo sw =
        new SwitchInfo(SWITCH, OpenFlowVersion.OF_1_0, SwitchDescription.UNKNOWN, 1, false);
    return List.of(
        new NetworkCommand.DeclareSwitch(sw),
        new NetworkCommand.UpdatePorts(SWITCH, List.of(), List.of(PortNumbers.LOCAL)),
        new NetworkCommand.UpdateHostAtSwitch(
            new Host(MAC, 0, Set.of(), new ConnectPoint(SWITCH, 1), 1)),
        new NetworkCommand.AddOwnFlows(
            SWITCH, List.of(FlowRule.on(SWITCH).table(0).actions(new Action.Exit()).build())),
        new NetworkCommand.AddAppFlows(
            SWITCH,
            List.of(
                FlowRule.on(SWITCH)
                    .actions(new Action.Push(Field.REG0), new Action.Pop(Field.REG1))
                    .build()),
            List.of("app")));
  }

  private static List<NetworkCommand> migrations() {
    return List.of(
        new NetworkCommand.MigrateTables(
            FlowRule.on(SWITCH).table(20).build().key(),
            7,
            List.of("cli"),
            new TableMigration(List.of(20), List.of(60))));
  }

  private static List<NetworkCommand> decisions() {
    List<Fence> fences =
        List.of(new Fence("the run of app a", 7), Fence.ofTerm(PartitionId.SYSTEM, 2));
    return List.of(
        new NetworkCommand.LogBarrier().fencedBy(fences),
        new NetworkCommand.DisconnectSwitch(SWITCH).fencedBy(fences),
        new NetworkCommand.PartitionBarrier(PartitionId.data(1)).fencedBy(fences));
  }

  private static List<NetworkCommand> pauses() {
    return List.of(
        new NetworkCommand.AddFlows(
            SWITCH, List.of(FlowRule.on(SWITCH).actions(new Action.Pause()).build())));
  }

  private static List<NetworkCommand> latest() {
    return List.of(
        new NetworkCommand.ConfirmRevisions(
            SWITCH, Span.covering(List.of(5L, 1L, 2L)), Span.covering(List.of(7L))),
        new NetworkCommand.ClaimTable(20, Optional.of("1 old"), "2 new"));
  }

  private static List<NetworkCommand> conditional() {
    return List.of(
        new NetworkCommand.IfRevision(7, new NetworkCommand.RemoveGroup(SWITCH, 9)),
        new NetworkCommand.ReplaceConfiguration("seer.strategy", "native", Optional.of("off")),
        new NetworkCommand.ReplaceConfiguration("seer.strategy", "native", Optional.empty()));
  }

  /** What apps keep. */
  static List<NetworkCommand> states() {
    PartitionId p1 = PartitionId.data(1);
    StateKey key = new StateKey("my-app", "map.leases", "10.0.0.7");
    return List.of(
        new NetworkCommand.PutState(
            p1, key, "02:00:5e:10:00:ff", NetworkCommand.PutState.ANY_VERSION),
        new NetworkCommand.PutState(p1, key, "", 1L << 40),
        new NetworkCommand.AddToCounter(p1, new StateKey("my-app", "counter", "ids"), -3),
        new NetworkCommand.RemoveState(p1, key, 2),
        new NetworkCommand.ForgetState(p1, "my-app"));
  }

  private static SwitchImage image() {
    LocalView view = new LocalView(FakeCluster.partitionIds(1));
    NetworkStateMachine machine = view.stateMachine(PartitionId.data(1));
    for (NetworkCommand command : settled()) {
      if (command instanceof NetworkCommand.ForSwitch
          && !command.getClass().getSimpleName().startsWith("Remove")) {
        machine.apply(1, 3, 0, NetworkTypes.CODEC.encode(command));
      }
    }
    machine.endBatch(1);
    return SwitchImage.of(machine.image().items(SWITCH));
  }

  /** Those that have nothing to do with moves. */
  static List<NetworkCommand> settled() {
    Port port = new Port(SWITCH, 7, "eth7", MAC, true, 10_000_000L);
    Port local = new Port(SWITCH, PortNumbers.LOCAL, "br0", MacAddress.ZERO, false, 0);
    Link link = new Link(new ConnectPoint(SWITCH, 7), new ConnectPoint(new DatapathId(2), 1));
    SwitchDescription text =
        new SwitchDescription("Nicira", "Open vSwitch", "3.1.0", "none", "Zürich");
    Host host =
        new Host(MAC, 100, Set.of(ADDRESS4, ADDRESS6), local.connectPoint(), 1_700_000_000_000L);
    return List.of(
        new NetworkCommand.AssignSwitch(SWITCH, PartitionId.data(3)),
        new NetworkCommand.SetConfiguration("seer.strategy", "native"),
        new NetworkCommand.InitializeConfiguration("cluster.secret", "ab\u0000\u20ac"),
        new NetworkCommand.RemoveConfiguration("seer.strategy"),
        new NetworkCommand.ConnectSwitch(
            new SwitchInfo(SWITCH, OpenFlowVersion.OF_1_3, text, 254, true), List.of(port, local)),
        new NetworkCommand.DisconnectSwitch(SWITCH),
        new NetworkCommand.RemoveSwitch(SWITCH),
        TestNetwork.updatePort(port),
        new NetworkCommand.DrainReplica(
            new ReplicaId("r1"),
            List.of(new ReplicaId("r1"), new ReplicaId("r2")),
            List.of(PartitionId.data(1), PartitionId.data(2))),
        new NetworkCommand.UndrainReplica(new ReplicaId("r2")),
        new NetworkCommand.ForgetFormerLeader(PartitionId.data(2), false),
        new NetworkCommand.LogBarrier(),
        new NetworkCommand.UpdateLink(link),
        new NetworkCommand.RemoveLink(link),
        new NetworkCommand.UpdateHost(host),
        new NetworkCommand.RemoveAddresses(host, Set.of(ADDRESS4)),
        new NetworkCommand.RemoveHost(SWITCH, MAC, 0, 300),
        new NetworkCommand.AddFlows(
            SWITCH, List.of(fullRule(), FlowRule.on(SWITCH).table(0).build())),
        new NetworkCommand.RemoveFlows(SWITCH, keys()),
        new NetworkCommand.ReportFlows(
            SWITCH,
            List.of(
                Report.added(keys().get(0), 5),
                Report.failed(
                    keys().get(1), 1L << 40, FailureCause.REJECTED, "BAD_ACTION/BAD_OUT_PORT"))),
        new NetworkCommand.PutGroup(group()),
        new NetworkCommand.RemoveGroup(SWITCH, 9),
        new NetworkCommand.ReportGroups(
            SWITCH, List.of(new Report<>(9, 6, FlowState.PENDING_ADD, FailureCause.NONE, ""))),
        new NetworkCommand.PutMeter(
            new Meter(SWITCH, 4, Meter.Unit.PACKETS_PER_SECOND, 1000, 50, "cli")),
        new NetworkCommand.RemoveMeter(SWITCH, 4),
        new NetworkCommand.ReportMeters(
            SWITCH, List.of(new Report<>(4, 7, FlowState.PENDING_REMOVE, FailureCause.NONE, ""))),
        new NetworkCommand.RaiseGeneration(SWITCH, -2));
  }

  private static FlowRule fullRule() {
    return FlowRule.on(SWITCH)
        .table(3)
        .priority(65535)
        .match(tcp())
        .actions(
            new Action.SetField(Field.ETH_DST.is(MAC)),
            new Action.PushVlan(0x8100),
            new Action.SetField(Field.VLAN_VID.is(12)),
            new Action.PopVlan(),
            new Action.DecrementTtl(),
            new Action.SetQueue(2),
            new Action.ToGroup(9),
            new Action.Output(PortNumbers.CONTROLLER, 128),
            new Action.SetTtl(9),
            new Action.CopyTtlIn(),
            new Action.CopyTtlOut(),
            new Action.PushMpls(0x8847),
            new Action.PopMpls(0x0800),
            new Action.SetMplsTtl(8),
            new Action.DecrementMplsTtl(),
            new Action.PushPbb(0x88e7),
            new Action.PopPbb(),
            new Action.Resubmit(7),
            new Action.Load(5, new FieldSlice(Field.REG1, 4, 8)),
            new Action.Move(FieldSlice.of(Field.REG1), FieldSlice.of(Field.REG2)),
            new Action.Bundle(7, List.of(1, 2)),
            new Action.Conntrack(
                true,
                false,
                3,
                OptionalInt.of(9),
                Optional.of(Nat.source(InetAddresses.forString("10.0.0.1"))),
                List.of()),
            new Action.ClearConntrack(),
            new Action.PopQueue(),
            new Action.ClearActions(),
            new Action.WriteActions(List.of(new Action.Output(2))),
            new Action.WriteMetadata(1, 3))
        .gotoTable(4)
        .meter(4)
        .cookie(0xffff_ffff_ffffL)
        .idleTimeoutSeconds(30)
        .hardTimeoutSeconds(65535)
        .owner("forwarding")
        .build();
  }

  private static Match tcp() {
    return Match.of(
        Field.IN_PORT.is(7),
        Field.METADATA.is(-1, 0xff),
        Field.ETH_SRC.is(MAC, MacAddress.BROADCAST),
        Field.ETH_DST.is(MAC),
        MatchField.IPV4,
        MatchField.UNTAGGED,
        Field.IP_DSCP.is(46),
        Field.IP_PROTO.is(6),
        Field.IP_SRC.is(NET4),
        Field.IP_DST.is(NET4),
        Field.TCP_SRC.is(1024),
        Field.TCP_DST.is(443));
  }

  private static List<FlowKey> keys() {
    Match udp =
        Match.of(
            MatchField.IPV6,
            Field.IP_PROTO.is(17),
            Field.IP_DST.is(NET6),
            Field.UDP_SRC.is(53),
            Field.UDP_DST.is(5353));
    Match icmp =
        Match.of(
            MatchField.IPV4,
            Field.VLAN_VID.is(5),
            Field.VLAN_PCP.is(3),
            Field.IP_PROTO.is(1),
            Field.ICMPV4_TYPE.is(8),
            Field.ICMPV4_CODE.is(0));
    Match icmp6 =
        Match.of(
            MatchField.IPV6,
            Field.IP_PROTO.is(58),
            Field.ICMPV6_TYPE.is(135),
            Field.ICMPV6_CODE.is(0));
    Match arp =
        Match.of(
            MatchField.ARP,
            Field.ARP_OP.is(1),
            Field.ARP_SPA.is(NET4),
            Field.ARP_TPA.is(NET4),
            Field.ARP_SHA.is(MAC),
            Field.ARP_THA.is(MAC));
    return List.of(
        new FlowKey(SWITCH, 0, 1, udp),
        new FlowKey(SWITCH, 1, 2, icmp),
        new FlowKey(SWITCH, 2, 3, icmp6),
        new FlowKey(SWITCH, 3, 4, arp));
  }

  private static Group group() {
    return new Group(
        SWITCH,
        9,
        Group.Type.FAST_FAILOVER,
        List.of(
            new Group.Bucket(0, 7, List.of(new Action.Output(7))),
            new Group.Bucket(0, PortNumbers.ANY, List.of())),
        "cli");
  }
}
