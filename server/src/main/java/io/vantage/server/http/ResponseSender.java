package io.vantage.server.http;

import io.vantage.concurrent.Async;
import io.vantage.concurrent.SharedLimit;
import io.vantage.server.api.ApiException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import org.apache.commons.lang3.ArrayUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends responses. A large one is generated only as the client reads it, so a slow client occupies
 * memory but no thread. At the memory limit, the least active clients are disconnected first. This
 * class is thread-safe.
 */
final class ResponseSender {
  private static final Logger LOG = LoggerFactory.getLogger(ResponseSender.class);

  /** A smaller response fits into the socket's buffer, so it does not count against the limit. */
  private static final int PART_BYTES = 32 << 10;

  private final SharedLimit memory;
  private final Executor workers;

  ResponseSender(SharedLimit memory, Executor workers) {
    this.memory = memory;
    this.workers = workers;
  }

  void send(HttpExchange exchange) {
    try {
      switch (exchange.content()) {
        case HttpExchange.Bytes(byte[] all) when all.length < PART_BYTES -> exchange.send(all);
        case HttpExchange.Bytes(byte[] all) ->
            sendInParts(exchange, new ByteArrayInputStream(all), all.length);
        case HttpExchange.Generated(InputStream source, long retainedBytes) ->
            sendInParts(exchange, source, retainedBytes);
        case HttpExchange.Open _ -> {}
      }
    } catch (IOException | RuntimeException e) {
      Problems.respond(exchange, e);
      send(exchange);
    }
  }

  private void sendInParts(HttpExchange exchange, InputStream source, long retainedBytes)
      throws IOException {
    byte[] first = source.readNBytes(PART_BYTES);
    if (first.length < PART_BYTES) {
      source.close();
      exchange.send(first);
      return;
    }
    SharedLimit.Usage share = memory.open(exchange.connection::close);
    if (!share.trySetAmount(retainedBytes + PART_BYTES)) {
      source.close();
      throw ApiException.unavailable("too many large answers are being sent");
    }
    new Transfer(exchange, exchange.sendHead(), source, share, workers)
        .write(exchange.wantsOnlyHead() ? ArrayUtils.EMPTY_BYTE_ARRAY : first);
  }

  private record Transfer(
      HttpExchange exchange,
      ResponseStream out,
      InputStream source,
      SharedLimit.Usage share,
      Executor workers) {

    /** Sends a part, and generates the next one meanwhile. */
    void write(byte[] part) {
      try {
        if (part.length == 0) {
          out.end();
          share.close();
          source.close();
          return;
        }
        share.recordProgress();
        var sent = out.write(part);
        byte[] next = source.readNBytes(PART_BYTES);
        var _ =
            sent.thenAcceptAsync(
                isOpen -> write(isOpen ? next : ArrayUtils.EMPTY_BYTE_ARRAY),
                task -> Async.tryExecute(workers, task));
      } catch (IOException | RuntimeException e) {
        LOG.error("{} {} failed during its response", exchange.method(), exchange.path(), e);
        share.close();
        exchange.connection.close();
      }
    }
  }
}
