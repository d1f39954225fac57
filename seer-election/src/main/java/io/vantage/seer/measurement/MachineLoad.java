package io.vantage.seer.measurement;

import com.google.common.hash.Hashing;
import io.vantage.seer.placement.Load;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads this replica's CPU and memory load from Linux. On other systems, or if a file cannot be
 * read, it uses what the JVM reports. Not thread-safe.
 *
 * <p>The CPU load is the larger of two shares. The first is the used share of the control group's
 * limit, including limits of parent groups. The second accounts for other processes. It is 1 minus
 * (idle cores / cores that the replica may use), so it rises when less CPU time is idle than the
 * replica is allowed to use.
 */
public final class MachineLoad implements Load.Probe {
  /**
   * Control groups and memory are read only this often, because they change rarely and take a dozen
   * files to read.
   */
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The resolution of the CPU time of a process. */
  private static final double TICK_NANOS = 10e6;

  private static final Pattern ALLOWED_CORES = Pattern.compile("Cpus_allowed_list:\\s*(\\S+)");

  /** The counters of one core in {@code /proc/stat}. */
  private record Ticks(long busy, long total) {
    /**
     * The columns are the name, user, nice, system, idle, iowait, irq, softirq and steal. Guest
     * time is part of user time.
     */
    static Ticks parse(String[] words) {
      long total = 0;
      for (int i = 1; i < Math.min(9, words.length); i++) {
        total += Long.parseLong(words[i]);
      }
      return new Ticks(total - Long.parseLong(words[4]) - Long.parseLong(words[5]), total);
    }
  }

  private final Path proc;
  private final ControlGroup group;
  private final LongSupplier processNanos;
  private final LongSupplier nanoTime;
  private BitSet cores = new BitSet();
  private List<ControlGroup.CpuLimit> cpuLimits = List.of();
  private double memory;
  private long poolOfCores;
  private long poolOfLimit;
  private long refreshedNanos;
  private long lastNanos;
  private long lastProcessNanos;
  private Map<Path, Double> lastUsedNanos = Map.of();
  private final Map<Integer, Ticks> lastTicksByCore = new HashMap<>();
  private double cpu;
  private double ownCpu;
  private boolean isBoundByCores;

  public MachineLoad() {
    this(Path.of("/proc"), Path.of("/sys/fs/cgroup"), processTime(), System::nanoTime);
  }

  MachineLoad(Path proc, Path groups, LongSupplier processNanos, LongSupplier nanoTime) {
    this.proc = proc;
    this.group = new ControlGroup(proc, groups);
    this.processNanos = processNanos;
    this.nanoTime = nanoTime;
    sample();
  }

