package io.vantage.server.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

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

/**
 * Collects the OpenFlow messages of all replicas, so that a capture follows a switch from one
 * master to the next. Thread-safe.
 */
public final class ClusterCapture implements CaptureApi {
  private static final Rpc<CaptureQuery, CaptureResult> READ =
      Rpc.of("capture", CaptureQuery.class, CaptureResult.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record CaptureQuery(Captures.Filter filter, Map<String, Long> positions) {}

  private record CaptureResult(Captures.Batch batch, boolean hasSwitch) {}

  private final Cluster cluster;

  ClusterCapture(Cluster cluster, Captures local) {
    this.cluster = cluster;

    READ.serve(cluster.messaging(), (from, query) -> completedFuture(readLocally(local, query)));
  }

  private CaptureResult readLocally(Captures local, CaptureQuery query) {
    Optional<Long> position = Optional.ofNullable(query.positions.get(cluster.local().name()));
    return new CaptureResult(
        local.read(query.filter, position),
        query.filter.dpid().filter(local::isConnected).isPresent());
  }

  @Override
  public CaptureResponse readCapture(
      Optional<DatapathId> dpid, boolean all, Optional<String> after) {
    Map<String, Long> positions = ReplicaPositions.parse(after.orElse(""));
    Map<ReplicaId, CaptureResult> results =
        READ.callAll(cluster, new CaptureQuery(new Captures.Filter(dpid, all), positions), TIMEOUT)
            .join();
    List<MessageResponse> messages = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    cluster.ids().stream()
        .filter(id -> !results.containsKey(id))
        .forEach(id -> warnings.add(id + " does not answer, so its messages are missing"));
    if (dpid.isPresent() && results.values().stream().noneMatch(CaptureResult::hasSwitch)) {
      warnings.add(
          "switch %s is not connected to any replica that answers. The capture waits for it"
              .formatted(dpid.get()));
    }
    results.forEach(
        (replica, result) -> {
          Captures.Batch batch = result.batch;
          positions.put(replica.name(), batch.next());
          batch.gap().ifPresent(gap -> warnings.add(replica + " " + gap));
          batch.messages().forEach(message -> messages.add(toResponse(replica, message)));
        });
    messages.sort(Comparator.comparing(MessageResponse::time));
    return new CaptureResponse(messages, ReplicaPositions.text(positions), warnings);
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
