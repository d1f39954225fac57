package io.vantage.openflow.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
      filter.add(latencyMicros + delay(noiseMicros) - delay(noiseMicros));
      long next = filter.isReady() ? filter.correct(stored) : stored;
      changes += next == stored ? 0 : 1;
      stored = next;
    }
    return changes;
  }

  /** Returns how long a thread waits for a core. Two times out of three, it gets one at once. */
  private long delay(int maxMicros) {
    return random.nextInt(3) == 0 ? random.nextLong(maxMicros) : 0;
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
    assertThat(stored).isBetween(9_850L, 10_150L);
    assertThat(measure(5, 10_000, 300)).isZero();

    measure(4, 2_000, 300);
    assertThat(stored).isBetween(1_850L, 2_150L);
  }

  @Test
  void shouldFollowANoisyRiseThatLasts() {
    measure(40, 50_000, 50_000);

    assertThat(stored).isBetween(45_000L, 55_000L);
  }

  @Test
  void shouldReplaceAnEarlyEstimateAlthoughTheSamplesAreNoisy() {
    LatencyFilter young = new LatencyFilter();
    List.of(1_000L, 9_000L, 2_500L).forEach(young::add);
    long early = young.correct(Long.MAX_VALUE);

    List.of(8_000L, 5_000L, 1_000L, 9_000L, 5_000L).forEach(young::add);

    assertThat(early).isEqualTo(2_500);
    assertThat(young.correct(early)).isEqualTo(5_000);
  }
}
