package io.vantage.devtools.load;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.OpenFlowVersion;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Holds the options of {@code scripts/devtools bench-packet-ins}. */
final class LoadOptions {
  /** The maximum number of address pairs per switch. */
  private static final int MAX_HOSTS = 65_536;

  @Option(
      names = "--target",
      paramLabel = "HOST:PORT",
      description = "Address of the controller (default: ${DEFAULT-VALUE}).")
  String target = "127.0.0.1:6653";

  @Option(
      names = "--switches",
      paramLabel = "N",
      description = "Number of switches (default: ${DEFAULT-VALUE}).")
  int switches = 8;

  @Option(
      names = "--openflow",
      paramLabel = "VERSION",
      description = "OpenFlow version, 1.0 or 1.3 (default: ${DEFAULT-VALUE}).")
  private String version = "1.3";

  @Option(
      names = "--window",
      paramLabel = "N",
      description = "Limit on unanswered packet-ins per switch (default: ${DEFAULT-VALUE}).")
  int window = 64;

  @Option(names = "--flood", description = "Sends as fast as the sockets allow, without a window.")
  private boolean flood;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      description = "Pairs of addresses per switch (default: ${DEFAULT-VALUE}).")
  int hosts = 1000;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      paramLabel = "SECONDS",
      description = "Seconds to measure (default: ${DEFAULT-VALUE}).")
  double seconds;

  @Option(
      names = "--warm-up",
      defaultValue = "3",
      paramLabel = "SECONDS",
      description = "Seconds before the measurement (default: ${DEFAULT-VALUE}).")
  double warmUp;

  @Option(
      names = "--stalled",
      paramLabel = "N",
      description =
          "Number of switches that stop reading after the warm-up, but keep sending"
              + " (default: ${DEFAULT-VALUE}).")
  int stalled;

  @Option(
      names = "--pid",
      paramLabel = "PID",
      description = "Process ID of the controller, to measure its CPU time.")
  Optional<Long> pid = Optional.empty();

  @Option(
      names = "--first-dpid",
      paramLabel = "N",
      description = "Datapath ID of the first switch (default: ${DEFAULT-VALUE}).")
  long firstDatapathId = 1;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed for the order of addresses (default: ${DEFAULT-VALUE}).")
  long seed = 1;

  /**
   * Checks the options, and returns them.
   *
   * @throws IllegalArgumentException if an option is invalid
   */
  LoadOptions valid() {
    address();
    version();
    checkArgument(switches >= 1 && switches <= 4_096, "--switches must be from 1 to 4096");
    checkArgument(hosts >= 1 && hosts <= MAX_HOSTS, "--hosts must be from 1 to %s", MAX_HOSTS);
    checkArgument(
        flood || window >= 0 && window <= hosts, "--window must be from 1 to --hosts (%s)", hosts);
    checkArgument(
        stalled >= 0 && stalled < switches,
        "--stalled must be less than --switches, and not negative");
    checkArgument(seconds > 0, "--seconds must be more than 0");
    checkArgument(warmUp >= 0, "--warm-up must not be negative");
    return this;
  }

  /** Returns the address of the controller. */
  InetSocketAddress address() {
    int colon = target.lastIndexOf(':');
    try {
      return new InetSocketAddress(
          target.substring(0, colon), Integer.parseInt(target.substring(colon + 1)));
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new IllegalArgumentException("--target '" + target + "' must be HOST:PORT", e);
    }
  }

  OpenFlowVersion version() {
    return Stream.of(OpenFlowVersion.values())
        .filter(each -> each != OpenFlowVersion.OF_1_4 && each.toString().equals(version))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("--openflow must be 1.0 or 1.3"));
  }

  /** Returns whether the switches send as fast as their sockets allow. */
  boolean floods() {
    return flood || window == 0;
  }
}
