package io.vantage.server.security;

import com.google.common.collect.Lists;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A rotating log file that only its owner can read. A full file is renamed to {@code NAME.1}, the
 * previous {@code NAME.1} to {@code NAME.2}, and so on. The oldest file is deleted. This class is
 * thread-safe, and its methods block on disk I/O.
 */
public final class AuditFile {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
  private static final int MAX_FILES = 8;

  private final Path file;
  private final long maxBytes;

  /**
   * The open file, or null before the first line. Opening it for each line would slow down every
   * change.
   */
  private OutputStream out;

  /**
   * Creates an audit file.
   *
   * @param maxBytes the size at which the file is rotated
   */
  public AuditFile(Path file, long maxBytes) {
    this.file = file;
    this.maxBytes = maxBytes;
  }

  /** Appends a line. If the write fails, the line goes to the replica's log instead. */
  public synchronized void append(String line) {
    try {
      // The length is also 0 if somebody has deleted the file.
      long length = file.toFile().length();
      if (length >= maxBytes) {
        for (int age = MAX_FILES - 2; age >= 0; age--) {
          if (Files.exists(file(age))) {
            Files.move(file(age), file(age + 1), StandardCopyOption.REPLACE_EXISTING);
          }
        }
      }
      if (out == null || length == 0 || length >= maxBytes) {
        reopen();
      }
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.error("cannot write to {} ({}): {}", file, e, line);
    }
  }

  private void reopen() throws IOException {
    if (out != null) {
      out.close();
      out = null;
    }
    if (!Files.exists(file)) {
      PrivateFiles.write(file, "");
    }
    out = new FileOutputStream(file.toFile(), /* append= */ true);
  }

  private Path file(int age) {
    return age == 0 ? file : file.resolveSibling(file.getFileName() + "." + age);
  }

  /**
   * Returns the latest entries, oldest first.
   *
   * @param reader parses a line, or returns empty to skip it
   */
  public <T> List<T> last(int count, Function<String, Optional<T>> reader) throws IOException {
    List<T> found = new ArrayList<>();
    for (int age = 0; age < MAX_FILES && found.size() < count; age++) {
      Lists.reverse(lines(age)).stream()
          .flatMap(line -> reader.apply(line).stream())
          .limit(count - found.size())
          .forEach(found::add);
    }
    return Lists.reverse(found);
  }

  private synchronized List<String> lines(int age) throws IOException {
    return Files.exists(file(age))
        ? new String(Files.readAllBytes(file(age)), StandardCharsets.UTF_8).lines().toList()
        : List.of();
  }
}
