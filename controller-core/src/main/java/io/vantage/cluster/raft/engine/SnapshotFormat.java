package io.vantage.cluster.raft.engine;

import io.atomix.primitive.service.BackupInput;
import io.atomix.primitive.service.BackupOutput;
import io.vantage.cluster.FeatureLevel;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Enumeration;
import java.util.zip.CRC32;

/**
 * Writes and reads a snapshot in the engine's buffers. A checksum over the chunks detects a
 * truncated snapshot. The first field is a magic number plus the {@link FeatureLevel}. Sizes are in
 * bytes.
 *
 * <pre>{@code
 * magic 4 | length 4 | chunk | length 4 | chunk | ... | zero 4 | CRC-32 8
 * }</pre>
 */
final class SnapshotFormat {
  private static final int MAGIC = 0x56534E31;
  private static final int CHUNK = 32 << 10;

  /** Writes the content. */
  interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  /** Reads the content. It may stop before the end. */
  interface Reader {
    void read(FeatureLevel level, DataInputStream in) throws IOException;
  }

  private SnapshotFormat() {}

  static void write(BackupOutput output, FeatureLevel level, Writer writer) {
    output.writeInt(MAGIC + level.number());
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new ChunkOutput(output), CHUNK))) {
      writer.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot", e);
    }
  }

  static void read(BackupInput input, Reader reader) {
    int magic = input.readInt();
    if (magic >>> Byte.SIZE != MAGIC >>> Byte.SIZE) {
      throw new IllegalStateException(
          "damaged snapshot: it starts with " + Integer.toHexString(magic));
    }
    FeatureLevel level = new FeatureLevel(magic - MAGIC).requireSupported();
    try (DataInputStream in = new DataInputStream(new SequenceInputStream(new Chunks(input)))) {
      try {
        reader.read(level, in);
      } finally {
        // Always read up to the checksum. A wrong checksum overrides the reader's result or
        // exception.
        in.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a snapshot", e);
    }
  }

  /** A stream that writes its input as chunks, without buffering. */
  private static final class ChunkOutput extends OutputStream {
    private final BackupOutput output;
    private final CRC32 crc = new CRC32();

    ChunkOutput(BackupOutput output) {
      this.output = output;
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      crc.update(bytes, offset, length);
      for (int done = 0; done < length; done += CHUNK) {
        int size = Math.min(CHUNK, length - done);
        output.writeInt(size);
        output.write(bytes, offset + done, size);
      }
    }

    @Override
    public void close() {
      output.writeInt(0);
      output.writeLong(crc.getValue());
    }
  }

  /** Enumerates the chunks, and verifies the checksum after the last one. */
  private static final class Chunks implements Enumeration<InputStream> {
    private final BackupInput input;
    private final CRC32 crc = new CRC32();
    private int length;
    private boolean ended;

    Chunks(BackupInput input) {
      this.input = input;
    }

    /** Reads the next chunk's length, so it must be called exactly once per chunk. */
    @Override
    public boolean hasMoreElements() {
      if (ended) {
        return false;
      }
      ended = true;
      length = input.readInt();
      if (length < 0 || length > CHUNK) {
        throw new UncheckedIOException(new IOException("chunk of " + length + " bytes"));
      } else if (length == 0 && input.readLong() != crc.getValue()) {
        throw new UncheckedIOException(new IOException("wrong checksum"));
      }
      ended = length == 0;
      return !ended;
    }

    @Override
    public InputStream nextElement() {
      byte[] chunk = input.readBytes(length);
      crc.update(chunk);
      return new ByteArrayInputStream(chunk);
    }
  }
}
