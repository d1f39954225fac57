package io.vantage.cluster.raft.atomix.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.storage.StorageLevel;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to flushed entries is always noticed, and a power failure is never taken for it. */
@InVirtualTime
class LogDamageTest {
  private static final int FILE_BYTES = 2048;

  /** The engine's header has unused bytes after these. */
  private static final int USED_HEADER_BYTES = 52;

  @TempDir private Path directory;

  private RaftLog open() {
    return RaftLog.builder()
        .withName("p1")
        .withDirectory(directory.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace(LogEntries.STORED_TYPES)
        .withMaxSegmentSize(FILE_BYTES)
        .withMaxEntrySize(1024)
        .build();
  }

  private static RaftLogWriter writer(RaftLog log) {
    return new WipingLogWriter(log, new DiskGuard(failure -> {}));
  }

  private void fillThreeFiles() {
    try (RaftLog log = open()) {
      RaftLogWriter writer = writer(log);
      for (int inLast = 0; inLast < 10; inLast += Files.exists(file(3)) ? 1 : 0) {
        writer.append(new InitializeEntry(1, 1_000_000));
        writer.flush();
      }
    }
  }

  @Test
  void shouldNotUseUpFileDescriptorsWhenItDropsManyFiles() {
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    try (RaftLog log = open()) {
      RaftLogWriter writer = writer(log);
      while (!Files.exists(file(60))) {
        writer.append(new LogEntries.BatchEntry(1, 1, new byte[900]));
      }
      writer.flush();
      RaftLogReader reader = log.openReader(writer.getLastIndex());
      long before = system.getOpenFileDescriptorCount();

      writer.truncate(60);

      assertThat(system.getOpenFileDescriptorCount()).isLessThan(before + 60);
      assertThat(reader.getNextIndex()).isEqualTo(61);
    }
  }

  private Path file(int number) {
    return directory.resolve("p1-" + number + ".log");
  }

  private Optional<String> damage() throws IOException {
    LogFiles files = new LogFiles(directory, "p1", /* id= */ 1);
    return files.damage(/* wasOpenedBefore= */ true).or(() -> files.gapAfter(0));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shouldNameAFileThatIsFlippedCutOrZeroedAnywhere(int number) throws IOException {
    fillThreeFiles();
    assertThat(damage()).isEmpty();
    byte[] intact = Files.readAllBytes(file(number));

    // The end of a full file holds the remains of the entry that did not fit.
    for (int at = 0; at < FILE_BYTES - 32; at += at < 100 ? 1 : 7) {
      if (intact[at] == 0 && at >= USED_HEADER_BYTES) {
        continue;
      }
      byte[] flipped = intact.clone();
      flipped[at] ^= 4;
      byte[] cut = Arrays.copyOf(intact, at);
      for (byte[] damaged : List.of(flipped, cut, Arrays.copyOf(cut, FILE_BYTES))) {
        Files.write(file(number), damaged);
        assertThat(damage()).as("at byte %d", at).contains(file(number) + " is damaged");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shouldNoticeThatAFileIsGone(int number) throws IOException {
    fillThreeFiles();

    Files.delete(file(number));

    assertThat(damage().orElseThrow()).contains(directory.toString()).endsWith("is missing");
  }

  @Test
  void shouldKeepTheFilesOfADamagedLogAndThenCountAsEmpty() throws IOException {
    fillThreeFiles();
    Files.delete(file(2));

    new LogFiles(directory, "p1", /* id= */ 1).setAside();

    assertThat(damage()).isEmpty();
    assertThat(directory.resolve("p1-3.log.damaged")).exists();
  }

  /** Appends of several entries span sectors, so that intact entries can follow a torn one. */
  @Test
  void shouldTakeNoPowerFailureForDamage() throws IOException {
    Disk disk = Simulation.current().orElseThrow().disk();
    disk.track();
    List<Map<Path, byte[]>> failures = new ArrayList<>();
    Random random = new Random(1);
    try (RaftLog log = open()) {
      RaftLogWriter writer = writer(log);
      disk.onOperation(operation -> failures.add(disk.copy(directory)));
      for (int step = 1; step <= 60; step++) {
        for (int left = random.nextInt(1, 8); left > 0; left--) {
          byte[] batch = new byte[random.nextInt(1, 400)];
          random.nextBytes(batch);
          writer.append(new LogEntries.BatchEntry(step, step, batch));
        }
        writer.flush();
        if (step % 20 == 0) {
          writer.reset(writer.getLastIndex() + 100);
        } else if (step % 4 == 0) {
          writer.truncate(writer.getLastIndex() - random.nextInt(12));
        }
      }
      disk.onOperation(operation -> {});
    }

    assertThat(failures).hasSizeGreaterThan(200);
    for (Map<Path, byte[]> files : failures) {
      disk.restore(directory, files);
      assertThat(new LogFiles(directory, "p1", /* id= */ 1).damage(/* wasOpenedBefore= */ true))
          .isEmpty();
    }
  }
}
