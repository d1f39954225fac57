package io.vantage.model.packet;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs one frame through the tables, actions and groups of a switch (OpenFlow 1.3, section 5.1).
 * Where OpenFlow leaves a choice, it behaves like Open vSwitch. Queues have no effect. Not
 * thread-safe.
 */
public final class Pipeline {

  /**
   * The maximum nesting depth of groups, and of resubmissions that do not lead to a later table.
   */
  private static final int MAX_DEPTH = 64;

  /** The maximum number of table lookups and group buckets for one frame. */
  private static final int MAX_STEPS = 4096;

  private static final List<Field> CONNECTION_FIELDS =
      List.of(Field.CT_STATE, Field.CT_ZONE, Field.CT_MARK);

  /** The tables and ports of the switch that the frame passes through. */
  public interface Tables {

    /** Returns the matching rule with the highest priority. */
    Optional<FlowRule> lookup(int table, PacketFields packet);

    /** Returns the buckets of a group that the frame takes. */
    List<Group.Bucket> buckets(int group, byte[] frame);

    /** Returns the port of a bundle that the packet takes, or empty if none is up. */
    Optional<Integer> member(Action.Bundle bundle, PacketFields packet);

    /** Returns whether a meter lets the frame pass. */
    default boolean admits(int meter, byte[] frame) {
      return true;
    }

    /**
     * Passes a packet through the connection tracker.
     *
     * @return the packet with its {@link Field#CT_STATE}, or empty if its way ends here
     */
    Optional<PacketFields> track(Action.Conntrack action, PacketFields packet);

    /** Called when the frame is dropped, because rules or groups refer to each other in a loop. */
    default void looped() {}

    /** Returns the ports for flooding. */
    Collection<Integer> ports();

    void transmit(int port, PacketFields packet);

    /**
     * Sends a packet to the controller.
     *
     * @param rule the rule that sends it, or empty for a packet-out
     * @param reason the reason as in {@link PacketIn}
     */
    void packetIn(Optional<FlowRule> rule, int reason, PacketFields packet);

    /**
     * Sends a packet to the controller, which may resume it.
     *
     * @param remaining the actions to {@linkplain Pipeline#apply apply} then
     */
    default void pause(PacketFields packet, List<Action> remaining) {
      packetIn(Optional.empty(), PacketIn.ACTION, packet);
    }
  }

  private final Tables tables;
  private final Deque<Long> stack = new ArrayDeque<>(0);
  private PacketFields packet;
  private List<Action> actionSet = List.of();
  private Optional<FlowRule> rule = Optional.empty();
  private int depth;
  private int steps;
  private boolean dropped;
  private boolean hasExited;

  /** Collects the actions that a pause has cut off, from the innermost rule outwards. */
  private Optional<List<Action>> paused = Optional.empty();

  /** Open vSwitch still credits such a packet to the later rules, but sends it nowhere. */
  private boolean exceedsRate;

  /**
   * Creates the pipeline for one frame.
   *
   * @param inPort the port on which the frame arrived, or {@link PortNumbers#CONTROLLER}
   */
  public Pipeline(Tables tables, int inPort, byte[] frame) {
    this(tables, new PacketFields(inPort, 0, frame));
  }

  public Pipeline(Tables tables, PacketFields packet) {
    this.tables = tables;
    this.packet = packet;
  }

  /** Runs the frame through the tables, starting with table 0. */
  public void run() {
    lookup(0, packet);
    runActionSet();
  }

  /** Applies actions to the frame, as a packet-out does. */
  public void apply(List<Action> actions) {
    execute(actions);
    runActionSet();
  }

  /** Hands the packet to the controller, if an action has paused it. */
  private void finishPause() {
    if (paused.isPresent()) {
      List<Action> remaining = paused.get();
      if (!actionSet.isEmpty()) {
        remaining.addFirst(new Action.WriteActions(actionSet));
      }
      paused = Optional.empty();
      actionSet = List.of();
      if (!exceedsRate) {
        tables.pause(packet, remaining);
      }
    }
  }

