package io.vantage.openflow.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.fake.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FlowWindowTest {
  private final VirtualTime time = new VirtualTime();
  private final FlowWindow window = new FlowWindow(time.clock());

  /** Some hardware works through all that it has read, 50 rules a second, and then answers. */
  @Test
  void shouldNotTakeConfirmationsThatComeTogetherForSpeed() {
    for (int round = 0; round < 10; round++) {
      long[] sentAt = new long[4];
      int batch = window.room();
      for (int i = 0; i < 4; i++) {
        sentAt[i] = window.sent(batch);
      }
      time.advance(Duration.ofMillis(4L * batch * 20));
      for (long at : sentAt) {
        window.confirmed(batch, at);
      }
      assertThat(4 * window.room()).as("round %d", round).isLessThanOrEqualTo(64);
    }
  }
}
