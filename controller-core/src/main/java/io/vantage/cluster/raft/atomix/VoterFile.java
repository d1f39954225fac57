package io.vantage.cluster.raft.atomix;

import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.raft.atomix.storage.DamagedDataException;
import io.vantage.cluster.raft.atomix.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Stores a {@link VoterList} in a file, with a checksum. The file is replaced atomically, so a
 * crash leaves either the old list or the new one.
 */
record VoterFile(Path file) {
  static final String NAME = "members";

  private static final RecordCodec CODEC =
      new RecordCodec(1, List.of(new RecordCodec.Type(10, VoterList.class)));

  /**
   * Reads the list, or returns empty if there is no file.
   *
   * @throws DamagedDataException if the file is damaged
   */
  Optional<VoterList> read() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      byte[] content =
          DurableFiles.verified(Files.readAllBytes(file))
              .orElseThrow(() -> new DamagedDataException(file + " is damaged"));
      return Optional.of(CODEC.decode(content, VoterList.class));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  void write(VoterList voters) {
    try {
      DurableFiles.replace(DurableFiles.withChecksum(CODEC.encode(voters)), file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }
}
