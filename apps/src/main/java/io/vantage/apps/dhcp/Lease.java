package io.vantage.apps.dhcp;

/**
 * The current or last lease of an address.
 *
 * @param client the client identifier, or {@link #NOBODY}
 * @param untilMillis the wall-clock time at which the lease expires. If the client has released the
 *     address, it is the negated time of the release
 */
record Lease(String client, long untilMillis) {
  /**
   * A placeholder for the client. It marks an address as blocked, because a host without a lease
   * uses that address.
   */
  static final String NOBODY = "-";

  static Lease released(String client, long nowMillis) {
    return new Lease(client, -nowMillis);
  }

  boolean wasReleasedAfter(long millis) {
    return untilMillis < 0 && -untilMillis > millis;
  }

  boolean belongsTo(String other) {
    return client.equals(other);
  }

  boolean isActive(long nowMillis) {
    return untilMillis > nowMillis;
  }

  String text() {
    return client + " " + untilMillis;
  }

  /** Parses the output of {@link #text}. */
  static Lease parse(String text) {
    int space = text.indexOf(' ');
    return new Lease(text.substring(0, space), Long.parseLong(text.substring(space + 1)));
  }
}
