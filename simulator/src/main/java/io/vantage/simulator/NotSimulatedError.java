package io.vantage.simulator;

/**
 * Thrown when simulated code uses a real clock, thread or random number that has no replacement:
 * the outcome would no longer depend on the seed alone. To fix it, add a line to {@link
 * Replacements}.
 */
public final class NotSimulatedError extends Error {
  NotSimulatedError(String what) {
    super(what + " is not simulated");
  }
}
