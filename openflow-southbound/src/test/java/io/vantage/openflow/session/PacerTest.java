package io.vantage.openflow.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.fake.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final SwitchLoop loop = new SwitchLoop(time, "a switch");
  private final Pacer pacer = new Pacer(() -> 1_000);
  private final List<Long> runs = new ArrayList<>();

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      pacer.step();
      time.advance(Pacer.STEP);
    }
  }

  @Test
  void shouldRunATaskOncePerPeriodAtItsPhase() {
    pacer.every(() -> SECOND, 3, loop, () -> runs.add(pacer.millis()));

    steps(30);

    assertThat(runs).containsExactly(700L, 1700L, 2700L);
  }

  @Test
  void shouldStandStillWhileAThreadIsLate() {
    VirtualTime lateThread = new VirtualTime();
    pacer.after(Pacer.STEP, new SwitchLoop(lateThread, "a late switch"), () -> {});
    pacer.after(SECOND, loop, () -> runs.add(pacer.millis()));

    steps(100);
    assertThat(runs).isEmpty();

    lateThread.advance(Pacer.STEP);
    steps(9);
    assertThat(runs).containsExactly(1000L);
  }

  @Test
  void shouldGoOnAfterASwitchHasDisconnected() {
    pacer.every(() -> SECOND, 0, loop, () -> runs.add(pacer.millis()));
    loop.end();

    steps(30);

    assertThat(runs).isEmpty();
    assertThat(pacer.millis()).isEqualTo(3000);
  }

  @Test
  void shouldStretchOnlyThePeriodsThatAreTooShortForTheNetwork() {
    assertThat(pacer.stretch(SECOND)).hasSeconds(5);
    assertThat(pacer.stretch(Duration.ofMinutes(1))).hasMinutes(1);
  }
}
