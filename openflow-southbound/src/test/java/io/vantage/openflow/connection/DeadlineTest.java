package io.vantage.openflow.connection;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeadlineTest {
  @Test
  void shouldGiveBackTheTimeThatTheEventLoopWasBlocked() throws Exception {
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    CompletableFuture<Long> expiredAt = new CompletableFuture<>();
    try {
      long unblockedAt =
          loop.submit(
                  () -> {
                    new Deadline(
                        loop, Duration.ofMillis(200), () -> expiredAt.complete(System.nanoTime()));
                    sleepUninterruptibly(Duration.ofMillis(500));
                    return System.nanoTime();
                  })
              .get(1, TimeUnit.MINUTES);

      assertThat(Duration.ofNanos(expiredAt.get(1, TimeUnit.MINUTES) - unblockedAt))
          .isGreaterThanOrEqualTo(Duration.ofMillis(200));
    } finally {
      loop.shutdownNow();
    }
  }
}
