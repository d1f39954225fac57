package io.vantage.network.store;

import com.google.common.collect.ImmutableList;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand.StageSwitch;
import java.util.List;
import java.util.Map;

/**
 * The state of a switch in one partition, with respect to switch moves (moves of a switch to
 * another partition). A partition accepts commands for a switch only in the state {@link Owned},
 * and only if they carry the ID of the move that brought the switch here. So a command that was
 * sent before a move never takes effect after it.
 *
 * <pre>{@code
 * old partition:  Owned ---freeze----> Frozen ---release---> Gone
 *                  ^                      |
 *                  +-------unfreeze-------+
 *
 * new partition:       ----stage-----> Staged ---activate--> Owned
 *                                         |
 *                                         +------unstage---> Gone
 * }</pre>
 *
 * <p>Snapshots contain these records directly, except that {@link Staged} is stored as {@link
 * Snapshots.Staged}.
 */
sealed interface MoveState {
  /** The move ID of a switch that has never been moved. Real move IDs start at 1. */
  long NEVER_MOVED = 0;

  /** Returns the state of a switch, given those of all switches that have ever been moved. */
  static MoveState of(DatapathId dpid, Map<DatapathId, MoveState> moved) {
    MoveState known = moved.get(dpid);
    return known == null ? new Owned(dpid, NEVER_MOVED) : known;
  }

  /** Returns whether the partition owns the switch, and got it by the move with this ID. */
  default boolean acceptsCommandsAfter(long move) {
    return this instanceof Owned && moveId() == move;
  }

  DatapathId dpid();

  /** Returns the ID of the switch's newest move that this partition knows of. */
  long moveId();

  /**
   * The switch belongs to this partition. The move ID is {@link #NEVER_MOVED} if the switch has
   * always been here.
   */
  record Owned(DatapathId dpid, long moveId) implements MoveState {}

  /**
   * The switch is about to leave, and its state no longer changes.
   *
   * @param generation the highest OpenFlow generation ID that a role request may have carried
   *     before the freeze
   */
  record Frozen(DatapathId dpid, long moveId, long generation) implements MoveState {}

  /**
   * The switch's state is being copied to this partition.
   *
   * @param parts the parts of the newest attempt that have arrived. There is at least one.
   */
  record Staged(DatapathId dpid, long moveId, List<StageSwitch> parts) implements MoveState {
    long attempt() {
      return parts.get(0).attempt();
    }

    boolean hasAllParts() {
      return parts.getLast().last();
    }

    Staged plus(StageSwitch part) {
      return new Staged(
          dpid, moveId, ImmutableList.<StageSwitch>builder().addAll(parts).add(part).build());
    }
  }

  /** The switch has left, or did not arrive. */
  record Gone(DatapathId dpid, long moveId) implements MoveState {}
}
