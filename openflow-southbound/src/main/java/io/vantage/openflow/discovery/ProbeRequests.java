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

/** Has the master of a switch, on whichever replica, probe one of its ports. Thread-safe. */
public final class ProbeRequests {
  /** How long a step of an inquiry into a link may take. */
  static final Duration DEADLINE = Duration.ofSeconds(2);

  private static final String SUBJECT = "probe";

  private record ProbeRequest(ConnectPoint port) {
    static final RecordCodec CODEC = RecordCodec.forMessages(ProbeRequest.class);
  }

  private final ClusterMessaging messaging;
  private final Function<DatapathId, Optional<ReplicaId>> masters;

  /**
   * Starts to answer the others immediately.
   *
   * @param local finds the discovery of a switch that is connected to this replica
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

  /** Completes when the switch has confirmed that the probes are sent; fails otherwise. */
  CompletableFuture<Void> send(ConnectPoint port) {
    byte[] message = ProbeRequest.CODEC.encode(new ProbeRequest(port));
    return masters
        .apply(port.dpid())
        .map(master -> messaging.request(master, SUBJECT, message, DEADLINE))
        .orElseGet(() -> CompletableFuture.completedFuture(new byte[1]))
        .thenAccept(sent -> checkState(sent[0] == 1, "port %s was not probed", port));
  }
}
