package io.vantage.kit;

import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.MatchField;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.Port;
import io.vantage.model.PortCounters;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Pipeline;
import io.vantage.network.TestNetwork;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.ClearCookies;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;

/**
 * A switch with a table for each stage, or with one if it speaks OpenFlow 1.0; with the base rules,
 * though they are not among its rules. It counts bytes at its ports. Meters and queues do not
 * limit.
 */
final class FakeSwitch implements SwitchChannel, Pipeline.Tables {
  /** Of a packet that no rule sent. */
  static final long NO_COOKIE = -1;

  private static final SwitchDescription OPEN_VSWITCH =
      new SwitchDescription("Nicira, Inc.", "Open vSwitch", "", "", "");

  private final DatapathId id;
  private final OpenFlowVersion version;
  private final int ports;
  private final Fabric fabric;
  private final FlowTable table;
  private final Map<Integer, Group> groups = new TreeMap<>();
  final Map<Integer, PortCounters> counters = new TreeMap<>();

  /** One with ports 1 to {@code ports}. */
  FakeSwitch(DatapathId id, OpenFlowVersion version, int ports, Fabric fabric) {
    this.id = id;
    this.version = version;
    this.ports = ports;
    this.fabric = fabric;
    this.table = new FlowTable(fabric.time(), fabric::expired);
  }

  SwitchInfo description() {
    return new SwitchInfo(id, version, OPEN_VSWITCH, 254, true);
  }

  IntStream portNumbers() {
    return IntStream.rangeClosed(1, ports);
  }

  /** As they are at first, all up. */
  List<Port> initialPorts() {
    return portNumbers().mapToObj(port -> TestNetwork.port(id, port, true)).toList();
  }

  Collection<FlowRule> rules() {
    return table.rules();
  }

  void program(FlowRule rule, boolean present) {
    if (present && refusal(rule).isEmpty()) {
      table.put(rule);
    } else {
      table.remove(rule.key());
    }
  }

  void program(Group group, boolean present) {
    if (present) {
      groups.put(group.id(), group);
    } else {
      groups.remove(group.id());
    }
  }

  Collection<Group> groups() {
    return groups.values();
  }

  void count(PortCounters now) {
    counters.put(now.port(), now);
  }

  /** Counts what came in by a port or left by it. */
  private void count(int port, int received, int sent) {
    var had = counters.getOrDefault(port, new PortCounters(port, 0, 0, 0, 0, 0, 0, 0, 0));
    counters.put(
        port,
        new PortCounters(
            port,
            had.receivedPackets() + (received > 0 ? 1 : 0),
            had.sentPackets() + (sent > 0 ? 1 : 0),
            had.receivedBytes() + received,
            had.sentBytes() + sent,
            had.receivedDropped(),
            had.sentDropped(),
            had.receivedErrors(),
            had.sentErrors()));
  }

  /** Why the switch does not take a rule, if so. */
  Optional<String> refusal(FlowRule rule) {
    boolean plain =
        rule.table() == 0
            && rule.gotoTable().isEmpty()
            && rule.meter().isEmpty()
            && rule.actions().stream().noneMatch(Action.ToGroup.class::isInstance);
    return plain || version != OpenFlowVersion.OF_1_0
        ? Optional.empty()
        : Optional.of("OpenFlow 1.0 has one table, no meters and no groups");
  }

  /** A frame came in by a port. */
  void receive(int port, byte[] frame) {
    count(port, frame.length, 0);
    new Pipeline(this, port, frame).run();
  }

  /** Counts the packet at the rule that it meets. */
  @Override
  public Optional<FlowRule> lookup(int number, PacketFields packet) {
    return table.meet(number, packet).or(() -> Optional.of(baseRule(number, packet)));
  }

  /**
   * Passes a frame on, after the segments without a priority tag, and at last to the controller.
   */
  FlowRule baseRule(int number, PacketFields packet) {
    FlowRule.Builder rule = FlowRule.on(id).table(number).priority(0).owner("core");
    int last = description().table(Stage.DESTINATIONS);
    if (number >= last) {
      return number == last ? rule.output(PortNumbers.CONTROLLER).build() : rule.build();
    }
    if (number == Stage.SEGMENTS.ordinal() && packet.meets(MatchField.PRIORITY_TAGGED)) {
      rule.actions(new Action.PopVlan());
    }
    return rule.gotoTable(number + 1).build();
  }

  /** One bucket for each connection, the first that is live in a fast-failover group, or all. */
  @Override
  public List<Group.Bucket> buckets(int number, byte[] frame) {
    Group group =
        Optional.ofNullable(groups.get(number))
            .orElseThrow(() -> new AssertionError("switch " + id + " has no group " + number));
    return group.bucketsFor(
        EthernetFrame.parse(frame).orElseThrow().payload().hashCode(),
        port -> fabric.isLive(new ConnectPoint(id, port)));
  }

  @Override
  public Optional<Integer> member(Action.Bundle bundle, PacketFields packet) {
    return packet.memberOf(bundle, port -> fabric.isLive(new ConnectPoint(id, port)));
  }

  @Override
  public Collection<Integer> ports() {
    return portNumbers().boxed().toList();
  }

  @Override
  public void transmit(int port, PacketFields packet) {
    byte[] frame = packet.frame();
    if (!PortNumbers.isOrdinary(port)) {
      throw new AssertionError("the test kit has no port '" + PortNumbers.text(port) + "'");
    }
    count(port, 0, frame.length);
    fabric.emit(id, port, frame);
  }

  /** OpenFlow 1.0 tells no cookie. */
  @Override
  public void packetIn(Optional<FlowRule> rule, int reason, PacketFields packet) {
    long cookie =
        rule.filter(any -> version != OpenFlowVersion.OF_1_0)
            .map(met -> Cookies.withoutTag(met.cookie()))
            .orElse(NO_COOKIE);
    int number = rule.map(FlowRule::table).orElse(0);
    fabric.packetIn(
        this,
        new PacketIn(
            id,
            packet.inPort(),
            PacketIn.NO_BUFFER,
            reason,
            number,
            cookie,
            packet.context(),
            packet.frame()));
  }

  @Override
  public boolean send(SwitchMessage message) {
    fabric.execute(
        () -> {
          if (message instanceof PacketOut out) {
            new Pipeline(this, out.inPort(), out.data()).apply(out.actions());
          } else if (message instanceof FlowMod mod) {
            program(mod.rule(), mod.command() == FlowMod.Command.ADD);
          } else if (message instanceof ClearCookies clear) {
            table.removeIf(rule -> (rule.cookie() & clear.mask()) == clear.cookie());
          } else {
            throw new AssertionError("unexpected " + message);
          }
        });
    return true;
  }

  @Override
  public DatapathId dpid() {
    return id;
  }

  @Override
  public OpenFlowVersion version() {
    return version;
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return fabric.loop();
  }

  @Override
  public boolean isCongested() {
    return false;
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> all) {
    all.forEach(this::send);
    return CompletableFuture.completedFuture(Map.of());
  }

  @Override
  public CompletableFuture<RoleReply> requestRole(Role role, long generation) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics() {
    return CompletableFuture.completedFuture(table.statistics());
  }

  @Override
  public CompletableFuture<List<PortCounters>> portStatistics() {
    return CompletableFuture.completedFuture(List.copyOf(counters.values()));
  }

  /** The reply to every echo request. */
  volatile CompletableFuture<Duration> echoReply = CompletableFuture.completedFuture(Duration.ZERO);

  @Override
  public CompletableFuture<Duration> echo() {
    return echoReply;
  }

  @Override
  public void close(String reason) {}
}
