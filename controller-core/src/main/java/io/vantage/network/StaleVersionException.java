package io.vantage.network;

import io.vantage.cluster.PartitionId;

/** Thrown if an item did not have the expected version. Nothing was changed. */
public final class StaleVersionException extends CommandRejectedException {
  private final transient Receipt refusal;

  /** Creates the exception inside the state machine, where the log position is not needed. */
  StaleVersionException(String reason) {
    this(reason, new Receipt(PartitionId.SYSTEM, 0));
  }

  StaleVersionException(String reason, Receipt refusal) {
    super(reason);
    this.refusal = refusal;
  }

  /** Returns the position in the log where the command was refused. */
  Receipt refusal() {
    return refusal;
  }
}
