package io.vantage.northbound;

import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import java.util.List;

/** A connected switch on the replica that leads it. Messages are sent in the order of the calls. */
public interface Switch {
  DatapathId id();

  OpenFlowVersion version();

  /**
   * Sends a packet-in back out with these actions, from the switch's buffer if it is kept there.
   *
   * @return false if the packet is lost: the switch's bounded queue is full, the switch is gone, or
   *     a {@link PacketInterceptor} failed
   */
  boolean packetOut(PacketIn packet, List<Action> actions);

  /** Sends a packet-in back out of one port. See {@link #packetOut(PacketIn, List)}. */
  default boolean packetOut(PacketIn packet, int port) {
    return packetOut(packet, List.of(new Action.Output(port)));
  }

  /** Sends a frame that the controller has created. */
  boolean packetOut(byte[] frame, List<Action> actions);

  /**
   * Floods a packet-in on this switch without a loop. It leaves by all edge ports and all ports of
   * the spanning tree, except its ingress port. A packet from a link outside the tree is dropped,
   * because it is a copy. A port that has just come up gets the packet once link discovery knows
   * whether the port has a link.
   *
   * @return false if the packet is lost, as for {@link #packetOut(PacketIn, List)}
   */
  boolean flood(PacketIn packet);

  /**
   * Floods a broadcast or multicast packet like {@link #flood}. If more such packets follow within
   * a second, the switch gets a rule that floods them by itself, so the apps no longer see them.
   * ARP, neighbour solicitations and DHCP requests get no rule.
   */
  void floodMulticast(PacketIn packet);

  /**
   * Starts to flood a unicast packet whose destination is unknown. An app that forwards along
   * shortest paths must use this method and {@link #continueFlood}. Otherwise the destination could
   * receive the packet several times, if it becomes known while copies are in transit.
   */
  void floodUnicast(PacketIn packet);

  /**
   * Floods a packet further if it is a copy that {@link #floodUnicast} has sent from any switch.
   *
   * @return false if the packet is not such a copy. The caller must then handle the packet
   */
  boolean continueFlood(PacketIn packet);

  /**
   * Installs a rule immediately, on this switch only. It is <em>ephemeral</em>: the rule is neither
   * replicated nor reinstalled if it gets lost. It is removed when the switch reconnects or the
   * leader changes, unless it expires sooner.
   *
   * @return false if the switch is gone, its bounded queue is full, or it has too many unconfirmed
   *     rules
   */
  boolean installEphemeral(FlowRule rule);

  /** Removes an ephemeral rule. */
  boolean removeEphemeral(FlowRule rule);

  /**
   * Removes the ephemeral rules whose cookie equals {@code cookie} in the bits of {@code mask}.
   *
   * @param mask selects from the 48 cookie bits that apps can use. A mask of 0 removes the rules of
   *     all apps
   * @return false if the switch is gone or its queue is full. An OpenFlow 1.0 switch must list its
   *     rules first, so the result is also false while an earlier call is in progress
   */
  boolean removeEphemeral(long cookie, long mask);
}
