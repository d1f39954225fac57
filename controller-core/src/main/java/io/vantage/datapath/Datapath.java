package io.vantage.datapath;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.packet.Continuation;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Implements the forwarding part of a switch: ports, flow tables, groups, meters and connection
 * tracking. All state is confined to the event loop of the switch.
 */
public final class Datapath {
  /** The usual number of flow tables. */
  public static final int TABLES = 254;

  private static final int MAX_CONTINUATIONS = 4096;

  /** Receives the output of a datapath, on the event loop of the switch. */
  public interface Outlet {
    void transmit(int port, Frame frame);

    /** Receives a packet-in, whose cookie is that of the flow rule that matched. */
    void packetIn(PacketIn packet);

    /** Called when a rule has been removed, if its flow-mod asked for a flow-removed message. */
    void flowRemoved(FlowRemoved removed);
  }

  /** Watches a datapath for an experiment, on the event loop of the switch. */
  public interface Observer {
    default void transmitted(byte[] frame) {}

    default void ruleAdded(FlowRule rule) {}
  }

  /** A port with its receive and send counters. */
  private record CountedPort(
      Port port, LongSummaryStatistics received, LongSummaryStatistics sent) {}

  private final DatapathId dpid;
  private final LongSupplier clock;
  private final Outlet outlet;
  private final Map<Integer, CountedPort> countedPorts = new TreeMap<>();
  private final int tableCount;
  private final Map<Integer, RuleTable> tables = new TreeMap<>();
  private final Groups groups = new Groups();
  private final ConnectionTracker connections = new ConnectionTracker();
  private Optional<FlowRule> implicitMiss = Optional.empty();
  private Observer observer = new Observer() {};
  private final Map<Integer, TokenBucket> meters = new TreeMap<>();

  /** Numbers the actions that paused packets have before them. Most packets have the same. */
  private final BiMap<List<Action>, Long> continuations = HashBiMap.create();

  private long lastContinuation;

  /**
   * Creates a datapath without rules.
   *
   * @param clock a monotonic clock in nanoseconds
   */
  public Datapath(DatapathId dpid, List<Port> ports, LongSupplier clock, Outlet outlet) {
    this(dpid, TABLES, ports, clock, outlet);
  }

  /** Creates a datapath with another number of flow tables. */
  public Datapath(
      DatapathId dpid, int tableCount, List<Port> ports, LongSupplier clock, Outlet outlet) {
    this.dpid = dpid;
    this.clock = clock;
    this.outlet = outlet;
    this.tableCount = tableCount;
    ports.forEach(this::addPort);
  }

  /** Adds a port, or replaces the one with the same number. */
  public void addPort(Port port) {
    countedPorts.put(
        port.number(),
        new CountedPort(port, new LongSummaryStatistics(), new LongSummaryStatistics()));
  }

  /** Sends the frames that match no rule to the controller, as OpenFlow 1.0 does. */
  public void sendMissesToController() {
    implicitMiss =
        Optional.of(FlowRule.on(dpid).table(0).priority(0).output(PortNumbers.CONTROLLER).build());
  }

  public void observe(Observer newObserver) {
    observer = newObserver;
  }

  // ---- ports and frames

  public List<Port> ports() {
    return countedPorts.values().stream().map(CountedPort::port).toList();
  }

  /** Handles a frame that arrives at a port. */
  public void receive(int port, Frame frame) {
    countedPorts.get(port).received.accept(frame.bytes().length);
    new Pipeline(new FrameContext(frame), port, frame.bytes()).run();
  }

  /** Sends a frame to the controller as a table miss, whatever the flow tables say. */
  public void miss(int port, byte[] frame) {
    outlet.packetIn(new PacketIn(dpid, port, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, 0, frame));
  }

  /** Brings a port up or down, and returns it. */
  public Port setPortState(int number, boolean up) {
    CountedPort old = countedPorts.get(number);
    checkArgument(old != null, "switch %s has no port %s", dpid, number);
    Port port = old.port.withUp(up);
    countedPorts.put(number, new CountedPort(port, old.received, old.sent));
    return port;
  }

  public boolean isUp(int port) {
    return countedPorts.containsKey(port) && countedPorts.get(port).port.up();
  }

  private void send(int port, Frame frame) {
    if (isUp(port)) {
      countedPorts.get(port).sent.accept(frame.bytes().length);
      observer.transmitted(frame.bytes());
      outlet.transmit(port, frame);
    }
  }

  /**
   * Gives the pipeline access to the switch while it processes one frame. Each copy that the
   * pipeline sends inherits the counters of the original {@link Frame}, which stop forwarding
   * loops.
   */
  private final class FrameContext implements Pipeline.Tables {
    private final Frame original;

    FrameContext(Frame original) {
      this.original = original;
    }

    @Override
    public Optional<FlowRule> lookup(int table, PacketFields packet) {
      Optional<RuleTable.Entry> found = table(table).lookup(packet);
      found.ifPresent(entry -> entry.count(packet.frame().length, clock.getAsLong()));
      return found.map(entry -> entry.rule).or(() -> implicitMiss);
    }

