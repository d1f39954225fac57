package io.vantage.network.store;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * Says which partition's copy of a moved switch this replica shows. Immutable.
 *
 * <p>Partitions are applied independently. So the old partition may release a switch on this
 * replica before the new partition has it.
 *
 * @param holders has only the switches that have ever been moved
 * @param released for each switch that is between two partitions, the last image that had it
 */
record ShownCopies(
    TreePMap<DatapathId, Holder> holders, TreePMap<DatapathId, PartitionImage> released) {
  static final ShownCopies NONE = new ShownCopies(TreePMap.empty(), TreePMap.empty());

  /**
   * The partition whose copy of a switch is shown.
   *
   * @param moveId the ID of the move that brought the switch to this partition, or is taking it
   *     away
   */
  record Holder(PartitionId partition, long moveId, boolean acceptsCommands) {
    boolean isNewerThan(Holder other) {
      return moveId > other.moveId
          || (moveId == other.moveId && acceptsCommands && !other.acceptsCommands);
    }
  }

  Optional<Holder> holder(DatapathId dpid) {
    return Optional.ofNullable(holders.get(dpid));
  }

  /** Returns whether a partition's latest records of a switch are shown. */
  boolean shows(PartitionId partition, DatapathId dpid) {
    Holder holder = holders.get(dpid);
    return holder == null || (holder.partition.equals(partition) && !released.containsKey(dpid));
  }

  /** Returns the copies to show after a switch's move state has changed in a partition. */
  ShownCopies after(MoveState state, PartitionImage before) {
    DatapathId dpid = state.dpid();
    PartitionId partition = before.partition();
    boolean isOwned = state instanceof MoveState.Owned;
    if (isOwned || state instanceof MoveState.Frozen) {
      Holder next = new Holder(partition, state.moveId(), isOwned);
      return holder(dpid).map(next::isNewerThan).orElse(state.moveId() > MoveState.NEVER_MOVED)
          ? new ShownCopies(holders.plus(dpid, next), released.minus(dpid))
          : this;
    }
    return before.topology().hasStateOf(dpid) && shows(partition, dpid)
        ? new ShownCopies(
            holders.plus(dpid, new Holder(partition, before.moveStateOf(dpid).moveId(), false)),
            released.plus(dpid, before))
        : this;
  }
}
