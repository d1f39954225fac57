package io.vantage.apps.intent;

import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.model.ConnectPoint;
import io.vantage.network.HostKey;
import io.vantage.network.Topology;

/**
 * A change of the topology, as far as it concerns intents.
 *
 * @param onlyHosts whether switches, ports and links are the same as before
 */
public record TopologyChange(Topology before, Topology after, boolean onlyHosts) {
  public TopologyChange(Topology before, Topology after) {
    this(
        before,
        after,
        before.switches().equals(after.switches())
            && before.ports().equals(after.ports())
            && before.links().equals(after.links()));
  }

  /**
   * Returns whether an intent must be compiled again: if the change harms it, or if switches, ports
   * or links have changed and it lacks something. An intent that has everything it requested keeps
   * its path even if there is a better one now.
   *
   * @param compilation result for the topology before
   */
  public boolean affects(Intent intent, Compilation compilation) {
    return harms(intent, compilation) || (!onlyHosts && !compilation.isComplete());
  }

  /** Returns whether an intent has lost something, or one of its hosts came, moved or went. */
  boolean harms(Intent intent, Compilation compilation) {
    return (intent instanceof Intent.HostToHost pair && (hasMoved(pair.a()) || hasMoved(pair.b())))
        || (!onlyHosts && compilation.wanted().routes().stream().anyMatch(this::hasLost));
  }

  private boolean hasMoved(HostKey host) {
    return before.hosts() != after.hosts()
        && !IntentCompiler.place(host, before).equals(IntentCompiler.place(host, after));
  }

  /** Returns whether a path or its backup has lost something. */
  private boolean hasLost(Route route) {
    return route.ends().stream().anyMatch(this::isWorse)
        || route
            .links()
            .anyMatch(
                link ->
                    !after.links().contains(link) || isWorse(link.from()) || isWorse(link.to()));
  }

  /** Returns whether a port is slower, or its switch uses another version of OpenFlow. */
  private boolean isWorse(ConnectPoint port) {
    long usual = speedKbps(port, before);
    return usual == 0 // it was of no use before; its switch may be unknown
        || speedKbps(port, after) < usual
        || after.switches().get(port.dpid()).version()
            != before.switches().get(port.dpid()).version();
  }

  /** Returns the speed that paths can count on; 0 if the port is down or its switch away. */
  private static long speedKbps(ConnectPoint port, Topology topology) {
    if (!topology.isUp(port) || !topology.connected().contains(port.dpid())) {
      return 0;
    }
    long known = topology.ports().get(port).speedKbps();
    return known == 0 ? Long.MAX_VALUE : known;
  }
}
