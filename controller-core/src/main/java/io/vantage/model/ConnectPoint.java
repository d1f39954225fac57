package io.vantage.model;

/** A port of a switch, the place where a link or host is attached. */
public record ConnectPoint(DatapathId dpid, int port) implements Comparable<ConnectPoint> {
  /** Stands for no port; smaller than all that exist. */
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
