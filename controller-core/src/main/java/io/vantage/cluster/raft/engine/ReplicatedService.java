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
import io.vantage.cluster.IncompatibleUpdateException;
import io.vantage.cluster.Level;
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
 * The layer between the engine and a {@link StateMachine}. It unpacks batches, skips those applied
 * before, and stops when the state machine cannot continue, so that this copy of the state does not
 * diverge from the others. All methods run on the apply thread unless noted.
 *
 * <p>For each queue, it remembers only the last batch and its response, because a queue has one
 * batch in flight at a time. The table therefore never has more than one row per queue of a
 * replica.
 */
public class ReplicatedService implements PrimitiveService {
  public static final OperationId BATCH = OperationId.command("batch");

  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedService.class);

  /** An update that raises the level is this, followed by the level in one byte. */
  private static final byte[] RAISE = "\0level".getBytes(StandardCharsets.US_ASCII);

  /** The last batch of a queue and the response to it. */
  private record LastBatch(long incarnation, long sequence, byte[] answer) {}

  final StateMachine machine;

  private final Consumer<Throwable> onStop;
  private final SortedMap<String, LastBatch> queues = new TreeMap<>();

  /** The index of the newest update or snapshot in the state. */
  volatile long stateIndex;

  /** The level of the state. Thread-safe. */
  public volatile Level level = Level.FIRST;

  /** The last update that was skipped; null if none was. Thread-safe. */
  public volatile PartitionAlarm skipped;

  private long stateTerm;
  private long timeMillis;
  private long term;

  /** Why this copy had to stop; null if it did not. */
  volatile Throwable stopped;

  private boolean restored;
  private Executor backups = Runnable::run;

  /**
   * @param onStop called once, on the apply thread, with the reason why this copy had to stop
   */
  public ReplicatedService(StateMachine machine, Consumer<Throwable> onStop) {
    this.machine = machine;

    this.onStop = onStop;
  }

  /** Returns the update that raises the level. */
  public static byte[] raise(Level level) {
    return Bytes.concat(RAISE, new byte[] {(byte) level.number()});
  }

  private static boolean isRaise(byte[] update) {
    return update.length == RAISE.length + 1
        && Arrays.equals(update, 0, RAISE.length, RAISE, 0, RAISE.length);
  }

  /** Returns why an update must not enter the log, if that is so. Thread-safe. */
  public Optional<String> objection(byte[] update) {
    try {
      if (isRaise(update)) {
        new Level(update[RAISE.length]).requireSupported();
      } else {
        machine.check(update);
      }
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void enter(Level newLevel) {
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
    }
    timeMillis = Math.max(timeMillis, commit.wallClockTime().unixTimestamp());
    try {
      byte[] answer = apply(commit.index(), read(commit));
      stateTerm = term;
      stateIndex = commit.index();
      return answer;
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
    String what = "skipped an update in entry " + index + ": " + cause.getMessage();
    LOG.warn("{}", what, cause);
    skipped = new PartitionAlarm(UPDATE_SKIPPED, Instant.ofEpochMilli(timeMillis), what);
  }

  private byte[] apply(long index, Batch batch) {
    LastBatch row = queues.get(batch.queue());
    if (row != null && batch.incarnation() < row.incarnation()) {
      return Batch.Answer.encode(new Batch.Answer.Stale(row.incarnation()));
    }
    if (row != null && batch.incarnation() == row.incarnation()) {
      if (batch.sequence() == row.sequence()) {
        return row.answer();
      }
      if (batch.sequence() < row.sequence()) {
        return Batch.Answer.encode(new Batch.Answer.Outdated());
      }
    }
    List<Batch.Answer.Result> results = new ArrayList<>(batch.updates().size());
    for (byte[] update : batch.updates()) {
      results.add(applyOne(index, update));
    }
    byte[] answer = Batch.Answer.encode(new Batch.Answer.Applied(index, results));
    queues.put(batch.queue(), new LastBatch(batch.incarnation(), batch.sequence(), answer));
    return answer;
  }

  private Batch.Answer.Result applyOne(long index, byte[] update) {
    try {
      if (isRaise(update)) {
        enter(Comparators.max(level, new Level(update[RAISE.length]).requireSupported()));
        return new Batch.Answer.Result(true, new byte[0]);
      }
      return new Batch.Answer.Result(true, machine.apply(index, term, timeMillis, update));
    } catch (IncompatibleUpdateException e) {
      throw e;
    } catch (RuntimeException | AssertionError e) {
      // Every replica throws the same exception: tell the proposer, but do not stop.
      skip(index, e);
      return new Batch.Answer.Result(false, e.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Returns whether a snapshot was handed to this copy since the last call. */
  boolean takeRestored() {
    boolean was = restored;
    restored = false;
    return was;
  }

  /** Resets this copy before a snapshot is restored. */
  public void forget() {
    stopped = null;
    stateIndex = 0;
    stateTerm = 0;
  }

  /** Stops this copy; it accepts no more batches or snapshots. */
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
    Level atLevel = level;
    long[] position = {stateIndex, stateTerm, timeMillis};
    SortedMap<String, LastBatch> rows = new TreeMap<>(queues);
    StateMachine.Image image = machine.capture();
    SnapshotFormat.Writer content =
        out -> {
          for (long number : position) {
            out.writeLong(number);
          }
          out.writeInt(rows.size());
          for (var queue : rows.entrySet()) {
            out.writeUTF(queue.getKey());
            out.writeLong(queue.getValue().incarnation());
            out.writeLong(queue.getValue().sequence());
            out.writeInt(queue.getValue().answer().length);
            out.write(queue.getValue().answer());
          }
          out.flush();
          image.writeTo(out);
        };
    backups.execute(() -> SnapshotFormat.write(output, atLevel, content));
  }

  /**
   * Runs a task in which the engine calls {@link #backup} last, which then only captures the state.
   *
   * @return writes that state, on any thread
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
    restored = true;
    if (stopped != null) {
      return;
    }
    try {
      SnapshotFormat.read(input, this::restore);
    } catch (RuntimeException | Error e) {
      stop(e);
      throw e;
    }
  }

  private void restore(Level snapshotLevel, java.io.DataInputStream in) throws IOException {
    long index = in.readLong();
    long indexTerm = in.readLong();
    if (index > 0 && index == stateIndex && indexTerm == stateTerm) {
      // This is our own snapshot, and the state is already here.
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
      byte[] answer = in.readNBytes(in.readInt());
      queues.put(queue, new LastBatch(incarnation, sequence, answer));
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
