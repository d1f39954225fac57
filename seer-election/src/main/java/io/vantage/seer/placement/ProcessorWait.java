package io.vantage.seer.placement;

/**
 * Predicts how long requests wait for the CPU on a busy leader, with a queueing model. The CPU time
 * per request is learned from measured delays.
 */
final class ProcessorWait {
  /** Loads are capped at this value, because above it the load alone does not predict the wait. */
  private static final double FULL = 0.95;

  /** Up to this load, a request hardly waits. */
  private static final double LIGHT_LOAD = 0.5;

  /**
   * The CPU time of a request is learned only if the expected queue is at least this long, because
   * the wait in a shorter queue is mostly noise.
   */
  private static final double LEARNING_QUEUE = 2;

  private static final double MAX_SERVICE_MILLIS = 3;
  private static final double SMOOTHING = 0.02;

  private double serviceMillis = 0.5;

  /**
   * The time that requests take on a lightly loaded leader besides their round trips, for example
   * for disk flushes.
   */
  private double baseMillis;

  /** Returns the expected wait on a leader with this CPU load. */
  double millis(double load) {
    return serviceMillis * queue(load);
  }

  /** Learns from the time that a request took on a leader, not counting its round trips. */
  void learn(double load, double millis) {
    double queue = queue(load);
    if (queue == 0) {
      baseMillis += SMOOTHING * (millis - baseMillis);
    } else if (queue > LEARNING_QUEUE) {
      double service = Math.max(0, Math.min(MAX_SERVICE_MILLIS, (millis - baseMillis) / queue));
      serviceMillis += SMOOTHING * (service - serviceMillis);
    }
  }

  /** Returns the expected queue length, minus that of a lightly loaded leader. */
  private static double queue(double load) {
    double busy = Math.max(LIGHT_LOAD, Math.min(FULL, load));
    return busy / (1 - busy) - LIGHT_LOAD / (1 - LIGHT_LOAD);
  }
}
