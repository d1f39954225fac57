package io.vantage.testbed.lab;

import java.io.PrintWriter;
import java.time.Duration;

/**
 * Shows the progress of a long operation. On a terminal it overwrites one line, and otherwise it
 * prints a new line every ten seconds. Thread-safe.
 */
public final class ProgressLine {
  private static final Duration TERMINAL_INTERVAL = Duration.ofMillis(500);
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
  private static final String CLEAR_LINE = "\r" + " ".repeat(70) + "\r";

  private final PrintWriter out;
  private final boolean isTerminal = System.console() != null;
  private long shownNanos = System.nanoTime();

  public ProgressLine(PrintWriter out) {
    this.out = out;
  }

  /** Shows the text, unless the last one was shown very recently. */
  public synchronized void show(String text) {
    long now = System.nanoTime();
    if (now - shownNanos >= (isTerminal ? TERMINAL_INTERVAL : LOG_INTERVAL).toNanos()) {
      shownNanos = now;
      out.print(isTerminal ? CLEAR_LINE + text : text + System.lineSeparator());
      out.flush();
    }
  }

  /** Clears the line. Call this before printing anything else. */
  public synchronized void clear() {
    out.print(isTerminal ? CLEAR_LINE : "");
    out.flush();
  }
}
