package io.vantage.seer.measurement;

import com.google.common.primitives.Doubles;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the Linux control group (version 1 or 2) of this process. The limits of all groups up to
 * the root apply. Inside a container, the root is the container's group.
 *
 * <p>Every call reads the files again, because limits change and a process may be moved to another
 * group. Values that are not numbers, such as {@code max}, are returned as NaN.
 */
record ControlGroup(Path proc, Path groups) {
  /** Version 1 expresses "no limit" as a value near 2^63. */
  private static final double NO_LIMIT = 1e18;

  private static final Pattern SEPARATOR = Pattern.compile("[:\\s]+");

  /**
   * A CPU limit of the process's own group or of a group above it.
   *
   * @param group the group that has the limit
   * @param cores number of cores that the group may use at a time
   * @param accounting directory that holds the CPU time used
   */
  record CpuLimit(Path group, double cores, Path accounting) {
    /** Returns the total CPU time used by the group and the groups below it. */
    double usedNanos() {
      return ControlGroup.usedNanos(accounting);
    }

    boolean hasChanged() {
      return ControlGroup.cores(group) != cores;
    }

    /**
     * Returns a text that is the same for all processes under this limit, even in different
     * containers.
     */
    String identity() {
      try {
        return Files.getAttribute(group, "unix:ino").toString();
      } catch (IOException e) {
        return group.toString(); // The group has just been deleted.
      }
    }
  }

  /** Returns the CPU limits of the process's own group and the groups above it. */
  List<CpuLimit> cpuLimits() {
    Path mount = mount("cpu");
    Path accounting = mount("cpuacct");
    List<Path> groupAndAncestors = groupAndAncestors("cpu");
    List<CpuLimit> found = new ArrayList<>();
    for (Path level : groupAndAncestors) {
      double cores = cores(level);
      if (cores > 0) {
        Path own = accounting.resolve(mount.relativize(level));
        Path lowest = accounting.resolve(mount.relativize(groupAndAncestors.get(0)));
        found.add(new CpuLimit(level, cores, Double.isNaN(usedNanos(own)) ? lowest : own));
      }
    }
    return found;
  }

  private boolean isCgroupV2() {
    return Files.exists(groups.resolve("cgroup.controllers"));
  }

  private Path mount(String controller) {
    return isCgroupV2() ? groups : groups.resolve(controller);
  }

  /**
   * Returns the process's group in the hierarchy of a controller and the groups above it, as far as
   * they are visible below the mount point.
   */
  private List<Path> groupAndAncestors(String controller) {
    Path mount = mount(controller);
    String controllers = isCgroupV2() ? "" : controller;
    String path =
        lines(proc.resolve("self/cgroup")).stream()
            .map(line -> line.split(":", 3))
            .filter(parts -> parts.length == 3)
            .filter(parts -> List.of(parts[1].split(",")).contains(controllers))
            .map(parts -> parts[2])
            .findFirst()
            .orElse("");
    Path below = Path.of("/").relativize(Path.of("/" + path).normalize());
    while (below.getNameCount() > 1 && !Files.isDirectory(mount.resolve(below))) {
      below = below.subpath(1, below.getNameCount());
    }
    List<Path> found = new ArrayList<>();
    for (Path at = mount.resolve(below); at.startsWith(mount); at = at.getParent()) {
      if (Files.isDirectory(at)) {
        found.add(at);
      }
    }
    return found;
  }

  /**
   * Returns the number of cores that a group may use. It is NaN or negative if there is no limit.
   */
  private static double cores(Path group) {
    String[] quotaAndPeriod = text(group.resolve("cpu.max")).split(" ");
    return quotaAndPeriod.length == 2
        ? number(quotaAndPeriod[0]) / number(quotaAndPeriod[1])
        : value(group, "cpu.cfs_quota_us") / value(group, "cpu.cfs_period_us");
  }

  private static double usedNanos(Path group) {
    double nanos = value(group, "cpuacct.usage");
    return Double.isNaN(nanos)
        ? 1_000 * number(table(group.resolve("cpu.stat")).getOrDefault("usage_usec", ""))
        : nanos;
  }

  /**
   * Returns the share of the memory limit in use, without the page cache, or NaN if there is no
   * limit.
   */
  double memoryShare() {
    return groupAndAncestors("memory").stream()
        .mapToDouble(ControlGroup::memoryShareOf)
        .filter(share -> share >= 0)
        .max()
        .orElse(Double.NaN);
  }

  private static double memoryShareOf(Path group) {
    double limit = value(group, "memory.max", "memory.limit_in_bytes");
    if (!(limit > 0 && limit < NO_LIMIT)) {
      return Double.NaN;
    }
    // Reading this file is expensive, because the kernel first sums the counters of all cores.
    Map<String, String> parts = table(group.resolve("memory.stat"));
    String cache =
        parts.getOrDefault("total_inactive_file", parts.getOrDefault("inactive_file", "0"));
    double used = value(group, "memory.current", "memory.usage_in_bytes") - number(cache);
    return Math.max(0, used) / limit;
  }

  /** Tries the files in order, and returns the first number found, or NaN. */
  private static double value(Path group, String... files) {
    return Stream.of(files)
        .mapToDouble(file -> number(text(group.resolve(file))))
        .filter(value -> !Double.isNaN(value))
        .findFirst()
        .orElse(Double.NaN);
  }

  static double number(String text) {
    Double number = Doubles.tryParse(text);
    return number == null ? Double.NaN : number;
  }

  /** Returns the text of a file, or an empty string if it cannot be read. */
  static String text(Path file) {
    try {
      // Many files exist only in one version of control groups, and an exception is slow.
      return file.toFile().exists() ? read(file.toFile()) : "";
    } catch (IOException e) {
      return "";
    }
  }

  /** This is cheaper than {@link Files#readString}, which matters at ten samples a second. */
  private static String read(File file) throws IOException {
    try (InputStream in = new FileInputStream(file)) {
      return new String(in.readNBytes(Integer.MAX_VALUE), StandardCharsets.UTF_8).strip();
    }
  }

  static List<String> lines(Path file) {
    return text(file).lines().toList();
  }

  /** Reads a file of lines such as {@code key: value} or {@code key value} into a map. */
  static Map<String, String> table(Path file) {
    Map<String, String> table = new HashMap<>();
    for (String line : lines(file)) {
      String[] words = SEPARATOR.split(line);
      table.put(words[0], words.length > 1 ? words[1] : "");
    }
    return table;
  }
}
