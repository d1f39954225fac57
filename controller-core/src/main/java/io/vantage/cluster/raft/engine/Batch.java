package io.vantage.cluster.raft.engine;

import io.atomix.primitive.operation.OperationId;
import io.vantage.cluster.IncompatibleUpdateException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The updates in one log entry. Batches are numbered, so that the state machine can recognize a
 * duplicate.
 *
 * @param queue replica and queue that propose the batch, such as {@code r1/0}
 * @param incarnation increases each time that the replica starts
 * @param sequence increases with each batch within an incarnation
 */
public record Batch(String queue, long incarnation, long sequence, List<byte[]> updates) {
  private static final byte VERSION = 1;

  /** The overhead of each update in a batch, in bytes. */
  public static final int UPDATE_OVERHEAD = Integer.BYTES;

  public byte[] encode() {
    byte[] name = queue.getBytes(StandardCharsets.UTF_8);
    int size = 1 + Short.BYTES + name.length + 2 * Long.BYTES + Integer.BYTES;
    for (byte[] update : updates) {
      size += UPDATE_OVERHEAD + update.length;
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    out.put(VERSION).putShort((short) name.length).put(name);
    out.putLong(incarnation).putLong(sequence).putInt(updates.size());
    for (byte[] update : updates) {
      out.putInt(update.length).put(update);
    }
    return out.array();
  }

  /**
   * Returns the batch in a command of the engine.
   *
   * @throws IncompatibleUpdateException if the command is not a batch
   */
  static Batch of(OperationId operation, byte[] value) {
    if (operation == null
        || value == null
        || !ReplicatedService.BATCH.id().equals(operation.id())) {
      throw new IncompatibleUpdateException("operation " + operation + " is not a batch");
    }
    return decode(value);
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
      int count = in.getInt();
      List<byte[]> updates = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        updates.add(readBytes(in, in.getInt()));
      }
      return new Batch(
          new String(name, StandardCharsets.UTF_8), incarnation, sequence, List.copyOf(updates));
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
    byte OUTDATED = 2;

    /**
     * The batch was applied, now or when it first arrived.
     *
     * @param results one per update, in order
     */
    record Applied(long index, List<Result> results) implements Response {}

    /** Nothing was applied, because a newer incarnation of this queue has already sent a batch. */
    record Stale(long incarnation) implements Response {}

    /** Nothing was applied, because a later batch of this queue was applied first. */
    record Outdated() implements Response {}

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
        return new byte[] {OUTDATED};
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
      if (kind == OUTDATED) {
        return new Outdated();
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
