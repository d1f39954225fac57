package io.vantage.server.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.DatapathId;
import io.vantage.openflow.capture.CapturedMessage;
import io.vantage.openflow.capture.Captures;
import io.vantage.server.api.network.CaptureApi;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the OpenFlow messages of all replicas, so that a capture follows a switch from one
 * master to the next. Thread-safe.
 */
public final class ClusterCapture implements CaptureApi {
  private static final Rpc<CaptureQuery, Captures.Batch> READ =
      Rpc.of("capture", CaptureQuery.class, Captures.Batch.class);
  private static final Rpc<DatapathId, Boolean> HAS_SWITCH =
      Rpc.of("capture-has-switch", DatapathId.class, Boolean.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record CaptureQuery(Captures.Filter filter, Map<String, Long> positions) {}

  private final Cluster cluster;

  ClusterCapture(Cluster cluster, Captures local) {
    this.cluster = cluster;

    HAS_SWITCH.serve(cluster.messaging(), (from, dpid) -> completedFuture(local.isConnected(dpid)));
    READ.serve(
        cluster.messaging(),
        (from, query) ->
            completedFuture(
                local.read(
                    query.filter,
                    Optional.ofNullable(query.positions.get(cluster.local().name())))));
  }

  @Override
  public CaptureResponse readCapture(
      Optional<DatapathId> dpid, boolean all, Optional<String> after) {
    Map<String, Long> positions = ReplicaPositions.parse(after.orElse(""));
    CompletableFuture<Set<ReplicaId>> withoutSwitch =
        dpid.map(this::replicasWithout).orElse(completedFuture(Set.of()));
    Map<ReplicaId, Captures.Batch> batches =
        READ.callAll(cluster, new CaptureQuery(new Captures.Filter(dpid, all), positions), TIMEOUT)
            .join();
    List<MessageResponse> messages = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    cluster.ids().stream()
        .filter(id -> !batches.containsKey(id))
        .forEach(id -> warnings.add(id + " does not answer, so its messages are missing"));
    if (dpid.isPresent() && withoutSwitch.join().containsAll(batches.keySet())) {
      warnings.add(
          "switch %s is not connected to any replica that answers. The capture waits for it"
              .formatted(dpid.get()));
    }
    batches.forEach((replica, batch) -> {
      positions.put(replica.name(), batch.next());
      batch.gap().ifPresent(gap -> warnings.add(replica + " " + gap));
      batch.messages().forEach(message -> messages.add(toResponse(replica, message)));
    });
    messages.sort(Comparator.comparing(MessageResponse::time));
    return new CaptureResponse(messages, ReplicaPositions.text(positions), warnings);
  }

  /**
   * Returns the replicas which answer that a switch is not connected to them. A replica that does
   * not answer is left out, because it may have the connection.
   */
  private CompletableFuture<Set<ReplicaId>> replicasWithout(DatapathId dpid) {
    return HAS_SWITCH
        .callAll(cluster, dpid, TIMEOUT)
        .thenApply(answers -> Maps.filterValues(answers, hasSwitch -> !hasSwitch).keySet());
  }

  private static MessageResponse toResponse(ReplicaId replica, CapturedMessage message) {
    return new MessageResponse(
        Instant.EPOCH.plus(message.epochMicros(), ChronoUnit.MICROS),
        message.dpid(),
        replica,
        message.switchEndpoint(),
        message.replicaAddress(),
        message.fromSwitch(),
        message.type(),
        message.xid(),
        message.details(),
        HexFormat.of().formatHex(message.bytes()));
  }
}
