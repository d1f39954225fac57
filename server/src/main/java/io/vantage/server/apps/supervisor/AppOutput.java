package io.vantage.server.apps.supervisor;

import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.concurrent.Async;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what the process of an app prints, on a thread of its own. However much that is, it costs
 * the replica little memory, time and disk space. Thread-safe.
 */
final class AppOutput {
  private static final Logger LOG = LoggerFactory.getLogger(AppOutput.class);

  /** A longer line is split. */
  private static final int MAX_LINE_BYTES = 2_000;

  /** An app that prints faster must wait, as it would for a slow terminal. */
  private static final double BYTES_PER_SECOND = 4 << 20;

  /** What a line costs in addition to its length. */
  private static final int LINE_BYTES = 100;

  /** The replica's log file gets this much of each app. The app's own log gets all lines. */
  private static final int LOGGED_BYTES_PER_MINUTE = 50_000;

  private final String app;
  private final Thread reader;
  private volatile Optional<String> lastLine = Optional.empty();
  private long minuteStartNanos = System.nanoTime();
  private long loggedBytes;

  AppOutput(String app, InputStream output) {
    this.app = app;
    this.reader = Async.daemon("output-" + app, () -> readLines(output, this::log));
    reader.start();
  }

  /** Passes on the lines of a stream until it ends, and closes it. */
  static void readLines(InputStream stream, Consumer<String> lines) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    RateLimiter speed = RateLimiter.create(BYTES_PER_SECOND);
    byte[] buffer = new byte[8_192];
    try (stream) {
      for (int count = stream.read(buffer); count > 0; count = stream.read(buffer)) {
        for (int i = 0; i < count; i++) {
          if (buffer[i] == '\n' || line.size() == MAX_LINE_BYTES) {
            speed.acquire(line.size() + LINE_BYTES);
            lines.accept(line.toString(StandardCharsets.UTF_8));
            line.reset();
          }
          if (buffer[i] != '\n') {
            line.write(buffer[i]);
          }
        }
      }
    } catch (IOException e) {
      LOG.debug("the output of an app has ended: {}", e.toString());
    }
    if (line.size() > 0) {
      lines.accept(line.toString(StandardCharsets.UTF_8));
    }
  }

  private void log(String line) {
    lastLine = line.isBlank() ? lastLine : Optional.of(line);
    AppLog.add(app, Instant.now(), "INFO", line);
    if (System.nanoTime() - minuteStartNanos > TimeUnit.MINUTES.toNanos(1)) {
      minuteStartNanos = System.nanoTime();
      loggedBytes = 0;
    }
    if (loggedBytes <= LOGGED_BYTES_PER_MINUTE) {
      LOG.info("{}: {}", app, line);
      loggedBytes += line.length() + LINE_BYTES;
      if (loggedBytes > LOGGED_BYTES_PER_MINUTE) {
        LOG.warn("app {} prints much. For a minute, only 'vantage app log' gets its lines", app);
      }
    }
  }

  /** Returns the last line that is not blank. Call it after the process has ended. */
  Optional<String> lastLine() {
    Uninterruptibles.joinUninterruptibly(reader, Duration.ofSeconds(1));
    return lastLine;
  }
}
