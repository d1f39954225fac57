package io.vantage.model.packet;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import java.math.BigInteger;
import java.util.ArrayDeque;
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

  private void runActionSet() {
    hasExited = false;
    if (!actionSet.isEmpty()) {
      execute(ActionSet.inOrder(actionSet));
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
    for (Action action : actions) {
      if (dropped || !execute(action) || hasExited) {
        return false;
      }
    }
    return true;
  }

  /** Applies an action. Returns false if the time to live has expired, which ends its list. */
  private boolean execute(Action action) {
    if (action instanceof Action.Output output) {
      output(output.port());
    } else if (action instanceof Action.Bundle bundle) {
      tables.member(bundle, packet).ifPresent(this::output);
    } else if (action instanceof Action.DecrementTtl) {
      return decrement(Field.IP_TTL);
    } else if (action instanceof Action.DecrementMplsTtl) {
      return decrement(Field.MPLS_TTL);
    } else if (action instanceof Action.ToGroup to) {
      for (Group.Bucket bucket : tables.buckets(to.group(), packet.frame())) {
        onCopy(() -> execute(ActionSet.inOrder(bucket.actions())));
      }
    } else if (action instanceof Action.Resubmit resubmit) {
      resubmit(resubmit);
    } else if (action instanceof Action.Conntrack conntrack) {
      track(conntrack);
    } else if (action instanceof Action.Push push) {
      stack.push(packet.low(push.register()));
    } else if (action instanceof Action.Pop pop) {
      packet = stack.isEmpty() ? packet : packet.with(pop.register().is(stack.pop()));
    } else if (action instanceof Action.Exit) {
      hasExited = true;
    } else if (action instanceof Action.ClearActions) {
      actionSet = List.of();
    } else if (action instanceof Action.WriteActions write) {
      actionSet = Stream.concat(actionSet.stream(), write.actions().stream()).toList();
    } else {
      packet = rewrite(packet, action);
    }
    return true;
  }

  /** Returns the packet after an action that only changes it. */
  public static PacketFields rewrite(PacketFields packet, Action action) {
    if (action instanceof Action.SetField set) {
      return packet.with(set.field());
    } else if (action instanceof Action.WriteMetadata write) {
      return packet.with(
          Field.METADATA.is(packet.low(Field.METADATA) & ~write.mask() | write.value()));
    } else if (action instanceof Action.Load load) {
      return write(packet, load.to(), BigInteger.valueOf(load.value()));
    } else if (action instanceof Action.Move move) {
      return write(packet, move.to(), move.from().read(packet.get(move.from().field())));
    } else if (action instanceof Action.SetTtl set) {
      return packet.with(Field.IP_TTL.is(set.ttl()));
    } else if (action instanceof Action.SetMplsTtl set) {
      return packet.with(Field.MPLS_TTL.is(set.ttl()));
    } else if (action instanceof Action.CopyTtlIn || action instanceof Action.CopyTtlOut) {
      return packet.copyTtl(action instanceof Action.CopyTtlOut);
    } else if (action instanceof Action.PushVlan push) {
      return packet.pushVlan(push.etherType());
    } else if (action instanceof Action.PopVlan) {
      return packet.popVlan();
    } else if (action instanceof Action.PushMpls push) {
      return packet.pushMpls(push.etherType());
    } else if (action instanceof Action.PopMpls pop) {
      return packet.popMpls(pop.etherType());
    } else if (action instanceof Action.PushPbb push) {
      return packet.pushPbb(push.etherType());
    } else if (action instanceof Action.PopPbb) {
      return packet.popPbb();
    }
    return action instanceof Action.ClearConntrack ? untracked(packet) : packet;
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
