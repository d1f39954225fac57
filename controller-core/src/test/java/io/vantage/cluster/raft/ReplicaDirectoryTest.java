package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.PartitionCount;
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
  void shouldStoreTheInitialAndTheCurrentNumberOfPartitions() {
    ReplicaDirectory.store(PartitionCount.of(12), directory);
    assertThat(directory.resolve("partitions")).content().contains("\n12 12\ncrc32 ");
    assertThat(ReplicaDirectory.partitions(directory)).contains(PartitionCount.of(12));

    ReplicaDirectory.store(new PartitionCount(12, 14), directory);
    assertThat(ReplicaDirectory.partitions(directory)).contains(new PartitionCount(12, 14));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1"})
  void shouldRefuseADamagedFile(String torn) throws IOException {
    Files.writeString(directory.resolve("partitions"), torn);

    assertThatThrownBy(() -> ReplicaDirectory.partitions(directory))
        .hasMessageContaining("is damaged");
  }
}
