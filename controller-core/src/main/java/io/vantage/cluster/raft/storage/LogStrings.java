package io.vantage.cluster.raft.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.utils.serializer.Namespace;

/**
 * A string serializer that does not modify the log while reading it. Kryo's own marks the end of a
 * string in the buffer it reads, which is the log file. Another reader of the same entry then sees
 * a wrong checksum and takes it for the end of the log, and every entry read makes the kernel write
 * a page.
 */
public final class LogStrings extends Serializer<String> {
  /** Kryo's type ID for strings. */
  private static final int ID = 1;

  private static final int LAST = 0x80;
  private static final int ASCII = 0x7f;

  /** The engine's own entry types with this string serializer; the encoding is the same. */
  public static final Namespace ENTRIES =
      Namespace.builder()
          .register(RaftNamespaces.RAFT_STORAGE)
          .nextId(ID)
          .register(new LogStrings(), String.class)
          .build("log");

  private LogStrings() {
    super(true, true);
  }

  @Override
  public void write(Kryo kryo, Output output, String text) {
    output.writeString(text);
  }

  /**
   * Reads a string. Short ASCII strings have a flag in their last byte instead of a length; all
   * others have the flag in the first byte of their length.
   */
  @Override
  public String read(Kryo kryo, Input input, Class<String> type) {
    int start = input.position();
    int next = input.readByte();
    if ((next & LAST) != 0) {
      input.setPosition(start);
      return input.readString();
    }
    StringBuilder text = new StringBuilder();
    while ((next & LAST) == 0) {
      text.append((char) next);
      next = input.readByte();
    }
    return text.append((char) (next & ASCII)).toString();
  }
}
