package io.vantage.server.local;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.config.BadConfigurationException;
import io.vantage.server.config.SettingsReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The configuration of a local cluster.
 *
 * @param partitions number of data partitions
 * @param overWan whether the replicas are connected through {@link RelayAddresses}
 * @param more further settings for all replicas, with keys such as {@code cluster.heartbeat}
 */
public record LocalClusterPlan(
    int replicas, int partitions, List<String> apps, boolean overWan, Map<String, ?> more) {
  public LocalClusterPlan {
    checkArgument(
        replicas >= 1 && replicas <= LocalCluster.MAX_REPLICAS,
        "--replicas must be from 1 to %s, got %s",
        LocalCluster.MAX_REPLICAS,
        replicas);
    checkArgument(partitions >= 1, "--partitions must be at least 1, got %s", partitions);
    apps = names(apps);
  }

  /**
   * Cleans up a list of names from the command line. Empty strings are dropped, so that {@code ''}
   * means an empty list.
   */
  public static List<String> names(List<String> words) {
    return words.stream().map(String::strip).filter(word -> !word.isEmpty()).toList();
  }

  /**
   * Creates a plan with default timers.
   *
   * @param logFormat {@code text} or {@code json}
   */
  public LocalClusterPlan(int replicas, int partitions, List<String> apps, String logFormat) {
    this(replicas, partitions, apps, false, Map.of("logging.format", logFormat));
  }

  /** Returns this plan with another election timeout and heartbeat interval. */
  public LocalClusterPlan withTimers(int electionMillis, int heartbeatMillis) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("cluster.election-timeout", electionMillis + "ms");
    settings.put("cluster.heartbeat", heartbeatMillis + "ms");
    return new LocalClusterPlan(replicas, partitions, apps, overWan, settings);
  }

  /** Returns this plan with replicas that accept switches only after a backup has been restored. */
  public LocalClusterPlan awaitingRestore() {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("openflow.await-restore", "true");
    return new LocalClusterPlan(replicas, partitions, apps, overWan, settings);
  }

  /**
   * Returns this plan with the replicas connected through the emulated network, and timers for
   * round-trip times of 100 ms and more.
   */
  public LocalClusterPlan throughWanEmulator() {
    return new LocalClusterPlan(replicas, partitions, apps, true, more).withTimers(1500, 100);
  }

  /**
   * Returns the numbers of replicas and partitions as text. A cluster with existing data must be
   * started with the same numbers.
   */
  public String sizeText() {
    return replicas + " replicas, " + partitions + " partitions";
  }

  /** Throws {@link BadConfigurationException} if replicas would not start with this plan. */
  public void check() {
    LocalReplica first = new LocalReplica(1, LocalCluster.defaultDirectory());
    var _ = SettingsReader.read(values(first), first.directory());
  }

  String configuration(LocalReplica replica, String clusterId) {
    Map<String, Object> values = values(replica);
    values.put("cluster.id", clusterId);
    return "# Written by 'vantage cluster start', which overwrites it on every start.\n"
        + SettingsReader.text(values);
  }

  private Map<String, Object> values(LocalReplica replica) {
    Map<String, Object> values = new HashMap<>(more);
    values.put("replica", replica.id());
    values.put(
        "members", IntStream.rangeClosed(1, replicas).mapToObj(i -> member(i, replica)).toList());
    values.put("data-directory", "data");
    values.put("partitions", partitions);
    values.put("openflow.bind", replica.host());
    values.put("openflow.port", LocalReplica.OPENFLOW_PORT);
    values.put("http.bind", replica.host());
    values.put("http.port", LocalReplica.HTTP_PORT);
    values.putIfAbsent("openflow.await-restore", "false");
    values.put("apps", apps);
    values.put("logging.directory", replica.logFile().getParent().toString());
    if (overWan) {
      values.put("http.wan", RelayAddresses.CONTROL_URL);
    } else {
      // Without the WAN emulator, all replicas are equally close to every switch.
      // Send few echo requests, because each one wakes up all switches of Open vSwitch.
      values.put("openflow.echo-interval", "2s");
      values.put("assignment.policy", "hash");
    }
    return values;
  }

  private Map<String, Object> member(int number, LocalReplica seenBy) {
    String host =
        overWan && number != seenBy.number()
            ? RelayAddresses.betweenReplicas(seenBy.number(), number)
            : new LocalReplica(number, seenBy.directory()).host();
    return Map.of("id", "r" + number, "host", host, "port", LocalReplica.RAFT_PORT);
  }
}
