package io.vantage.kit;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.Purpose;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.ReceiverChecks;
import io.vantage.network.TestNetwork;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Connects a {@link Datapath} to a {@link Fabric}. The switch has a table for each stage, or only
 * one if it speaks OpenFlow 1.0. It has the table-miss rules from the start, and does not list
 * them.
 */
final class FakeSwitch implements SwitchChannel, Datapath.Outlet {
  private static final int TABLES = 254;
  private static final long EXPIRY_PERIOD_MILLIS = 100;
  private static final SwitchDescription OPEN_VSWITCH =
      new SwitchDescription("Nicira, Inc.", "Open vSwitch", "", "", "");

  final Datapath datapath;
  private final DatapathId id;
  private final OpenFlowVersion version;
  private final Fabric fabric;
  private final Map<FlowKey, FlowRule> baseRules;

  /** The counters that a test has set. They replace the real ones of their ports. */
  private final Map<Integer, PortCounters> givenCounters = new TreeMap<>();

  /** Creates a switch with the ports 1 to {@code ports}, which are all up. */
  FakeSwitch(DatapathId id, OpenFlowVersion version, int ports, Fabric fabric) {
    this.id = id;
    this.version = version;
    this.fabric = fabric;
    List<Port> all =
        IntStream.rangeClosed(1, ports).mapToObj(port -> TestNetwork.port(id, port, true)).toList();
    datapath = new Datapath(id, TABLES, all, fabric.time()::nanoTime, this);
    baseRules =
        Maps.uniqueIndex(
            Iterables.concat(
                tableMissRules(), priorityTagRule().stream().toList(), List.of(probeReplyRule())),
            FlowRule::key);
    baseRules.values().forEach(rule -> program(rule, true));
    fabric
        .loop()
        .scheduleWithFixedDelay(
            datapath::expire, EXPIRY_PERIOD_MILLIS, EXPIRY_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  SwitchInfo description() {
    return new SwitchInfo(id, version, OPEN_VSWITCH, TABLES, true);
  }

  /** Returns the rules that pass a frame from table to table, and at last to the controller. */
  List<FlowRule> tableMissRules() {
    int last = description().table(Stage.DESTINATIONS);
    return IntStream.rangeClosed(0, last)
        .mapToObj(table ->
            table == last
                ? baseRule(table).output(PortNumbers.CONTROLLER).build()
                : baseRule(table).gotoTable(table + 1).build())
        .toList();
  }

  private Optional<FlowRule> priorityTagRule() {
    int table = Stage.SEGMENTS.ordinal();
    return Optional.of(
            baseRule(table)
                .priority(1)
                .match(MatchField.PRIORITY_TAGGED)
                .actions(new Action.PopVlan())
                .gotoTable(table + 1)
                .build())
        .filter(rule -> description().hasAllTables());
  }

  private FlowRule probeReplyRule() {
    return baseRule(0)
        .priority(TableLayout.PROBE_PRIORITY)
        .match(Frames.TO_CONTROLLER)
        .output(PortNumbers.CONTROLLER)
        .build();
  }

  private FlowRule.Builder baseRule(int table) {
    return FlowRule.on(id)
        .table(table)
        .priority(0)
        .owner("core")
        .purpose(Purpose.plumbing("table miss"));
  }

  Collection<FlowRule> rules() {
    return datapath.rules().stream().filter(this::isListed).toList();
  }

  private boolean isListed(FlowRule rule) {
    return !(baseRules.containsKey(rule.key()) && rule.owner().equals("core"))
        && !Composition.connectsApps(rule);
  }

  /** Adds or removes a rule. A table-miss rule returns when the rule that has replaced it goes. */
  void program(FlowRule rule, boolean present) {
    for (int port : List.of(PortNumbers.NORMAL, PortNumbers.LOCAL)) {
      if (rule.allActions().anyMatch(new Action.Output(port)::equals)) {
        if (ReceiverChecks.isDelivery(rule)) {
          return; // The firewall has such a rule for each port of Open vSwitch.
        }
        throw new AssertionError("the test kit has no port '" + PortNumbers.text(port) + "'");
      }
    }
    if (present && refusal(rule).isEmpty()) {
      datapath.execute(new FlowMod(FlowMod.Command.ADD, rule, /* notifyRemoval= */ true));
    } else if (baseRules.containsKey(rule.key())) {
      program(Egress.of(fabric.network().view(), id).apply(baseRules.get(rule.key())), true);
    } else {
      var _ = datapath.lose(rule.key());
    }
  }

  void program(Group group, boolean present) {
    datapath.execute(
        new SwitchMessage.GroupMod(
            command(datapath.groups().containsKey(group.id()), present), group));
  }

  void program(Meter meter, boolean present) {
    datapath.execute(
        new SwitchMessage.MeterMod(
            command(datapath.meters().containsKey(meter.id()), present), meter));
  }

  private static SwitchMessage.Command command(boolean exists, boolean shouldExist) {
    if (!shouldExist) {
      return SwitchMessage.Command.DELETE;
    }
    return exists ? SwitchMessage.Command.MODIFY : SwitchMessage.Command.ADD;
  }

  void count(PortCounters now) {
    givenCounters.put(now.port(), now);
  }

  List<PortCounters> counters() {
    return datapath.portStatistics().stream()
        .map(real -> givenCounters.getOrDefault(real.port(), real))
        .toList();
  }

  /** Returns why the switch would refuse a rule, or empty if it accepts the rule. */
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

  @Override
  public void transmit(int port, Frame frame) {
    fabric.emit(id, port, frame.bytes());
  }

  @Override
  public void packetIn(PacketIn packet) {
    // The packet-ins of OpenFlow 1.0 have no cookie.
    long cookie =
        version == OpenFlowVersion.OF_1_0
            ? PacketIn.NO_COOKIE
            : Cookies.withoutTag(packet.cookie());
    fabric.packetIn(this, packet.withCookie(cookie));
  }

  @Override
  public void flowRemoved(FlowRemoved removed) {
    if (removed.reason() == FlowRemoved.Reason.IDLE_TIMEOUT
        || removed.reason() == FlowRemoved.Reason.HARD_TIMEOUT) {
      fabric.expired(removed.flow().rule());
    }
  }

  @Override
  public boolean send(SwitchMessage message) {
    fabric.execute(() -> {
      if (message instanceof FlowMod mod) {
        program(mod.rule(), mod.command() == FlowMod.Command.ADD);
      } else {
        datapath.execute(message);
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
    return CompletableFuture.completedFuture(
        datapath.flowStatistics().stream().filter(each -> isListed(each.rule())).toList());
  }

  @Override
  public CompletableFuture<List<PortCounters>> portStatistics() {
    return CompletableFuture.completedFuture(counters());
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
