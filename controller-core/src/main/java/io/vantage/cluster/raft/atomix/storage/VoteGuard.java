package io.vantage.cluster.raft.atomix.storage;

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
 * Ensures that a replica votes at most once per term, by storing each vote on disk before the vote
 * is sent (Raft, section 5.2). The engine's own record can forget a vote, which allows two leaders
 * in one term.
 *
 * <p>The file has two slots with checksums, which are written alternately. A torn write therefore
 * leaves the previous vote intact. Thread-safe.
 */
public final class VoteGuard implements AutoCloseable {
  private static final int SLOT_BYTES = 512;
  private static final int MAX_NAME_BYTES = 64;

  private final FileChannel file;
  private final DiskGuard disk;
  private long term;
  private String candidate = "";
  private boolean hasRecord;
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
      disk.registerOpenFile(directory.resolve("vote"));
      load(0);
      load(1);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the last vote in " + directory, e);
    }
    if (hasRecord) {
      // Write the vote again. If the last process crashed before its flush succeeded, the vote may
      // exist only in the page cache.
      store(term, candidate);
    }
  }

  private void load(int slot) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
    if (file.read(bytes, (long) slot * SLOT_BYTES) < SLOT_BYTES) {
      return;
    }
    bytes.flip();
    long readTerm = bytes.getLong();
    byte[] name = new byte[Math.min(Math.max(bytes.getInt(), 0), MAX_NAME_BYTES)];
    bytes.get(name);
    if (bytes.getLong() == checksum(readTerm, name) && readTerm >= term) {
      term = readTerm;
      candidate = new String(name, StandardCharsets.UTF_8);
      nextSlot = 1 - slot;
      hasRecord = true;
    }
  }

  /**
   * Votes for a candidate, unless this replica has already voted for another one in this term, or
   * has voted in a later term. A new vote is flushed to disk, so do not call this on an event loop.
   *
   * @return whether this candidate has the vote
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

  /** Returns whether the disk holds this replica's voting record. An empty disk does not. */
  public synchronized boolean hasRecord() {
    return hasRecord;
  }

  /** Erases the voting record, so that the disk counts as empty until {@link #renounce}. */
  public synchronized void forget() {
    write(ByteBuffer.allocate(2 * SLOT_BYTES), 0);
    hasRecord = false;
  }

  /**
   * Gives up the right to vote in all terms up to this one, and starts a voting record for later
   * terms.
   */
  public synchronized void renounce(long lastTerm) {
    store(Math.max(lastTerm, term), "");
  }

  private void store(long newTerm, String newCandidate) {
    byte[] name = newCandidate.getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
    bytes.putLong(newTerm).putInt(name.length).put(name).putLong(checksum(newTerm, name));
    bytes.position(0).limit(SLOT_BYTES);
    write(bytes, (long) nextSlot * SLOT_BYTES);
    term = newTerm;
    candidate = newCandidate;
    nextSlot = 1 - nextSlot;
    hasRecord = true;
  }

  private void write(ByteBuffer bytes, long position) {
    try {
      file.write(bytes, position);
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
