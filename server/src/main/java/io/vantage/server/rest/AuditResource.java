package io.vantage.server.rest;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.security.AuditFile;
import io.vantage.server.security.Token;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;

/**
 * The audit log. Each replica records the requests that it gets, as JSON lines in its data
 * directory; a read collects them from all. Thread-safe.
 */
@Description("Who has changed what.")
final class AuditResource {
  private static final String SUBJECT = "rest/audit";
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Of a fixed length, so that texts sort like times. */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private static final int FILE_BYTES = 8 << 20;
  private static final int QUOTED_BYTES = 1000;

  @Description("A request that has changed something, or was refused.")
  record AuditEntry(
      @Description("When it was answered, for example 2026-01-31T12:00:00.123Z.") String time,
      @Description("The replica that got it.") String replica,
      @Description("Name of its token; missing without a valid one.") Optional<String> user,
      @Description("Role of its token.") Optional<String> role,
      @Description("Address of the client.") String from,
      @Description("HTTP method.") String method,
      @Description("Path and query.") String path,
      @Description("The first 1,000 bytes of a text; the SHA-256 of the body unless that is all.")
          Optional<String> body,
      @Description("HTTP status of the response.") int status) {}

  @Description("The latest entries of the audit log.")
  private record AuditAnswer(
      @Description("Oldest first.") List<AuditEntry> entries,
      @Description("Names the replicas that have not answered.") List<String> warnings) {}

  private record AuditQuery(int limit, Optional<String> user) {}

  private final Cluster cluster;
  private final AuditFile file;

  /** So that strangers cannot push changes out of the log. */
  private final Semaphore refusals = new Semaphore(0);

  private final AtomicLong refusalsMinute = new AtomicLong(-1);

  /**
   * @param data the replica's data directory
   */
  AuditResource(Cluster cluster, Path data) {
    this.cluster = cluster;
    this.file = new AuditFile(data.resolve("audit.jsonl"), FILE_BYTES);
    Executor reader = Async.workers("audit", 1, 16);
    cluster
        .messaging()
        .handle(SUBJECT, (from, query) -> CompletableFuture.supplyAsync(() -> here(query), reader));
  }

  /** Returns what records a request, given its status; the client may have gone by then. */
  IntConsumer begin(Context context, byte[] body) {
    Optional<Token> caller = Guard.caller(context);
    String from = context.req().getRemoteAddr();
    String method = context.method().name();
    String query = context.queryString() == null ? "" : "?" + context.queryString();
    String path =
        Ascii.truncate(context.path() + query, QUOTED_BYTES / (caller.isPresent() ? 1 : 10), "...");
    Optional<String> quoted = quote(String.valueOf(context.contentType()), body);
    return status -> {
      AuditEntry entry =
          new AuditEntry(
              TIME.format(Instant.now()),
              cluster.local().name(),
              caller.map(Token::name),
              caller.map(token -> token.role().toString()),
              from,
              method,
              path,
              quoted,
              status);
      file.append(new String(Json.write(entry), StandardCharsets.UTF_8));
    };
  }

  private static Optional<String> quote(String type, byte[] body) {
    if (body.length == 0) {
      return Optional.empty();
    }
    StringBuilder text = new StringBuilder();
    int read = 0;
    boolean isText = type.contains("json") || type.contains("yaml");
    while (isText && read < body.length && text.length() < QUOTED_BYTES) {
      int next = body[read++];
      if (next < 0 || next > ' ') {
        text.append((char) (next & 0xff));
      } else if (text.length() > 0 && text.charAt(text.length() - 1) != ' ') {
        text.append(' '); // one for many, or they could hide the rest
      }
    }
    String quoted =
        new String(text.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    return Optional.of(
        read == body.length ? quoted : quoted + "... sha256:" + Hashing.sha256().hashBytes(body));
  }

  /** Records a refusal, up to ten a minute; but no mere read without a token. */
  void refused(Context context, int status) {
    long minute = TimeUnit.MILLISECONDS.toMinutes(System.currentTimeMillis());
    if (refusalsMinute.getAndSet(minute) != minute) {
      refusals.drainPermits();
      refusals.release(10);
    }
    boolean tried =
        context.method() != HandlerType.GET || context.header(Guard.AUTHORIZATION) != null;
    if (tried && refusals.tryAcquire()) {
      begin(context, new byte[0]).accept(status);
    }
  }

  private byte[] here(byte[] question) {
    AuditQuery query = Json.read(question, AuditQuery.class);
    try {
      List<AuditEntry> entries =
          file.last(
              query.limit,
              line -> read(line).filter(it -> query.user.isEmpty() || it.user.equals(query.user)));
      return Json.write(new AuditAnswer(entries, List.of()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<AuditEntry> read(String line) {
    try {
      return Optional.of(Json.read(line.getBytes(StandardCharsets.UTF_8), AuditEntry.class));
    } catch (UncheckedIOException torn) { // by a crash
      return Optional.empty();
    }
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(value = "GET audit", waits = true, notes = "Collected from all replicas.")
  @Description("Returns the latest changes and refused requests")
  AuditAnswer getAudit(
      @Description("Number of entries.") @Bounds(min = 1, max = 5000) @Default("100") int limit,
      @Description("Only requests with the token of this name.") Optional<String> user) {
    byte[] question = Json.write(new AuditQuery(limit, user));
    List<AuditAnswer> parts =
        cluster.ids().stream().map(replica -> ask(replica, question)).toList().stream()
            .map(CompletableFuture::join)
            .toList();
    List<AuditEntry> all =
        parts.stream()
            .flatMap(part -> part.entries.stream())
            .sorted(Comparator.comparing(AuditEntry::time))
            .toList();
    return new AuditAnswer(
        all.subList(Math.max(0, all.size() - limit), all.size()),
        parts.stream().flatMap(part -> part.warnings.stream()).toList());
  }

  private CompletableFuture<AuditAnswer> ask(ReplicaId replica, byte[] question) {
    String warning = replica + " has not answered, so its entries are missing";
    return cluster
        .messaging()
        .request(replica, SUBJECT, question, PATIENCE)
        .thenApply(answer -> Json.read(answer, AuditAnswer.class))
        .exceptionally(silent -> new AuditAnswer(List.of(), List.of(warning)));
  }
}
