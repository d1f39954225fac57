package io.vantage.southbound;

import io.vantage.model.FlowRule;
import io.vantage.southbound.SwitchMessage.ClearCookies;

/**
 * The cookie that a rule has on the switch: its owner's low 48 bits below a 16-bit tag, which
 * distinguishes Vantage's rules from others.
 */
public final class Cookies {
  private static final long OWNERS_BITS = 0xffff_ffff_ffffL;
  private static final long REPLICATED = 0x5641L << 48;
  private static final long EPHEMERAL = 0x5645L << 48;

  private Cookies() {}

  /** Returns the rule as sent to the switch if it is replicated. */
  public static FlowRule replicated(FlowRule rule) {
    return rule.withCookie(replicated(rule.cookie()));
  }

  /** Returns the cookie that a replicated rule has on the switch. */
  public static long replicated(long owners) {
    return REPLICATED | (owners & OWNERS_BITS);
  }

  /** Returns the rule as sent to the switch if it is ephemeral. */
  public static FlowRule ephemeral(FlowRule rule) {
    return rule.withCookie(EPHEMERAL | (rule.cookie() & OWNERS_BITS));
  }

  /**
   * Returns a message that deletes ephemeral rules.
   *
   * @param cookie as their owner chose it, in the bits of {@code mask}; a mask of 0 means all rules
   */
  public static ClearCookies clearEphemeral(long cookie, long mask) {
    return new ClearCookies(EPHEMERAL | (cookie & mask & OWNERS_BITS), ~OWNERS_BITS | mask);
  }

  /** Returns whether a cookie from a switch belongs to a replicated rule. */
  public static boolean isReplicated(long onSwitch) {
    return (onSwitch & ~OWNERS_BITS) == REPLICATED;
  }

  /** Returns the cookie as its owner chose it; that of a foreign rule is returned unchanged. */
  public static long ownerCookie(long onSwitch) {
    return isForeign(onSwitch) ? onSwitch : onSwitch & OWNERS_BITS;
  }

  /** Returns whether a cookie from a switch belongs to a rule that Vantage has not written. */
  public static boolean isForeign(long onSwitch) {
    return !isReplicated(onSwitch) && (onSwitch & ~OWNERS_BITS) != EPHEMERAL;
  }
}
