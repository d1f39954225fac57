package io.vantage.server.cli.cluster;

import com.google.common.base.Strings;
import io.vantage.server.local.LocalReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the command line that runs {@code vantage replica run} in a new process.
 *
 * <p>The JVM options come from {@code scripts/run-java}. Users override them with the environment
 * variable {@code VANTAGE_REPLICA_OPTS}.
 */
public final class ReplicaProcess {
  /** The class that appears in the command line of every process of Vantage. */
  public static final String MAIN_CLASS = "io.vantage.server.cli.Main";

  /** The just-in-time compilers that the replica uses. */
  public enum Jit {
    /** Both compilers, as in production. */
    OPTIMIZING("local-replica"),

    /** Only the quick compiler, for replicas that share a machine with switches and hosts. */
    QUICK("quick-replica"),

    /** The quick compiler, in a JVM that records the ahead-of-time cache of all replicas. */
    RECORDING("record-replica");

    private final String workload;

    Jit(String workload) {
      this.workload = workload;
    }
  }

  private ReplicaProcess() {}

  /** Returns the command line of a replica that is restarted after a failure of its disk. */
  public static List<String> command(LocalReplica replica) {
    return command(List.of(script("supervise")), replica, Jit.QUICK, List.of());
  }

  /**
   * Returns the command line of a replica that stops as soon as the process {@code owner} exits.
   *
   * @param jvmOptions additional JVM options, without spaces
   */
  public static List<String> commandWith(
      ProcessHandle owner, LocalReplica replica, Jit jit, List<String> jvmOptions) {
    List<String> command = command(List.of(), replica, jit, jvmOptions);
    command.addAll(List.of("--until-end-of", Long.toString(owner.pid())));
    return command;
  }

  private static List<String> command(
      List<String> supervisor, LocalReplica replica, Jit jit, List<String> jvmOptions) {
    String overrides = Strings.nullToEmpty(System.getenv("VANTAGE_REPLICA_OPTS"));
    List<String> command = new ArrayList<>();
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(setsid -> Files.isExecutable(Path.of(setsid)))
        .findFirst()
        .ifPresent(command::add);
    command.add("env");
    command.add("JAVA_HOME=" + System.getProperty("java.home"));
    command.add("VANTAGE_OPTS=" + String.join(" ", jvmOptions) + " " + overrides);
    command.add("bash"); // env would take a path that contains '=' for a variable
    command.addAll(supervisor);
    command.addAll(
        List.of(script("run-java"), jit.workload, "-Dvantage.home=" + home(), "-cp", classPath()));
    command.addAll(
        List.of(MAIN_CLASS, "replica", "run", "--config", replica.configFile().toString()));
    return command;
  }

  /**
   * Returns the class path of a replica, which the launcher provides. Tests that Maven or an IDE
   * runs directly have no launcher, and use their own class path.
   */
  private static String classPath() {
    return System.getProperty("vantage.replica.classpath", System.getProperty("java.class.path"));
  }

  private static String script(String name) {
    return home().resolve("scripts").resolve(name).toString();
  }

  private static Path home() {
    return Path.of(System.getProperty("vantage.home", "")).toAbsolutePath();
  }
}
