package io.vantage.network;

import io.vantage.model.DatapathId;

/** Thrown if the cluster has never seen the switch. */
public final class UnknownSwitchException extends RuntimeException {
  public UnknownSwitchException(DatapathId dpid) {
    super("unknown switch " + dpid);
  }
}
