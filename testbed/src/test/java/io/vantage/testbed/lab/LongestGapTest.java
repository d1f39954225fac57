package io.vantage.testbed.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@InVirtualTime
class LongestGapTest {
  private static final Duration INTERVAL = Duration.ofMillis(20);

  private final Simulation simulation = Simulation.current().orElseThrow();

  /** The next answer about an address is one to everybody who has asked for it. */
  @Test
  void shouldCountAnOutageFromItsBeginningThoughItsEndAnswersEarlyRequests() {
    LongestGap gap = new LongestGap();
    simulation.sleep(INTERVAL);
    gap.answered();
    assertThat(gap.takeMillis()).isEqualTo(20, offset(0.1));

    List<CompletableFuture<Void>> requests = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      CompletableFuture<Void> request = new CompletableFuture<>();
      requests.add(request);
      var _ = request.thenRun(gap::answered);
      simulation.sleep(INTERVAL);
    }
    requests.forEach(request -> request.complete(null));

    assertThat(gap.takeMillis()).isEqualTo(600, offset(0.1));
  }
}
