package io.vantage.server.events;

import io.vantage.cluster.Cluster;
import io.vantage.server.http.ResponseStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the HTTP response for one subscriber. Writes never block, so a stream needs no thread of
 * its own. Little is buffered for a subscriber that does not read, and it is disconnected after
 * {@link Subscribers.Limits#stall}.
 *
 * <p>This class is confined to the single thread that serves all streams.
 */
final class EventStream {
  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

  /**
   * The maximum time by which this replica may lag behind the replica that the subscriber used
   * before.
   */
  private static final long MAX_LAG_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int MAX_UNSENT_BYTES = 128 << 10;

  private final EventCursor cursor;
  private final Cluster cluster;
  private final long heartbeatNanos;
  private final ResponseStream out;
  private final Runnable wake;

  /** The text of the next write. */
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();

  /** The write that has filled the buffer. Nothing is written until it has completed. */
  private CompletableFuture<Boolean> blockingWrite = CompletableFuture.completedFuture(true);

  private long upToDateSinceNanos = System.nanoTime();
  private boolean positionChecked;
  private boolean hasEnded;
  private long lastWriteNanos = upToDateSinceNanos;

  /**
   * Creates a stream.
   *
   * @param wake requests a call of {@link #advance}
   */
  EventStream(
      EventCursor cursor, Cluster cluster, Duration heartbeat, ResponseStream out, Runnable wake) {
    this.cursor = cursor;
    this.cluster = cluster;
    this.heartbeatNanos = heartbeat.toNanos();
    this.out = out;
    this.wake = wake;
    writeLineWithId("retry: 1000\n");
  }

  void close() {
    if (!hasEnded) {
      hasEnded = true;
      out.end();
    }
  }

  /**
   * Writes the next events if the subscriber keeps up, and returns whether there are more. Ends the
   * response if the subscriber is overrun.
   */
  boolean advance(long nowNanos) {
    try {
      if (cursor.isOverrun()) {
        close();
      }
      return !hasEnded && blockingWrite.isDone() && write(nowNanos);
    } catch (RuntimeException e) {
      LOG.error("could not write an event. Disconnecting the subscriber", e);
      close();
      return false;
    }
  }

  private boolean write(long nowNanos) {
    if (!positionChecked && !cluster.isOperational()) {
      // The subscriber's position cannot be checked until this replica has caught up.
      upToDateSinceNanos = nowNanos;
    } else if (!positionChecked && nowNanos - upToDateSinceNanos >= MAX_LAG_NANOS) {
      positionChecked = true;
      cursor.restartIfFromOtherCluster(cluster, text);
    }
    boolean more = cursor.write(text);
    boolean isHeartbeatDue = nowNanos - lastWriteNanos >= heartbeatNanos;
    if (text.size() == 0 && !more && isHeartbeatDue) {
      writeLineWithId(": heartbeat\n");
    }
    if (text.size() > 0) {
      lastWriteNanos = nowNanos;
      CompletableFuture<Boolean> write = out.write(text.toByteArray());
      text.reset();
      if (out.unsentBytes() > MAX_UNSENT_BYTES) {
        blockingWrite = write;
        var _ = write.thenRun(wake);
      }
    }
    return more || cursor.isOverrun();
  }

  private void writeLineWithId(String line) {
    text.writeBytes(line.getBytes(StandardCharsets.US_ASCII));
    cursor.writeId(text);
    text.write('\n');
  }
}
