package io.vantage;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The one timeout for everything that a test waits for in real time. It is so long that only a
 * defect reaches it, because a slow machine must make tests slower, but not fail them. Check how
 * quickly something happens in a deterministic simulation or in a benchmark instead.
 *
 * <p>JUnit loads this class as an extension, which makes it Awaitility's default timeout.
 */
public final class Timeouts implements BeforeAllCallback {
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The same, for sockets and other interfaces that take a number. */
  public static final int TIMEOUT_MILLIS = (int) TIMEOUT.toMillis();

  /** Waits for a future as {@link Future#get} does, but no longer than the timeout. */
  public static <T> T resultOf(Future<T> future)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(TIMEOUT);
    // Otherwise, Awaitility creates a kind of thread pool that the simulator refuses.
    Awaitility.pollInSameThread();
  }
}
