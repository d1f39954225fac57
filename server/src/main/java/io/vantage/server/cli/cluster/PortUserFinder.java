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

/**
 * Checks that a TCP port is free. If it is in use, finds the process that listens on it, and tells
 * the user how to stop that process.
 */
public final class PortUserFinder {
  private static final Pattern PROCESS = Pattern.compile("\\(\\(\"(.*?)\",pid=(\\d+)");

  /**
   * Matches the local address in a line of output from {@code ss}. An IPv4 address may appear as an
   * IPv4-mapped IPv6 address.
   */
  private static final Pattern LOCAL =
      Pattern.compile("^\\S+ +\\d+ +\\d+ +\\[?(?:::ffff:)?(.*?)(?:%\\w+)?]?:\\d+ ");

  private static final Set<String> WILDCARD_ADDRESSES = Set.of("*", "0.0.0.0", "::");

  private PortUserFinder() {}

  /** Fails if a port of the replica is in use, like {@link #requireFree(String, int, String)}. */
  public static void requireFree(LocalReplica replica) {
    for (int port :
        List.of(LocalReplica.RAFT_PORT, LocalReplica.OPENFLOW_PORT, LocalReplica.HTTP_PORT)) {
      requireFree(replica.host(), port, "");
    }
  }

  /**
   * Fails if the port is in use. The message names the process and says how to stop it.
   *
   * @param option the option that selects another port, or an empty string if there is none
   */
  static void requireFree(String address, int port, String option) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getByName(address))) {
      probe.getLocalPort();
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.USAGE, option + " must be a port from 0 to 65535", e);
    } catch (IOException e) {
      requireLocalAddress(address);
      String advice =
          processAt(address, port)
              .or(() -> serviceAt(address))
              .map(PortUserFinder::stopAdvice)
              .orElse(unknownProcessAdvice(port));
      String choice = option.isEmpty() ? "" : ", or choose another port with " + option;
      throw CliException.failed(
          "%s:%d cannot be used (%s). %s%s", address, port, e.getMessage(), advice, choice);
    }
  }

  /**
   * Fails if the address does not belong to this machine. It finds that out by binding any free
   * port at the address.
   */
  private static void requireLocalAddress(String address) {
    try (ServerSocket any = new ServerSocket(0, 1, InetAddress.getByName(address))) {
      any.getLocalPort();
    } catch (IOException e) {
      throw CliException.failed(
          "%s is not an address of this machine (%s). 'ip address' lists its addresses",
          address, e.getMessage());
    }
  }

  /** Returns a command that needs root, with {@code sudo} unless this user is root. */
  static String asRoot(String command) {
    return System.getProperty("user.name").equals("root") ? command : "sudo " + command;
  }

  private static String unknownProcessAdvice(int port) {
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

  /**
   * Finds the systemd service by asking the replica at this address. This is needed because only
   * root can see which process owns another user's socket.
   */
  private static Optional<ProcessHandle> serviceAt(String address) {
    String host = WILDCARD_ADDRESSES.contains(address) ? "127.0.0.1" : address;
    return RunningReplica.at(List.of("http://" + host + ":" + LocalReplica.HTTP_PORT)).stream()
        .filter(replica -> serviceStopCommand(replica.process()).isPresent())
        .findFirst()
        .flatMap(replica -> ProcessHandle.of(replica.process()));
  }

  /**
   * Returns the command that stops a process, if the process is the systemd service. Killing the
   * service would only restart it.
   */
  static Optional<String> serviceStopCommand(long pid) {
    try {
      return Optional.of(Files.readString(Path.of("/proc", Long.toString(pid), "cgroup")))
          .filter(groups -> groups.contains("/vantage.service\n"))
          .map(groups -> "'" + asRoot("systemctl stop vantage") + "'");
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether a line from {@code ss} is about this address. The port alone is not enough,
   * because local replicas use the same port on different addresses.
   */
  private static boolean isAt(String address, String listening) {
    Matcher local = LOCAL.matcher(listening);
    return local.find()
        && (local.group(1).equals(address)
            || WILDCARD_ADDRESSES.contains(local.group(1))
            || WILDCARD_ADDRESSES.contains(address));
  }

  private static String stopAdvice(ProcessHandle process) {
    String command = ProcessCommandLine.of(process);
    long pid = process.pid();
    Optional<String> stop = serviceStopCommand(pid);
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
