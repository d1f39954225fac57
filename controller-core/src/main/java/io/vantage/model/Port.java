package io.vantage.model;

import io.vantage.annotation.PublicApi;

/**
 * A port of a switch.
 *
 * @param up false if it has no carrier, or is configured down or to drop all that it receives
 * @param speedKbps current speed, 0 if unknown
 */
@PublicApi
public record Port(
    DatapathId dpid, int number, String name, MacAddress mac, boolean up, long speedKbps) {
  public ConnectPoint connectPoint() {
    return new ConnectPoint(dpid, number);
  }

  public Port withUp(boolean isUp) {
    return new Port(dpid, number, name, mac, isUp, speedKbps);
  }
}
