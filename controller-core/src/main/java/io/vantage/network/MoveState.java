package io.vantage.network;

import com.google.common.collect.ImmutableList;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand.StageSwitch;
import java.util.List;

/**
 * The state of a switch in one partition, with respect to moves. A partition accepts commands for a
 * switch only in the state {@link Held}, and only if they name the same move. So a command that was
 * sent before a move never takes effect after it.
 *
 * <pre>{@code
 * old partition:  Held ----freeze----> Frozen ---release---> Gone
 *                  ^                      |
 *                  +-------unfreeze-------+
 *
 * new partition:       ----stage-----> Staged ---activate--> Held
 *                                         |
 *                                         +------unstage---> Gone
 * }</pre>
 *
 * <p>Snapshots contain these records directly, except that {@link Staged} is stored as {@link
 * Snapshots.Staged}.
 */
sealed interface MoveState {
  DatapathId dpid();

  /** Returns the newest move that this partition knows to have begun or ended. */
  long move();

  /** The switch belongs to this partition. If it has never been moved, the move is 0. */
  record Held(DatapathId dpid, long move) implements MoveState {}

  /**
   * The switch is about to leave, and its state no longer changes.
   *
   * @param generation the last generation ID that a role request may have carried before the freeze
   */
  record Frozen(DatapathId dpid, long move, long generation) implements MoveState {}

  /**
   * The switch's state is being copied to this partition.
   *
   * @param parts the parts of the newest attempt that have arrived. There is at least one.
   */
  record Staged(DatapathId dpid, long move, List<StageSwitch> parts) implements MoveState {
    long attempt() {
      return parts.get(0).attempt();
    }

    boolean isWhole() {
      return parts.get(parts.size() - 1).last();
    }

    Staged plus(StageSwitch part) {
      return new Staged(
          dpid, move, ImmutableList.<StageSwitch>builder().addAll(parts).add(part).build());
    }
  }

  /** The switch has left, or did not arrive. */
  record Gone(DatapathId dpid, long move) implements MoveState {}
}
