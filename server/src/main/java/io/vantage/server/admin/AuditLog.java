package io.vantage.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.Predicate.not;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.AccessApi.AuditEntry;
import io.vantage.server.api.cluster.AccessApi.AuditResponse;
import io.vantage.server.security.AuditFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * The audit log. Each replica stores the requests that it has received, as JSON lines in its data
 * directory. A read collects the entries of all replicas. Thread-safe.
 */
public final class AuditLog {
  private static final Rpc<AuditQuery, AuditPart> READ =
      Json.rpc("audit", AuditQuery.class, AuditPart.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int FILE_BYTES = 8 << 20;

  private record AuditQuery(int limit, Optional<String> user) {}

  private record AuditPart(List<AuditEntry> entries) {}

  private final Cluster cluster;
  private final AuditFile file;

  /** Opens the log in a replica's data directory, and starts to answer the other replicas. */
  public AuditLog(Cluster cluster, Path dataDirectory) {
    this.cluster = cluster;
    this.file = new AuditFile(dataDirectory.resolve("audit.jsonl"), FILE_BYTES);
    Executor reader = Async.workers("audit", 1, 16);
    READ.serve(
        cluster.messaging(),
        (from, request) -> CompletableFuture.supplyAsync(() -> readLocal(request), reader));
  }

  public void append(AuditEntry entry) {
    file.append(new String(Json.write(entry), UTF_8));
  }

  /** Returns the latest entries of all replicas, or only those of one user. */
  public AuditResponse latest(int limit, Optional<String> user) {
    Map<ReplicaId, AuditPart> parts =
        READ.callAll(cluster, new AuditQuery(limit, user), TIMEOUT).join();
    List<AuditEntry> all =
        parts.values().stream()
            .flatMap(part -> part.entries.stream())
            .sorted(Comparator.comparing(AuditEntry::time))
            .toList();
    return new AuditResponse(
        all.subList(Math.max(0, all.size() - limit), all.size()),
        cluster.ids().stream()
            .filter(not(parts::containsKey))
            .map(replica -> replica + " has not answered, so its entries are missing")
            .toList());
  }

  private AuditPart readLocal(AuditQuery request) {
    Predicate<AuditEntry> selected =
        entry -> request.user.isEmpty() || entry.user().equals(request.user);
    try {
      return new AuditPart(file.last(request.limit, line -> parse(line).filter(selected)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<AuditEntry> parse(String line) {
    try {
      return Optional.of(Json.read(line.getBytes(UTF_8), AuditEntry.class));
    } catch (UncheckedIOException tornByACrash) {
      return Optional.empty();
    }
  }
}
