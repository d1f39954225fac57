package io.vantage.seer.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class UnexplainedDelayTest {
  private final UnexplainedDelay surcharge = new UnexplainedDelay();
  private double now;

  @Test
  void shouldReportHowMuchSlowerAReplicaIs() {
    serve(8_000, 40);
    assertThat(surcharge.millis()).isZero();
    serve(12_000, 40);

    assertThat(surcharge.millis()).isCloseTo(40, within(0.5));
  }

  @Test
  void shouldNotCountAStall() {
    serve(20_000, 8);
    serve(5_000, 1_000);
    serve(4_000, 8);

    assertThat(surcharge.millis()).isCloseTo(8, within(0.5));
  }

  @Test
  void shouldForgetSlowly() {
    serve(20_000, 40);

    assertThat(surcharge.remembered(now + 60_000, 900_000)).isGreaterThan(35);
    assertThat(surcharge.remembered(now + 3_600_000, 900_000)).isLessThan(1);
  }

  private void serve(double millis, double more) {
    for (double end = now + millis; now < end; now += 20) {
      surcharge.add(now, more);
    }
  }
}
