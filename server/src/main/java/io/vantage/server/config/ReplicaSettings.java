package io.vantage.server.config;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.ClusterSettings.Timing;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.Assignment;
import io.vantage.seer.elector.SeerSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * The settings of a node; {@code reference.conf} explains each key.
 *
 * @param members the founders, or where to find the members; including this replica
 * @param joins whether this replica waits until a cluster adds it
 * @param credentials directory with certificates; empty for that of the user
 * @param partitions number of data partitions of a new cluster
 * @param timing timeouts of the consensus protocol
 * @param transferTimeout after which a leadership transfer is aborted
 * @param assignment determines the partition of a new switch
 * @param apps names of apps, in the order in which they see packets
 * @param probeInterval time between two link probes of a port
 */
public record ReplicaSettings(
    ReplicaId replica,
    List<Replica> members,
    boolean joins,
    Path dataDirectory,
    Optional<Path> credentials,
    int partitions,
    Timing timing,
    Duration transferTimeout,
    Assignment assignment,
    OpenFlowOptions openflow,
    HttpSettings http,
    List<String> apps,
    Duration probeInterval,
    SeerSettings seer,
    LoggingSettings logging) {

  /** Returns whether a host is this machine for certain, without asking DNS. */
  public static boolean isLoopback(String host) {
    return InetAddresses.isInetAddress(host)
        ? InetAddresses.forString(host).isLoopbackAddress()
        : host.equalsIgnoreCase("localhost");
  }

  public boolean isOnOneMachine() {
    return members.stream().allMatch(member -> isLoopback(member.host()));
  }

  /**
   * The OpenFlow server.
   *
   * @param echoInterval time between two measurements of a switch's round-trip time
   * @param tls empty for plain TCP
   */
  public record OpenFlowOptions(
      String bind,
      int port,
      int maxConnections,
      Duration echoInterval,
      Optional<TlsSettings> tls,
      boolean awaitsRestore) {}

  /**
   * PEM files for TLS.
   *
   * @param trusted if present, clients need a certificate signed by one of these
   */
  public record TlsSettings(Path certificate, Path key, Optional<Path> trusted) {}

  /**
   * The server of the REST API.
   *
   * @param names host names of this server, besides those of the members
   * @param wan API of the emulated network that connects this replica, if there is one
   */
  public record HttpSettings(String bind, int port, List<String> names, Optional<URI> wan) {}

  /**
   * Logging.
   *
   * @param level minimum severity to log
   * @param directory of the log file; empty to log to standard error only
   * @param files number of rotated files to keep
   */
  public record LoggingSettings(
      Level level, Format format, Optional<Path> directory, long maxFileBytes, int files) {
    /** The format of log lines. */
    public enum Format {
      TEXT,
      JSON
    }
  }
}
