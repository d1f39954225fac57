package io.vantage.openflow.discovery;

import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import java.util.Optional;

/**
 * A link discovery probe.
 *
 * @param from the port that sent the probe
 * @param kind the frame type, which decides how far it travels
 * @param sentMillis the wall-clock time of the replica that sent it
 * @param timing is present if the probe measures the latency
 */
record Probe(ConnectPoint from, Kind kind, long sentMillis, Optional<Timing> timing) {
  /** Creates a probe that measures no latency. */
  Probe(ConnectPoint from, Kind kind, long sentMillis) {
    this(from, kind, sentMillis, Optional.empty());
  }

  /**
   * What the {@link ProbeTimer}s at the two ends of a link tell each other.
   *
   * @param previousDeparture when the previous timed probe left this port
   * @param reverseMicros how long the latest probe in the opposite direction seemed to take, or
   *     {@link #UNKNOWN}
   */
  record Timing(Stamp previousDeparture, long reverseMicros) {
    static final long UNKNOWN = Long.MIN_VALUE;
  }

  /**
   * The wall-clock time at which a master has received a probe from its switch.
   *
   * @param sentMillis identifies the probe
   */
  record Stamp(long sentMillis, long micros) {
    static final Stamp NONE = new Stamp(Timing.UNKNOWN, Timing.UNKNOWN);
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
