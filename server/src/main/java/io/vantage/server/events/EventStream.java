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
 * Writes the HTTP response for one subscriber. Writes never block, because the stream writes only
 * when Jetty signals that it can accept more data. A stream therefore needs no thread of its own,
 * and at most one chunk is buffered for a subscriber that does not read. A stalled write ends after
 * {@link Subscribers.Limits#stall}.
 *
 * <p>{@link #advance} runs on the single thread that serves all streams. The callbacks run on
 * Jetty's threads. The other methods are thread-safe.
 */
final class EventStream implements WriteListener {
  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

  /**
   * The maximum time by which this replica may lag behind the replica that the subscriber used
   * before.
   */
  private static final long MAX_LAG_NANOS = Duration.ofSeconds(10).toNanos();

  private final EventCursor cursor;
  private final Cluster cluster;
  private final long heartbeatNanos;
  private final ServletOutputStream out;
  private final Runnable wake;

  /** Completes when the response ends. Jetty cancels it if the connection fails. */
  final CompletableFuture<Void> end =
      new CompletableFuture<>() {
        /**
         * Completes the future normally, because a subscriber that disconnects is not a failure.
         */
        @Override
        public boolean cancel(boolean mayInterrupt) {
          return complete(null);
        }
      };

  /** The text of the next write. */
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();

  private volatile boolean open;
  private volatile boolean failed;
  private volatile boolean isHeartbeatRequested;
  private long upToDateSinceNanos = System.nanoTime();
  private boolean positionChecked;
  private boolean unflushed;
  private long lastWriteNanos = upToDateSinceNanos;

  /**
   * Creates a stream.
   *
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
    writeLineWithId("retry: 1000\n");
  }

  void close() {
    end.complete(null);
  }

  /** Makes the next call of {@link #advance} write something, even if there is no event. */
  void requestHeartbeat() {
    isHeartbeatRequested = true;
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
   * Writes as many events as Jetty accepts without blocking, and returns whether there are more.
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
      LOG.error("could not write an event. Disconnecting the subscriber", e);
      close();
    }
    return false;
  }

  private boolean write(long nowNanos) throws IOException {
    if (!positionChecked && !cluster.isOperational()) {
      // The subscriber's position cannot be checked until this replica has caught up.
      upToDateSinceNanos = nowNanos;
    } else if (!positionChecked && nowNanos - upToDateSinceNanos >= MAX_LAG_NANOS) {
      positionChecked = true;
      cursor.restartIfFromOtherCluster(cluster, text);
    }
    boolean more = cursor.write(text);
    boolean isHeartbeatDue = isHeartbeatRequested || nowNanos - lastWriteNanos >= heartbeatNanos;
    if (text.size() == 0 && !more && isHeartbeatDue) {
      writeLineWithId(": heartbeat\n");
    }
    if (text.size() > 0) {
      lastWriteNanos = nowNanos;
      isHeartbeatRequested = false;
      out.write(text.toByteArray());
      text.reset();
      unflushed = true;
    }
    return isReady() && (more || cursor.isOverrun());
  }

  private void writeLineWithId(String line) {
    text.writeBytes(line.getBytes(StandardCharsets.US_ASCII));
    cursor.writeId(text);
    text.write('\n');
  }

  /**
   * Returns whether Jetty can accept more data. If it cannot, it calls {@link #onWritePossible}
   * later.
   */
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
