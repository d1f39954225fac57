package io.vantage.apps.intent;

import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.model.ConnectPoint;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;

/**
 * Decides which intents a change of the topology affects.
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
   * Returns whether an intent must be compiled again. There are two cases:
   *
   * <ul>
   *   <li>The change {@linkplain #invalidates invalidates} the intent's routes.
   *   <li>The intent has failed or lacks a backup path, and a switch, port or link has changed.
   * </ul>
   *
   * <p>A fully satisfied intent keeps its path even if there is a better one now.
   *
   * @param compilation the result for the previous topology
   */
  public boolean affects(Intent intent, Compilation compilation) {
    return invalidates(intent, compilation) || (!onlyHosts && !compilation.isComplete());
  }

  /**
   * Returns whether a route of the intent is broken, or one of its hosts has appeared, moved or
   * disappeared.
   */
  boolean invalidates(Intent intent, Compilation compilation) {
    return (intent instanceof Intent.HostToHost pair && (hasMoved(pair.a()) || hasMoved(pair.b())))
        || (!onlyHosts && compilation.desiredState().routes().stream().anyMatch(this::isBroken));
  }

  private boolean hasMoved(HostKey host) {
    return before.hosts() != after.hosts()
        && !IntentCompiler.locationOf(host, before).equals(IntentCompiler.locationOf(host, after));
  }

  /**
   * Returns whether a path or its backup has lost a link or uses a port that is {@linkplain
   * #isDegraded degraded}.
   */
  private boolean isBroken(Route route) {
    return route.endpoints().stream().anyMatch(this::isDegraded)
        || route
            .links()
            .anyMatch(link ->
                !after.links().contains(link) || isDegraded(link.from()) || isDegraded(link.to()));
  }

  /**
   * Returns whether a port is down or slower than before, or its switch now uses a different
   * version of OpenFlow. A port that was already unusable before the change counts as degraded too,
   * because a route through it was not working.
   */
  private boolean isDegraded(ConnectPoint port) {
    long previousKbps = speedKbps(port, before);
    // Check for an unusable port first, because its switch may be missing from the topology.
    return previousKbps == 0
        || speedKbps(port, after) < previousKbps
        || after.switches().get(port.dpid()).version()
            != before.switches().get(port.dpid()).version();
  }

  /** Returns the usable speed of a port, or 0 if the port is down or its switch is disconnected. */
  private static long speedKbps(ConnectPoint port, Topology topology) {
    if (!topology.isUp(port) || !topology.connected().contains(port.dpid())) {
      return 0;
    }
    long known = topology.ports().get(port).speedKbps();
    return known == 0 ? Long.MAX_VALUE : known;
  }
}
