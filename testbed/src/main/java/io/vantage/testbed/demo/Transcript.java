package io.vantage.testbed.demo;

import java.io.PrintWriter;

/** Prints the numbered steps of the demo as they happen, and remembers which one is running. */
final class Transcript {
  private final PrintWriter out;
  private final long startNanos = System.nanoTime();
  private int number;
  private String title = "";

  Transcript(PrintWriter out) {
    this.out = out;
  }

  /** Begins the next step. The arguments are those of {@link String#format}. */
  void step(String format, Object... arguments) {
    title = format.formatted(arguments);
    out.printf("[%3.0f s] %d. %s%n", (System.nanoTime() - startNanos) / 1e9, ++number, title);
  }

  /** Prints a line about the current step. */
  void say(String format, Object... arguments) {
    out.println("           " + format.formatted(arguments));
  }

  /** Returns the current step for an error message, for example {@code step 2 (Ping all hosts)}. */
  String currentStep() {
    return "step %d (%s)".formatted(number, title);
  }
}