    @Override
    public List<Group.Bucket> buckets(int group, byte[] frame) {
      return groups.choose(group, frame, Datapath.this::isUp);
    }

    @Override
    public Optional<Integer> member(Action.Bundle bundle, PacketFields packet) {
      return packet.memberOf(bundle, Datapath.this::isUp);
    }

    @Override
    public boolean admits(int meter, byte[] frame) {
      return meters.get(meter).admits(frame.length, clock.getAsLong());
    }

    @Override
    public Optional<PacketFields> track(Action.Conntrack action, PacketFields packet) {
      return Optional.of(connections.track(action, packet, clock.getAsLong()));
    }

    @Override
    public Collection<Integer> ports() {
      return countedPorts.keySet();
    }

    @Override
    public void transmit(int port, PacketFields packet) {
      send(port, original.withBytes(packet.frame()));
    }

    @Override
    public void packetIn(Optional<FlowRule> rule, int reason, PacketFields packet) {
      int table = rule.map(FlowRule::table).orElse(0);
      long cookie = rule.map(FlowRule::cookie).orElse(PacketIn.NO_COOKIE);
      outlet.packetIn(
          new PacketIn(
              dpid,
              packet.inPort(),
              PacketIn.NO_BUFFER,
              reason,
              table,
              cookie,
              packet.context(),
              packet.frame()));
    }

    /** Like Open vSwitch, this switch does not say which rule has paused a packet. */
    @Override
    public void pause(PacketFields packet, List<Action> remaining) {
      if (continuations.size() > MAX_CONTINUATIONS) {
        continuations.clear();
      }
      byte[] pipeline =
          Longs.toByteArray(continuations.computeIfAbsent(remaining, any -> ++lastContinuation));
      outlet.packetIn(
          new PacketIn(
              dpid,
              packet.inPort(),
              PacketIn.NO_BUFFER,
              PacketIn.ACTION,
              0,
              PacketIn.NO_COOKIE,
              packet.context(),
              packet.frame(),
              Optional.of(new Continuation(pipeline, new byte[0]))));
    }
  }

  // ---- messages

  /**
   * Executes a message from a controller.
   *
   * @throws SwitchRefusedException if the message is invalid
   */
  public void execute(SwitchMessage message) {
    switch (message) {
      case SwitchMessage.FlowMod mod -> change(mod);
      case SwitchMessage.PacketOut out -> {
        check(out.actions(), /* packetOut= */ true);
        new Pipeline(new FrameContext(Frame.of(out.data())), out.inPort(), out.data())
            .apply(out.actions());
      }
      case SwitchMessage.Resume resume -> resume(resume.packet());
      case SwitchMessage.DeleteByCookie clear ->
          removeIf(
              each -> (each.rule.cookie() & clear.mask()) == clear.cookie(),
              FlowRemoved.Reason.DELETE);
      case SwitchMessage.GroupMod mod -> {
        groups.change(mod);
        if (mod.command() == SwitchMessage.Command.DELETE) {
          Action used = new Action.ToGroup(mod.group().id());
          removeIf(
              each -> each.rule.allActions().anyMatch(used::equals),
              FlowRemoved.Reason.GROUP_DELETE);
        }
      }
      case SwitchMessage.MeterMod mod -> change(mod);
      default -> {}
    }
  }

  private void resume(PacketIn packet) {
    byte[] number = packet.continuation().orElseThrow().pipeline();
    List<Action> remaining =
        number.length == Long.BYTES
            ? continuations.inverse().get(Longs.fromByteArray(number))
            : null;
    if (remaining != null) {
      PacketFields fields = new PacketFields(packet.inPort(), 0, packet.data());
      for (MatchField each : packet.context().fields()) {
        fields = fields.with(each);
      }
      new Pipeline(new FrameContext(Frame.of(packet.data())), fields).apply(remaining);
    }
  }

  /** Rejects the current message with the given OpenFlow error code, unless the condition holds. */
  static void check(boolean condition, SwitchError error) {
    if (!condition) {
      throw new SwitchRefusedException(error);
    }
  }

  private void change(SwitchMessage.FlowMod mod) {
    FlowRule rule = mod.rule();
    int highestTable = Math.max(rule.table(), rule.gotoTable().orElse(0));
    check(highestTable < tableCount, SwitchErrors.BAD_TABLE_ID);
    if (mod.command() == SwitchMessage.FlowMod.Command.DELETE) {
      table(rule.table())
          .remove(rule)
          .ifPresent(removed -> notifyRemoved(removed, FlowRemoved.Reason.DELETE));
      return;
    }
    rule.meter().ifPresent(meter -> check(meters.containsKey(meter), SwitchErrors.UNKNOWN_METER));
    check(rule.allActions().toList(), /* packetOut= */ false);
    checkFields(rule);
    table(rule.table()).put(new RuleTable.Entry(rule, mod.notifyRemoval(), clock.getAsLong()));
    observer.ruleAdded(rule);
  }

