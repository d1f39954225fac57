package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.model.packet.PacketIn;

/** Handles the packets that switches send to the controller. */
@FunctionalInterface
@PublicApi
public interface PacketHandler {
  /**
   * Handles a packet without blocking. The packets of one switch arrive in order, as long as it
   * keeps its master. If the master changes before all apps have decided about a packet, they get
   * it again, and may send their copies again.
   *
   * @param from handle of the switch, valid only during the call
   * @return true if the app has decided, which drops the packet unless the handler has sent it out.
   *     False means that the app has no objection. The other apps of users get the packet in both
   *     cases, and a drop by any of them wins
   */
  boolean handle(PacketIn packet, Switch from);
}
