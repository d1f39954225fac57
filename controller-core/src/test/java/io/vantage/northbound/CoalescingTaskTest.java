package io.vantage.northbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.OverloadedException;
import io.vantage.kit.Fabric;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CoalescingTaskTest {
  private final AtomicReference<InternalContext> context = new AtomicReference<>();
  private final AtomicInteger runs = new AtomicInteger();

  private final App app =
      new InternalApp() {
        @Override
        public String name() {
          return "woken";
        }

        @Override
        public void start(InternalContext given) {
          context.set(given);
        }
      };

  @Test
  void shouldRunOnceForManyRequestsAndAgainAfterTheAppHadTooManyTasks() {
    try (Fabric fabric = new Fabric(app)) {
      CoalescingTask wakeup =
          new CoalescingTask(context.get(), Duration.ofMillis(10), runs::incrementAndGet);
      wakeup.request();
      wakeup.request();
      fabric.advance(Duration.ofMillis(20));
      assertThat(runs).hasValue(1);

      assertThatThrownBy(
              () -> {
                while (true) {
                  context.get().schedule(Duration.ofSeconds(1), () -> {});
                }
              })
          .isInstanceOf(OverloadedException.class);
      wakeup.request(); // in vain
      fabric.advance(Duration.ofSeconds(2));

      wakeup.request();
      fabric.advance(Duration.ofMillis(20));
      assertThat(runs).hasValue(2);
    }
  }
}
