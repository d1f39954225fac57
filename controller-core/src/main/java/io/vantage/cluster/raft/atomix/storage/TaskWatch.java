package io.vantage.cluster.raft.atomix.storage;

/**
 * Shows other threads how long one thread has been busy with its current task. So they notice that
 * it hangs without having to wake it.
 */
public final class TaskWatch {
  private static final long IDLE = Long.MIN_VALUE;

  private volatile long startNanos = IDLE;

  /** Runs a task. Only the watched thread may call this. */
  void run(Runnable task) {
    startNanos = System.nanoTime();
    try {
      task.run();
    } finally {
      startNanos = IDLE;
    }
  }

  /** Returns how long the current task has run, or 0 if there is none. Thread-safe. */
  public long busyNanos() {
    long start = startNanos;
    return start == IDLE ? 0 : System.nanoTime() - start;
  }
}
