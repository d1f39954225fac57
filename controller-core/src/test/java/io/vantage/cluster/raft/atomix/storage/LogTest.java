package io.vantage.cluster.raft.atomix.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.storage.StorageLevel;
import io.vantage.cluster.raft.atomix.Compactor;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Defects of the engine's log, each with its workaround and without. */
class LogTest {
  @TempDir private Path directory;

  @Test
  void shouldOpenTheLogReaderNearTheEndInsteadOfWalkingThere() {
    RaftLog log = openLog(16 << 10);
    for (int i = 0; i < 10_000; i++) {
      log.writer().append(new InitializeEntry(1, i));
    }
    long walking = bytesAllocatedByAJump(() -> log.openReader(1), log);
    long reopening =
        bytesAllocatedByAJump(() -> new ReopeningLogReader(log, new DiskGuard(failure -> {})), log);
    log.close();
    assertThat(reopening).isLessThan(walking / 3);
  }

  /** An append also names the entry before its first. */
  @Test
  void shouldKnowTheEntryBeforeWhereverItJumps() {
    RaftLog log = openLog(4096);
    for (int i = 0; i < 2_000; i++) {
      log.writer().append(new InitializeEntry(1, i));
    }
    for (long index = 1_000; index < 1_400; index++) {
      ReopeningLogReader reader =
          new ReopeningLogReader(log, new DiskGuard(failure -> {}), log.openReader(1));
      reader.reset(index);
      assertThat(reader.getNextIndex()).isEqualTo(index);
      assertThat(reader.getCurrentEntry().index()).isEqualTo(index - 1);
      reader.close();
    }
    log.close();
  }

  private RaftLog openLog() {
    return openLog(256 << 10);
  }

  private RaftLog openLog(int segmentBytes) {
    return RaftLog.builder()
        .withDirectory(directory.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace(RaftNamespaces.RAFT_STORAGE)
        .withMaxSegmentSize(segmentBytes)
        .withMaxEntrySize(Math.min(segmentBytes, 64 << 10))
        .build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotBringBackEntriesThatWereCutOff(boolean enabled) {
    RaftLog log = openLog();
    RaftLogWriter writer =
        enabled ? new WipingLogWriter(log, new DiskGuard(failure -> {})) : log.writer();
    for (int i = 0; i < 5; i++) {
      writer.append(new InitializeEntry(1, 1_000_000));
    }
    writer.truncate(1);
    writer.append(new InitializeEntry(2, 1_000_000));

    RaftLogReader reader = log.openReader(2);
    assertThat(reader.next().entry().term()).isEqualTo(2);
    assertThat(reader.hasNext()).isNotEqualTo(enabled);
    writer.append(new InitializeEntry(3, 1_000_000));
    assertThat(reader.next().entry().term()).isEqualTo(enabled ? 3 : 1);

    log.close();
    RaftLog reopened = openLog();
    assertThat(reopened.writer().getLastIndex()).isEqualTo(enabled ? 3 : 5);
    reopened.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldStartALogAnewWithoutWhatItHeld(boolean enabled) {
    RaftLog log = openLog();
    RaftLogWriter writer =
        enabled ? new WipingLogWriter(log, new DiskGuard(failure -> {})) : log.writer();
    for (int i = 0; i < 5; i++) {
      writer.append(new InitializeEntry(1, 1_000_000));
    }
    writer.reset(1);
    writer.append(new InitializeEntry(2, 1_000_000));

    log.close();
    RaftLog reopened = openLog();
    assertThat(reopened.writer().getLastIndex()).isEqualTo(enabled ? 1 : 5);
    reopened.close();
  }

  @Test
  void shouldStartALogAnewWithoutWhatOtherFilesHeldBefore() {
    RaftLog log = openLog(1 << 10);
    RaftLogWriter writer = new WipingLogWriter(log, new DiskGuard(failure -> {}));
    while (!log.isCompactable(writer.getLastIndex())) {
      writer.append(new InitializeEntry(1, 1));
    }
    writer.reset(3);
    assertThat(log.openReader(1).getFirstIndex()).isEqualTo(3);
    log.close();
  }

  /** Measures the work in bytes, because that does not depend on the machine's speed. */
  private static long bytesAllocatedByAJump(Supplier<RaftLogReader> readers, RaftLog log) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (RaftLogReader reader = readers.get()) {
      reader.reset(2);
      long before = threads.getCurrentThreadAllocatedBytes();
      reader.reset(log.writer().getLastIndex());
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertThat(reader.next().index()).isEqualTo(log.writer().getLastIndex());
      return allocated;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldReadOnWhereTheLogWasBegunAnewUnderAReader(boolean enabled) {
    RaftLog log = openLog();
    RaftLogWriter writer =
        enabled ? new WipingLogWriter(log, new DiskGuard(failure -> {})) : log.writer();
    RaftLogReader reader = log.openReader(1);
    for (int i = 0; i < 5; i++) {
      writer.append(new InitializeEntry(1, i));
      reader.next();
    }
    writer.reset(6);
    writer.append(new InitializeEntry(2, 6));
    if (enabled) {
      assertThat(reader.next().index()).isEqualTo(6);
    } else {
      assertThatThrownBy(reader::hasNext).hasRootCauseInstanceOf(ClosedChannelException.class);
    }
    log.close();
  }

  /** Kryo would write to the buffer while it reads a string, and other readers would see that. */
  @Test
  void shouldNotWriteIntoTheLogWhileReadingIt() {
    ByteBuffer bytes = ByteBuffer.allocate(4096);
    LogEntries.STORED_TYPES.serialize(new LogEntries.BatchEntry(1, 2, new byte[] {3}), bytes);

    LogEntries.BatchEntry read =
        LogEntries.STORED_TYPES.deserialize(bytes.flip().asReadOnlyBuffer());

    assertThat(read.batch).containsExactly(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldReadOnWhenTheSegmentIsDroppedThatAReaderHasReadToItsEnd(boolean enabled) {
    RaftLog log = openLog(1 << 10);
    while (!log.isCompactable(log.writer().getLastIndex())) {
      log.writer().append(new InitializeEntry(1, 1));
    }
    long last = log.writer().getLastIndex();
    RaftLogReader reader = log.openReader(1);
    reader.reset(last); // the first entry of the second segment
    Compactor.compact(log, last, enabled ? List.of(reader) : List.of());
    if (enabled) {
      assertThat(reader.next().index()).isEqualTo(last);
    } else {
      assertThatThrownBy(reader::hasNext).hasRootCauseInstanceOf(ClosedChannelException.class);
    }
    log.close();
  }
}
