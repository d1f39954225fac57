package io.vantage.server.events;

import io.vantage.cluster.Cluster;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response to one subscriber. Writes never block: they wait for the container to signal that it
 * can take more. The stream therefore needs no thread, and at most one chunk is pending for a
 * subscriber that does not read. The connection's idle timeout of 30 s ends stalled writes.
 *
 * <p>{@link #advance} runs on the one thread that serves all streams and callbacks run on the
 * container's threads; the other methods are thread-safe.
 */
final class EventStream implements WriteListener {
  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

  /** How far a replica may be behind the one that the subscriber followed before. */
  private static final long LONGEST_LAG_NANOS = Duration.ofSeconds(10).toNanos();

  private final EventCursor cursor;
  private final Cluster cluster;
  private final long heartbeatNanos;
  private final ServletOutputStream out;
  private final Runnable wake;

  /** Completes when the response ends. The container cancels it if the connection fails. */
  final CompletableFuture<Void> end =
      new CompletableFuture<>() {
        /** Completes normally: a subscriber that disconnects is not a failure. */
        @Override
        public boolean cancel(boolean mayInterrupt) {
          return complete(null);
        }
      };

  /** What is to be written next. */
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();

  private volatile boolean open;
  private volatile boolean failed;
  private long begunNanos = System.nanoTime();
  private boolean settled;
  private boolean unflushed;
  private long toldNanos = begunNanos;

  /**
   * @param wake requests a call of {@link #advance}
   */
  EventStream(
      EventCursor cursor,
      Cluster cluster,
      Duration heartbeat,
      ServletOutputStream out,
      Runnable wake) {
    this.cursor = cursor;
    this.cluster = cluster;
    this.heartbeatNanos = heartbeat.toNanos();
    this.out = out;
    this.wake = wake;
    tellId("retry: 1000\n");
  }

  void close() {
    end.complete(null);
  }

  @Override
  public void onWritePossible() {
    open = true;
    wake.run();
  }

  @Override
  public void onError(Throwable cause) {
    failed = true;
    wake.run();
  }

  /**
   * Writes as many events as the container takes without blocking; returns whether there are more.
   * Ends the response if a write fails or the subscriber is overrun.
   */
  boolean advance(long nowNanos) {
    try {
      if (failed || (isReady() && cursor.isOverrun())) {
        close();
      }
      return !end.isDone() && isReady() && write(nowNanos);
    } catch (IOException e) {
      close(); // the connection is gone
    } catch (RuntimeException e) {
      LOG.error("could not write an event; disconnecting the subscriber", e);
      close();
    }
    return false;
  }

  private boolean write(long nowNanos) throws IOException {
    if (!settled && !cluster.isOperational()) {
      begunNanos = nowNanos; // what this replica has applied so far tells nothing yet
    } else if (!settled && nowNanos - begunNanos >= LONGEST_LAG_NANOS) {
      settled = true;
      cursor.leaveOtherCluster(cluster, text);
    }
    boolean more = cursor.write(text);
    if (text.size() == 0 && !more && nowNanos - toldNanos >= heartbeatNanos) {
      tellId(": heartbeat\n");
    }
    if (text.size() > 0) {
      toldNanos = nowNanos;
      out.write(text.toByteArray());
      text.reset();
      unflushed = true;
    }
    return isReady() && (more || cursor.isOverrun());
  }

  private void tellId(String line) {
    text.writeBytes(line.getBytes(StandardCharsets.US_ASCII));
    cursor.writeId(text);
    text.write('\n');
  }

  /** Returns whether the container can take more; if not, it will call {@link #onWritePossible}. */
  private boolean isReady() throws IOException {
    if (!open || !out.isReady()) {
      return false;
    }
    if (unflushed) {
      unflushed = false;
      out.flush();
      return out.isReady();
    }
    return true;
  }
}
