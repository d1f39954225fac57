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
 * @param number counted from 1; the replica is {@code r<number>} on {@code 127.0.0.<number>}
 * @param directory directory with its configuration, PID file and data
 */
public record LocalReplica(int number, Path directory) {
  public static final int RAFT_PORT = 5679;
  public static final int OPENFLOW_PORT = 6653;
  public static final int HTTP_PORT = 8181;

  private static final Duration LOOK = Duration.ofMillis(50);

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

  /** Returns the file with other output of the process: startup errors and JVM crashes. */
  public Path outputFile() {
    return logFile().resolveSibling(id() + ".out");
  }

  private PidFile pidFile() {
    return new PidFile(directory.resolve("pid"));
  }

  /**
   * Returns the running process. Empty if it has ended, even if its PID now belongs to another
   * process, which is detected by the start time.
   */
  public Optional<ProcessHandle> process() {
    return pidFile().process().map(LocalReplica::supervised);
  }

  /** Returns the JVM that a launcher supervises; else the process itself. */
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
      process.destroyForcibly(); // nobody would find it again
      throw e;
    }
    return process;
  }

  /** Takes over a process whose PID file somebody has deleted. */
  public void adopt(ProcessHandle process) throws IOException {
    Files.createDirectories(directory);
    pidFile().write(process);
  }

  /**
   * Stops the process, and kills it after {@code patience}; returns whether it stopped by itself.
   */
  public boolean stop(Duration patience) {
    end(ProcessHandle::destroy, patience);
    return !kill();
  }

  /** Kills the process with SIGKILL; returns whether there was one. */
  public boolean kill() {
    boolean running = process().isPresent();
    end(ProcessHandle::destroyForcibly, Duration.ofSeconds(10));
    pidFile().delete();
    return running;
  }

  /** Signals the process, if there is one, and waits for its end. */
  private void end(Predicate<ProcessHandle> signal, Duration patience) {
    long deadline = System.nanoTime() + patience.toNanos();
    Optional<ProcessHandle> refusing = process().filter(running -> !signal.test(running));
    if (refusing.isPresent() && process().isPresent()) {
      throw new IllegalStateException(
          id() + " (process " + refusing.get().pid() + ") belongs to another user; use sudo");
    }
    while (process().isPresent() && System.nanoTime() - deadline < 0) {
      Uninterruptibles.sleepUninterruptibly(LOOK);
    }
  }
}
