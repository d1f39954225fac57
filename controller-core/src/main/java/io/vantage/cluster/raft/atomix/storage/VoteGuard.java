package io.vantage.cluster.raft.atomix.storage;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.storage.system.MetaStore;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.ReplicaId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Stores a replica's term and vote, and ensures that it votes at most once per term (Raft, section
 * 5.2). The engine's own record has no checksum, and can forget a vote, which allows two leaders in
 * one term.
 *
 * <p>The file has two copies with checksums, in different sectors. So neither a torn write nor
 * damage to one of them loses a vote. Every change is flushed. Not thread-safe.
 */
public final class VoteGuard implements AutoCloseable {
  private static final EngineField META = EngineField.of(RaftContext.class, "meta");
  private static final EngineField TERM = EngineField.of(RaftContext.class, "term");
  private static final int COPY_BYTES = 512;
  private static final int MAX_TEXT_BYTES = 256;

  // What a ballot can hold instead of the name of a candidate.
  private static final String UNDECIDED = "?";
  private static final String RENOUNCED = "";
  private static final String UNKNOWN = "!";

  /**
   * The stored record.
   *
   * @param voter the replica whose record this is
   * @param tenure the number of earlier members that have had the voter's name
   */
  private record Ballot(long term, String candidate, String voter, int tenure) {}

  private final FileChannel file;
  private final String local;
  private final DiskGuard disk;
  private Ballot ballot;

  public VoteGuard(Path directory, ReplicaId local, DiskGuard disk) {
    this.local = local.name();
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
      // Write the ballot again. If the last process crashed before its flush succeeded, it may
      // exist only in the page cache.
      store(
          Stream.concat(load(0).stream(), load(1).stream())
              .max(Comparator.comparingLong(Ballot::term))
              .orElse(new Ballot(0, UNKNOWN, this.local, 0)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the last vote in " + directory, e);
    }
  }

  private Optional<Ballot> load(int copy) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES);
    file.read(bytes, (long) copy * COPY_BYTES);
    long term = bytes.clear().getLong();
    byte[] text = new byte[Math.min(Math.max(bytes.getInt(), 0), MAX_TEXT_BYTES)];
    if (bytes.get(text).getLong() != checksum(term, text)) {
      return Optional.empty();
    }
    // Early builds left out the voter and the tenure.
    String[] names = new String(text, StandardCharsets.UTF_8).split(" ", -1);
    return Optional.of(
        new Ballot(
            term,
            names[0],
            names.length > 1 ? names[1] : local,
            names.length > 2 ? Integer.parseInt(names[2]) : 0));
  }

  /**
   * Makes an engine that has not started yet use this record instead of its own.
   *
   * @param minTerm the latest term in the replica's other files, in case this one was lost
   */
  public void replaceRecordOf(RaftContext engine, long minTerm) {
    TERM.set(engine, Math.max(ballot.term, minTerm));
    engine.getMetaStore().close();
    META.set(
        engine,
        new MetaStore(engine.getStorage(), Serializer.using(LogEntries.STORED_TYPES)) {
          @Override
          @SuppressWarnings("UnsynchronizedOverridesSynchronized") // only the Raft thread calls it
          public void storeTerm(long term) {
            enter(term);
          }

          @Override
          @SuppressWarnings("UnsynchronizedOverridesSynchronized")
          public void storeVote(MemberId vote) {}
        });
  }

  private void enter(long term) {
    if (term > ballot.term) {
      store(new Ballot(term, isLost() ? UNKNOWN : UNDECIDED, ballot.voter, ballot.tenure));
    }
  }

  /**
   * Votes for a candidate, unless this replica has already voted for another one in this term, or
   * has reached a later term.
   *
   * @return whether this candidate has the vote
   */
  public boolean claim(long term, String candidate) {
    if (term > ballot.term || (term == ballot.term && ballot.candidate.equals(UNDECIDED))) {
      store(new Ballot(term, candidate, local, ballot.tenure));
    }
    return term == ballot.term && candidate.equals(ballot.candidate);
  }

  /** Returns whether the disk holds this replica's voting record. An empty disk does not. */
  public boolean hasRecord() {
    return !isLost() && copiedFrom().isEmpty();
  }

  /** Returns how many members have had this replica's name before the one that began the record. */
  public int tenure() {
    return ballot.tenure;
  }

  private boolean isLost() {
    return ballot.candidate.equals(UNKNOWN);
  }

  /** Returns the other replica whose voting record the disk holds, if it is a copy of its disk. */
  public Optional<String> copiedFrom() {
    return Optional.of(ballot.voter).filter(voter -> !voter.equals(local) && !isLost());
  }

  /** Erases the voting record, so that the disk counts as empty until {@link #renounce}. */
  public void forget() {
    store(new Ballot(ballot.term, UNKNOWN, local, ballot.tenure));
  }

  /**
   * Gives up the right to vote in all terms up to this one, and starts a voting record for later
   * terms.
   */
  public void renounce(long lastTerm, int tenure) {
    store(new Ballot(Math.max(lastTerm, ballot.term), RENOUNCED, local, tenure));
  }

  private void store(Ballot next) {
    byte[] text =
        (next.candidate + " " + next.voter + " " + next.tenure).getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(2 * COPY_BYTES);
    bytes.putLong(next.term).putInt(text.length).put(text).putLong(checksum(next.term, text));
    bytes.put(COPY_BYTES, bytes.array(), 0, COPY_BYTES).clear();
    disk.flushes.time(() -> write(bytes));
    ballot = next;
  }

  private void write(ByteBuffer bytes) {
    try {
      while (bytes.hasRemaining()) {
        file.write(bytes, bytes.position());
      }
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

  private static long checksum(long term, byte[] text) {
    CRC32 crc = new CRC32();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(term).array());
    crc.update(text);
    return crc.getValue();
  }
}
