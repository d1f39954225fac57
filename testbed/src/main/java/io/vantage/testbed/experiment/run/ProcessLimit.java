package io.vantage.testbed.experiment.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A Linux control group (version 1 or 2) that limits the CPU time of one process. It needs root.
 */
final class ProcessLimit implements AutoCloseable {
  private static final Path MOUNT = Path.of("/sys/fs/cgroup");
  private static final boolean VERSION_2 = Files.exists(MOUNT.resolve("cgroup.controllers"));

  /**
   * The period of the limit. It is the same as in simulation, unless the quota would then be too
   * small for Linux.
   */
  private static final long PERIOD_MICROS = 10_000;

  private static final long MIN_QUOTA_MICROS = 1_000;

  /**
   * Version 1 may have separate hierarchies for the limit and for the accounting. The limit comes
   * first.
   */
  private final List<Path> groups;

  /**
   * Creates a group without a limit.
   *
   * @throws IllegalStateException if that is not possible
   */
  ProcessLimit(String name) {
    groups =
        VERSION_2
            ? List.of(MOUNT.resolve(name))
            : List.of(MOUNT.resolve("cpu").resolve(name), MOUNT.resolve("cpuacct").resolve(name));
    try {
      if (VERSION_2) {
        Files.writeString(MOUNT.resolve("cgroup.subtree_control"), "+cpu");
      }
      for (Path group : groups) {
        Files.createDirectories(group);
      }
    } catch (IOException e) {
      throw new IllegalStateException(
          "disturbances of the CPU in a live run need root and the control groups of Linux. Use sudo, or leave out --live",
          e);
    }
  }

  void add(ProcessHandle process) {
    groups.forEach(group -> write(group.resolve("cgroup.procs"), process.pid()));
  }

  /** Sets the number of cores that the process may use. */
  void set(double cores) {
    long quota = Math.max(MIN_QUOTA_MICROS, Math.round(cores * PERIOD_MICROS));
    long period = Math.min(1_000_000, Math.round(quota / cores));
    if (VERSION_2) {
      write(groups.get(0).resolve("cpu.max"), quota + " " + period);
    } else {
      write(groups.get(0).resolve("cpu.cfs_period_us"), period);
      write(groups.get(0).resolve("cpu.cfs_quota_us"), quota);
    }
  }

  /** Sets the group's weight for the scheduler, in percent of that of an ordinary process. */
  void setWeight(int percent) {
    write(
        groups.get(0).resolve(VERSION_2 ? "cpu.weight" : "cpu.shares"),
        VERSION_2 ? percent : percent * 1_024 / 100);
  }

  private static void write(Path file, Object value) {
    try {
      Files.writeString(file, value.toString());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  /** Deletes the group, if its process has ended. */
  @Override
  public void close() {
    groups.forEach(group -> group.toFile().delete());
  }
}
