package io.vantage.network;

import io.vantage.cluster.PartitionId;

/** Thrown if the item to be changed did not have the expected version; nothing was changed. */
public final class StaleVersionException extends CommandRejectedException {
  private final transient Receipt refusal;

  /** Creates the exception for the state machine itself, which has nothing to wait for. */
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
