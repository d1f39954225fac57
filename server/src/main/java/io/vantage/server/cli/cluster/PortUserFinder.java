package io.vantage.server.cli.cluster;

import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out which process listens on a port that we need, and how to stop it. */
public final class PortUserFinder {
  private static final Pattern PROCESS = Pattern.compile("\\(\\(\"(.*?)\",pid=(\\d+)");

  /** The address in a line of {@code ss}; an IPv4 address may be IPv4-mapped. */
  private static final Pattern LOCAL =
      Pattern.compile("^\\S+ +\\d+ +\\d+ +\\[?(?:::ffff:)?(.*?)(?:%\\w+)?]?:\\d+ ");

  private static final Set<String> EVERYWHERE = Set.of("*", "0.0.0.0", "::");

  private PortUserFinder() {}

  /** Fails if a port of the replica is in use, like {@link #requireFree(String, int, String)}. */
  public static void requireFree(LocalReplica replica) {
    for (int port :
        List.of(LocalReplica.RAFT_PORT, LocalReplica.OPENFLOW_PORT, LocalReplica.HTTP_PORT)) {
      requireFree(replica.host(), port, "");
    }
  }

  /**
   * Fails if the port is in use; the message names the process and how to stop it.
   *
   * @param option chooses another port; empty if there is none
   */
  static void requireFree(String address, int port, String option) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getByName(address))) {
      probe.getLocalPort();
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.USAGE, option + " must be a port from 0 to 65535", e);
    } catch (IOException e) {
      requireOurs(address);
      String holder =
          processAt(address, port)
              .or(() -> serviceAt(address))
              .map(PortUserFinder::text)
              .orElse(unknown(port));
      String choice = option.isEmpty() ? "" : "; or choose another port with " + option;
      throw CliException.failed(
          "%s:%d cannot be used (%s). %s%s", address, port, e.getMessage(), holder, choice);
    }
  }

  /** Fails if not even a free port can be bound, which means that the address is not ours. */
  private static void requireOurs(String address) {
    try (ServerSocket any = new ServerSocket(0, 1, InetAddress.getByName(address))) {
      any.getLocalPort();
    } catch (IOException e) {
      throw CliException.failed(
          "%s is not an address of this machine (%s); 'ip address' lists its addresses",
          address, e.getMessage());
    }
  }

  /** Returns a command that needs root, with {@code sudo} unless this user is root. */
  static String asRoot(String command) {
    return System.getProperty("user.name").equals("root") ? command : "sudo " + command;
  }

  private static String unknown(int port) {
    return "'%s' shows what uses it".formatted(asRoot("ss -ltnp sport = :" + port));
  }

  private static Optional<ProcessHandle> processAt(String address, int port) {
    try {
      Process ss = new ProcessBuilder("ss", "-Hltnp", "sport = :" + port).start();
      return new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> isAt(address, line))
          .map(PROCESS::matcher)
          .filter(Matcher::find)
          .findFirst()
          .flatMap(found -> ProcessHandle.of(Long.parseLong(found.group(2))));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Asks the replica at this address, since only root sees the sockets of other users. */
  private static Optional<ProcessHandle> serviceAt(String address) {
    String host = EVERYWHERE.contains(address) ? "127.0.0.1" : address;
    return RunningReplica.at(List.of("http://" + host + ":" + LocalReplica.HTTP_PORT)).stream()
        .filter(replica -> stopOfService(replica.process()).isPresent())
        .findFirst()
        .flatMap(replica -> ProcessHandle.of(replica.process()));
  }

  /** Returns the command that stops a process if it is the service, which a kill only restarts. */
  static Optional<String> stopOfService(long pid) {
    try {
      return Optional.of(Files.readString(Path.of("/proc", Long.toString(pid), "cgroup")))
          .filter(groups -> groups.contains("/vantage.service\n"))
          .map(groups -> "'" + asRoot("systemctl stop vantage") + "'");
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Compares addresses, because replicas on one machine use the same port at different ones. */
  private static boolean isAt(String address, String listening) {
    Matcher local = LOCAL.matcher(listening);
    return local.find()
        && (local.group(1).equals(address)
            || EVERYWHERE.contains(local.group(1))
            || EVERYWHERE.contains(address));
  }

  /** Reads the whole command line; Java omits those longer than a memory page. */
  public static String command(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"))
          .replace('\0', ' ');
    } catch (IOException e) {
      return process.info().commandLine().orElse("another program");
    }
  }

  private static String text(ProcessHandle process) {
    String command = command(process);
    long pid = process.pid();
    Optional<String> stop = stopOfService(pid);
    if (stop.isPresent()) {
      return "Used by the Vantage service: use that, or stop it with " + stop.get();
    }
    if (command.contains(ReplicaProcess.MAIN_CLASS + " run")) {
      return "Used by another 'vantage run': stop it with Ctrl-C or 'kill %d'".formatted(pid);
    }
    if (command.contains(ReplicaProcess.MAIN_CLASS)) {
      return "Used by Vantage (process %d): stop it with Ctrl-C or 'vantage cluster stop'"
          .formatted(pid);
    }
    if (command.contains("testcontroller")) {
      return "Used by Open vSwitch's test controller: stop it with '%s' or 'kill %d'"
          .formatted(asRoot("service openvswitch-testcontroller stop"), pid);
    }
    return "Used by %s: stop it with 'kill %d'".formatted(command.replaceFirst(" .*", ""), pid);
  }
}
