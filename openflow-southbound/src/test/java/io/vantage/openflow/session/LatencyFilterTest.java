package io.vantage.openflow.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LatencyFilterTest {
  private final LatencyFilter filter = new LatencyFilter();
  private final Random random = new Random(1);
  private long stored = Long.MAX_VALUE;

  /** Takes samples, and returns how often the stored value has changed. */
  private int measure(int samples, int latencyMicros, int noiseMicros) {
    int changes = 0;
    for (int i = 0; i < samples; i++) {
      filter.add(latencyMicros + random.nextLong(noiseMicros));
      long next = filter.isReady() ? filter.correct(stored) : stored;
      changes += next == stored ? 0 : 1;
      stored = next;
    }
    return changes;
  }

  @BeforeEach
  void measureAQuietLink() {
    assertThat(measure(30, 5_000, 300)).isEqualTo(1);
  }

  @Test
  void shouldIgnoreOneSampleThatIsTooLow() {
    assertThat(measure(1, 0, 1) + measure(30, 5_000, 300)).isZero();
  }

  @Test
  void shouldIgnoreTheNoiseOfABusyMachine() {
    assertThat(measure(300, 5_000, 15_000)).isZero();
  }

  @Test
  void shouldFollowAClearRiseAndFallQuickly() {
    measure(4, 10_000, 300);
    assertThat(stored).isBetween(10_000L, 10_300L);
    assertThat(measure(5, 10_000, 300)).isZero();

    measure(2, 2_000, 300);
    assertThat(stored).isBetween(2_000L, 2_300L);
  }

  @Test
  void shouldFollowANoisyRiseThatLasts() {
    measure(20, 50_000, 50_000);

    assertThat(stored).isBetween(50_000L, 60_000L);
  }
}
