package io.vantage.server.apps;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.common.base.Ascii;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Lists;
import io.vantage.server.api.apps.AppLogMessage;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Keeps the latest log messages of apps in memory: those logged on their threads, and those about
 * their start. Like the log itself, it exists once per process. Thread-safe.
 */
public final class AppLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final AppLog INSTANCE = new AppLog();
  private static final String APP = "app";
  private static final Pattern THREAD = Pattern.compile("(?:app|updates|stop)-(.+)");
  private static final Pattern RUNTIME_FRAME =
      Pattern.compile(
          "\t(at (io\\.vantage\\.|java\\.base/|com\\.google\\.common\\.)|\\.\\.\\. ).*");
  private static final int MAX_ENTRIES = 2_000;
  private static final int MAX_MESSAGE_LENGTH = 8_000;
  private static final int CHARACTERS_PER_READ = 100_000;

  private final Queue<AppEntry> entries = EvictingQueue.create(MAX_ENTRIES);
  private long newest;

  private record AppEntry(String app, AppLogMessage entry) {}

  private AppLog() {}

  /** Begins to keep messages. Must be called after logging has been configured. */
  static void attach() {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    INSTANCE.setContext(root.getLoggerContext());
    INSTANCE.start();
    root.addAppender(INSTANCE); // does nothing if it has been added before
  }

  /**
   * Clears the messages of an app and runs its start. Whatever the start logs is kept as the app's
   * first messages.
   */
  static void begin(String app, Runnable start) {
    synchronized (INSTANCE.entries) {
      INSTANCE.entries.removeIf(each -> each.app.equals(app));
    }
    inContextOf(app, start);
  }

  /** Runs code whose messages belong to the log of an app. */
  static void inContextOf(String app, Runnable code) {
    MDC.put(APP, app);
    try {
      code.run();
    } finally {
      MDC.remove(APP);
    }
  }

  /** Returns the next messages of an app after the one with this number, oldest first. */
  public static List<AppLogMessage> read(String app, long after) {
    List<AppLogMessage> found = new ArrayList<>();
    int remaining = CHARACTERS_PER_READ;
    synchronized (INSTANCE.entries) {
      for (AppEntry each : INSTANCE.entries) {
        if (remaining > 0 && each.entry.number() > after && each.app.equals(app)) {
          found.add(each.entry);
          remaining -= each.entry.message().length();
        }
      }
    }
    return found;
  }

  @Override
  protected void append(ILoggingEvent event) {
    Matcher thread = THREAD.matcher(event.getThreadName());
    String app = thread.matches() ? thread.group(1) : event.getMDCPropertyMap().get(APP);
    if (app == null) {
      return;
    }
    String trace =
        Optional.ofNullable(event.getThrowableProxy())
            .map(thrown -> "\n" + shortened(ThrowableProxyUtil.asString(thrown)))
            .orElse("");
    String message =
        Ascii.truncate(event.getFormattedMessage() + trace, MAX_MESSAGE_LENGTH, " ...");
    String when = event.getInstant().truncatedTo(ChronoUnit.MILLIS).toString();
    synchronized (entries) {
      newest = Math.max(newest + 1, event.getTimeStamp() * 1_000);
      entries.add(
          new AppEntry(app, new AppLogMessage(newest, when, event.getLevel().toString(), message)));
    }
  }

  /**
   * Removes the stack frames through which Vantage has called the app. The log file has the full
   * trace.
   */
  private static String shortened(String trace) {
    Deque<String> lines = new ArrayDeque<>();
    boolean outermost = true;
    for (String line : Lists.reverse(trace.lines().toList())) {
      if (!outermost || !RUNTIME_FRAME.matcher(line).matches()) {
        lines.addFirst(line);
        outermost =
            !line.startsWith(
                "\t"); // this line is a heading, so the lines above it belong to another exception
      }
    }
    return String.join("\n", lines);
  }
}
