package io.vantage.server.apps.supervisor;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.common.base.Ascii;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.Lists;
import io.vantage.server.api.apps.AppLogMessage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Keeps the latest log messages of each app in memory: what it prints or logs on its threads, and
 * what its supervisor says about it. Like the log itself, it exists once per process. Thread-safe.
 */
public final class AppLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final AppLog INSTANCE = new AppLog();
  private static final String APP = "app";
  private static final Pattern THREAD = Pattern.compile("(?:app|updates|stop)-(.+)");
  private static final Pattern RUNTIME_FRAME =
      Pattern.compile(
          "\t(at (io\\.vantage\\.|java\\.base/|com\\.google\\.common\\.)|\\.\\.\\. ).*");
  private static final int MAX_APPS = 100;
  private static final int MAX_MESSAGE_LENGTH = 8_000;
  private static final int CHARACTERS_PER_APP = 250_000;
  private static final int CHARACTERS_PER_READ = 100_000;

  /** What a message costs in addition to its length. */
  private static final int MESSAGE_OVERHEAD = 100;

  private static final LoadingCache<String, Messages> MESSAGES =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumSize(MAX_APPS)
          .build(CacheLoader.from(Messages::new));
  private static final AtomicLong NEWEST = new AtomicLong();

  /** The latest messages of one app. */
  private static final class Messages {
    private final Deque<AppLogMessage> oldestFirst = new ArrayDeque<>();
    private int characters;

    synchronized void add(Instant when, String level, String text) {
      long number = NEWEST.updateAndGet(last -> Math.max(last + 1, when.toEpochMilli() * 1_000));
      oldestFirst.add(
          new AppLogMessage(number, when.truncatedTo(ChronoUnit.MILLIS).toString(), level, text));
      characters += text.length() + MESSAGE_OVERHEAD;
      while (characters > CHARACTERS_PER_APP) {
        characters -= oldestFirst.remove().message().length() + MESSAGE_OVERHEAD;
      }
    }

    synchronized List<AppLogMessage> after(long number) {
      List<AppLogMessage> found = new ArrayList<>();
      int remaining = CHARACTERS_PER_READ;
      for (AppLogMessage each : oldestFirst) {
        if (remaining > 0 && each.number() > number) {
          found.add(each);
          remaining -= each.message().length();
        }
      }
      return found;
    }
  }

  private AppLog() {}

  /** Begins to keep messages. Must be called after logging has been configured. */
  public static void attach() {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    INSTANCE.setContext(root.getLoggerContext());
    INSTANCE.start();
    root.addAppender(INSTANCE); // does nothing if it has been added before
  }

  public static void forget(String app) {
    MESSAGES.invalidate(app);
  }

  static void add(String app, Instant when, String level, String message) {
    MESSAGES
        .getUnchecked(app)
        .add(when, level, Ascii.truncate(message, MAX_MESSAGE_LENGTH, " ..."));
  }

  /** Runs code whose messages belong to the log of an app. */
  public static void inContextOf(String app, Runnable code) {
    MDC.put(APP, app);
    try {
      code.run();
    } finally {
      MDC.remove(APP);
    }
  }

  /** Returns the next messages of an app after the one with this number, oldest first. */
  public static List<AppLogMessage> read(String app, long after) {
    return Optional.ofNullable(MESSAGES.getIfPresent(app))
        .map(messages -> messages.after(after))
        .orElse(List.of());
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
    add(app, event.getInstant(), event.getLevel().toString(), event.getFormattedMessage() + trace);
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
