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
 * Receives bodies and sends answers without a thread for each, so slow clients hold only memory.
 * That has a budget for each direction, in which they lose their place first. Thread-safe.
 */
final class Transfers {
  private static final String RETAINED = Transfers.class.getName();
  private static final int CHUNK = 32 << 10;

  /** A body must arrive at this rate, after a time of grace. */
  private static final long LEAST_BYTES_PER_SECOND = 16 << 10;

  private static final Duration GRACE = Duration.ofSeconds(15);

  private final SharedLimit bodies = SharedLimit.ofBytes(Runtime.getRuntime().maxMemory() / 8);
  private final SharedLimit answers = SharedLimit.ofBytes(Runtime.getRuntime().maxMemory() / 8);

  /** Sets an answer that is computed as it is sent, and keeps about so many bytes until then. */
  static void stream(Context context, InputStream answer, long retainedBytes) {
    context.result(answer).attribute(RETAINED, retainedBytes);
  }

  /** Returns the body of a request if it is small and has arrived with the head. */
  static Optional<byte[]> arrived(Context context) throws IOException {
    long length = context.req().getContentLengthLong();
    if (length <= 0) {
      return Optional.of(new byte[0]).filter(none -> context.header("Transfer-Encoding") == null);
    }
    InputStream in = context.req().getInputStream();
    return length <= Math.min(CHUNK, in.available())
        ? Optional.of(in.readNBytes((int) length))
        : Optional.empty();
  }

  /** Completes with the body on an HTTP thread, or fails with a {@link ApiException}. */
  CompletableFuture<byte[]> receive(Context context, int maxBytes) {
    try {
      Body body = new Body(context, maxBytes);
      body.in.setReadListener(body);
      return body.whole;
    } catch (IOException e) {
      return CompletableFuture.failedFuture(unreadable(e));
    }
  }

  private static ApiException unreadable(Throwable cause) {
    return ApiException.badRequest("body", "could not be read: " + cause.getMessage());
  }

  private final class Body implements ReadListener {
    final ServletInputStream in;
    final CompletableFuture<byte[]> whole = new CompletableFuture<>();
    private final long begunNanos = System.nanoTime();
    private final int maxBytes;
    private final SharedLimit.Share share;
    private final List<byte[]> parts = new ArrayList<>();
    private byte[] part = new byte[0];
    private int filled;
    private long size;

    Body(Context context, int maxBytes) throws IOException {
      this.in = context.req().getInputStream();
      this.maxBytes = maxBytes;
      this.share = bodies.open(DirectConnector.clientOf(context)::close);
    }

    @Override
    public void onDataAvailable() throws IOException {
      while (!whole.isDone() && in.isReady()) {
        if (filled == part.length) {
          part = new byte[CHUNK];
          parts.add(part);
          filled = 0;
        }
        int count = in.read(part, filled, CHUNK - filled);
        if (count < 0) {
          return;
        }
        filled += count;
        size += count;
        if (filled == CHUNK) {
          share.progress();
        }
        obstacle().ifPresent(this::fail);
      }
    }

    private Optional<ApiException> obstacle() {
      Duration allowed = GRACE.plusSeconds(size / LEAST_BYTES_PER_SECOND);
      if (size > maxBytes) {
        String rule = "the body may have at most " + maxBytes + " bytes";
        return Optional.of(new ApiException(413, rule));
      } else if (System.nanoTime() - begunNanos > allowed.toNanos()) {
        String rule =
            "the body must arrive at " + (LEAST_BYTES_PER_SECOND >> 10) + " kB/s or faster";
        return Optional.of(new ApiException(408, rule));
      } else if (!share.hold((long) parts.size() * CHUNK)) {
        return Optional.of(ApiException.unavailable("too many large bodies are arriving"));
      }
      return Optional.empty();
    }

    @Override
    public void onAllDataRead() {
      share.close();
      if (!whole.isDone()) {
        ByteBuffer all = ByteBuffer.allocate((int) size);
        parts.forEach(each -> all.put(each, 0, Math.min(CHUNK, all.remaining())));
        parts.clear();
        whole.complete(all.array());
      }
    }

    @Override
    public void onError(Throwable cause) {
      fail(unreadable(cause));
    }

    private void fail(ApiException problem) {
      share.close();
      whole.completeExceptionally(problem);
    }
  }

  /** Takes over the result of a request from Javalin, which would block until it is read. */
  void send(Context context) throws IOException {
    InputStream result = context.resultInputStream();
    if (result == null) {
      return;
    }
    long retained =
        Optional.<Long>ofNullable(context.attribute(RETAINED)).orElse((long) result.available());
    byte[] first = result.readNBytes(CHUNK);
    SharedLimit.Share share = answers.open(DirectConnector.clientOf(context)::close);
    if (first.length < CHUNK) { // no more than the connection's own buffer
      context.res().setContentLength(first.length);
    } else if (!share.hold(retained + CHUNK)) {
      HttpServer.fail(context, ApiException.unavailable("too many large answers are being sent"));
      send(context);
      return;
    }
    Answer answer = new Answer(context.res().getOutputStream(), first, result, share);
    context.future(
        () -> {
          answer.out.setWriteListener(answer);
          return answer.sent.thenRun(() -> context.result(new byte[0]));
        });
  }

  private static final class Answer implements WriteListener {
    final ServletOutputStream out;
    final CompletableFuture<Void> sent = new CompletableFuture<>();
    private final InputStream rest;
    private final SharedLimit.Share share;
    private byte[] next;

    Answer(ServletOutputStream out, byte[] first, InputStream rest, SharedLimit.Share share) {
      this.out = out;
      this.next = first;
      this.rest = rest;
      this.share = share;
    }

    @Override
    public void onWritePossible() throws IOException {
      while (out.isReady()) {
        if (next.length == 0) {
          end();
          return;
        }
        out.write(next);
        share.progress();
        next = rest.readNBytes(CHUNK);
      }
    }

    /** A client that has gone is not a failure of the server. */
    @Override
    public void onError(Throwable cause) {
      end();
    }

    private void end() {
      share.close();
      sent.complete(null);
    }
  }
}
