package io.vantage.server.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.server.api.Json;
import io.vantage.server.api.apps.AppApi.AppLogResponse;
import io.vantage.server.api.apps.AppLogMessage;
import io.vantage.server.apps.supervisor.AppLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Collects the log of an app from all replicas. Thread-safe. */
public final class AppLogs {
  private static final Rpc<LogQuery, LogPart> READ =
      Json.rpc("app-log", LogQuery.class, LogPart.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Asks for the messages after a position, which differs for each replica. */
  private record LogQuery(String app, Map<String, Long> after) {}

  private record LogPart(List<AppLogMessage> entries) {}

  private final Cluster cluster;

  /** Creates the service, and registers the handler that answers log queries of other replicas. */
  public AppLogs(Cluster cluster) {
    this.cluster = cluster;
    READ.serve(cluster.messaging(), (from, query) -> readLocal(query));
  }

  private CompletableFuture<LogPart> readLocal(LogQuery request) {
    long after = request.after.getOrDefault(cluster.local().name(), 0L);
    return completedFuture(new LogPart(AppLog.read(request.app, after)));
  }

  /** Returns the first messages, or those that follow an earlier response. */
  public AppLogResponse read(String app, Optional<String> after) {
    Map<String, Long> positions = after.map(ReplicaPositions::parse).orElseGet(TreeMap::new);
    Map<ReplicaId, LogPart> parts =
        READ.callAll(cluster, new LogQuery(app, positions), TIMEOUT).join();
    Map<String, List<AppLogMessage>> entries = new TreeMap<>();
    for (ReplicaId id : cluster.ids()) {
      entries.put(id.name(), parts.getOrDefault(id, new LogPart(List.of())).entries);
      positions.putIfAbsent(id.name(), 0L);
      entries.get(id.name()).forEach(entry -> positions.put(id.name(), entry.number()));
    }
    return new AppLogResponse(entries, ReplicaPositions.text(positions));
  }
}
