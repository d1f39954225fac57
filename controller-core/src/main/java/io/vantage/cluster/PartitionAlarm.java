package io.vantage.cluster;

import java.time.Duration;
import java.time.Instant;

/** Something that went wrong in a partition and that an operator should know, though it goes on. */
public record PartitionAlarm(Kind kind, Instant since, String what) {
  /** How long an alarm is shown. */
  private static final Duration SHOWN = Duration.ofDays(1);

  public enum Kind {
    /** Replicas had different states at the same index. */
    STATE_DIFFERS,
    /** All replicas skipped an update that they could not apply. */
    UPDATE_SKIPPED
  }

  public boolean isActive() {
    return Instant.now().isBefore(since.plus(SHOWN));
  }
}
