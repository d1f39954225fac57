package io.vantage.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.admin.AuditLog;
import io.vantage.server.api.cluster.AccessApi.AuditEntry;
import io.vantage.server.security.Token;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;

/** Writes HTTP requests to the audit log. Thread-safe. */
public final class Auditor {
  private static final int QUOTED_BYTES = 1000;

  /**
   * The maximum number of refused requests to record. The log has a fixed size, so without a limit
   * a client without a token could overwrite the entries about changes.
   */
  private static final int REFUSALS_PER_MINUTE = 10;

  private final AuditLog log;
  private final ReplicaId local;
  private final BiFunction<HttpExchange, byte[], byte[]> withoutSecrets;

  /** The captures that were recorded lately, each as the name of the token and the switch. */
  private final Cache<String, Boolean> captures =
      CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(Duration.ofMinutes(1)).build();

  private long minute;
  private int refusals;

  /**
   * Creates the auditor of a replica.
   *
   * @param withoutSecrets returns what may be recorded of a request's body
   */
  public Auditor(
      AuditLog log, ReplicaId local, BiFunction<HttpExchange, byte[], byte[]> withoutSecrets) {
    this.withoutSecrets = withoutSecrets;
    this.log = log;
    this.local = local;
  }

  /** Returns a function that records the request, given its status. */
  public IntConsumer begin(HttpExchange exchange, byte[] body) {
    Optional<Token> caller = exchange.caller();
    IntConsumer entry = entryOf(exchange, caller, body);
    if (!exchange.path().endsWith("/capture")) {
      return entry;
    }
    // A capture asks many times a second, so one entry a minute stands for its later requests.
    String capture = caller.map(Token::name) + " " + exchange.query("dpid");
    boolean continues = exchange.query("after").isPresent();
    return status -> {
      if (status != HttpResponseStatus.OK.code()
          || captures.asMap().putIfAbsent(capture, true) == null
          || !continues) {
        entry.accept(status);
      }
    };
  }

  private IntConsumer entryOf(HttpExchange exchange, Optional<Token> caller, byte[] body) {
    String from = InetAddresses.toAddrString(exchange.connection.remote.getAddress());
    String method = exchange.method();
    String path =
        Ascii.truncate(exchange.target(), QUOTED_BYTES / (caller.isPresent() ? 1 : 10), "...");
    Optional<String> quoted =
        quote(
            exchange.contentType(), body.length == 0 ? body : withoutSecrets.apply(exchange, body));
    return status ->
        log.append(
            new AuditEntry(
                Instant.ofEpochMilli(System.currentTimeMillis()),
                local,
                caller.map(Token::name),
                caller.map(Token::role),
                from,
                method,
                path,
                quoted,
                status));
  }

  /** Records a refused request, unless it is a read without a token. */
  public void refused(HttpExchange exchange, int status) {
    boolean notable =
        !exchange.method().equals("GET")
            || exchange.header(Authenticator.AUTHORIZATION).isPresent();
    if (notable && mayRecordRefusal()) {
      entryOf(exchange, exchange.caller(), new byte[0]).accept(status);
    }
  }

  private synchronized boolean mayRecordRefusal() {
    long now = TimeUnit.MILLISECONDS.toMinutes(System.currentTimeMillis());
    refusals = now == minute ? refusals + 1 : 1;
    minute = now;
    return refusals <= REFUSALS_PER_MINUTE;
  }

  private static Optional<String> quote(String mediaType, byte[] body) {
    if (body.length == 0) {
      return Optional.empty();
    }
    StringBuilder text = new StringBuilder();
    int read = 0;
    boolean isText = mediaType.contains("json") || mediaType.contains("yaml");
    while (isText && read < body.length && text.length() < QUOTED_BYTES) {
      int next = body[read++];
      if (next < 0 || next > ' ') {
        text.append((char) (next & 0xff));
      } else if (text.length() > 0 && text.charAt(text.length() - 1) != ' ') {
        text.append(' '); // Only the start is logged, so padding could hide the content.
      }
    }
    String quoted = new String(text.toString().getBytes(StandardCharsets.ISO_8859_1), UTF_8);
    return Optional.of(
        read == body.length ? quoted : quoted + "... sha256:" + Hashing.sha256().hashBytes(body));
  }
}
