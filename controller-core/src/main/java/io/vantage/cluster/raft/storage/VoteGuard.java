package io.vantage.cluster.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32;

/**
 * A replica's single vote per term, on disk before it counts (Raft, section 5.2). The engine's own
 * record forgets votes, which allows two leaders in one term.
 *
 * <p>Two slots with checksums are written in turn, so that a torn write leaves the previous vote
 * intact. Thread-safe.
 */
public final class VoteGuard implements AutoCloseable {
  private static final int SLOT = 512;
  private static final int NAME_LIMIT = 64;

  private final FileChannel file;
  private final DiskGuard disk;
  private long term;
  private String candidate = "";
  private boolean remembers;
  private int nextSlot;

  public VoteGuard(Path directory, DiskGuard disk) {
    this.disk = disk;
    try {
      Files.createDirectories(directory);
      file =
          FileChannel.open(
              directory.resolve("vote"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      disk.hold(directory.resolve("vote"));
      load(0);
      load(1);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the last vote in " + directory, e);
    }
    if (remembers) {
      // If the last process ended before or because of its flush, the vote may be in memory only.
      store(term, candidate);
    }
  }

  private void load(int slot) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SLOT);
    if (file.read(bytes, (long) slot * SLOT) < SLOT) {
      return;
    }
    bytes.flip();
    long readTerm = bytes.getLong();
    byte[] name = new byte[Math.min(Math.max(bytes.getInt(), 0), NAME_LIMIT)];
    bytes.get(name);
    if (bytes.getLong() == checksum(readTerm, name) && readTerm >= term) {
      term = readTerm;
      candidate = new String(name, StandardCharsets.UTF_8);
      nextSlot = 1 - slot;
      remembers = true;
    }
  }

  /**
   * Votes for a candidate, unless this replica has voted for another one in this term, or in a
   * later term. Flushes a new vote to disk: call it rarely and not on an event loop.
   *
   * @return whether the vote for this candidate stands
   */
  public synchronized boolean claim(long newTerm, String newCandidate) {
    if (newTerm < term) {
      return false;
    }
    if (newTerm == term) {
      return newCandidate.equals(candidate);
    }
    store(newTerm, newCandidate);
    return true;
  }

  /** Returns whether this disk knows how its replica voted; an empty one does not. */
  public synchronized boolean remembers() {
    return remembers;
  }

  /** Makes this disk equivalent to a new one until {@link #renounce}. */
  public synchronized void forget() {
    write(ByteBuffer.allocate(2 * SLOT), 0);
    remembers = false;
  }

  /** Gives up the votes of all terms up to this one; the disk knows all later votes. */
  public synchronized void renounce(long lastTerm) {
    store(Math.max(lastTerm, term), "");
  }

  private void store(long newTerm, String newCandidate) {
    byte[] name = newCandidate.getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(SLOT);
    bytes.putLong(newTerm).putInt(name.length).put(name).putLong(checksum(newTerm, name));
    bytes.position(0).limit(SLOT);
    write(bytes, (long) nextSlot * SLOT);
    term = newTerm;
    candidate = newCandidate;
    nextSlot = 1 - nextSlot;
    remembers = true;
  }

  private void write(ByteBuffer bytes, long place) {
    try {
      file.write(bytes, place);
      file.force(false);
    } catch (IOException e) {
      disk.check(e);
      throw new UncheckedIOException("cannot store a vote", e);
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long checksum(long term, byte[] name) {
    CRC32 crc = new CRC32();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(term).array());
    crc.update(name);
    return crc.getValue();
  }
}
