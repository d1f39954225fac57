package io.vantage.server.cli.base;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the files that a user names on the command line. */
public final class InputFiles {
  private InputFiles() {}

  /**
   * Reads a file, or standard input for the name {@code -}.
   *
   * @throws CliException if the file cannot be read, or is larger than the limit
   */
  public static byte[] read(Path file, int maxBytes) {
    try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw CliException.usage("%s exceeds the limit of %d MiB", file, maxBytes >> 20);
      }
      return bytes;
    } catch (IOException e) {
      throw new CliException(ExitCode.USAGE, "cannot read " + file + ": " + reason(e), e);
    }
  }

  /** Returns why a file operation has failed. Java's own message is often only the file's name. */
  public static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    return e instanceof AccessDeniedException ? "no permission" : String.valueOf(e.getMessage());
  }
}
