package io.vantage.cluster.raft.atomix.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * One file of a log, as it was found at the start. The engine calls it a segment.
 *
 * <p>We add a <em>flush mark</em> to the engine's header: the index of the last entry that is known
 * to have been flushed. A broken entry up to the mark is damage. A broken entry after the mark may
 * be a write that a power failure has torn, and that nobody has acknowledged. Sizes are in bytes:
 *
 * <pre>{@code
 * header   version 4 | ID 8 | first index 8 | size 4 | ... | flush mark 8 | CRC-32 4 | log ID 8
 * entries  length 4 | CRC-32 4 | content
 * }</pre>
 */
final class LogFile {
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 64;
  private static final int FIRST_INDEX_OFFSET = 12;
  private static final int SIZE_OFFSET = 20;
  private static final int MARK_OFFSET = 40;
  private static final int CHECKSUM_OFFSET = MARK_OFFSET + Long.BYTES;
  private static final int LOG_ID_OFFSET = CHECKSUM_OFFSET + Integer.BYTES;

  final Path path;
  private final ByteBuffer content;

  /** The number of intact entries before the first broken one, and the offset of their end. */
  private int entries;

  private int end = HEADER_BYTES;

  LogFile(Path path) throws IOException {
    this.path = path;
    byte[] bytes = Files.readAllBytes(path);
    content = ByteBuffer.wrap(Arrays.copyOf(bytes, Math.max(bytes.length, HEADER_BYTES)));
    while (isEntryAt(end)) {
      end += 2 * Integer.BYTES + content.getInt(end);
      entries++;
    }
  }

  private boolean isEntryAt(int offset) {
    int begin = offset + 2 * Integer.BYTES;
    int length = begin < content.capacity() ? content.getInt(offset) : 0;
    return length > 0
        && length <= content.capacity() - begin
        && checksum(content.slice(begin, length)) == content.getInt(offset + Integer.BYTES);
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32 checksum = new CRC32();
    checksum.update(bytes);
    return (int) checksum.getValue();
  }

  /**
   * Sets the flush mark and the {@linkplain LogExtent#logId log's ID} in a file's mapped memory.
   */
  static void mark(ByteBuffer file, long logId, long flushedIndex) {
    file.putLong(LOG_ID_OFFSET, logId);
    file.putLong(MARK_OFFSET, flushedIndex);
    file.putInt(CHECKSUM_OFFSET, checksum(file.slice(0, CHECKSUM_OFFSET)));
  }

  /** A new file gets its mark with its first flush. The files of early builds have none. */
  static boolean hasMark(ByteBuffer file) {
    return file.getLong(MARK_OFFSET) != 0 || file.getInt(CHECKSUM_OFFSET) != 0;
  }

  long logId() {
    return content.getLong(LOG_ID_OFFSET);
  }

  long firstIndex() {
    return content.getLong(FIRST_INDEX_OFFSET);
  }

  long lastIndex() {
    return firstIndex() + entries - 1;
  }

  boolean isEmpty() {
    return entries == 0;
  }

  /** Returns whether the header is broken, or an entry that was flushed. */
  boolean isDamaged() {
    if (!hasMark(content)) {
      return !isEmpty() && content.getInt(0) != VERSION;
    }
    return content.getInt(CHECKSUM_OFFSET) != checksum(content.slice(0, CHECKSUM_OFFSET))
        || lastIndex() < content.getLong(MARK_OFFSET);
  }

  /**
   * Writes the file again, with zeros after its last entry. The engine would read the remains of a
   * torn entry as the length of the next one. After a failed flush, the content may also exist only
   * in the page cache.
   */
  void rewrite() throws IOException {
    int size = Math.max(content.capacity(), content.getInt(SIZE_OFFSET));
    DurableFiles.write(ByteBuffer.allocate(size).put(0, content, 0, end), path);
  }
}
