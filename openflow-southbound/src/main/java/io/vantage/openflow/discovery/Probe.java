package io.vantage.openflow.discovery;

import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;

/**
 * A link discovery probe.
 *
 * @param from the port that sent the probe
 * @param kind the frame type, which decides how far it travels
 * @param sentMillis the wall-clock time of the replica that sent it
 */
record Probe(ConnectPoint from, Kind kind, long sentMillis, Timing timing) {
  /** Creates a probe that measures no latency. */
  Probe(ConnectPoint from, Kind kind, long sentMillis) {
    this(from, kind, sentMillis, Timing.NONE);
  }

  /**
   * What {@link LinkMeter} needs to measure the latency. Either value may be {@link #UNKNOWN}.
   *
   * @param departureMicros when the probe leaves its switch, on the wall clock of that switch's
   *     master
   * @param reverseMicros how long the latest probe in the opposite direction seemed to take
   */
  record Timing(long departureMicros, long reverseMicros) {
    static final long UNKNOWN = Long.MIN_VALUE;
    static final Timing NONE = new Timing(UNKNOWN, UNKNOWN);
  }

  /** The kinds of frames. */
  enum Kind {
    /** LLDP to the nearest bridge (IEEE 802.1AB). Most unmanaged switches do not forward it. */
    LLDP(0x88cc, 0x0180_c200_000eL),
    /**
     * The Broadcast Domain Discovery Protocol: an LLDP payload in a broadcast frame. It crosses
     * switches that are not under OpenFlow control.
     */
    BDDP(0x8942, 0xffff_ffff_ffffL),
    /**
     * LLDP addressed to the port that sends it. Even unmanaged switches that forward LLDP drop this
     * frame, because they have learned that its destination is on the port where it arrived.
     */
    DIRECT(0x88cc, 0);

    final int etherType;
    private final long destination;

    Kind(int etherType, long destination) {
      this.etherType = etherType;
      this.destination = destination;
    }

    /** Returns the probe's destination address, given the address of the sending port. */
    MacAddress destination(MacAddress port) {
      return this == DIRECT ? port : new MacAddress(destination);
    }

    /**
     * Returns the probe's source address. A direct probe uses a modified address, because some
     * switches drop frames whose source equals their destination.
     */
    MacAddress source(MacAddress port) {
      // Flip the "locally administered" bit of the address.
      return this == DIRECT ? new MacAddress(port.value() ^ 0x0200_0000_0000L) : port;
    }
  }
}
