package io.vantage.server.cli;

import com.google.common.base.Strings;
import io.vantage.server.local.LocalReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the command that runs {@code vantage node} in a new process. */
public final class NodeProcess {
  private static final List<String> ALWAYS =
      List.of(
          // Atomix reads private fields of these packages.
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
          "-Xshare:auto",
          "-XX:+ExitOnOutOfMemoryError",
          // The compilers wait until code is hot. With lower thresholds, they take almost half of
          // the CPU time of a start, mostly for code that loads a snapshot and never runs again.
          "-XX:Tier3InvocationThreshold=1000",
          "-XX:Tier3MinInvocationThreshold=500",
          "-XX:Tier3CompileThreshold=5000",
          "-XX:Tier4InvocationThreshold=300000",
          "-XX:Tier4MinInvocationThreshold=30000",
          "-XX:Tier4CompileThreshold=600000",
          "-XX:Tier4BackEdgeThreshold=600000");

  /**
   * Disables the optimising compiler for replicas that share a machine with each other, switches
   * and hosts: in the first minutes it would cost more CPU time than it saves, and distort
   * measurements. The quick one soon finishes, thanks to the low threshold; otherwise code that
   * runs ten times a second, like SEER, would be interpreted for minutes.
   */
  public static final List<String> QUICK_COMPILER =
      List.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.1");

  private NodeProcess() {}

  /**
   * Returns the command line, with the class path of this process. The launcher, if there is one,
   * restarts the replica after a failure of its disk.
   */
  public static List<String> command(LocalReplica replica) {
    List<String> supervisor =
        inHome("vantage").map(file -> List.of(file.toString(), "supervise")).orElse(List.of());
    return command(supervisor, replica, QUICK_COMPILER);
  }

  /**
   * Returns the command line with additional JVM options; {@code VANTAGE_NODE_OPTS} overrides them.
   */
  private static List<String> command(
      List<String> supervisor, LocalReplica replica, List<String> jvmOptions) {
    List<String> command = new ArrayList<>();
    for (String bin : List.of("/usr/bin/setsid", "/bin/setsid")) {
      if (command.isEmpty() && Files.isExecutable(Path.of(bin))) {
        command.add(bin);
      }
    }
    command.addAll(supervisor);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ALWAYS);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(jvmOptions);
    // The class archive halves the startup time.
    inHome("target/vantage.jsa").ifPresent(file -> command.add("-XX:SharedArchiveFile=" + file));
    String variable = System.getenv("VANTAGE_NODE_OPTS");
    if (variable != null || jvmOptions.stream().noneMatch(option -> option.startsWith("-Xmx"))) {
      command.addAll(options(variable));
    }
    command.addAll(
        List.of(Main.class.getName(), "node", "--config", replica.configFile().toString()));
    return command;
  }

  /** Returns the options in an environment variable, which may be unset or empty. */
  static List<String> options(String variable) {
    String text = Strings.nullToEmpty(variable).strip();
    return text.isEmpty() ? List.of("-Xmx1g") : List.of(text.split("\\s+"));
  }

  /**
   * Returns the command line of a replica that stops when {@code user} ends, however that happens.
   *
   * @param jvmOptions additional JVM options; {@code VANTAGE_NODE_OPTS} overrides them
   */
  public static List<String> commandWith(
      ProcessHandle user, LocalReplica replica, List<String> jvmOptions) {
    List<String> command = new ArrayList<>(command(List.of(), replica, jvmOptions));
    command.addAll(List.of("--until-end-of", Long.toString(user.pid())));
    return command;
  }

  /** Returns a file of the installation, if it exists. */
  private static Optional<Path> inHome(String file) {
    return Optional.ofNullable(System.getProperty("vantage.home"))
        .map(home -> Path.of(home, file))
        .filter(Files::isRegularFile);
  }
}
