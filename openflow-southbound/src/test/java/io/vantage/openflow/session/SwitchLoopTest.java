package io.vantage.openflow.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.fake.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SwitchLoopTest {
  @Test
  void shouldRepeatATaskEvenAfterAnError() {
    VirtualTime time = new VirtualTime();
    AtomicInteger runs = new AtomicInteger();
    Runnable task =
        () -> {
          runs.incrementAndGet();
          throw new LinkageError("a test");
        };

    new SwitchLoop(time, "a switch").every(Duration.ofSeconds(1), task);
    time.advance(Duration.ofSeconds(3));

    assertThat(runs).hasValue(3);
  }
}
