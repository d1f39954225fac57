package io.vantage.cluster.raft.atomix;

import io.vantage.cluster.codec.IncompatibleUpdateException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The updates in one log entry. A replica numbers its batches and links each to the one before it,
 * so that they are applied once and in order, however they are lost or repeated (see {@link
 * BatchHistory}).
 *
 * @param proposer the name of the replica
 * @param incarnation increases each time that the replica starts
 * @param sequence increases with each batch within an incarnation
 * @param previous the sequence number of the batch that must be applied first, or {@link #NONE}
 * @param oldestInFlight the lowest sequence number that the proposer may still resend
 */
public record Batch(
    String proposer,
    long incarnation,
    long sequence,
    long previous,
    long oldestInFlight,
    List<byte[]> updates) {
  public static final long NONE = 0;

  private static final byte VERSION = 2;

  /** The overhead of each update in a batch, in bytes. */
  public static final int UPDATE_OVERHEAD = Integer.BYTES;

  public byte[] encode() {
    byte[] name = proposer.getBytes(StandardCharsets.UTF_8);
    int size = 1 + Short.BYTES + name.length + 4 * Long.BYTES + Integer.BYTES;
    for (byte[] update : updates) {
      size += UPDATE_OVERHEAD + update.length;
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    out.put(VERSION).putShort((short) name.length).put(name);
    out.putLong(incarnation).putLong(sequence).putLong(previous).putLong(oldestInFlight);
    out.putInt(updates.size());
    for (byte[] update : updates) {
      out.putInt(update.length).put(update);
    }
    return out.array();
  }

  /** Returns a batch that changes nothing, and starts a {@link StateComparison}. */
  static Batch marker(long requestId) {
    return new Batch("", 0, requestId, NONE, 0, List.of());
  }

  boolean isMarker() {
    return proposer.isEmpty();
  }

  Batch withUpdates(List<byte[]> others) {
    return new Batch(proposer, incarnation, sequence, previous, oldestInFlight, others);
  }

  public static Batch decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      byte version = in.get();
      if (version != VERSION) {
        throw new IncompatibleUpdateException(
            "batch of version " + version + ", this replica knows " + VERSION);
      }
      byte[] name = readBytes(in, in.getShort());
      long incarnation = in.getLong();
      long sequence = in.getLong();
      long previous = in.getLong();
      long oldestInFlight = in.getLong();
      int count = in.getInt();
      List<byte[]> updates = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        updates.add(readBytes(in, in.getInt()));
      }
      return new Batch(
          new String(name, StandardCharsets.UTF_8),
          incarnation,
          sequence,
          previous,
          oldestInFlight,
          List.copyOf(updates));
    } catch (BufferUnderflowException e) {
      throw new IncompatibleUpdateException("truncated batch of " + bytes.length + " bytes", e);
    }
  }

  static byte[] readBytes(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** The state machine's response to a batch. */
  public sealed interface Response {
    byte APPLIED = 0;
    byte STALE = 1;
    byte RETRY = 2;

    /**
     * The batch was applied, now or when it first arrived.
     *
     * @param results one per update, in order
     */
    record Applied(long index, List<Result> results) implements Response {}

    /**
     * The batch will never be applied, because a later batch of this replica was applied first.
     * That batch had this incarnation.
     */
    record Stale(long incarnation) implements Response {}

    /**
     * The batch must be sent again, because the receiver does not lead any more, or the previous
     * batch is missing.
     */
    record Retry() implements Response {}

    /**
     * The result of one update.
     *
     * @param ok false if the state machine threw an exception. In that case, {@code bytes} is its
     *     message
     */
    record Result(boolean ok, byte[] bytes) {}

    static byte[] encode(Response response) {
      if (response instanceof Stale stale) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(STALE).putLong(stale.incarnation()).array();
      }
      if (!(response instanceof Applied applied)) {
        return new byte[] {RETRY};
      }
      int size = 1 + Long.BYTES + Integer.BYTES;
      for (Result result : applied.results()) {
        size += 1 + Integer.BYTES + result.bytes().length;
      }
      ByteBuffer out = ByteBuffer.allocate(size);
      out.put(APPLIED).putLong(applied.index()).putInt(applied.results().size());
      for (Result result : applied.results()) {
        out.put((byte) (result.ok() ? 1 : 0)).putInt(result.bytes().length).put(result.bytes());
      }
      return out.array();
    }

    static Response decode(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      byte kind = in.get();
      if (kind == STALE) {
        return new Stale(in.getLong());
      }
      if (kind == RETRY) {
        return new Retry();
      }
      long index = in.getLong();
      int count = in.getInt();
      List<Result> results = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        results.add(new Result(in.get() == 1, readBytes(in, in.getInt())));
      }
      return new Applied(index, results);
    }
  }
}
