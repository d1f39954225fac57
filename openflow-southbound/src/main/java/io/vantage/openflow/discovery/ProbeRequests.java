package io.vantage.openflow.discovery;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.Rpc;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.network.Masters;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks the master of a switch, which may be another replica, to probe one of its ports.
 * Thread-safe.
 */
public final class ProbeRequests {
  /** The timeout of each step of a link investigation (see {@link LinkWatch}). */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Rpc<ConnectPoint, Boolean> PROBE =
      Rpc.of("probe-port", ConnectPoint.class, Boolean.class);

  private final Masters masters;

  /**
   * Starts to answer requests from other replicas immediately.
   *
   * @param local returns the discovery of a switch that is connected to this replica
   */
  public ProbeRequests(Masters masters, Function<DatapathId, Optional<SwitchDiscovery>> local) {
    this.masters = masters;
    PROBE.serve(
        masters.cluster().messaging(),
        (from, port) ->
            local
                .apply(port.dpid())
                .map(discovery -> discovery.probeNow(port.port()))
                .orElseGet(() -> CompletableFuture.completedFuture(false)));
  }

  /**
   * Requests probes from a port. The future completes when the switch has confirmed that it sent
   * them, and fails otherwise.
   */
  CompletableFuture<Void> send(ConnectPoint port) {
    return masters
        .call(port.dpid(), PROBE, port, TIMEOUT)
        .thenAccept(sent -> checkState(sent, "port %s was not probed", port));
  }
}
