package io.vantage.network;

import io.vantage.cluster.PartitionId;

/**
 * Thrown if a conditional command is rejected, because its target did not have the expected
 * version. Nothing was changed.
 */
public final class StaleVersionException extends CommandRejectedException {
  private final transient Receipt rejectedAt;

  /** Creates the exception inside the state machine, where the log position is not needed. */
  public StaleVersionException(String reason) {
    this(reason, new Receipt(PartitionId.SYSTEM, 0));
  }

  public StaleVersionException(String reason, Receipt rejectedAt) {
    super(reason);
    this.rejectedAt = rejectedAt;
  }

  /** Returns the position in the log at which the command was rejected. */
  Receipt rejectedAt() {
    return rejectedAt;
  }
}
