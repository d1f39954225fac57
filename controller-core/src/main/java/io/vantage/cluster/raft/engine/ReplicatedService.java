package io.vantage.cluster.raft.engine;

import static io.vantage.cluster.PartitionAlarm.Kind.UPDATE_SKIPPED;

import com.google.common.collect.Comparators;
import com.google.common.primitives.Bytes;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.service.BackupInput;
import io.atomix.primitive.service.BackupOutput;
import io.atomix.primitive.service.Commit;
import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.ServiceContext;
import io.atomix.primitive.session.Session;
import io.atomix.primitive.session.SessionId;
import io.atomix.utils.serializer.Serializer;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.IncompatibleUpdateException;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.StateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the engine to a {@link StateMachine}. It unpacks batches and skips duplicates. If the
 * state machine cannot continue, it stops, so that this replica's state does not diverge from the
 * others. All methods run on the apply thread unless noted.
 *
 * <p>To detect duplicates, it remembers the last batch of each proposal queue and the response to
 * it. That is enough, because a queue has only one batch in flight at a time.
 */
public class ReplicatedService implements PrimitiveService {
  public static final OperationId BATCH = OperationId.command("batch");

  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedService.class);

  /**
   * The prefix of an update that raises the feature level. One byte with the new level follows it.
   */
  private static final byte[] RAISE_PREFIX = "\0level".getBytes(StandardCharsets.US_ASCII);

  /** The last batch of a queue and the response to it. */
  private record LastBatch(long incarnation, long sequence, byte[] response) {}

  final StateMachine machine;

  private final Consumer<Throwable> onStop;
  private final SortedMap<String, LastBatch> queues = new TreeMap<>();

  /** The index of the newest update or snapshot in the state. */
  volatile long stateIndex;

  /** The feature level of the state. Thread-safe. */
  public volatile FeatureLevel level = FeatureLevel.FIRST;

  /** The alarm for the last skipped update, or null if none was skipped. Thread-safe. */
  public volatile PartitionAlarm skipped;

  private long stateTerm;
  private long timeMillis;
  private long term;

  /** The reason why this service stopped, or null if it is running. */
  volatile Throwable stopped;

  /** Whether the next entry needs a snapshot that has not been restored. Thread-safe. */
  volatile boolean awaitsSnapshot;

  private Executor backups = Runnable::run;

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

  /** Sets the term of the entries that follow. */
  void enterTerm(long newTerm) {
    term = newTerm;
  }

  @Override
  public byte[] apply(Commit<byte[]> commit) {
    if (stopped != null) {
      throw new IllegalStateException("stopped", stopped);
    } else if (awaitsSnapshot) {
      throw new IllegalStateException("the snapshot before this entry was not restored");
    }
    timeMillis = Math.max(timeMillis, commit.wallClockTime().unixTimestamp());
    try {
      byte[] response = apply(commit.index(), read(commit));
      stateTerm = term;
      stateIndex = commit.index();
      return response;
    } catch (IncompatibleUpdateException | Error e) {
      stop(e);
      throw e;
    }
  }

  private Batch read(Commit<byte[]> commit) {
    try {
      return Batch.of(commit.operation(), commit.value());
    } catch (IncompatibleUpdateException e) {

      skip(commit.index(), e);
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private void skip(long index, Throwable cause) {
    String message = "skipped an update in entry " + index + ": " + cause.getMessage();
    LOG.warn("{}", message, cause);
    skipped = new PartitionAlarm(UPDATE_SKIPPED, Instant.ofEpochMilli(timeMillis), message);
  }

  private byte[] apply(long index, Batch batch) {
    LastBatch last = queues.get(batch.queue());
    if (last != null && batch.incarnation() < last.incarnation()) {
      return Batch.Response.encode(new Batch.Response.Stale(last.incarnation()));
    }
    if (last != null && batch.incarnation() == last.incarnation()) {
      if (batch.sequence() == last.sequence()) {
        return last.response();
      }
      if (batch.sequence() < last.sequence()) {
        return Batch.Response.encode(new Batch.Response.Outdated());
      }
    }
    List<Batch.Response.Result> results = new ArrayList<>(batch.updates().size());
    for (byte[] update : batch.updates()) {
      results.add(applyOne(index, update));
    }
    byte[] response = Batch.Response.encode(new Batch.Response.Applied(index, results));
    queues.put(batch.queue(), new LastBatch(batch.incarnation(), batch.sequence(), response));
    return response;
  }

  private Batch.Response.Result applyOne(long index, byte[] update) {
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
    stateTerm = 0;
  }

  /** Stops this service. It then accepts no more batches or snapshots. */
  public void stop(Throwable cause) {
    if (stopped == null) {
      stopped = cause;
      onStop.accept(cause);
    }
  }

  @Override
  public void backup(BackupOutput output) {
    if (stopped != null) {
      throw new IllegalStateException("stopped", stopped);
    }
    FeatureLevel atLevel = level;
    long[] position = {stateIndex, stateTerm, timeMillis};
    SortedMap<String, LastBatch> lastBatches = new TreeMap<>(queues);
    StateMachine.Image image = machine.capture();
    SnapshotFormat.Writer content =
        out -> {
          for (long number : position) {
            out.writeLong(number);
          }
          out.writeInt(lastBatches.size());
          for (var queue : lastBatches.entrySet()) {
            out.writeUTF(queue.getKey());
            out.writeLong(queue.getValue().incarnation());
            out.writeLong(queue.getValue().sequence());
            out.writeInt(queue.getValue().response().length);
            out.write(queue.getValue().response());
          }
          out.flush();
          image.writeTo(out);
        };
    backups.execute(() -> SnapshotFormat.write(output, atLevel, content));
  }

  /**
   * Runs a task whose last step is the engine's call of {@link #backup}. That call then only
   * captures the state, and does not write it.
   *
   * @return a task that writes the captured state, and may run on any thread
   */
  Runnable deferBackup(Runnable task) {
    List<Runnable> deferred = new ArrayList<>();
    backups = deferred::add;
    try {
      task.run();
    } finally {
      backups = Runnable::run;
    }
    return () -> deferred.forEach(Runnable::run);
  }

  @Override
  public void restore(BackupInput input) {
    if (stopped != null) {
      return;
    }
    try {
      SnapshotFormat.read(input, this::restore);
      awaitsSnapshot = false;
    } catch (RuntimeException | Error e) {
      stop(e);
      throw e;
    }
  }

  private void restore(FeatureLevel snapshotLevel, java.io.DataInputStream in) throws IOException {
    long index = in.readLong();
    long indexTerm = in.readLong();
    if (index > 0 && index == stateIndex && indexTerm == stateTerm) {
      // This is our own snapshot, and the state machine already has this state.
      return;
    }
    enter(snapshotLevel);
    timeMillis = in.readLong();
    queues.clear();
    int count = in.readInt();
    for (int i = 0; i < count; i++) {
      String queue = in.readUTF();
      long incarnation = in.readLong();
      long sequence = in.readLong();
      byte[] response = in.readNBytes(in.readInt());
      queues.put(queue, new LastBatch(incarnation, sequence, response));
    }
    machine.restore(index, in);
    stateTerm = indexTerm;
    stateIndex = index;
  }

  @Override
  public void init(ServiceContext context) {
    // Nothing in the engine's context is needed.
  }

  @Override
  public void tick(WallClockTimestamp timestamp) {
    // Updates carry their own time.
  }

  @Override
  public Serializer serializer() {
    return ServiceType.SERIALIZER;
  }

  @Override
  @SuppressWarnings("rawtypes") // declared so by the engine
  public void register(Session session) {
    // Queues are identified by name, not by session.
  }

  @Override
  public void expire(SessionId session) {
    // Queues are identified by name, not by session.
  }

  @Override
  public void close(SessionId session) {
    // Queues are identified by name, not by session.
  }
}
