package io.vantage.network.store;

import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.FeatureLevelTooLowException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of one partition. It applies {@link NetworkCommand}s that are encoded by {@link
 * NetworkTypes#CODEC}, and returns an encoded {@link CommandResult}. An empty result stands for
 * {@link CommandResult.Done}.
 *
 * <p>The methods of {@link StateMachine} run on the partition's apply thread. {@link LocalView}
 * reads from any thread.
 */
public final class NetworkStateMachine implements StateMachine {
  private static final byte[] DONE = new byte[0];

  final PartitionId partition;
  private final Listeners listeners;

  /** Tells readers which partition's copy of a switch to use while the switch moves. */
  private final SwitchCopies copies;

  /** Events of the command being applied, published once all of its changes are in place. */
  private final List<NetworkEvent> pendingEvents = new ArrayList<>();

  private volatile PartitionState state;
  private volatile FeatureLevel level = FeatureLevel.FIRST;

  NetworkStateMachine(PartitionId partition, Listeners listeners, SwitchCopies copies) {
    this.partition = partition;
    this.listeners = listeners;
    this.copies = copies;
    this.state = new PartitionState(partition, copies, pendingEvents::add);
  }

  PartitionState state() {
    return state;
  }

  static CommandResult decodeResult(byte[] result) {
    return result.length == 0
        ? new CommandResult.Done()
        : NetworkTypes.CODEC.decode(result, CommandResult.class);
  }

  @Override
  public void enter(FeatureLevel newLevel) {
    level = newLevel;
  }

  @Override
  public void check(byte[] update) {
    decode(update);
  }

  private NetworkCommand decode(byte[] update) {
    NetworkCommand command = NetworkTypes.CODEC.decode(update, NetworkCommand.class);
    if (level.isBelow(command.since())) {
      throw new FeatureLevelTooLowException(
          command.getClass().getSimpleName(), command.since(), level);
    }
    return command;
  }

  @Override
  public byte[] apply(long index, long term, long timeMillis, byte[] update) {
    CommandResult result;
    try {
      result = apply(decode(update), term);
    } catch (IncompatibleUpdateException e) {
      // No release can read the command at this level, so every replica skips it.
      throw new IllegalArgumentException(e.getMessage(), e);
    } finally {
      listeners.publish(partition, index, List.copyOf(pendingEvents));
      pendingEvents.clear();
    }
    return result instanceof CommandResult.Done ? DONE : NetworkTypes.CODEC.encode(result);
  }

  private synchronized CommandResult apply(NetworkCommand command, long term) {
    return state.apply(command, term);
  }

  /**
   * Returns an atomic copy of the desired state. It may be called on any thread, and delays the
   * next command.
   */
  synchronized PartitionCopy copy() {
    return PartitionCopy.of(state);
  }

  @Override
  public Image capture() {
    return Snapshots.capture(state);
  }

  /**
   * {@inheritDoc}
   *
   * @throws IncompatibleUpdateException if the snapshot cannot be read. The state is then
   *     unchanged.
   */
  @Override
  public void restore(long index, InputStream in) throws IOException {
    PartitionState restored = new PartitionState(partition, copies, pendingEvents::add);
    Snapshots.read(restored, in);
    PartitionState old = state;
    restored.moves.bySwitch.forEach((dpid, moveState) -> {
      if (moveState instanceof MoveState.Gone && old.topology.hasStateOf(dpid)) {
        copies.keepReleasedCopy(dpid, partition, old);
      }
    });
    state = restored;
    restored
        .moves
        .bySwitch
        .values()
        .forEach(restoredMove -> copies.onMoveStateChanged(partition, restoredMove));
    copies.changedAll();
    listeners.publish(partition, index, List.of(new NetworkEvent.PartitionRestored(partition)));
  }
}
