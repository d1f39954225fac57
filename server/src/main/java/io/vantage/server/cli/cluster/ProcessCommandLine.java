package io.vantage.server.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the command line with which a process on this machine was started. */
public final class ProcessCommandLine {
  private ProcessCommandLine() {}

  /**
   * Returns the full command line of a process. It is read from {@code /proc}, because Java omits
   * command lines that are longer than a memory page.
   */
  public static String of(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"))
          .replace('\0', ' ');
    } catch (IOException e) {
      return process.info().commandLine().orElse("another program");
    }
  }
}
