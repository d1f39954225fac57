package io.vantage.server.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** A file that identifies a process by its PID and start time, because PIDs are reused. */
record PidFile(Path path) {
  /**
   * Returns the process if it is still running. The result is also empty if the file is missing or
   * damaged.
   */
  Optional<ProcessHandle> process() {
    try {
      String[] words = Files.readString(path).strip().split(" ", 2);
      return ProcessHandle.of(Long.parseLong(words[0]))
          .filter(process -> !hasEnded(process))
          .filter(process -> startTime(process).equals(words[1]));
    } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  void write(ProcessHandle process) throws IOException {
    Files.writeString(path, process.pid() + " " + startTime(process) + "\n");
  }

  void delete() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether a process has exited. A zombie process counts as exited, because the init
   * process of many containers never reaps it.
   */
  static boolean hasEnded(ProcessHandle process) {
    return !process.isAlive()
        || stat(process).map(fields -> fields[0].matches("[ZX]")).orElse(false);
  }

  /**
   * Returns the fields of {@code /proc/PID/stat}, starting with the state. The result is empty on
   * systems other than Linux.
   */
  private static Optional<String[]> stat(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      return Optional.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the start time of a process. On Linux, it is given in ticks since boot. Java's own
   * value depends on the wall clock, which jumps when a virtual machine resumes.
   */
  private static String startTime(ProcessHandle process) {
    return stat(process)
        .map(fields -> fields[19])
        .orElseGet(() -> process.info().startInstant().map(Instant::toString).orElse(""));
  }
}
