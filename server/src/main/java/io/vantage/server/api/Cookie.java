package io.vantage.server.api;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.Field;
import io.vantage.southbound.Cookies;

/** The cookie of a flow rule. A client chooses its lower 48 bits. */
public record Cookie(long value) {
  /**
   * Parses a cookie. The text is either the client's 48 bits, or all 64 bits as a response shows
   * them. In that case, Vantage's upper 16 bits are removed.
   */
  public static Cookie parse(String text) {
    String rule = "must be a 48-bit number, for example 0x1f or 31";
    try {
      long value = Field.unsigned(text);
      checkArgument(value >>> 48 == 0 || Cookies.isReplicated(value));
      return new Cookie(Cookies.withoutTag(value));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(rule, e);
    }
  }

  @Override
  public String toString() {
    return "0x" + Long.toHexString(value);
  }
}
