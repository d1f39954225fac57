package io.vantage.cluster.raft.atomix.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.storage.StorageLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is left of a log whose newest file was not flushed when the power failed. */
class LogFilesTest {
  private static final int HEADER = 64;

  @TempDir private Path directory;
  private long lastOfFirstFile;

  private RaftLog open() {
    return RaftLog.builder()
        .withName("p1")
        .withDirectory(directory.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace(RaftNamespaces.RAFT_STORAGE)
        .withMaxSegmentSize(4096)
        .withMaxEntrySize(1024)
        .build();
  }

  @BeforeEach
  void fillTwoFiles() {
    try (RaftLog log = open()) {
      while (!Files.exists(file(2))) {
        lastOfFirstFile = log.writer().getLastIndex();
        log.writer().append(new InitializeEntry(1, 1_000_000));
      }
    }
  }

  private void clean() throws IOException {
    LogFiles files = new LogFiles(directory, "p1", /* id= */ 1);
    assertThat(files.damage(/* wasOpenedBefore= */ false)).isEmpty();
    files.clean();
  }

  private Path file(int number) {
    return directory.resolve("p1-" + number + ".log");
  }

  private void lose(Path file, int from) throws IOException {
    byte[] content = Files.readAllBytes(file);
    Arrays.fill(content, from, content.length, (byte) 0);
    Files.write(file, content);
  }

  @Test
  void shouldNotTakeTheWholeLogForEmptyWhenItsNewestFileIs() throws IOException {
    lose(file(2), HEADER);
    try (RaftLog log = open()) {
      assertThat(log.writer().getLastEntry()).as("of the engine alone").isNull();
    }

    clean();

    try (RaftLog log = open()) {
      assertThat(log.writer().getLastEntry().index()).isEqualTo(lastOfFirstFile);
    }
  }

  @Test
  void shouldOpenALogWhoseNewestFileLacksItsHeader() throws IOException {
    lose(file(2), 0);

    clean();

    try (RaftLog log = open()) {
      assertThat(log.writer().getLastEntry().index()).isEqualTo(lastOfFirstFile);
    }
  }

  /** The engine could not restart it further back, and would store entries under wrong indexes. */
  @Test
  void shouldRestartALogAnywhereThatHasNoEntry() throws IOException {
    try (RaftLog log = open()) {
      log.writer().reset(1000);
    }

    clean();

    try (RaftLog log = open()) {
      log.writer().reset(500);
      assertThat(log.writer().append(new InitializeEntry(1, 1)).index()).isEqualTo(500);
    }
  }

  @Test
  void shouldKeepAFileThatHasAnEntry() throws IOException {
    clean();

    assertThat(file(2)).exists();
  }

  /** As if the length of an entry had reached the disk, and the entry had not. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldClearWhatWasHalfWrittenWhenThePowerFailed(boolean enabled) throws IOException {
    long last;
    try (RaftLog log = open()) {
      for (int room = 4; room < lastOfFirstFile; room++) {
        log.writer().append(new InitializeEntry(1, 1_000_000));
      }
      last = log.writer().getLastIndex();
    }
    byte[] content = Files.readAllBytes(file(2));
    int end = content.length;
    while (content[end - 1] == 0) {
      end--;
    }
    ByteBuffer.wrap(content).putInt(end, 900);
    Files.write(file(2), content);

    if (enabled) {
      clean();
      try (RaftLog log = open()) {
        assertThat(log.openReader(last).next().index()).isEqualTo(last);
      }
    } else {
      assertThatThrownBy(() -> open().openReader(last))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
