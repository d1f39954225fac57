package io.vantage.cluster.raft.atomix;

import static io.vantage.cluster.PartitionAlarm.Kind.UPDATE_SKIPPED;

import com.google.common.collect.Comparators;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the engine to a {@link StateMachine}. It unpacks batches and skips duplicates. If the
 * state machine cannot continue, it stops, so that this replica's state does not diverge from the
 * others. All methods run on the apply thread unless noted.
 */
public class ReplicatedService {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedService.class);

  /**
   * The prefix of an update that raises the feature level. One byte with the new level follows it.
   */
  private static final byte[] RAISE_PREFIX = "\0level".getBytes(StandardCharsets.US_ASCII);

  final StateMachine machine;

  private final Consumer<Throwable> onStop;
  private final BatchHistory history = new BatchHistory();

  /** The index of the last entry that the state contains. Thread-safe. */
  volatile long stateIndex;

  /** The feature level of the state. Thread-safe. */
  public volatile FeatureLevel level = FeatureLevel.FIRST;

  /** The alarm for the last skipped update, or null if none was skipped. Thread-safe. */
  public volatile PartitionAlarm skipped;

  private long lastBatchIndex;
  private long timeMillis;

  /** The reason why this service stopped, or null if it is running. */
  volatile Throwable stopped;

  /**
   * Creates the service for an empty state machine.
   *
   * @param onStop called once, on the apply thread, with the reason why this service had to stop
   */
  public ReplicatedService(StateMachine machine, Consumer<Throwable> onStop) {
    this.machine = machine;

    this.onStop = onStop;
  }

  /** Returns the update that raises the feature level. */
  public static byte[] raise(FeatureLevel level) {
    return Bytes.concat(RAISE_PREFIX, new byte[] {(byte) level.number()});
  }

  private static boolean raisesLevel(byte[] update) {
    return update.length == RAISE_PREFIX.length + 1
        && Arrays.equals(update, 0, RAISE_PREFIX.length, RAISE_PREFIX, 0, RAISE_PREFIX.length);
  }

  /**
   * Validates an update. Returns why it must not enter the log, or empty if it is valid.
   * Thread-safe.
   */
  public Optional<String> validate(byte[] update) {
    try {
      if (raisesLevel(update)) {
        new FeatureLevel(update[RAISE_PREFIX.length]).requireSupported();
      } else {
        machine.check(update);
      }
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void enter(FeatureLevel newLevel) {
    machine.enter(newLevel);
    level = newLevel;
  }

  /** Returns the batch in an entry. Every replica skips an entry that is not readable. */
  Optional<Batch> read(long index, LogEntries.BatchEntry entry) {
    timeMillis = Math.max(timeMillis, entry.timestamp());
    try {
      return Optional.of(Batch.decode(entry.batch));
    } catch (IncompatibleUpdateException e) {
      skip(index, e);
      return Optional.empty();
    }
  }

  private void skip(long index, Throwable cause) {
    String message = "skipped an update in entry " + index + ": " + cause.getMessage();
    LOG.warn("{}", message, cause);
    skipped = new PartitionAlarm(UPDATE_SKIPPED, Instant.ofEpochMilli(timeMillis), message);
  }

  /** Applies a batch if it is that batch's turn. After an exception, the state is unusable. */
  public Batch.Response apply(long index, long term, Batch batch) {
    lastBatchIndex = index;
    return history.admit(
        batch,
        () -> {
          List<Batch.Response.Result> results = new ArrayList<>(batch.updates().size());
          for (byte[] update : batch.updates()) {
            results.add(applyOne(index, term, update));
          }
          machine.endBatch(index);
          return new Batch.Response.Applied(index, results);
        });
  }

  private Batch.Response.Result applyOne(long index, long term, byte[] update) {
    try {
      if (raisesLevel(update)) {
        enter(
            Comparators.max(
                level, new FeatureLevel(update[RAISE_PREFIX.length]).requireSupported()));
        return new Batch.Response.Result(true, new byte[0]);
      }
      return new Batch.Response.Result(true, machine.apply(index, term, timeMillis, update));
    } catch (IncompatibleUpdateException e) {
      throw e;
    } catch (RuntimeException | AssertionError e) {
      // Every replica throws the same exception, so report it to the proposer and continue.
      skip(index, e);
      return new Batch.Response.Result(false, e.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Resets this service before a snapshot is restored. */
  public void forget() {
    stopped = null;
    stateIndex = 0;
  }

  /** Stops this service. It then accepts no more batches or snapshots. */
  public void stop(Throwable cause) {
    if (stopped == null) {
      stopped = cause;
      onStop.accept(cause);
    }
  }

  /** Captures the state. The result encodes it as a snapshot, and may be called on any thread. */
  public Supplier<byte[]> capture() {
    FeatureLevel atLevel = level;
    byte[] header =
        Bytes.concat(
            Longs.toByteArray(lastBatchIndex), Longs.toByteArray(timeMillis), history.encode());
    StateMachine.Image image = machine.capture();
    return () ->
        SnapshotFormat.write(
            atLevel,
            out -> {
              out.write(header);
              image.writeTo(out);
            });
  }

  /** Replaces the state with a snapshot. After an exception, the state is unusable. */
  public void restore(byte[] snapshot) {
    SnapshotFormat.read(
        snapshot,
        (snapshotLevel, in) -> {
          enter(snapshotLevel);
          lastBatchIndex = in.readLong();
          timeMillis = in.readLong();
          history.restore(in);
          machine.restore(lastBatchIndex, in);
        });
  }
}
