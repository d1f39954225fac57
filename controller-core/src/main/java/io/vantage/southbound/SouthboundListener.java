package io.vantage.southbound;

import io.vantage.cluster.Leadership;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.southbound.SwitchMessage.PacketOut;

/**
 * Receives the packets and mastership changes that apps need to know about. Every method is called
 * on the event loop of its switch, and must not block.
 */
public interface SouthboundListener {
  /**
   * Receives a packet-in other than a link discovery probe. This replica is not always the master
   * of the switch.
   *
   * <p>Some switches send each packet to all replicas: OpenFlow 1.0 switches, switches without
   * slave roles, and switches that have no partition yet. For these switches, only one replica
   * calls this method. While no leader is known, all replicas call it, because any of them may
   * become the leader.
   */
  void packetIn(SwitchChannel channel, PacketIn packet);

  /** Receives a rule that the switch has removed, with its cookie as it was on the switch. */
  default void flowRemoved(SwitchChannel channel, FlowRemoved removed) {}

  /** Receives a packet-out that the switch refused because it has a new master. */
  void packetOutRefused(SwitchChannel channel, PacketOut packet);

  /** Called when the switch has confirmed this replica as its master for the given leadership. */
  void mastered(SwitchChannel channel, Leadership confirmed);

  /** Called when this replica's mastership ends, also if it becomes master again in a new term. */
  void unmastered(SwitchChannel channel);
}