  private static LongSupplier processTime() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system::getProcessCpuTime
        : () -> 0;
  }

  @Override
  public Load sample() {
    long now = nanoTime.getAsLong();
    long process = processNanos.getAsLong();
    BitSet currentCores = cores();
    // A replica whose limit or cores have just changed would look idle.
    if (!currentCores.equals(cores)
        || now - refreshedNanos >= REFRESH_NANOS
        || cpuLimits.stream().anyMatch(ControlGroup.CpuLimit::hasChanged)) {
      cores = currentCores;
      cpuLimits = group.cpuLimits();
      memory = memory();
      poolOfCores = cpuPool(List.of());
      poolOfLimit = cpuPool(cpuLimits);
      refreshedNanos = now;
    }
    Map<Path, Double> usedNanos =
        cpuLimits.stream()
            .collect(
                Collectors.toMap(ControlGroup.CpuLimit::group, ControlGroup.CpuLimit::usedNanos));
    double allowedCores =
        cpuLimits.stream()
            .mapToDouble(ControlGroup.CpuLimit::cores)
            .reduce(cores.cardinality(), Math::min);
    double idleCores = cores.cardinality() * (1 - busyShare());
    double elapsed = now - lastNanos;
    if (elapsed > 0) {
      double own = (process - lastProcessNanos) / allowedCores;
      // The time of a process is counted in ticks of 10 ms, which is too coarse for a small limit.
      // The time of a group is exact, and includes that of the process.
      double ofGroups = highestLimitUsage(usedNanos);
      double used = ofGroups > 0 ? ofGroups : own;
      // Cores that other processes keep busy do no harm, as long as enough idle time is left for
      // this replica.
      double shortageOfCores = 1 - idleCores / allowedCores;
      // Replicas with separate limits still compete if the cores run out before their limits do.
      isBoundByCores = shortageOfCores > used / elapsed && used / elapsed < Load.FULL;
      cpu = Math.min(1, Math.max(used / elapsed, shortageOfCores));
      ownCpu = Math.min(cpu, own / elapsed);
      // What does not fit into this sample belongs to the next one, so that the mean stays right.
      process -= (long) Math.min(TICK_NANOS, (own - ownCpu * elapsed) * allowedCores);
    }
    lastNanos = now;
    lastProcessNanos = process;
    lastUsedNanos = usedNanos;
    return new Load(cpu, ownCpu, memory, allowedCores, isBoundByCores ? poolOfCores : poolOfLimit);
  }

  /**
   * Identifies the kernel, the cores and the tightest of some limits. A limit is identified by the
   * inode of its control group, because every container sees its own group under the same path.
   */
  private long cpuPool(List<ControlGroup.CpuLimit> limits) {
    Optional<String> limit =
        limits.stream()
            .min(Comparator.comparingDouble(ControlGroup.CpuLimit::cores))
            .map(ControlGroup.CpuLimit::identity);
    List<String> bootId = ControlGroup.lines(proc.resolve("sys/kernel/random/boot_id"));
    // The lowest bit keeps the value from being 0.
    return Hashing.farmHashFingerprint64()
            .hashUnencodedChars(bootId + " " + cores + " " + limit)
            .asLong()
        | 1;
  }

  /**
   * Returns the highest usage of any CPU limit since the last call. The usage of a limit is the CPU
   * time of its group, divided by the number of cores that the limit allows. A group that the
   * process has joined since then counts as 0.
   */
  private double highestLimitUsage(Map<Path, Double> usedNanos) {
    double max = 0;
    for (ControlGroup.CpuLimit cpuLimit : cpuLimits) {
      double before = lastUsedNanos.getOrDefault(cpuLimit.group(), Double.NaN);
      double used = (usedNanos.get(cpuLimit.group()) - before) / cpuLimit.cores();
      max = used > max ? used : max; // false if either is unknown
    }
    return max;
  }

  /** Returns the busy share of this process's cores since the last call, or 0 if it is unknown. */
  private double busyShare() {
    long busy = 0;
    long total = 0;
    for (String line : ControlGroup.lines(proc.resolve("stat"))) {
      // The first line, "cpu  ", is the total of all cores.
      if (!line.startsWith("cpu") || line.charAt(3) == ' ') {
        continue;
      }
      String[] words = line.split(" ");
      int core = Integer.parseInt(words[0].substring(3));
      Ticks current = Ticks.parse(words);
      Ticks before = lastTicksByCore.put(core, current);
      if (cores.get(core) && before != null) {
        busy += current.busy - before.busy;
        total += current.total - before.total;
      }
    }
    return total > 0 ? Math.max(0, (double) busy / total) : 0;
  }

  /** Returns the cores that this process may run on. */
  private BitSet cores() {
    BitSet allowed = new BitSet();
    Matcher line = ALLOWED_CORES.matcher(ControlGroup.text(proc.resolve("self/status")));
    String ranges =
        line.find() ? line.group(1) : "0-" + (Runtime.getRuntime().availableProcessors() - 1);
    for (String range : ranges.split(",")) {
      String[] ends = range.split("-");
      allowed.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
    }
    return allowed;
  }

  private double memory() {
    double ofGroup = group.memoryShare();
    if (!Double.isNaN(ofGroup)) {
      return Math.min(1, ofGroup);
    }
    Map<String, String> kibibytes = ControlGroup.table(proc.resolve("meminfo"));
    double all = ControlGroup.number(kibibytes.getOrDefault("MemTotal", ""));
    if (all > 0) {
      return 1 - ControlGroup.number(kibibytes.getOrDefault("MemAvailable", "0")) / all;
    }
    Runtime jvm = Runtime.getRuntime();
    return (double) (jvm.totalMemory() - jvm.freeMemory()) / jvm.maxMemory();
  }
}
