package io.vantage.runtime.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueueingDelayTest {
  private long nanos;
  private CompletableFuture<Duration> echo;
  private final QueueingDelay delay =
      new QueueingDelay(() -> echo = new CompletableFuture<>(), () -> nanos);

  /** Lets an echo take this long behind many packets, and returns the delay of the last of them. */
  private long roundTrip(long millis) {
    delay.ofNextPacket();
    nanos += millis * 1_000_000;
    long last = 0;
    for (int i = 0; i < 50; i++) {
      last = delay.ofNextPacket().toMillis();
    }
    echo.complete(Duration.ofMillis(millis));
    return last;
  }

  @Test
  void shouldIgnoreOnePause() {
    assertThat(LongStream.of(5, 800, 5, 5).map(this::roundTrip)).containsOnly(0L);
  }

  @Test
  void shouldReportAStandingQueueWithoutTheDistance() {
    assertThat(LongStream.of(400, 500, 600).map(this::roundTrip)).containsExactly(0L, 0L, 200L);
  }

  @Test
  void shouldGetUsedToALongerPath() {
    roundTrip(5);
    for (int i = 0; i < 60; i++) {
      roundTrip(200);
    }

    assertThat(roundTrip(200)).isZero();
  }
}
