package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.FeatureLevel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/**
 * Encodes and decodes the content of a snapshot. The checksum detects damage on the way to another
 * replica. The first field is a magic number plus the {@link FeatureLevel}. Sizes are in bytes.
 *
 * <pre>{@code
 * magic 4 | state | CRC-32 4
 * }</pre>
 */
final class SnapshotFormat {
  private static final int MAGIC = 0x56534E31;

  /** Writes the content. */
  interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  /** Reads the content. It may stop before the end. */
  interface Reader {
    void read(FeatureLevel level, DataInputStream in) throws IOException;
  }

  private SnapshotFormat() {}

  static byte[] write(FeatureLevel level, Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CRC32 crc = new CRC32();
    try (DataOutputStream out = new DataOutputStream(new CheckedOutputStream(bytes, crc))) {
      out.writeInt(MAGIC + level.number());
      writer.write(out);
      out.writeInt((int) crc.getValue());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot", e);
    }
    return bytes.toByteArray();
  }

  /** Checks the whole content first, so that damage is not taken for another version. */
  static void read(byte[] content, Reader reader) {
    int end = content.length - Integer.BYTES;
    checkState(end >= Integer.BYTES, "damaged snapshot: it is too short");
    CRC32 crc = new CRC32();
    crc.update(content, 0, end);
    checkState(
        ByteBuffer.wrap(content).getInt(end) == (int) crc.getValue(),
        "damaged snapshot: wrong checksum");
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(content, 0, end))) {
      reader.read(new FeatureLevel(in.readInt() - MAGIC).requireSupported(), in);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a snapshot", e);
    }
  }
}