  private void runActionSet() {
    finishPause();
    // Open vSwitch 3.1 skips the action set after an exit, although its manual says otherwise.
    if (!actionSet.isEmpty() && !hasExited) {
      List<Action> ordered = ActionSet.inOrder(actionSet);
      actionSet = List.of(); // A copy for the connection tracker must not run the set again.
      execute(ordered);
      finishPause();
    }
  }

  /**
   * Follows the instructions of the rule that matches {@code key}, and those of any later tables.
   */
  private void lookup(int table, PacketFields key) {
    Optional<FlowRule> found = mayContinue() ? tables.lookup(table, key) : Optional.empty();
    if (found.isPresent()) {
      rule = found;
      found
          .get()
          .meter()
          .ifPresent(meter -> exceedsRate = exceedsRate || !tables.admits(meter, packet.frame()));
      if (execute(found.get().actions())) {
        found.get().gotoTable().ifPresent(next -> lookup(next, packet));
      } else if (paused.isPresent()) {
        found.get().gotoTable().ifPresent(next -> paused.get().add(new Action.Resubmit(next)));
      }
    }
  }

  private boolean mayContinue() {
    if (!dropped && (depth > MAX_DEPTH || ++steps > MAX_STEPS)) {
      dropped = true;
      tables.looped();
    }
    return !dropped;
  }

  /** Applies a list of actions. Returns false if it has ended early. */
  private boolean execute(List<Action> actions) {
    for (int i = 0; i < actions.size(); i++) {
      if (dropped || !execute(actions.get(i)) || hasExited) {
        if (paused.isPresent()) {
          paused.get().addAll(actions.subList(i + 1, actions.size()));
        }
        return false;
      }
    }
    return true;
  }

  /** Applies an action. Returns false if the time to live has expired, which ends its list. */
  private boolean execute(Action action) {
    switch (action) {
      case Action.Output output -> output(output.port());
      case Action.Bundle bundle -> tables.member(bundle, packet).ifPresent(this::output);
      case Action.DecrementTtl _ -> {
        return decrement(Field.IP_TTL);
      }
      case Action.DecrementMplsTtl _ -> {
        return decrement(Field.MPLS_TTL);
      }
      case Action.ToGroup to -> {
        for (Group.Bucket bucket : tables.buckets(to.group(), packet.frame())) {
          onCopy(() -> execute(ActionSet.inOrder(bucket.actions())));
        }
      }
      case Action.Resubmit resubmit -> resubmit(resubmit);
      case Action.Conntrack conntrack -> track(conntrack);
      case Action.Push push -> stack.push(packet.low(push.register()));
      case Action.Pop pop ->
          packet = stack.isEmpty() ? packet : packet.with(pop.register().is(stack.pop()));
      case Action.Exit _ -> hasExited = true;
      case Action.Pause _ -> {
        paused = Optional.of(new ArrayList<>());
        hasExited = true;
      }
      case Action.ClearActions _ -> actionSet = List.of();
      case Action.WriteActions write ->
          actionSet = Stream.concat(actionSet.stream(), write.actions().stream()).toList();
      default -> packet = rewrite(packet, action);
    }
    return true;
  }

