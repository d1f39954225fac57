package io.vantage.runtime.flooding;

import com.google.common.base.Joiner;
import io.vantage.model.ConnectPoint;
import io.vantage.model.LinkMedium;
import io.vantage.network.Network;
import io.vantage.network.PortAlarm;
import io.vantage.path.SpanningTree;
import java.time.Clock;

/** Raises an alarm for each port that the spanning tree blocks towards an unmanaged switch. */
public record LoopAlarms(Network network, Edges edges, Clock clock) {
  /**
   * Checks the ports that this replica probes, and removes their expired alarms of any kind. Must
   * be called periodically.
   */
  public void check() {
    SpanningTree tree = edges.floodTree().current();
    PortAlarm.stored(network.view())
        .filter(
            alarm -> !alarm.isActive(clock.millis()) && edges.discovery().isSettled(alarm.port()))
        .forEach(alarm -> network.submit(alarm.remove(network.view())));
    for (ConnectPoint port : tree.shared) {
      if (tree.isBlocked(port) && edges.discovery().medium(port) == LinkMedium.UNMANAGED_SWITCH) {
        String message =
            "an unmanaged switch between %s closes a loop, so this port is blocked. Remove a cable, or turn on STP there"
                .formatted(Joiner.on(" and ").join(tree.topology.portAndNeighbours(port)));
        PortAlarm.raise(PortAlarm.Kind.LOOP, port, message, network.view(), clock.millis())
            .ifPresent(network::submit);
      }
    }
  }
}
