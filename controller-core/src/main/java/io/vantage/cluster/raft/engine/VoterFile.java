package io.vantage.cluster.raft.engine;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.hash.Hashing;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.raft.storage.LogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A {@link VoterList} on disk, after its checksum. A crash leaves the old one or the new one. */
record VoterFile(Path file) {
  private static final RecordCodec CODEC =
      new RecordCodec(1, List.of(new RecordCodec.Type(10, VoterList.class)));

  /**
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
          "%s is damaged; with an empty data directory, the others fill this replica again",
          file);
      return Optional.of(CODEC.decode(content, VoterList.class));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  void write(VoterList membership) {
    byte[] content = CODEC.encode(membership);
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
