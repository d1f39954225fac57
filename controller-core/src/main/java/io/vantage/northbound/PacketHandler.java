package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.model.packet.PacketIn;

/** Handles the packets that switches send to the controller. */
@FunctionalInterface
@PublicApi
public interface PacketHandler {
  /**
   * Handles a packet without blocking. The packets of one switch arrive in order.
   *
   * @param from handle of the switch, valid only during the call
   * @return true if the packet has been handled, false to offer it to the next app
   */
  boolean handle(PacketIn packet, Switch from);
}
