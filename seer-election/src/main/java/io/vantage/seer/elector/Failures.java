package io.vantage.seer.elector;

import com.google.common.util.concurrent.RateLimiter;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the failures inside SEER, and logs at most one every ten seconds. Thread-safe. */
final class Failures {
  private static final Logger LOG = LoggerFactory.getLogger("io.vantage.seer");

  private final LongAdder count = new LongAdder();
  private volatile String latestFailure = "";
  private final RateLimiter logs = RateLimiter.create(0.1); // per second

  /** Wraps a task so that it never throws. */
  Runnable guarded(String activity, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
        caught(activity, e);
      }
    };
  }

  void caught(String activity, Throwable failure) {
    count.increment();
    latestFailure = activity + ": " + failure;
    if (logs.tryAcquire()) {
      LOG.warn("SEER: {} failed ({} failures so far)", activity, count.sum(), failure);
    }
  }

  /** Returns the latest failure, or an empty string if there is none. */
  String latestFailure() {
    return latestFailure;
  }

  long count() {
    return count.sum();
  }
}
