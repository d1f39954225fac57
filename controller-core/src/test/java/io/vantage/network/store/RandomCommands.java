package io.vantage.network.store;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.PartitionId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.ConfirmRevisions.Span;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.StateKey;
import io.vantage.network.TestNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An endless mix of commands for a few switches of one partition, from a seed. */
final class RandomCommands {
  static final List<InetAddress> ADDRESSES =
      Stream.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "fe80::1")
          .map(InetAddresses::forString)
          .toList();

  private final Random random;

  RandomCommands(long seed) {
    random = new Random(seed);
  }

  NetworkCommand next() {
    DatapathId dpid = new DatapathId(1 + random.nextInt(4));
    int number = 1 + random.nextInt(4);
    ConnectPoint place = new ConnectPoint(dpid, number);
    Link link = new Link(place, new ConnectPoint(new DatapathId(1 + random.nextInt(4)), number));
    return switch (random.nextInt(23)) {
      case 0 -> TestNetwork.connectCommand(dpid, 1 + random.nextInt(4));
      case 1 -> new NetworkCommand.DisconnectSwitch(dpid);
      case 2 -> new NetworkCommand.RemoveSwitch(dpid);
      case 3, 4 -> TestNetwork.updatePort(TestNetwork.port(dpid, number, random.nextInt(3) > 0));
      case 5 -> TestNetwork.removePort(dpid, number);
      case 6, 7 -> new NetworkCommand.UpdateLink(link);
      case 8 -> new NetworkCommand.RemoveLink(link);
      case 9, 10 ->
          new NetworkCommand.UpdateHost(
              new Host(
                  new MacAddress(random.nextInt(6)),
                  0,
                  Set.of(ADDRESSES.get(number - 1)),
                  place,
                  random.nextInt(1000)));
      case 11 ->
          new NetworkCommand.RemoveHost(
              dpid, new MacAddress(random.nextInt(6)), 0, random.nextInt(1000));
      case 12, 13 ->
          new NetworkCommand.AddFlows(
              dpid, IntStream.rangeClosed(0, random.nextInt(4)).mapToObj(i -> rule(dpid)).toList());
      case 14 -> new NetworkCommand.RemoveFlows(dpid, List.of(rule(dpid).key()));
      case 15 -> new NetworkCommand.ConfirmRevisions(dpid, spans(), spans());
      case 16 ->
          new NetworkCommand.ReportFlows(
              dpid, List.of(report(rule(dpid).key()), report(rule(dpid).key())));
      case 17 ->
          random.nextBoolean()
              ? new NetworkCommand.PutGroup(
                  new Group(dpid, number, Group.Type.ALL, List.of(), "" + random.nextInt(2)))
              : new NetworkCommand.ReportGroups(dpid, List.of(report(number)));
      case 18 ->
          random.nextBoolean()
              ? new NetworkCommand.PutMeter(
                  new Meter(dpid, number, Meter.Unit.KBPS, random.nextInt(3), 0, "t"))
              : new NetworkCommand.RemoveMeter(dpid, number);
      case 19 ->
          new NetworkCommand.IfRevision(
              random.nextInt(60),
              random.nextBoolean()
                  ? new NetworkCommand.PutGroup(
                      new Group(dpid, number, Group.Type.ALL, List.of(), "c"))
                  : new NetworkCommand.RemoveGroup(dpid, number));
      case 20, 21 -> state();
      default -> new NetworkCommand.RaiseGeneration(dpid, random.nextInt(100));
    };
  }

  private NetworkCommand state() {
    PartitionId p1 = PartitionId.data(1);
    StateKey key = new StateKey("a" + random.nextInt(2), "map", "k" + random.nextInt(3));
    return switch (random.nextInt(5)) {
      case 0 -> new NetworkCommand.RemoveState(p1, key, random.nextInt(9) - 1);
      case 1 -> new NetworkCommand.AddToCounter(p1, key, random.nextInt(100) - 50);
      case 2 -> new NetworkCommand.ForgetState(p1, key.app());
      default -> new NetworkCommand.PutState(p1, key, "7", random.nextInt(9) - 1);
    };
  }

  private FlowRule rule(DatapathId dpid) {
    return FlowRule.on(dpid)
        .table(0)
        .priority(random.nextInt(3))
        .match(Field.IN_PORT.is(1 + random.nextInt(2)))
        .output(1 + random.nextInt(2))
        .build();
  }

  private List<Span> spans() {
    return Span.covering(random.longs(8, 1, 60).boxed().toList());
  }

  private <K> Report<K> report(K key) {
    long revision = 1 + random.nextInt(60);
    return switch (random.nextInt(4)) {
      case 0 -> Report.added(key, revision);
      case 1 -> Report.failed(key, revision, FailureCause.REJECTED, "r" + random.nextInt(2));
      case 2 -> new Report<>(key, revision, FlowState.PENDING_ADD, FailureCause.NONE, "");
      default -> Report.removed(key, revision);
    };
  }
}
