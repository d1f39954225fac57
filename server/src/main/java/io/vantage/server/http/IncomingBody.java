package io.vantage.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.SharedLimit;
import io.vantage.server.api.ApiException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Collects the body of one request, so that a slow client occupies memory but no thread. Reading
 * pauses after a few kilobytes until the request is authorized, and its handler asks for the body.
 *
 * <p>A worker thread calls {@link #receive}. The other methods run on the connection's event loop.
 */
final class IncomingBody {
  private static final int STEP_BYTES = 32 << 10;

  /** The minimum transfer rate. It applies after {@link #GRACE_PERIOD}. */
  private static final long MIN_BYTES_PER_SECOND = 16 << 10;

  private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

  private final HttpRequest head;
  private final ClientConnection connection;
  private final SharedLimit.Usage share;
  private final Executor workers;
  private final CompletableFuture<byte[]> result = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();

  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
  private int maxBytes = Integer.MAX_VALUE;
  private boolean isAwaited;
  private boolean isComplete;

  /**
   * Creates an empty body.
   *
   * @param memory limits all bodies that are arriving. It evicts the least active clients first.
   */
  IncomingBody(
      HttpRequest head, ClientConnection connection, SharedLimit memory, Executor workers) {
    this.head = head;
    this.connection = connection;
    this.share = memory.open(connection::close);
    this.workers = workers;
  }

  /** Returns the body. The future completes on a worker, or fails with an {@link ApiException}. */
  CompletableFuture<byte[]> receive(int limit) {
    if (HttpUtil.getContentLength(head, 0L) > limit) {
      return CompletableFuture.failedFuture(tooLarge(limit));
    }
    return (result.isDone() ? result : awaitRest(limit))
        .thenApply(all -> {
          if (all.length > limit) {
            throw tooLarge(limit);
          }
          return all;
        });
  }

  private CompletableFuture<byte[]> awaitRest(int limit) {
    connection.execute(() -> resume(limit));
    return result
        .handleAsync((_, _) -> result, task -> Async.tryExecute(workers, task))
        .thenCompose(Function.identity());
  }

  private static ApiException tooLarge(int limit) {
    return new ApiException(413, "the body may have at most " + limit + " bytes");
  }

  private void resume(int limit) {
    if (result.isDone()) {
      return;
    }
    maxBytes = limit;
    isAwaited = true;
    connection.channel.config().setAutoRead(true);
    if (HttpUtil.is100ContinueExpected(head)) {
      var _ =
          connection.send(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE), 0);
    }
  }

  /** Returns whether the request has been read to its end. */
  boolean isComplete() {
    return isComplete;
  }

  void add(HttpContent content) {
    if (content.decoderResult().cause() instanceof Throwable cause) {
      fail(ApiException.badRequest("body", "could not be read: " + cause.getMessage()));
      return;
    }
    isComplete = content instanceof LastHttpContent;
    if (result.isDone()) {
      return;
    }
    int stepsBefore = bytes.readableBytes() / STEP_BYTES;
    if (bytes.capacity() == 0) {
      bytes = Unpooled.buffer(content.content().readableBytes());
    }
    bytes.writeBytes(content.content());
    if (isComplete) {
      result.complete(ByteBufUtil.getBytes(bytes, 0, bytes.readableBytes(), /* copy= */ false));
      free();
    } else if (isAwaited) {
      if (bytes.readableBytes() / STEP_BYTES > stepsBefore) {
        share.recordProgress();
      }
      checkLimits();
    } else if (bytes.readableBytes() > STEP_BYTES) {
      connection.channel.config().setAutoRead(false);
    }
  }

  private void checkLimits() {
    Duration allowed = GRACE_PERIOD.plusSeconds(bytes.readableBytes() / MIN_BYTES_PER_SECOND);
    if (bytes.readableBytes() > maxBytes) {
      fail(tooLarge(maxBytes));
    } else if (System.nanoTime() - startNanos > allowed.toNanos()) {
      failIfAwaited(
          408, "the body must arrive at " + (MIN_BYTES_PER_SECOND >> 10) + " kB/s or faster");
    } else if (!share.trySetAmount(bytes.capacity())) {
      fail(ApiException.unavailable("too many large bodies are arriving"));
    }
  }

  void failIfAwaited(int status, String rule) {
    if (isAwaited) {
      fail(new ApiException(status, rule));
    }
  }

  /** Gives up a body that has not arrived, because the request or its connection has ended. */
  void discard() {
    if (!result.isDone()) {
      fail(ApiException.badRequest("body", "has ended early"));
    }
  }

  private void fail(ApiException problem) {
    free();
    result.completeExceptionally(problem);
  }

  private void free() {
    bytes = Unpooled.EMPTY_BUFFER;
    if (isAwaited) {
      share.close();
    }
  }
}
