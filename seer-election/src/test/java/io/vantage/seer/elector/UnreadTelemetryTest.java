package io.vantage.seer.elector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.elector.UnreadTelemetry.TelemetryMessage;
import org.junit.jupiter.api.Test;

class UnreadTelemetryTest {
  private final UnreadTelemetry unread = new UnreadTelemetry();

  @Test
  void shouldKeepTheLatestMessageOfEachReplicaWhereNobodyDecides() {
    add("r1", 1, false);
    add("r2", 2, false);
    add("r1", 3, false);

    assertThat(unread.take()).extracting(TelemetryMessage::atMillis).containsExactly(2.0, 3.0);
    assertThat(unread.take()).isEmpty();
    assertThat(unread.lost()).isZero();
  }

  @Test
  void shouldKeepAllForTheElectorWithinABound() {
    for (int i = 0; i < 150; i++) {
      add("r1", i, true);
    }

    assertThat(unread.take()).hasSize(100);
    assertThat(unread.lost()).isEqualTo(50);
  }

  private void add(String from, double atMillis, boolean all) {
    unread.add(new TelemetryMessage(new ReplicaId(from), new byte[0], atMillis), all);
  }
}
