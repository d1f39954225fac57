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
 * The settings of a replica. {@code reference.conf} explains each key.
 *
 * @param members the initial members of a new cluster, or the addresses of the members of an
 *     existing one. The list includes this replica.
 * @param joins whether this replica waits until an existing cluster adds it
 * @param clusterId the cluster whose data the directory must hold, or an empty string for any
 * @param credentials the directory with the certificates, or empty for the user's default directory
 * @param partitions the number of data partitions of a new cluster
 * @param timing the timeouts of Raft
 * @param transferTimeout the time after which a leadership transfer is aborted
 * @param assignment chooses the partition of a new switch
 * @param apps the names of the apps, in the order in which they get packets
 * @param probeInterval the time between two link probes on a port
 */
public record ReplicaSettings(
    ReplicaId replica,
    List<Replica> members,
    boolean joins,
    String clusterId,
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

  /** Returns whether a host is {@code localhost} or a loopback address. DNS is not used. */
  public static boolean isLoopback(String host) {
    return InetAddresses.isInetAddress(host)
        ? InetAddresses.forString(host).isLoopbackAddress()
        : host.equalsIgnoreCase("localhost");
  }

  public boolean isOnOneMachine() {
    return members.stream().allMatch(member -> isLoopback(member.host()));
  }

  /**
   * The settings of the OpenFlow server.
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
      AwaitRestore awaitRestore) {}

  /**
   * PEM files for TLS.
   *
   * @param trusted if present, clients need a certificate signed by one of these
   */
  public record TlsSettings(Path certificate, Path key, Optional<Path> trusted) {}

  /**
   * The settings of the HTTP server.
   *
   * @param names the host names of this server, in addition to those of the replicas
   * @param wan the URL of the WAN emulator's API, if this replica is connected through the emulator
   */
  public record HttpSettings(String bind, int port, List<String> names, Optional<URI> wan) {}

  /**
   * The logging settings.
   *
   * @param level the minimum severity to log
   * @param directory the directory of the log file, or empty to log only to standard error
   * @param files the number of rotated files to keep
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
