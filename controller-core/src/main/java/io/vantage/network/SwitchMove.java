package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;

/**
 * A move of a switch to another partition that is in progress.
 *
 * @param id a number that grows with every move in the cluster
 * @param reason why the move was aborted, or an empty string
 */
public record SwitchMove(
    DatapathId dpid, long id, PartitionId from, PartitionId to, Phase phase, String reason) {
  /** The progress of a move. The system partition's decision is final. */
  public enum Phase {
    /** The state is being copied, and the old partition still owns the switch. */
    PREPARING,
    /** The new partition owns the switch and takes over the copy. */
    COMMITTED,
    /** The old partition still owns the switch, and accepts commands for it again. */
    ABORTED
  }

  public SwitchMove decided(Phase decision, String abortReason) {
    return new SwitchMove(dpid, id, from, to, decision, abortReason);
  }
}
