package io.vantage.cluster;

import java.time.Duration;
import java.time.Instant;

/**
 * A problem in a partition that the operator should know about, although the partition keeps
 * working.
 *
 * @param what a description of the problem, for users
 */
public record PartitionAlarm(Kind kind, Instant since, String what) {
  /** How long an alarm is shown. */
  private static final Duration DISPLAY_TIME = Duration.ofDays(1);

  public enum Kind {
    /** Replicas had different states at the same index. */
    STATE_DIFFERS,
    /** All replicas skipped an update that they could not apply. */
    UPDATE_SKIPPED
  }

  public boolean isActive() {
    return Instant.now().isBefore(since.plus(DISPLAY_TIME));
  }
}
