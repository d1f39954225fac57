package io.vantage.southbound;

import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Receives the events of connected switches. Every method is called on the event loop of its
 * switch, and must not block. {@link #connected} is called first, and {@link #disconnected} last.
 */
public interface SwitchListener {
  /** Called when the handshake is complete and the switch's current state is known. */
  void connected(
      SwitchChannel channel, SwitchDescription description, int tables, List<Port> ports);

  /**
   * Returns a future that completes when the work for a switch that has just {@link #connected} is
   * done. The server starts further handshakes only then.
   */
  default CompletableFuture<Void> whenSetUp(SwitchChannel channel) {
    return CompletableFuture.completedFuture(null);
  }

  void packetIn(SwitchChannel channel, PacketIn packet);

  /**
   * Called when the switch has refused a packet-out, because another replica has become its master.
   */
  default void packetOutRefused(SwitchChannel channel, SwitchMessage.PacketOut packet) {}

  /** Called when a port was added or changed. */
  void portChanged(SwitchChannel channel, Port port);

  void portRemoved(SwitchChannel channel, int number);

  void flowRemoved(SwitchChannel channel, FlowRemoved removed);

  void disconnected(SwitchChannel channel, String reason);

  /**
   * Called on any thread when a second switch is refused because it has the datapath ID of a
   * connected one.
   *
   * @param address the address of the second switch
   * @param gone completes when the second switch's connection has ended
   */
  default void duplicateRefused(SwitchChannel present, String address, CompletableFuture<?> gone) {}

  /** Returns the version to negotiate with a new switch, if the switch offers it. */
  default OpenFlowVersion preferredVersion() {
    return OpenFlowVersion.OF_1_3;
  }
}
