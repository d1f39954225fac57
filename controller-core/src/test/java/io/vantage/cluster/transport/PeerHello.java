package io.vantage.cluster.transport;

/** Spells the first frame of a connection between replicas, for tests that play one. */
public final class PeerHello {
  private PeerHello() {}

  public static String text(String from, String to) {
    return "HVANT"
        + (char) PeerFrame.VERSION
        + (char) from.length()
        + from
        + (char) to.length()
        + to;
  }
}
