package io.vantage.openflow.discovery;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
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

  private static final String SUBJECT = "probe";

  private record ProbeRequest(ConnectPoint port) {
    static final RecordCodec CODEC = RecordCodec.forMessages(ProbeRequest.class);
  }

  private final ClusterMessaging messaging;
  private final Function<DatapathId, Optional<ReplicaId>> masters;

  /**
   * Starts to answer requests from other replicas immediately.
   *
   * @param local returns the discovery of a switch that is connected to this replica
   */
  public ProbeRequests(
      ClusterMessaging messaging,
      Function<DatapathId, Optional<ReplicaId>> masters,
      Function<DatapathId, Optional<SwitchDiscovery>> local) {
    this.messaging = messaging;
    this.masters = masters;
    messaging.handle(
        SUBJECT,
        (from, message) -> {
          ConnectPoint port = ProbeRequest.CODEC.decode(message, ProbeRequest.class).port();
          return local
              .apply(port.dpid())
              .map(discovery -> discovery.probeNow(port.port()))
              .orElseGet(() -> CompletableFuture.completedFuture(false))
              .thenApply(sent -> new byte[] {(byte) (sent ? 1 : 0)});
        });
  }

  /**
   * Requests probes from a port. The future completes when the switch has confirmed that it sent
   * them, and fails otherwise.
   */
  CompletableFuture<Void> send(ConnectPoint port) {
    byte[] message = ProbeRequest.CODEC.encode(new ProbeRequest(port));
    return masters
        .apply(port.dpid())
        .map(master -> messaging.request(master, SUBJECT, message, TIMEOUT))
        .orElseGet(() -> CompletableFuture.completedFuture(new byte[1]))
        .thenAccept(sent -> checkState(sent[0] == 1, "port %s was not probed", port));
  }
}