  /** Returns the packet after an action that only changes it. */
  public static PacketFields rewrite(PacketFields packet, Action action) {
    return switch (action) {
      case Action.SetField set -> packet.with(set.field());
      case Action.WriteMetadata write ->
          packet.with(
              Field.METADATA.is(packet.low(Field.METADATA) & ~write.mask() | write.value()));
      case Action.Load load -> write(packet, load.to(), BigInteger.valueOf(load.value()));
      case Action.Move move ->
          write(packet, move.to(), move.from().read(packet.get(move.from().field())));
      case Action.SetTtl set -> packet.with(Field.IP_TTL.is(set.ttl()));
      case Action.SetMplsTtl set -> packet.with(Field.MPLS_TTL.is(set.ttl()));
      case Action.CopyTtlIn _, Action.CopyTtlOut _ ->
          packet.copyTtl(action instanceof Action.CopyTtlOut);
      case Action.PushVlan push -> packet.pushVlan(push.etherType());
      case Action.PopVlan _ -> packet.popVlan();
      case Action.PushMpls push -> packet.pushMpls(push.etherType());
      case Action.PopMpls pop -> packet.popMpls(pop.etherType());
      case Action.PushPbb push -> packet.pushPbb(push.etherType());
      case Action.PopPbb _ -> packet.popPbb();
      case Action.ClearConntrack _ -> untracked(packet);
      default -> packet;
    };
  }

  private static PacketFields write(PacketFields packet, FieldSlice to, BigInteger value) {
    return packet.with(to.write(packet.get(to.field()), value));
  }

  private static PacketFields untracked(PacketFields packet) {
    PacketFields result = packet;
    for (Field field : CONNECTION_FIELDS) {
      result = result.with(field.is(0));
    }
    return result;
  }

  private boolean decrement(Field ttl) {
    if (packet.has(ttl) && packet.low(ttl) <= 1) {
      tables.packetIn(rule, PacketIn.INVALID_TTL, packet);
      return false;
    }
    packet = packet.has(ttl) ? packet.with(ttl.is(packet.low(ttl) - 1)) : packet;
    return true;
  }

  /** Processes a copy of the packet, whose changes do not affect the original. */
  private void onCopy(Runnable processing) {
    PacketFields original = packet;
    List<Action> originalSet = actionSet;
    Optional<FlowRule> caller = rule;
    actionSet = List.of();
    depth++;
    if (mayContinue()) {
      processing.run();
      finishPause();
    }
    depth--;
    hasExited = false;
    packet = original;
    actionSet = originalSet;
    rule = caller;
  }

  private void resubmit(Action.Resubmit to) {
    Optional<FlowRule> caller = rule;
    int current = caller.map(FlowRule::table).orElse(0);
    int table = to.table() == Action.Resubmit.SAME_TABLE ? current : to.table();
    int nesting = table <= current ? 1 : 0;
    depth += nesting;
    lookup(
        table,
        to.inPort() == PortNumbers.IN_PORT ? packet : packet.with(Field.IN_PORT.is(to.inPort())));
    depth -= nesting;
    rule = caller;
  }

  private void track(Action.Conntrack action) {
    Optional<PacketFields> tracked = exceedsRate ? Optional.empty() : tables.track(action, packet);
    List<Action> inheritedSet = actionSet;
    if (tracked.isPresent() && action.table().isPresent()) {
      onCopy(() -> {
        packet = tracked.get();
        actionSet = inheritedSet;
        lookup(action.table().getAsInt(), packet);
        runActionSet();
      });
    }
    // The original packet keeps a translated address, but not the state of its connection.
    packet = untracked(tracked.orElse(packet));
  }

  private void output(int port) {
    if (exceedsRate) {
      return;
    }
    switch (port) {
      case PortNumbers.IN_PORT -> tables.transmit(packet.inPort(), packet);
      case PortNumbers.TABLE -> resubmit(new Action.Resubmit(0));
      case PortNumbers.ALL, PortNumbers.FLOOD -> tables.ports().forEach(this::output);
      case PortNumbers.CONTROLLER -> {
        boolean isTableMiss = rule.filter(FlowRule::isTableMiss).isPresent();
        tables.packetIn(rule, isTableMiss ? PacketIn.NO_MATCH : PacketIn.ACTION, packet);
      }
      default -> {
        // Only IN_PORT sends a frame back to its ingress port (section A.2.5).
        if (port != packet.inPort()) {
          tables.transmit(port, packet);
        }
      }
    }
  }
}
