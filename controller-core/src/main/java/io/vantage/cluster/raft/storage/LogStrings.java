package io.vantage.cluster.raft.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.utils.serializer.Namespace;

/**
 * A string serializer that does not modify the log while reading it. Kryo's own serializer
 * temporarily changes the last byte of a string in its input buffer, which here is the mapped log
 * file. Another reader of the same entry then sees a wrong checksum, and treats it as the end of
 * the log. Each read also makes the kernel write a page.
 */
public final class LogStrings extends Serializer<String> {
  /** Kryo's type ID for strings. */
  private static final int ID = 1;

  private static final int FLAG_BIT = 0x80;
  private static final int ASCII_MASK = 0x7f;

  /** The engine's entry types with this string serializer. The encoding is unchanged. */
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
   * Reads a string. A short ASCII string has no length, and a flag marks its last byte. Any other
   * string starts with its length, and the flag is set in the first byte.
   */
  @Override
  public String read(Kryo kryo, Input input, Class<String> type) {
    int start = input.position();
    int next = input.readByte();
    if ((next & FLAG_BIT) != 0) {
      input.setPosition(start);
      return input.readString();
    }
    StringBuilder text = new StringBuilder();
    while ((next & FLAG_BIT) == 0) {
      text.append((char) next);
      next = input.readByte();
    }
    return text.append((char) (next & ASCII_MASK)).toString();
  }
}
