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
 * <p>After each batch, it publishes an immutable image of its state, which {@link LocalView} reads.
 */
public final class NetworkStateMachine implements StateMachine {
  private static final byte[] DONE = new byte[0];

  private final PartitionId partition;
  private final ImagePublisher publisher;

  /** The events of the batch that is being applied. */
  private final List<NetworkEvent> events = new ArrayList<>();

  private PartitionState state;
  private volatile FeatureLevel level = FeatureLevel.FIRST;

  NetworkStateMachine(PartitionId partition, ImagePublisher publisher) {
    this.partition = partition;
    this.publisher = publisher;
    this.state = new PartitionState(partition, events::add);
    publisher.open(partition);
  }

  /** Returns the state after the last batch. Thread-safe. */
  PartitionImage image() {
    return publisher.latest().partitions.get(partition);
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
      result = state.apply(decode(update), term);
    } catch (IncompatibleUpdateException e) {
      // No release can read the command at this level, so every replica skips it.
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return result instanceof CommandResult.Done ? DONE : NetworkTypes.CODEC.encode(result);
  }

  @Override
  public void endBatch(long index) {
    List<NetworkEvent> all = List.copyOf(events);
    events.clear();
    publisher.publish(state.image(), index, all);
  }

  @Override
  public Image capture() {
    PartitionImage image = state.image();
    return out -> Snapshots.write(image, out);
  }

  /**
   * {@inheritDoc}
   *
   * @throws IncompatibleUpdateException if the snapshot cannot be read. The state is then
   *     unchanged.
   */
  @Override
  public void restore(long index, InputStream in) throws IOException {
    PartitionState restored = new PartitionState(partition, events::add);
    Snapshots.read(restored, in);
    state = restored;
    events.clear();
    publisher.publishRestored(state.image(), index);
  }
}
