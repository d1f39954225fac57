package io.vantage.cluster.raft.atomix.storage;

import static com.google.common.base.Preconditions.checkArgument;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.utils.serializer.Namespace;
import java.time.Instant;
import java.util.ArrayList;

/** Encodes log entries, in the same form for the log's files and for appends. Thread-safe. */
public final class LogEntries extends Serializer<TimestampedEntry> {
  /** Everything that the engine stores: the entries, and its first list of members. */
  public static final Namespace STORED_TYPES =
      Namespace.builder()
          .register(new LogEntries(), InitializeEntry.class)
          .register(new LogEntries(), BatchEntry.class)
          .register(
              Configuration.class,
              ArrayList.class,
              DefaultRaftMember.class,
              MemberId.class,
              RaftMember.Type.class,
              Instant.class)
          .build("log");

  /** An entry with an encoded batch of updates. All other entries are empty. */
  public static final class BatchEntry extends TimestampedEntry {
    public final byte[] batch;

    public BatchEntry(long term, long timeMillis, byte[] batch) {
      super(term, timeMillis);
      this.batch = batch;
    }
  }

  private LogEntries() {}

  public static void writeEntry(Output out, TimestampedEntry entry) {
    out.writeVarLong(entry.term(), true);
    out.writeVarLong(entry.timestamp(), true);
    writeBytes(out, entry instanceof BatchEntry full ? full.batch : new byte[0]);
  }

  public static TimestampedEntry readEntry(Input in) {
    long term = in.readVarLong(true);
    long timeMillis = in.readVarLong(true);
    byte[] batch = readBytes(in);
    return batch.length == 0
        ? new InitializeEntry(term, timeMillis)
        : new BatchEntry(term, timeMillis, batch);
  }

  /** Writes bytes with their length. */
  public static void writeBytes(Output out, byte[] bytes) {
    out.writeVarInt(bytes.length, true);
    out.writeBytes(bytes);
  }

  /** Reads the result of {@link #writeBytes}, and allocates no more than the input holds. */
  public static byte[] readBytes(Input in) {
    int length = in.readVarInt(true);
    int remaining = in.limit() - in.position();
    checkArgument(
        length >= 0 && length <= remaining,
        "a length of %s is declared, but only %s bytes follow",
        length,
        remaining);
    return in.readBytes(length);
  }

  @Override
  public void write(Kryo kryo, Output out, TimestampedEntry entry) {
    writeEntry(out, entry);
  }

  @Override
  public TimestampedEntry read(Kryo kryo, Input in, Class<TimestampedEntry> type) {
    return readEntry(in);
  }
}
