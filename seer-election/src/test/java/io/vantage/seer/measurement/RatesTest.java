package io.vantage.seer.measurement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class RatesTest {
  private final Rates<String> rates = new Rates<>();

  @Test
  void shouldMeasureARateFromTheStart() {
    rates.perSecond(0);
    for (int i = 1; i <= 10; i++) {
      count(rates, 4);
      assertThat(rates.perSecond(i * 100).get("p1")).isCloseTo(40, within(1e-6));
    }
  }

  @Test
  void shouldLetARateDecayWhenNothingComes() {
    rates.perSecond(0);
    count(rates, 100);
    assertThat(rates.perSecond(1_000).get("p1")).isCloseTo(100, within(1e-6));
    assertThat(rates.perSecond(11_000).get("p1")).isLessThan(15);
    assertThat(rates.perSecond(1_000_000)).isEmpty();
  }

  @Test
  void shouldKeepTheSumOfRatesWhenLeadershipMoves() {
    Rates<String> other = new Rates<>();
    for (int i = 0; i <= 200; i++) {
      count(i <= 100 ? rates : other, 5);
      double sum =
          rates.perSecond(i * 100).getOrDefault("p1", 0.0)
              + other.perSecond(i * 100).getOrDefault("p1", 0.0);
      if (i > 0) {
        assertThat(sum).isCloseTo(50, within(0.01));
      }
    }
  }

  @Test
  void shouldCountOnlySomeKeys() {
    rates.perSecond(0);
    count(rates, 100);
    assertThat(rates.isQuiet()).isFalse();
    assertThat(rates.perSecond(1_000, key -> false)).isEmpty();
    assertThat(rates.isQuiet()).isTrue();
    assertThat(rates.perSecond(2_000)).isEmpty();
  }

  private static void count(Rates<String> rates, int events) {
    for (int i = 0; i < events; i++) {
      rates.count("p1");
    }
  }
}
