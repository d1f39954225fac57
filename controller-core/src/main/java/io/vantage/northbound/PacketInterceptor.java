package io.vantage.northbound;

import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.PacketIn;
import java.util.List;

/**
 * Sits between the apps and the switches that this replica leads. Called for every packet, mostly
 * on the event loops of switches: must not block.
 */
public interface PacketInterceptor {
  /**
   * Cookie of rules that send packets to an interceptor only. If none handles such a packet, as
   * while its app is stopped, it is dropped.
   */
  long COOKIE = 0x6970_6672_6167L;

  /**
   * Called for a packet from a switch, before the apps are offered it.
   *
   * @return true if the packet has been handled and must not reach any app
   */
  boolean onPacketIn(PacketIn packet, Switch from);

  /**
   * Called before a frame is sent out of ports of a switch.
   *
   * @param actions what an app wants to do with the frame: mostly outputs, or their {@link
   *     io.vantage.network.Egress} groups
   * @return the actions to apply instead; an empty list drops the frame
   */
  default List<Action> onPacketOut(DatapathId dpid, byte[] frame, List<Action> actions) {
    return actions;
  }

  /**
   * Called for a frame that is sent out of ports of a switch.
   *
   * @return actions that send copies and leave the frame as it was; no interceptor changes them
   */
  default List<Action> copies(DatapathId dpid, byte[] frame) {
    return List.of();
  }
}
