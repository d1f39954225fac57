package io.vantage.openflow.protocol;

import io.vantage.model.PortNumbers;

/**
 * Converts between the 16-bit port numbers of OpenFlow 1.0 and the 32-bit numbers of 1.3. A
 * reserved port in 1.0 is the low half of its number in 1.3.
 */
public final class PortNumbers10 {
  private static final int MAX = 0xff00;

  private PortNumbers10() {}

  /**
   * Returns the 16-bit number.
   *
   * @throws UnsupportedOperationException if the port number does not fit into 16 bits
   */
  public static int toWire(int port) {
    boolean reserved = Integer.compareUnsigned(port, PortNumbers.MAX) > 0;
    if (!reserved && Integer.compareUnsigned(port, MAX) > 0) {
      throw new UnsupportedOperationException(
          "OpenFlow 1.0 has no port " + PortNumbers.text(port) + ", only 0..65280");
    }
    return port & 0xffff;
  }

  /** Returns the 32-bit number, as used everywhere but on the wire. */
  public static int fromWire(int port) {
    return port > MAX ? 0xffff_0000 | port : port;
  }
}
