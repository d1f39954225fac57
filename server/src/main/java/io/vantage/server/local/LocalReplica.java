package io.vantage.server.local;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A replica of a {@link LocalCluster}: its files and its process.
 *
 * @param number the number of the replica, starting at 1. The replica is named {@code r<number>}
 *     and listens on {@code 127.0.0.<number>}
 * @param directory directory with its configuration, PID file and data
 */
public record LocalReplica(int number, Path directory) {
  public static final int RAFT_PORT = 5679;
  public static final int OPENFLOW_PORT = 6653;
  public static final int HTTP_PORT = 8181;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  public String id() {
    return "r" + number;
  }

  public String host() {
    return "127.0.0." + number;
  }

  public String url() {
    return "http://" + host() + ":" + HTTP_PORT;
  }

  public Path configFile() {
    return directory.resolve("vantage.conf");
  }

  /** Returns the data directory in the configuration written by {@link LocalClusterPlan}. */
  public Path data() {
    return directory.resolve("data");
  }

  public Path logFile() {
    return LocalCluster.logs().orElse(directory).resolve(id() + ".log");
  }

  /**
   * Returns the file with the standard output and standard error of the process, which show startup
   * errors and JVM crashes.
   */
  public Path outputFile() {
    return logFile().resolveSibling(id() + ".out");
  }

  private PidFile pidFile() {
    return new PidFile(directory.resolve("pid"));
  }

  /**
   * Returns the replica's process, or empty if it has exited. A new process with the same PID is
   * recognized by its different start time.
   */
  public Optional<ProcessHandle> process() {
    return pidFile().process().map(LocalReplica::supervised);
  }

  /**
   * Returns the JVM if the process is a launcher that supervises one, and otherwise the process
   * itself.
   */
  private static ProcessHandle supervised(ProcessHandle process) {
    return process
        .children()
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .findFirst()
        .orElse(process);
  }

  /** Starts the process in its own session, so that Ctrl-C here does not reach it. */
  public ProcessHandle start(List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(outputFile().toFile())
            .redirectErrorStream(true);
    ProcessHandle process = builder.start().toHandle();
    try {
      pidFile().write(process);
    } catch (IOException | RuntimeException e) {
      // Without a PID file, no command could find and stop the process.
      process.destroyForcibly();
      throw e;
    }
    return process;
  }

  /** Writes the PID file of a running process again, after the file was deleted. */
  public void adopt(ProcessHandle process) throws IOException {
    Files.createDirectories(directory);
    pidFile().write(process);
  }

  /**
   * Stops the process, and kills it if it is still running after the timeout.
   *
   * @return whether the process stopped without being killed
   */
  public boolean stop(Duration timeout) {
    signalAndWait(ProcessHandle::destroy, timeout);
    boolean wasKilled = kill();
    pidFile().delete();
    return !wasKilled;
  }

  /** Returns whether the process has ended in another way than by {@link #stop}. */
  public boolean hasDied() {
    return Files.exists(pidFile().path()) && process().isEmpty();
  }

  /** Kills the process with SIGKILL, and returns whether it was running. */
  public boolean kill() {
    boolean running = process().isPresent();
    signalAndWait(ProcessHandle::destroyForcibly, Duration.ofSeconds(10));
    return running;
  }

  /**
   * Sends a signal to the process, if it is running, and waits until it exits or the timeout
   * expires.
   */
  private void signalAndWait(Predicate<ProcessHandle> signal, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Optional<ProcessHandle> notSignalled = process().filter(running -> !signal.test(running));
    if (notSignalled.isPresent() && process().isPresent()) {
      throw new IllegalStateException(
          id() + " (process " + notSignalled.get().pid() + ") belongs to another user. Use sudo");
    }
    while (process().isPresent() && System.nanoTime() - deadline < 0) {
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }
}
