package io.vantage.seer.placement;

/**
 * Predicts how long requests wait for processors at a busy leader: as in a queue, the longer the
 * less CPU time is idle. How much CPU time a request takes is learned from measured delays.
 */
final class ProcessorWait {
  /** At higher loads, the wait depends on more than the load. */
  private static final double FULL = 0.95;

  /** Up to this load, a request hardly waits. */
  private static final double LIGHT_LOAD = 0.5;

  /** Queues shorter than this say little about the CPU time of a request. */
  private static final double LEARNING_QUEUE = 2;

  private static final double MAX_SERVICE_MILLIS = 3;
  private static final double SMOOTHING = 0.02;

  private double serviceMillis = 0.5;

  /** What requests take at a calm leader besides their paths, such as flushes to its disk. */
  private double baseMillis;

  /** Returns the expected wait at a leader with this CPU load; 1 or more is overload. */
  double millis(double load) {
    return serviceMillis * queue(load);
  }

  /** Learns from how long a request took at a leader, besides its paths. */
  void learn(double load, double millis) {
    double queue = queue(load);
    if (queue == 0) {
      baseMillis += SMOOTHING * (millis - baseMillis);
    } else if (queue > LEARNING_QUEUE) {
      double service = Math.max(0, Math.min(MAX_SERVICE_MILLIS, (millis - baseMillis) / queue));
      serviceMillis += SMOOTHING * (service - serviceMillis);
    }
  }

  /** Returns the requests that wait before one, beyond those at a calm leader. */
  private static double queue(double load) {
    double busy = Math.max(LIGHT_LOAD, Math.min(FULL, load));
    return busy / (1 - busy) - LIGHT_LOAD / (1 - LIGHT_LOAD);
  }
}
