package io.vantage.server.api;

import io.vantage.model.PortNumbers;

/** An OpenFlow port number. In JSON, a reserved port is written as its name. */
public record PortNumber(int number) {
  public static PortNumber parse(String text) {
    return new PortNumber(PortNumbers.parse(text));
  }

  /** Returns the name of a reserved port, or else the unsigned number. */
  public Object toJson() {
    String text = toString();
    return Character.isDigit(text.charAt(0)) ? (Object) Integer.toUnsignedLong(number) : text;
  }

  @Override
  public String toString() {
    return PortNumbers.text(number);
  }
}
