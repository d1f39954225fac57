package io.vantage.testbed.experiment.plan;

/**
 * A disturbance. It lasts until the next injection of the same kind at the same target.
 *
 * @param seconds the time since the end of the warm-up
 * @param target the number of a replica, site or link, counted from 0
 * @param value the new value, as {@link Kind} describes it
 */
public record Injection(double seconds, Kind kind, int target, double value) {
  /** The kinds of disturbances. */
  public enum Kind {
    /** The delay in milliseconds of everything that is sent to a replica. */
    DELAY(0),
    /** The share of a replica's core that other processes use. */
    CPU(0),
    /** The share of a core that a replica may use. */
    CPU_LIMIT(1),
    /** The share of the packets to and from a replica that are lost. */
    LOSS(0),
    /** The time in milliseconds that a replica's disk needs for a flush. */
    SLOW_DISK(0),
    /**
     * The value is 1 while a replica is cut off from the other replicas, but not from the switches.
     */
    ISOLATION(0),
    /**
     * The share of the requests that come from around a site. A new hot spot replaces the previous
     * one.
     */
    HOT_SPOT(0),
    /** The value is 1 if a replica is killed, and 0 if it is restarted. */
    REPLICA_FAILURE(0),
    /** The value is 1 if a switch loses all its connections, and 0 if it gets them back. */
    SWITCH_FAILURE(0),
    /** The value is 1 if a link is cut, and 0 if it is repaired. */
    LINK_FAILURE(0);

    /** The value without a disturbance. */
    final double normal;

    Kind(double normal) {
      this.normal = normal;
    }
  }

  /** Returns whether this injection starts a disturbance, rather than ending one. */
  public boolean disturbs() {
    return value != kind.normal;
  }

  /** Returns whether another injection takes the place of this one. */
  public boolean isReplacedBy(Injection other) {
    return kind == other.kind && (target == other.target || kind == Kind.HOT_SPOT);
  }
}
