package io.vantage.testbed.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskCostsTest {
  @ParameterizedTest
  @CsvSource({
    "raft-server-p1-3, raft-server",
    "raft-server-system-state, raft-server",
    "partition-r1-p1, partition",
    "replica-net, replica-net",
    "dispatch, dispatch",
    "123, others",
  })
  void shouldIdentifyKindsOfThreadsByTheirNames(String thread, String kind) {
    assertThat(TaskCosts.kind(thread)).isEqualTo(kind);
  }

  @Test
  void shouldKnowWhatWasMeasuredAndTheMeanOfItForOthers() {
    assertThat(TaskCosts.nanos("raft-server-p1")).isEqualTo(TaskCosts.nanos("raft-server-p2-1"));
    assertThat(TaskCosts.nanos("another-one")).isBetween(10_000L, 1_000_000L);
  }
}
