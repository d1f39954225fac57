package io.vantage.server.api;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.rule.Field;
import io.vantage.southbound.Cookies;

/** The cookie of a flow rule. A client chooses its lower 48 bits. */
public record Cookie(long value) {
  /**
   * Parses a cookie. The text is either the client's 48 bits, or all 64 bits as a response shows
   * them. In that case, Vantage's upper 16 bits are removed.
   */
  public static Cookie parse(String text) {
    long value;
    try {
      value = Field.unsigned(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("must be a 48-bit number, for example 0x1f or 31", e);
    }
    return of(value);
  }

  /** Returns the cookie with this value. See {@link #parse}. */
  public static Cookie of(long value) {
    checkArgument(
        value >>> 48 == 0 || Cookies.isReplicated(value),
        "must be a 48-bit number, because Vantage reserves the upper 16 bits of a cookie");
    return new Cookie(Cookies.withoutTag(value));
  }

  @Override
  public String toString() {
    return "0x" + Long.toHexString(value);
  }
}