  private void check(List<Action> actions, boolean packetOut) {
    for (Action action : actions) {
      if (action instanceof Action.Output output) {
        check(isValidOutputPort(output.port(), packetOut), SwitchErrors.BAD_OUT_PORT);
      } else if (action instanceof Action.ToGroup to) {
        check(groups.has(to.group()), SwitchErrors.BAD_OUT_GROUP);
      }
    }
  }

  private static boolean isValidOutputPort(int port, boolean packetOut) {
    return switch (port) {
      case 0, PortNumbers.NORMAL, PortNumbers.ANY -> false;
      case PortNumbers.TABLE -> packetOut;
      default -> true;
    };
  }

  /**
   * Checks that a rule that sets a field matches only packets that have this field (OpenFlow 1.3,
   * section A.2.5).
   */
  private static void checkFields(FlowRule rule) {
    List<MatchField> known = new ArrayList<>(rule.match().fields());
    for (Action action : rule.allActions().toList()) {
      switch (action) {
        case Action.PushVlan _ -> known.add(MatchField.TAGGED);
        case Action.PushMpls push -> known.add(Field.ETH_TYPE.is(push.etherType()));
        case Action.PopMpls pop -> known.add(Field.ETH_TYPE.is(pop.etherType()));
        case Action.PushPbb push -> known.add(Field.ETH_TYPE.is(push.etherType()));
        default -> {}
      }
      check(
          action.writtenField().flatMap(field -> field.protocol().missingFrom(known)).isEmpty(),
          SwitchErrors.MATCH_INCONSISTENT);
    }
  }

  private void change(SwitchMessage.MeterMod mod) {
    int number = mod.meter().id();
    boolean known = meters.containsKey(number);
    switch (mod.command()) {
      case ADD -> {
        check(!known, SwitchErrors.METER_EXISTS);
        meters.put(number, new TokenBucket(mod.meter(), clock.getAsLong()));
      }
      case MODIFY -> {
        check(known, SwitchErrors.UNKNOWN_METER);
        meters.put(number, new TokenBucket(mod.meter(), clock.getAsLong()));
      }
      case DELETE -> {
        meters.remove(number);
        removeIf(
            each -> each.rule.meter().equals(OptionalInt.of(number)), FlowRemoved.Reason.DELETE);
      }
    }
  }

  /** Removes expired rules and connections. */
  public void expire() {
    long now = clock.getAsLong();
    connections.expire(now);
    if (tables.values().stream().noneMatch(table -> table.mayExpire)) {
      return;
    }
    removeIf(each -> each.hasReachedHardTimeout(now), FlowRemoved.Reason.HARD_TIMEOUT);
    removeIf(each -> each.isIdle(now), FlowRemoved.Reason.IDLE_TIMEOUT);
  }

  private void removeIf(Predicate<RuleTable.Entry> condition, FlowRemoved.Reason reason) {
    for (RuleTable table : List.copyOf(tables.values())) {
      table.removeIf(condition).forEach(removed -> notifyRemoved(removed, reason));
    }
  }

  private void notifyRemoved(RuleTable.Entry removed, FlowRemoved.Reason reason) {
    if (removed.notify) {
      outlet.flowRemoved(new FlowRemoved(removed.statistics(clock.getAsLong()), reason));
    }
  }

  // ---- statistics

  public List<FlowCounters> flowStatistics() {
    long now = clock.getAsLong();
    return tables.values().stream()
        .flatMap(RuleTable::rules)
        .map(rule -> rule.statistics(now))
        .toList();
  }

  public List<TableCounters> tableStatistics() {
    return IntStream.range(0, tableCount)
        .mapToObj(number -> table(number).statistics(number))
        .toList();
  }

  public List<PortCounters> portStatistics() {
    return countedPorts.values().stream().map(Datapath::statistics).toList();
  }

  private static PortCounters statistics(CountedPort at) {
    LongSummaryStatistics in = at.received;
    LongSummaryStatistics out = at.sent;
    return new PortCounters(
        at.port.number(), in.getCount(), out.getCount(), in.getSum(), out.getSum(), 0, 0, 0, 0);
  }

  /** Returns a live view of the groups by their IDs. */
  public Map<Integer, Group> groups() {
    return groups.all();
  }

  /** Returns a live view of the meters by their IDs. */
  public Map<Integer, Meter> meters() {
    return Maps.transformValues(Collections.unmodifiableMap(meters), bucket -> bucket.meter);
  }

  /** Returns the rules, by table and then by descending priority. */
  public List<FlowRule> rules() {
    return tables.values().stream().flatMap(RuleTable::rules).map(entry -> entry.rule).toList();
  }

  public int ruleCount() {
    return tables.values().stream().mapToInt(RuleTable::size).sum();
  }

  /** Removes a rule without a flow-removed message, as a faulty switch might. */
  public Optional<FlowRule> lose(FlowKey key) {
    return table(key.table())
        .remove(FlowRule.on(dpid).table(0).priority(key.priority()).match(key.match()).build())
        .map(entry -> entry.rule);
  }

  private RuleTable table(int number) {
    return tables.computeIfAbsent(number, first -> new RuleTable());
  }
}
