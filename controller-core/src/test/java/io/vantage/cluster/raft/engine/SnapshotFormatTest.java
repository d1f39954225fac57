package io.vantage.cluster.raft.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.primitive.service.impl.DefaultBackupInput;
import io.atomix.primitive.service.impl.DefaultBackupOutput;
import io.atomix.storage.buffer.HeapBuffer;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.IncompatibleUpdateException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class SnapshotFormatTest {
  private static final int CONTENT_AT = 2 * Integer.BYTES;

  @Test
  void shouldNotTakeDamageForAnotherVersion() {
    HeapBuffer buffer = HeapBuffer.allocate(1024, 1 << 20);
    SnapshotFormat.write(
        new DefaultBackupOutput(buffer, null), FeatureLevel.FIRST, out -> out.writeInt(1));
    buffer.writeInt(CONTENT_AT, 2).rewind();

    assertThatThrownBy(
            () ->
                SnapshotFormat.read(
                    new DefaultBackupInput(buffer, null),
                    (level, in) -> {
                      throw new IncompatibleUpdateException("version " + in.readInt());
                    }))
        .isInstanceOf(UncheckedIOException.class)
        .hasRootCauseMessage("wrong checksum");
  }
}
