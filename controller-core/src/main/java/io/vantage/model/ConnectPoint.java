package io.vantage.model;

import io.vantage.annotation.PublicApi;

/** A port of a switch, where a link or host is attached. */
@PublicApi
public record ConnectPoint(DatapathId dpid, int port) implements Comparable<ConnectPoint> {
  /** A placeholder for no port. It sorts before all real ports. */
  public static final ConnectPoint NOWHERE = new ConnectPoint(new DatapathId(0), 0);

  @Override
  public int compareTo(ConnectPoint other) {
    int bySwitch = dpid.compareTo(other.dpid);
    return bySwitch != 0 ? bySwitch : Integer.compareUnsigned(port, other.port);
  }

  @Override
  public String toString() {
    return dpid + "/" + PortNumbers.text(port);
  }
}
