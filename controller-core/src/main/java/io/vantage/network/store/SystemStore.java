package io.vantage.network.store;

import static io.vantage.network.CommandRejectedException.rejectUnless;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.network.AppTables;
import io.vantage.network.DrainState;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.StaleVersionException;
import io.vantage.network.SwitchMove;
import io.vantage.network.SwitchMove.Phase;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/**
 * Applies commands to the global state: the partition of each switch, the moves in progress, the
 * drained replicas and the configuration.
 */
final class SystemStore {
  private final Consumer<NetworkEvent> events;
  private TreePMap<DatapathId, PartitionId> assignments = TreePMap.empty();
  private TreePMap<String, String> configuration = TreePMap.empty();
  private TreePMap<DatapathId, SwitchMove> moves = TreePMap.empty();
  private DrainState drainState = DrainState.NONE;
  private long newestMove;

  SystemStore(Consumer<NetworkEvent> events) {
    this.events = events;
  }

  /**
   * The global state at one moment.
   *
   * @param newestMove the ID of the newest move
   */
  record Tables(
      SortedMap<DatapathId, PartitionId> assignments,
      SortedMap<String, String> configuration,
      SortedMap<DatapathId, SwitchMove> moves,
      DrainState drainState,
      long newestMove) {}

  Tables tables() {
    return new Tables(assignments, configuration, moves, drainState, newestMove);
  }

  void setDrainState(DrainState state) {
    drainState = state;
  }

  void changeDrainState(UnaryOperator<DrainState> change) {
    drainState = change.apply(drainState);
    events.accept(new NetworkEvent.DrainChanged());
  }

  void assign(DatapathId dpid, PartitionId partition) {
    rejectUnless(!partition.isSystem(), "switch %s cannot belong to partition %s", dpid, partition);
    if (!assignments.containsKey(dpid)) {
      assignTo(dpid, partition);
    }
  }

  private void assignTo(DatapathId dpid, PartitionId partition) {
    assignments = assignments.plus(dpid, partition);
    events.accept(new NetworkEvent.SwitchAssigned(dpid, partition));
  }

  void begin(DatapathId dpid, PartitionId to) {
    PartitionId from = assignments.get(dpid);
    SwitchMove known = moves.get(dpid);
    if (known != null) {
      boolean isRepeated = known.to().equals(to) && known.phase() != Phase.ABORTED;
      rejectUnless(isRepeated, "switch %s is being moved to partition %s", dpid, known.to());
      return;
    }
    rejectUnless(from != null, "switch %s has no partition yet", dpid);
    rejectUnless(!to.isSystem(), "switch %s cannot belong to partition %s", dpid, to);
    if (!to.equals(from)) {
      newestMove++;
      put(new SwitchMove(dpid, newestMove, from, to, Phase.PREPARING, ""));
    }
  }

  /** Returns a switch's move in progress, and rejects the command if the move has another ID. */
  private SwitchMove ongoing(DatapathId dpid, long id) {
    SwitchMove move = moves.get(dpid);
    boolean ongoing = move != null && move.id() == id;
    rejectUnless(ongoing, "move %s of switch %s is not in progress", id, dpid);
    return move;
  }

  void decide(NetworkCommand.DecideMove decide) {
    SwitchMove move = ongoing(decide.dpid(), decide.moveId());
    Phase decision = decide.commit() ? Phase.COMMITTED : Phase.ABORTED;
    if (move.phase() == Phase.PREPARING) {
      if (decide.commit()) {
        assignTo(move.dpid(), move.to());
      }
      put(move.decided(decision, decide.reason()));
    } else {
      boolean isRepeated = move.phase() == decision;
      rejectUnless(isRepeated, "the move of switch %s is %s already", move.dpid(), move.phase());
    }
  }

  void end(NetworkCommand.EndMove end) {
    SwitchMove move = ongoing(end.dpid(), end.moveId());
    rejectUnless(move.phase() != Phase.PREPARING, "move %s is not decided yet", move.id());
    moves = moves.minus(end.dpid());
    events.accept(new NetworkEvent.MoveEnded(move, end.pauseNanos()));
  }

  private void put(SwitchMove move) {
    moves = moves.plus(move.dpid(), move);
    events.accept(new NetworkEvent.MoveChanged(move));
  }

  void initialize(String key, String value) {
    if (!configuration.containsKey(key)) {
      configure(key, Optional.of(value));
    }
  }

  /** Sets a configuration value, or removes the key if the value is empty. */
  void configure(String key, Optional<String> value) {
    if (!value.equals(Optional.ofNullable(configuration.get(key)))) {
      configuration =
          value.isPresent() ? configuration.plus(key, value.get()) : configuration.minus(key);
      events.accept(new NetworkEvent.ConfigurationChanged(key, value));
    }
  }

  void replace(NetworkCommand.ReplaceConfiguration replace) {
    String key = replace.key();
    if (!replace.expected().equals(configuration.get(key))) {
      throw new StaleVersionException(
          configuration.containsKey(key)
              ? "the value of " + key + " has changed"
              : key + " has no value any more");
    }
    configure(key, replace.value());
  }

  void claim(NetworkCommand.ClaimTable claim) {
    if (!AppTables.admits(configuration, claim)) {
      throw new StaleVersionException("the flow tables of the apps have changed");
    }
    configure(AppTables.KEY_PREFIX + claim.table(), Optional.of(claim.claim()));
  }

  /** Restores the values of a snapshot, without events. */
  void restore(
      Map<DatapathId, PartitionId> assigned,
      Map<String, String> configured,
      Map<DatapathId, SwitchMove> ongoing) {
    assignments = TreePMap.from(assigned);
    configuration = TreePMap.from(configured);
    moves = TreePMap.from(ongoing);
  }

  void restore(long newest) {
    newestMove = newest;
  }
}
