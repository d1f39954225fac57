package io.vantage.devtools.faults;

import io.vantage.cluster.Committed;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * The order in which the replicas of one partition apply updates. It checks each replica's state
 * machine against that order, and the order against what the clients have seen.
 *
 * <p>The state machine answers each update with its position in the order. So the history of the
 * clients is linearizable exactly if each update has one position, and if an update that is sent
 * after the acknowledgement of another has a later position. No search is needed.
 */
final class Ledger {
  /**
   * An update that a client has sent.
   *
   * @param caller the thread that has sent it
   * @param acknowledgedBefore the highest position that any client had been told by then
   */
  private record Sent(String caller, long nanos, int acknowledgedBefore) {}

  /** An update in the order, with the hash of the state after it. */
  private record Applied(int id, long index, long stateHash) {}

  private final PartitionId partition;
  private final World world;
  private final long maxLatenessNanos;
  private final int paddingBytes;

  /** The updates by their IDs. */
  private final List<Sent> sent = new ArrayList<>();

  /** The updates by their positions. Position 0 stands for the empty state. */
  private final List<Applied> order = new ArrayList<>(List.of(new Applied(-1, 0, 0)));

  private final Map<String, Integer> lastIdByCaller = new HashMap<>();
  private long newestSentNanos;
  private int acknowledged;

  /**
   * Creates an empty order.
   *
   * @param maxLateness the longest time by which an update may be applied after newer ones
   * @param paddingBytes the size of a snapshot
   */
  Ledger(PartitionId partition, World world, Duration maxLateness, int paddingBytes) {
    this.partition = partition;
    this.world = world;
    this.maxLatenessNanos = maxLateness.toNanos();
    this.paddingBytes = paddingBytes;
  }

  private void require(boolean holds, String what, Object... arguments) {
    if (!holds) {
      world.history.violation(partition + ": " + what.formatted(arguments));
    }
  }

  /** Returns the highest position that a client has been told. */
  int acknowledged() {
    return acknowledged;
  }

  /** Returns a new update of at least four bytes, which the caller is about to propose. */
  byte[] newUpdate(String caller, int bytes) {
    sent.add(new Sent(caller, world.simulation.now(), acknowledged));
    return ByteBuffer.allocate(bytes).putInt(sent.size() - 1).array();
  }

  /** Checks the acknowledgement of an update, and returns the update's position. */
  int onAcknowledged(byte[] update, Committed receipt) {
    int id = ByteBuffer.wrap(update).getInt();
    int position = ByteBuffer.wrap(receipt.result()).getInt();
    Applied there = order.get(Math.min(position, order.size() - 1));
    require(
        there.id == id && there.index == receipt.index(),
        "update %d was acknowledged with index %d and position %d, where %s is",
        id,
        receipt.index(),
        position,
        there);
    acknowledged = Math.max(acknowledged, position);
    return position;
  }

  /** Checks an update that the first replica has applied. */
  private void append(Applied applied) {
    Sent update = sent.get(applied.id);
    require(
        order.size() > update.acknowledgedBefore,
        "update %d is ordered before one that was acknowledged before it was sent",
        applied.id);
    Integer last = lastIdByCaller.put(update.caller, applied.id);
    require(
        last == null || last < applied.id,
        "update %d of caller %s is applied after its update %d",
        applied.id,
        update.caller,
        last);
    newestSentNanos = Math.max(newestSentNanos, update.nanos);
    long lateness = newestSentNanos - update.nanos;
    require(
        lateness <= maxLatenessNanos,
        "update %d is applied after one that was sent %d ms later",
        applied.id,
        lateness / 1_000_000);
    order.add(applied);
  }

  /** The state machine of one process. Its state is the number and the hash of its updates. */
  final class Copy implements StateMachine {
    private final ReplicaId replica;
    private int position;
    private long hash;

    Copy(ReplicaId replica) {
      this.replica = replica;
    }

    int position() {
      return position;
    }

    @Override
    public byte[] apply(long index, long term, long timeMillis, byte[] update) {
      position++;
      hash = 31 * hash + Objects.hash(index, term, timeMillis, Arrays.hashCode(update));
      Applied applied = new Applied(ByteBuffer.wrap(update).getInt(), index, hash);
      if (position == order.size()) {
        append(applied);
      }
      Applied first = order.get(Math.min(position, order.size() - 1));
      require(
          first.equals(applied),
          "%s has applied %s at position %d, but another replica %s",
          replica,
          applied,
          position,
          first);
      return ByteBuffer.allocate(Integer.BYTES).putInt(position).array();
    }

    @Override
    public Image capture() {
      int atPosition = position;
      long withHash = hash;
      return out -> {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(atPosition);
        data.writeLong(withHash);
        data.write(padding(withHash));
        data.flush();
      };
    }

    @Override
    public void restore(long index, InputStream in) throws IOException {
      DataInputStream data = new DataInputStream(in);
      int before = position;
      position = data.readInt();
      hash = data.readLong();
      Applied expected = order.get(Math.min(position, order.size() - 1));
      require(
          expected.stateHash == hash && Arrays.equals(data.readNBytes(paddingBytes), padding(hash)),
          "%s has restored a state that no replica had at position %d",
          replica,
          position);
      require(
          position >= before, "%s has gone back from position %d to %d", replica, before, position);
    }

    /** Returns bytes that depend on the state, so that a mix of two snapshots is noticed. */
    private byte[] padding(long stateHash) {
      byte[] bytes = new byte[paddingBytes];
      new SplittableRandom(stateHash).nextBytes(bytes);
      return bytes;
    }
  }
}
