package io.vantage.model;

import io.vantage.annotation.PublicApi;

/** The identity of a switch (OpenFlow 1.3, section 7.3.1): 64 bits, printed as 16 hex digits. */
@PublicApi
public record DatapathId(long value) implements Comparable<DatapathId> {
  /**
   * Parses {@code 16}, {@code s16} (Mininet's name), {@code 0x10}, {@code of:0000000000000010},
   * {@code 0000000000000010} or {@code 00:00:00:00:00:00:00:10}. Full-length (16 digits) and
   * prefixed values are hexadecimal, and shorter unprefixed ones are decimal.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static DatapathId parse(String text) {
    try {
      String digits = text.strip().toLowerCase(java.util.Locale.ROOT).replace(":", "");
      if (digits.startsWith("of") || digits.startsWith("0x")) {
        return new DatapathId(Long.parseUnsignedLong(digits.substring(2), 16));
      }
      if (digits.startsWith("s")) {
        return new DatapathId(Long.parseUnsignedLong(digits.substring(1)));
      }
      return new DatapathId(Long.parseUnsignedLong(digits, digits.length() == 16 ? 16 : 10));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a datapath id. Write 1, 0x1 or 0000000000000001", e);
    }
  }

  @Override
  public int compareTo(DatapathId other) {
    return Long.compareUnsigned(value, other.value);
  }

  /**
   * Compares two IDs. This method and {@link #hashCode} are written by hand, because the generated
   * methods are slow until the JIT has compiled them.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof DatapathId id && id.value == value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    String hex = Long.toHexString(value);
    return "0".repeat(16 - hex.length()) + hex;
  }
}
