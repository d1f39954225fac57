package io.vantage.cluster.raft.atomix;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.FeatureLevel;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotFormatTest {
  @Test
  void shouldNotTakeDamageForAnotherVersion() {
    byte[] intact = SnapshotFormat.write(FeatureLevel.FIRST, out -> out.writeInt(1));
    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at]++;
      for (byte[] content : List.of(damaged, Arrays.copyOf(intact, at))) {
        assertThatThrownBy(() -> SnapshotFormat.read(content, (level, in) -> {}))
            .hasMessageStartingWith("damaged snapshot");
      }
    }
  }
}
