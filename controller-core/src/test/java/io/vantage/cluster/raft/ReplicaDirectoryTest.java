package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaDirectoryTest {
  @TempDir private Path directory;

  @Test
  void shouldRefuseAnotherNumberThanAtTheFirstStart() throws IOException {
    ReplicaDirectory.requirePartitions(3, directory);
    ReplicaDirectory.requirePartitions(3, directory);

    assertThatThrownBy(() -> ReplicaDirectory.requirePartitions(4, directory))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("partitions must be 3, not 4");
  }

  @Test
  void shouldCountTheLogsOfADirectoryWithoutTheFile() throws IOException {
    Files.createDirectory(directory.resolve("p1"));
    Files.createDirectory(directory.resolve("p2"));

    assertThatThrownBy(() -> ReplicaDirectory.requirePartitions(3, directory))
        .hasMessageContaining("partitions must be 2, not 3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1"})
  void shouldStartAfreshIfThePowerFailedDuringTheFirstWrite(String torn) throws IOException {
    Files.writeString(directory.resolve("partitions"), torn);

    ReplicaDirectory.requirePartitions(12, directory);

    assertThat(directory.resolve("partitions")).hasContent("12\n");
  }
}
