package io.vantage.simulator;

/**
 * Signals that simulated code has used a real clock, thread or random number, so that the outcome
 * would no longer depend only on the seed. To fix it, add a method to {@link Replacements}.
 */
public final class NotSimulatedError extends Error {
  NotSimulatedError(String what) {
    super(what + " is not simulated");
  }
}
