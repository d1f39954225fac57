package io.vantage.southbound;

import com.google.common.hash.Hashing;
import io.vantage.model.rule.FlowRule;
import io.vantage.southbound.SwitchMessage.DeleteByCookie;
import java.nio.charset.StandardCharsets;

/**
 * Converts between the cookie that a rule's owner chose and the cookie on the switch. On the
 * switch, the top 16 bits are a tag that marks the rule as Vantage's, and the low 48 bits are the
 * owner's. The owner is the app or user that requested the rule.
 *
 * <p>There are two tags. A <em>replicated</em> rule is stored in the cluster's state. An
 * <em>ephemeral</em> rule exists only on the switch.
 */
public final class Cookies {
  private static final long OWNER_BITS = 0xffff_ffff_ffffL;
  private static final long REPLICATED = 0x5641L << 48;
  private static final long EPHEMERAL = 0x5645L << 48;

  /**
   * The highest cookie of an ephemeral rule of a user's app. The bits above it identify the app.
   */
  public static final long MAX_OF_APP = 0xff_ffff;

  private Cookies() {}

  /** Returns the cookie for an ephemeral rule of a user's app. */
  public static long ofApp(String app, long cookie) {
    int hash = Hashing.murmur3_32_fixed().hashString(app, StandardCharsets.UTF_8).asInt();
    return 1L << 47 | (long) (hash >>> 9) << 24 | (cookie & MAX_OF_APP);
  }

  /** Returns whether {@link #ofApp} may have built a cookie. */
  public static boolean isOfAnApp(long cookie) {
    return cookie >>> 47 == 1;
  }

  /** Returns whether a cookie belongs to an ephemeral rule of this app. */
  public static boolean isOf(String app, long cookie) {
    return isOfAnApp(cookie) && ofApp(app, cookie) == cookie;
  }

  /** Returns a replicated rule with the cookie that it has on the switch. */
  public static FlowRule replicated(FlowRule rule) {
    return rule.withCookie(replicated(rule.cookie()));
  }

  /** Returns the cookie that a replicated rule has on the switch. */
  public static long replicated(long ownerCookie) {
    return REPLICATED | (ownerCookie & OWNER_BITS);
  }

  /** Returns an ephemeral rule with the cookie that it has on the switch. */
  public static FlowRule ephemeral(FlowRule rule) {
    return rule.withCookie(EPHEMERAL | (rule.cookie() & OWNER_BITS));
  }

  /**
   * Returns a message that deletes the ephemeral rules with a matching cookie.
   *
   * @param cookie the cookie as the owner chose it
   * @param mask the bits to compare, or 0 to delete all ephemeral rules
   */
  public static DeleteByCookie clearEphemeral(long cookie, long mask) {
    return new DeleteByCookie(EPHEMERAL | (cookie & mask & OWNER_BITS), ~OWNER_BITS | mask);
  }

  /** Returns whether a cookie from a switch belongs to a replicated rule. */
  public static boolean isReplicated(long onSwitch) {
    return (onSwitch & ~OWNER_BITS) == REPLICATED;
  }

  /**
   * Removes Vantage's tag, and so returns the cookie as the rule's owner chose it. The cookie of a
   * rule that Vantage has not written is returned unchanged.
   */
  public static long withoutTag(long onSwitch) {
    return isForeign(onSwitch) ? onSwitch : onSwitch & OWNER_BITS;
  }

  /** Returns whether a cookie from a switch belongs to a rule that Vantage has not written. */
  public static boolean isForeign(long onSwitch) {
    return !isReplicated(onSwitch) && (onSwitch & ~OWNER_BITS) != EPHEMERAL;
  }
}
