package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;

/**
 * An ongoing move of a switch to another partition.
 *
 * @param id grows with every move in the cluster and numbers the switch's migration state
 * @param reason why it was aborted, else empty
 */
public record SwitchMove(
    DatapathId dpid, long id, PartitionId from, PartitionId to, Phase phase, String reason) {
  /** The progress of a move; the system partition's decision is final. */
  public enum Phase {
    /** The state is being copied; the old partition owns the switch. */
    PREPARING,
    /** The new partition owns the switch and takes over the copy. */
    COMMITTED,
    /** The old partition still owns the switch and resumes. */
    ABORTED
  }

  SwitchMove decided(Phase decision, String why) {
    return new SwitchMove(dpid, id, from, to, decision, why);
  }
}
