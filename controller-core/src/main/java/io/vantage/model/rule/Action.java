package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;
import io.vantage.model.PortNumbers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * An action on matching packets (OpenFlow 1.3, section A.2.5). Actions are applied in list order.
 * Those with at most one numeric argument are also listed and explained in {@link ActionType#ALL}.
 *
 * <p>As in {@code ovs-ofctl}, the actions of a rule may end with three instructions, in this order:
 * {@link ClearActions}, {@link WriteActions} and {@link WriteMetadata}.
 */
@PublicApi
public sealed interface Action {
  /**
   * Sends the packet out of a port. See {@link PortNumbers} for the reserved ports.
   *
   * @param maxLength the number of bytes to send if the port is {@link PortNumbers#CONTROLLER}. For
   *     other ports it is always {@link #WHOLE_PACKET}.
   */
  record Output(int port, int maxLength) implements Action {
    public static final int WHOLE_PACKET = 0xffff;

    public Output {
      maxLength = port == PortNumbers.CONTROLLER ? maxLength : WHOLE_PACKET;
    }

    public Output(int port) {
      this(port, WHOLE_PACKET);
    }
  }

  /** Sends the packet to a group. Not supported by OpenFlow 1.0. */
  record ToGroup(int group) implements Action {
    private static final long MAX = 0xffffff00L;

    public ToGroup {
      checkArgument(Integer.toUnsignedLong(group) <= MAX, "group numbers end at %s", MAX);
    }
  }

  /** Overwrites a header field. The value must not have a mask. */
  record SetField(MatchField field) implements Action {}

  /** Adds a VLAN tag of this Ethernet type, {@code 0x8100} or {@code 0x88a8}. */
  record PushVlan(int etherType) implements Action {
    public PushVlan {
      checkArgument(
          etherType == 0x8100 || etherType == 0x88a8, "the type must be 0x8100 or 0x88a8");
    }
  }

  /** Removes the outer VLAN tag. */
  record PopVlan() implements Action {}

  record SetQueue(int queue) implements Action {}

  record DecrementTtl() implements Action {}

  record SetTtl(int ttl) implements Action {
    public SetTtl {
      checkTtl(ttl);
    }
  }

  record CopyTtlIn() implements Action {}

  record CopyTtlOut() implements Action {}

  /** Adds an MPLS label of this Ethernet type, {@code 0x8847} or {@code 0x8848}. */
  record PushMpls(int etherType) implements Action {
    public PushMpls {
      checkArgument(
          etherType == 0x8847 || etherType == 0x8848, "the type must be 0x8847 or 0x8848");
    }
  }

  /** Removes the outer MPLS label. The payload has this Ethernet type. */
  record PopMpls(int etherType) implements Action {
    public PopMpls {
      checkArgument(etherType >>> 16 == 0, "an Ethernet type has 16 bits");
    }
  }

  record SetMplsTtl(int ttl) implements Action {
    public SetMplsTtl {
      checkTtl(ttl);
    }
  }

  record DecrementMplsTtl() implements Action {}

  /** Wraps the frame in a header of provider backbone bridging, whose type is {@code 0x88e7}. */
  record PushPbb(int etherType) implements Action {
    public PushPbb {
      checkArgument(etherType == 0x88e7, "the type must be 0x88e7");
    }
  }

  record PopPbb() implements Action {}

  // ---- instructions (OpenFlow 1.3, section 5.9)

  /** Empties the packet's action set. */
  record ClearActions() implements Action {}

  /**
   * Adds actions to the packet's action set, where each replaces an earlier one of its type. The
   * switch runs the set after the last table, in a fixed order (section 5.10).
   */
  record WriteActions(List<Action> actions) implements Action {
    public WriteActions {
      actions = List.copyOf(actions);
      checkArgument(
          actions.stream().noneMatch(Action::isInstruction),
          "an action set cannot hold instructions");
    }
  }

  /** Overwrites the bits of {@link Field#METADATA} that are set in the mask. */
  record WriteMetadata(long value, long mask) implements Action {
    public WriteMetadata {
      value &= mask;
    }
  }

  // ---- extensions of Open vSwitch (ovs-actions(7))

  /**
   * Looks the packet up in a table, applies the actions found there, and then continues with the
   * next action.
   *
   * @param inPort the ingress port to assume for the lookup, or {@link PortNumbers#IN_PORT} for the
   *     real one
   * @param table the table, or {@link #SAME_TABLE}
   */
  record Resubmit(int inPort, int table) implements Action {
    public static final int SAME_TABLE = 255;

    public Resubmit {
      checkArgument(table >= 0 && table <= SAME_TABLE, "tables end at 254");
      checkArgument(
          inPort != PortNumbers.IN_PORT || table != SAME_TABLE, "needs a port or a table");
    }

    public Resubmit(int table) {
      this(PortNumbers.IN_PORT, table);
    }
  }

  /** Writes a number into at most 64 bits of a field. */
  record Load(long value, FieldSlice to) implements Action {
    public Load {
      checkArgument(to.bits() <= Long.SIZE, "can write at most 64 bits. Use set_field");
      checkArgument(
          Long.SIZE - Long.numberOfLeadingZeros(value) <= to.bits(),
          "the value does not fit into %s",
          to);
    }
  }

  /** Copies bits from one field to another. */
  record Move(FieldSlice from, FieldSlice to) implements Action {
    public Move {
      checkArgument(
          from.bits() == to.bits(),
          "%s has %s bits, but %s has %s",
          from,
          from.bits(),
          to,
          to.bits());
    }
  }

  /** Puts the value of a register on the packet's stack. */
  record Push(Field register) implements Action {}

  /** Takes the top value from the packet's stack, and writes it to a register. */
  record Pop(Field register) implements Action {}

  /**
   * Sends the packet through the switch's connection tracker.
   *
   * @param commit whether to remember the connection, so that its later packets count as
   *     established
   * @param force whether to replace a known connection that has the opposite direction
   * @param zone the number of a separate table of connections, from 0 to 65535
   * @param table the table in which a copy of the packet continues, with {@link Field#CT_STATE} set
   * @param onCommit actions that write to {@link Field#CT_MARK}
   */
  record Conntrack(
      boolean commit,
      boolean force,
      int zone,
      OptionalInt table,
      Optional<Nat> nat,
      List<Action> onCommit)
      implements Action {
    public Conntrack {
      onCommit = List.copyOf(onCommit);
      checkArgument(zone >>> 16 == 0, "zones end at 65535");
      checkArgument(table.orElse(0) >= 0 && table.orElse(0) < 255, "tables end at 254");
      checkArgument(
          onCommit.stream()
              .allMatch(each -> each.writtenField().equals(Optional.of(Field.CT_MARK))),
          "exec can only write to ct_mark");
      checkArgument(commit || (!force && onCommit.isEmpty()), "force and exec need commit");
    }
  }

  /**
   * Sends the packet out of one of several ports (ECMP). A hash of its IP addresses, its protocol
   * and its TCP or UDP ports chooses among the ports that are up. A select group cannot replace
   * this action: its hash ignores UDP ports on the userspace datapath, and can change within a
   * connection on the kernel's.
   *
   * @param basis the seed of the hash, from 0 to 65535
   */
  record Bundle(int basis, List<Integer> members) implements Action {
    public Bundle {
      members = List.copyOf(members);
      checkArgument(basis >>> 16 == 0, "the basis ends at 65535");
      checkArgument(
          members.stream().allMatch(PortNumbers::isOrdinary),
          "a bundle can have only ordinary ports");
    }
  }

  record ClearConntrack() implements Action {}

  record PopQueue() implements Action {}

  /**
   * Skips all further actions and tables, also those of the rules that have resubmitted the packet.
   */
  record Exit() implements Action {}

  /**
   * Sends the packet to the controller, and holds back all further actions until the controller
   * resumes it. Vantage uses it for packet handlers, and refuses it in the rules of users.
   */
  record Pause() implements Action {}

  /** Returns whether this is one of the three instructions that may follow a rule's actions. */
  default boolean isInstruction() {
    return this instanceof ClearActions
        || this instanceof WriteActions
        || this instanceof WriteMetadata;
  }

  /** Returns the field that this action overwrites, if it is a set-field, load, move or pop. */
  default Optional<Field> writtenField() {
    return switch (this) {
      case SetField set -> Optional.of(set.field().field());
      case Load load -> Optional.of(load.to().field());
      case Pop pop -> Optional.of(pop.register());
      case Move move -> Optional.of(move.to().field());
      default -> Optional.empty();
    };
  }

  private static void checkTtl(int ttl) {
    checkArgument(ttl >>> 8 == 0, "a time to live ends at 255");
  }
}
