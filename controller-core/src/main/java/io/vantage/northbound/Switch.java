package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import java.time.Duration;
import java.util.List;

/** A connected switch on the replica that leads it. Messages are sent in the order of the calls. */
@PublicApi
public interface Switch {
  DatapathId id();

  OpenFlowVersion version();

  /**
   * Estimates how long the current packet-in has waited behind others. An app can use it to drop
   * packets early during an overload. Call it once for each packet, because the calls drive the
   * measurement.
   *
   * @return zero unless many packets have waited within the last second
   */
  Duration measureQueueingDelay();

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
   * @return false if this replica has not sent the packet. If the switch has a new master, that one
   *     gets the packet
   */
  boolean flood(PacketIn packet);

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
   * @param mask selects from the 24 cookie bits of an ephemeral rule. A mask of 0 removes all
   *     ephemeral rules of this app. Those of other apps always stay
   * @return false if the switch is gone or its queue is full. An OpenFlow 1.0 switch must list its
   *     rules first, so the result is also false while an earlier call is in progress
   */
  boolean removeEphemeral(long cookie, long mask);
}
