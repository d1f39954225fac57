package io.vantage.network;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.Optional;

/**
 * Divides the register in which the policies keep what they know about a packet. The router also
 * uses this register, so each part is written before it is read, except for {@link Flag#UNCHECKED},
 * which does not count for routed packets.
 */
public final class PolicyRegister {
  public static final Field REGISTER = Field.REG13;
  private static final int PORT_BITS = 16;
  private static final int PORT_MASK = 0xffff;

  /** What has happened to a packet so far. */
  public enum Flag {
    /** It is back from the connection tracker, for the present output or as a fragment. */
    LOOKED_UP,
    /** It counts as a broadcast for the present output, even if its frame names one host. */
    BROADCAST,
    /** The present output leads to a port at which no IPv4 address is known. */
    NO_IPV4,
    /** The same for IPv6, apart from link-local addresses. */
    NO_IPV6,
    /** It helps a host to get an address, so the present output gets neither of these flags. */
    CONFIGURES,
    /** The access list may not have seen it with its present addresses. */
    UNCHECKED,
    /** The caller of the {@link UserTables} waits to take it to table 5. */
    CALLED,
    /** No rule of these tables has ended its way. */
    PASSED,
    /** It is back at that caller. */
    RETURNED;

    private int position() {
      return PORT_BITS + ordinal();
    }

    public Action set(boolean value) {
      return new Action.Load(value ? 1 : 0, new FieldSlice(REGISTER, position(), 1));
    }
  }

  /** A condition on the register. A match can have only one, so its parts are collected here. */
  public record Condition(long value, long mask) {
    public Condition and(Flag flag, boolean isSet) {
      long bit = 1L << flag.position();
      return new Condition(value | (isSet ? bit : 0), mask | bit);
    }

    public MatchField field() {
      return REGISTER.is(value, mask);
    }
  }

  private PolicyRegister() {}

  public static Condition has(Flag flag, boolean isSet) {
    return new Condition(0, 0).and(flag, isSet);
  }

  /** Selects the packets that are to leave by a port. Open vSwitch numbers its ports in 16 bits. */
  public static Condition leavesBy(int port) {
    return new Condition(port & PORT_MASK, PORT_MASK);
  }

  /** Returns the port of a match that has the condition {@link #leavesBy}. */
  static Optional<Integer> portOf(Match match) {
    return match.get(REGISTER).map(field -> widen(field.number() & PORT_MASK));
  }

  /** Returns the port whose number has these low bits. */
  static int widen(int low) {
    return low >= (PortNumbers.MAX & PORT_MASK) ? low | ~PORT_MASK : low;
  }

  /** Notes the port by which a packet is to leave, and clears the flags of an earlier output. */
  static Action setPort(int port) {
    return new Action.Load(
        port & PORT_MASK, new FieldSlice(REGISTER, 0, Flag.UNCHECKED.position()));
  }

  /** Clears the three flags of the {@link UserTables}, or sets only the first one. */
  static Action resetCall(boolean isCalled) {
    return new Action.Load(isCalled ? 1 : 0, new FieldSlice(REGISTER, Flag.CALLED.position(), 3));
  }
}
