package io.vantage.server.cli.backup;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.InputFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Function;

/** Writes a backup or an export, so that a crash never leaves half a file under its name. */
final class SafeFile {
  private SafeFile() {}

  /** Refuses a download that is too large to be uploaded again. */
  static byte[] requireAtMost(byte[] bytes, int maxBytes) {
    if (bytes.length > maxBytes) {
      throw CliException.failed("the response exceeds the limit of %d MiB", maxBytes >> 20);
    }
    return bytes;
  }

  /**
   * Replaces a file with a new one that only its owner can read. The new file has a hidden name
   * until it is on the disk and has been read again.
   *
   * @param reader throws {@link IllegalArgumentException} to refuse the contents
   */
  static <T> T save(Path file, byte[] bytes, Function<byte[], T> reader) {
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
      checkArgument(!Files.exists(target) || Files.isRegularFile(target), "is not a regular file");
      Path part = Files.createTempFile(target.getParent(), ".vantage-", ".part");
      part.toFile().deleteOnExit(); // This covers Ctrl-C.
      try (FileOutputStream out = new FileOutputStream(part.toFile());
          FileChannel directory = FileChannel.open(target.getParent())) {
        out.write(bytes);
        out.getFD().sync();
        T contents = reader.apply(Files.readAllBytes(part));
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
        directory.force(true);
        return contents;
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw new CliException(
          ExitCode.FAILED, "cannot write " + file + ": " + InputFiles.reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.FAILED, file + " was not written: it " + e.getMessage(), e);
    }
  }
}
