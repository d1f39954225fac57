package io.vantage.cluster.raft.atomix.storage;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;

/** Writes files so that they survive a power failure, and so that damage to them is noticed. */
public final class DurableFiles {
  private DurableFiles() {}

  /** Writes the start of a file and forces it to disk. */
  public static void write(ByteBuffer content, Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (content.hasRemaining()) {
        channel.write(content);
      }
      channel.force(true);
    }
  }

  /** Replaces a file atomically and durably. A crash leaves either the old file or the new one. */
  public static void replace(ByteBuffer content, Path file) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(draft);
    write(content, draft);
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    flushDirectory(file.getParent());
  }

  /** Makes the renames and deletions in a directory durable. Flushing a file does not do that. */
  static void flushDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Adds {@code .damaged} to the name of a file, so that it is kept but no longer used. */
  static void setAside(Path file) throws IOException {
    Files.move(
        file,
        file.resolveSibling(file.getFileName() + ".damaged"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Returns the content with a checksum in front of it. */
  public static ByteBuffer withChecksum(byte[] content) {
    return ByteBuffer.allocate(Integer.BYTES + content.length)
        .putInt(checksum(content))
        .put(content)
        .flip();
  }

  /** Returns the content of a result of {@link #withChecksum}, or empty if it is damaged. */
  public static Optional<byte[]> verified(byte[] all) {
    byte[] content = Arrays.copyOfRange(all, Math.min(all.length, Integer.BYTES), all.length);
    return content.length > 0 && ByteBuffer.wrap(all).getInt() == checksum(content)
        ? Optional.of(content)
        : Optional.empty();
  }

  private static int checksum(byte[] content) {
    return Hashing.crc32().hashBytes(content).asInt();
  }
}
