package io.vantage.testbed.experiment.run;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Joiner;
import com.google.common.base.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.commons.lang3.StringUtils;

/**
 * Takes CPU time from live replicas, as the simulator does from simulated ones. A limit is the
 * quota of a control group. Contention is a competing process with a higher priority, which is
 * shares one core with the replica. It needs root and {@code taskset}. Thread-safe.
 *
 * <p>If only one core is left for the other replicas, the emulated network would saturate it, and
 * all replicas would be disturbed. This process then moves to a competitor's core, and its CPU time
 * counts as part of the contention.
 */
final class CpuDisturbances implements AutoCloseable {
  private static final long PROCESS_TIMEOUT_SECONDS = 10;

  /** The weights in percent, by which this process runs first, and a disturbed replica last. */
  private static final int ORDINARY_WEIGHT = 100;

  private static final int COMPETITOR_WEIGHT = 15;
  private static final int VICTIM_WEIGHT = 1;

  /** A control group needs some quota. */
  private static final double MIN_CONTENTION = 0.01;

  private record Competitor(Process process, ProcessLimit share, int core, boolean hasNetwork) {}

  private final List<ProcessLimit> limits;
  private final Map<Integer, ProcessHandle> replicas = new HashMap<>();
  private final Map<Integer, Competitor> competitors = new HashMap<>();

  /** The cores without a competitor. */
  private final Deque<Integer> freeCores;

  /** The time and the CPU time of this process since the last replica was added. */
  private final Stopwatch age = Stopwatch.createUnstarted();

  private Duration cpuTimeAtStart = Duration.ZERO;
  private boolean isClosed;

  /**
   * Prepares a limit of one core for each replica.
   *
   * @throws IllegalStateException if this user may not create control groups
   */
  CpuDisturbances(int replicas) throws IOException {
    limits = IntStream.range(0, replicas).mapToObj(n -> new ProcessLimit(groupName(n))).toList();
    freeCores = new ArrayDeque<>(allowedCores());
    lift(); // A killed run may have left its groups behind.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "delete-control-groups"));
  }

  private static String groupName(int replica) {
    return "vantage-experiment-r" + (replica + 1);
  }

  private static List<Integer> allowedCores() throws IOException {
    String status = Files.readString(Path.of("/proc/self/status"));
    BigInteger mask =
        new BigInteger(
            StringUtils.substringBetween(status, "Cpus_allowed:", "\n").strip().replace(",", ""),
            16);
    return IntStream.range(0, mask.bitLength()).filter(mask::testBit).boxed().toList();
  }

  /** Subjects the new process of a replica to the disturbances that are in force. */
  synchronized void add(int replica, ProcessHandle process) {
    replicas.put(replica, process);
    limits.get(replica).add(process);
    age.reset().start();
    cpuTimeAtStart = ownCpuTime();
    if (!competitors.isEmpty()) {
      assignCores();
    }
  }

  /**
   * Sets the CPU time of a replica, as {@link Testbed#setCpu} describes it.
   *
   * @throws IllegalStateException if the machine has too few cores for another competitor
   */
  synchronized void set(int replica, double contention, double limit) {
    if (isClosed) {
      return;
    }
    limits.get(replica).set(limit);
    limits.get(replica).setWeight(contention > 0 ? VICTIM_WEIGHT : ORDINARY_WEIGHT);
    stopCompetitor(replica);
    if (contention > 0) {
      startCompetitor(replica, contention);
    }
  }

  private void startCompetitor(int replica, double contention) {
    checkState(
        freeCores.size() > 1,
        "a live run needs a core for each replica with a competing process, and one more. Use a CPU limit instead, or leave out --live");
    ProcessLimit share = new ProcessLimit(groupName(replica) + "-competitor");
    int core = freeCores.removeLast();
    boolean joinsCore = freeCores.size() == 1;
    share.set(Math.max(MIN_CONTENTION, contention - (joinsCore ? ownCores() : 0)));
    share.setWeight(COMPETITOR_WEIGHT);
    // The loop ends by itself if this process is killed.
    String loop = "while kill -0 %s\ndo :\ndone".formatted(ProcessHandle.current().pid());
    Process process = start("taskset", "-c", Integer.toString(core), "sh", "-c", loop);
    competitors.put(replica, new Competitor(process, share, core, joinsCore));
    assignCores();
    share.add(process.toHandle());
  }

  private void stopCompetitor(int replica) {
    Competitor competitor = competitors.remove(replica);
    if (competitor != null) {
      await(competitor.process.destroyForcibly());
      competitor.share.close();
      freeCores.addLast(competitor.core);
      assignCores();
    }
  }

  private void assignCores() {
    replicas.forEach((replica, process) ->
        pin(
            process,
            competitors.containsKey(replica) ? List.of(competitors.get(replica).core) : freeCores));
    List<Integer> shared =
        competitors.values().stream().filter(Competitor::hasNetwork).map(Competitor::core).toList();
    pin(ProcessHandle.current(), shared.isEmpty() ? freeCores : shared);
  }

  /** Returns how many cores this process has used on average since the replicas were added. */
  private double ownCores() {
    return (double) ownCpuTime().minus(cpuTimeAtStart).toNanos() / age.elapsed().toNanos();
  }

  private static Duration ownCpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  /** The command fails if one of the threads ends meanwhile, so it gets a second attempt. */
  private static void pin(ProcessHandle process, Collection<Integer> cores) {
    String[] command = {
      "taskset", "-apc", Joiner.on(',').join(cores), Long.toString(process.pid())
    };
    if (await(start(command)) != 0) {
      checkState(
          await(start(command)) == 0 || !process.isAlive(),
          "'%s' has failed",
          String.join(" ", command));
    }
  }

  private static Process start(String... command) {
    try {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "a competing process needs taskset, from the package util-linux", e);
    }
  }

  private static int await(Process process) {
    return process.onExit().orTimeout(PROCESS_TIMEOUT_SECONDS, TimeUnit.SECONDS).join().exitValue();
  }

  /** Ends all disturbances, so that the replicas can stop quickly. */
  synchronized void lift() {
    IntStream.range(0, limits.size()).forEach(replica -> set(replica, 0, 1));
  }

  /** Deletes the control groups. The replicas must be stopping. It also runs at Ctrl-C. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    lift();
    isClosed = true;
    // A group cannot be deleted before the kernel has ended the last thread of its replica.
    for (ProcessHandle replica : replicas.values()) {
      replica.onExit().completeOnTimeout(replica, PROCESS_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
    limits.forEach(ProcessLimit::close);
  }
}
