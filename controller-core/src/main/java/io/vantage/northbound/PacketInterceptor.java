package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import java.util.List;

/**
 * Inspects the packets between the apps and the switches that this replica leads. It is called for
 * every packet, mostly on the event loops of the switches, so it must not block.
 */
public interface PacketInterceptor {
  /**
   * The cookie for rules that send packets only to interceptors. If no interceptor handles such a
   * packet, for example because its app is stopped, the packet is dropped.
   */
  long COOKIE = 0x6970_6672_6167L;

  /**
   * Inspects a packet-in before it is offered to the apps.
   *
   * @return true if the packet has been handled and must not reach any app
   */
  boolean onPacketIn(PacketIn packet, Switch from);

  /**
   * Inspects a frame before it is sent out of a switch.
   *
   * @param inPort the port by which the frame came in, or the controller's if an app has made it
   * @param actions what an app wants to do with the frame. These are mostly output actions, or the
   *     {@link io.vantage.network.Egress} groups that replace them
   * @return the actions to apply instead. An empty list drops the frame
   */
  default List<Action> onPacketOut(
      DatapathId dpid, int inPort, byte[] frame, List<Action> actions) {
    return actions;
  }

  /**
   * Returns additional actions that send copies of an outgoing frame. They must leave the frame
   * unchanged.
   *
   * @return the actions, which do not pass through any interceptor
   */
  default List<Action> copies(DatapathId dpid, byte[] frame) {
    return List.of();
  }
}
