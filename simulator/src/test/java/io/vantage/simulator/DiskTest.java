package io.vantage.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskTest {
  private static final int HALF = 64 * 1024;

  @TempDir private Path directory;

  /** Writes and flushes a half of a file, then writes the other one. */
  private interface Writing {
    void write(Path file, byte[] half) throws IOException;
  }

  private void shouldKeepTheFirstHalfOnly(Writing writing) throws Exception {
    byte[] half = new byte[HALF];
    Arrays.fill(half, (byte) 7);
    Path file = directory.resolve("file");
    try (Simulation simulation = new Simulation(1)) {
      simulation.run(() -> {
        simulation.disk().track();
        writing.write(file, half);
        simulation.disk().losePower(directory);
        return null;
      });
    }
    byte[] left = Files.readAllBytes(file);
    assertThat(left).startsWith(half).hasSize(2 * HALF);
    assertThat(Arrays.copyOfRange(left, HALF, 2 * HALF)).contains((byte) 0).contains((byte) 7);
  }

  @Test
  void shouldLoseWhatAChannelHasNotForced() throws Exception {
    shouldKeepTheFirstHalfOnly((file, half) -> {
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        channel.write(ByteBuffer.wrap(half));
        channel.force(false);
        channel.write(ByteBuffer.wrap(half));
      }
    });
  }

  @Test
  void shouldLoseWhatAMappedFileHasNotForced() throws Exception {
    shouldKeepTheFirstHalfOnly((file, half) -> {
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        opened.setLength(2 * HALF);
        MappedByteBuffer map = opened.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 2 * HALF);
        map.put(half);
        map.force();
        map.put(half);
      }
    });
  }

  @Test
  void shouldLoseWhatAFileHasNotSynced() throws Exception {
    shouldKeepTheFirstHalfOnly((file, half) -> {
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        opened.write(half);
        opened.getFD().sync();
        opened.write(half);
      }
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldUndoARenameOnlyIfItsDirectoryWasNotFlushed(boolean flushes) throws Exception {
    Set<Path> names = new HashSet<>();
    try (Simulation simulation = new Simulation(1)) {
      simulation.run(() -> {
        simulation.disk().track();
        Files.move(
            Files.createFile(directory.resolve("old")),
            directory.resolve("new"),
            StandardCopyOption.ATOMIC_MOVE);
        if (flushes) {
          try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
          }
        }
        for (int failure = 0; failure < 20; failure++) {
          names.addAll(simulation.disk().copy(directory).keySet());
        }
        return null;
      });
    }
    assertThat(names)
        .map(it -> it.getFileName().toString())
        .hasSameElementsAs(flushes ? List.of("new") : List.of("old", "new"));
  }
}
