package io.vantage.server.http;

import io.javalin.http.Context;
import io.vantage.concurrent.SharedLimit;
import io.vantage.server.api.ApiException;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Receives request bodies and sends responses with non-blocking I/O, so that a slow client occupies
 * memory but no thread.
 *
 * <p>Each direction has a memory limit. When a limit is reached, the connections of the least
 * active clients are closed first. This class is thread-safe.
 */
final class Transfers {
  private static final String RETAINED = Transfers.class.getName();
  private static final int CHUNK_BYTES = 32 << 10;

  /** The minimum transfer rate of a request body. It applies after {@link #GRACE_PERIOD}. */
  private static final long MIN_BYTES_PER_SECOND = 16 << 10;

  private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

  private final SharedLimit requestMemory =
      SharedLimit.ofBytes(Runtime.getRuntime().maxMemory() / 8);
  private final SharedLimit responseMemory =
      SharedLimit.ofBytes(Runtime.getRuntime().maxMemory() / 8);

  /**
   * Sets a response that is generated while it is being sent.
   *
   * @param retainedBytes the approximate amount of memory that the response occupies until it has
   *     been sent
   */
  static void stream(Context context, InputStream response, long retainedBytes) {
    context.result(response).attribute(RETAINED, retainedBytes);
  }

  /**
   * Returns the body of a request if it is small and has already arrived together with the headers.
   */
  static Optional<byte[]> bodyIfAlreadyReceived(Context context) throws IOException {
    long length = context.req().getContentLengthLong();
    if (length <= 0) {
      return Optional.of(new byte[0]).filter(none -> context.header("Transfer-Encoding") == null);
    }
    InputStream in = context.req().getInputStream();
    return length <= Math.min(CHUNK_BYTES, in.available())
        ? Optional.of(in.readNBytes((int) length))
        : Optional.empty();
  }

  /**
   * Receives the body of a request. The future completes on an HTTP thread, or fails with an {@link
   * ApiException}.
   */
  CompletableFuture<byte[]> receive(Context context, int maxBytes) {
    try {
      BodyReader body = new BodyReader(context, maxBytes);
      body.in.setReadListener(body);
      return body.completeBody;
    } catch (IOException e) {
      return CompletableFuture.failedFuture(unreadable(e));
    }
  }

  private static ApiException unreadable(Throwable cause) {
    return ApiException.badRequest("body", "could not be read: " + cause.getMessage());
  }

  private final class BodyReader implements ReadListener {
    final ServletInputStream in;
    final CompletableFuture<byte[]> completeBody = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final int maxBytes;
    private final SharedLimit.Usage share;
    private final List<byte[]> parts = new ArrayList<>();
    private byte[] part = new byte[0];
    private int filled;
    private long size;

    BodyReader(Context context, int maxBytes) throws IOException {
      this.in = context.req().getInputStream();
      this.maxBytes = maxBytes;
      this.share = requestMemory.open(DirectConnector.clientOf(context)::close);
    }

    @Override
    public void onDataAvailable() throws IOException {
      while (!completeBody.isDone() && in.isReady()) {
        if (filled == part.length) {
          part = new byte[CHUNK_BYTES];
          parts.add(part);
          filled = 0;
        }
        int count = in.read(part, filled, CHUNK_BYTES - filled);
        if (count < 0) {
          return;
        }
        filled += count;
        size += count;
        if (filled == CHUNK_BYTES) {
          share.recordProgress();
        }
        checkLimits().ifPresent(this::fail);
      }
    }

    private Optional<ApiException> checkLimits() {
      Duration allowed = GRACE_PERIOD.plusSeconds(size / MIN_BYTES_PER_SECOND);
      if (size > maxBytes) {
        String rule = "the body may have at most " + maxBytes + " bytes";
        return Optional.of(new ApiException(413, rule));
      } else if (System.nanoTime() - startNanos > allowed.toNanos()) {
        String rule = "the body must arrive at " + (MIN_BYTES_PER_SECOND >> 10) + " kB/s or faster";
        return Optional.of(new ApiException(408, rule));
      } else if (!share.trySetAmount((long) parts.size() * CHUNK_BYTES)) {
        return Optional.of(ApiException.unavailable("too many large bodies are arriving"));
      }
      return Optional.empty();
    }

    @Override
    public void onAllDataRead() {
      share.close();
      if (!completeBody.isDone()) {
        ByteBuffer all = ByteBuffer.allocate((int) size);
        parts.forEach(each -> all.put(each, 0, Math.min(CHUNK_BYTES, all.remaining())));
        parts.clear();
        completeBody.complete(all.array());
      }
    }

    @Override
    public void onError(Throwable cause) {
      fail(unreadable(cause));
    }

    private void fail(ApiException problem) {
      share.close();
      completeBody.completeExceptionally(problem);
    }
  }

  /**
   * Sends the response to a request. Javalin's own code is bypassed, because it would block until
   * the client has read the response.
   */
  void send(Context context) throws IOException {
    InputStream result = context.resultInputStream();
    if (result == null) {
      return;
    }
    long retained =
        Optional.<Long>ofNullable(context.attribute(RETAINED)).orElse((long) result.available());
    byte[] first = result.readNBytes(CHUNK_BYTES);
    SharedLimit.Usage share = responseMemory.open(DirectConnector.clientOf(context)::close);
    // A response this small fits into the buffer of the connection, so it does not count against
    // the limit.
    if (first.length < CHUNK_BYTES) {
      context.res().setContentLength(first.length);
    } else if (!share.trySetAmount(retained + CHUNK_BYTES)) {
      HttpServer.fail(context, ApiException.unavailable("too many large answers are being sent"));
      send(context);
      return;
    }
    ResponseWriter response =
        new ResponseWriter(context.res().getOutputStream(), first, result, share);
    context.future(() -> {
      response.out.setWriteListener(response);
      return response.sent.thenRun(() -> context.result(new byte[0]));
    });
  }

  private static final class ResponseWriter implements WriteListener {
    final ServletOutputStream out;
    final CompletableFuture<Void> sent = new CompletableFuture<>();
    private final InputStream remaining;
    private final SharedLimit.Usage share;
    private byte[] next;

    ResponseWriter(
        ServletOutputStream out, byte[] first, InputStream remaining, SharedLimit.Usage share) {
      this.out = out;
      this.next = first;
      this.remaining = remaining;
      this.share = share;
    }

    @Override
    public void onWritePossible() throws IOException {
      while (out.isReady()) {
        if (next.length == 0) {
          finish();
          return;
        }
        out.write(next);
        share.recordProgress();
        next = remaining.readNBytes(CHUNK_BYTES);
      }
    }

    /** Ends the transfer normally, because a client that disconnects is not a server error. */
    @Override
    public void onError(Throwable cause) {
      finish();
    }

    private void finish() {
      share.close();
      sent.complete(null);
    }
  }
}
