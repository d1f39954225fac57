package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.hash.Hashing;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.raft.atomix.storage.LogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
   * @throws IllegalStateException if the file is damaged
   */
  Optional<VoterList> read() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      byte[] all = Files.readAllBytes(file);
      byte[] content = Arrays.copyOfRange(all, Math.min(all.length, Integer.BYTES), all.length);
      checkState(
          content.length > 0 && ByteBuffer.wrap(all).getInt() == checksum(content),
          "%s is damaged. Start with an empty data directory, and the other replicas will fill it",
          file);
      return Optional.of(CODEC.decode(content, VoterList.class));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  void write(VoterList voters) {
    byte[] content = CODEC.encode(voters);
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + content.length);
    try {
      LogFiles.replace(bytes.putInt(checksum(content)).put(content).flip(), file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  private static int checksum(byte[] content) {
    return Hashing.crc32().hashBytes(content).asInt();
  }
}
