package io.vantage.server.cli.cluster;

import io.vantage.cluster.Replica;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.AccessApi.LocalResponse;
import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.ReplicaApi.ClusterResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.client.ApiClient;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A replica that is running on this machine, no matter who started it or how. Commands use its
 * cluster by default.
 *
 * @param process its process ID
 * @param data its data directory
 * @param members the replicas of its cluster
 */
public record RunningReplica(
    String url, long process, Path data, List<Replica> members, HealthResponse health) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Returns all replicas on this machine that respond within two seconds. */
  public static List<RunningReplica> onThisMachine() {
    return at(ApiOptions.localUrls());
  }

  /**
   * Returns the replicas at these URLs. A replica that listens on several of them is listed only
   * once.
   */
  public static List<RunningReplica> at(List<String> urls) {
    Map<Path, RunningReplica> found = new LinkedHashMap<>();
    for (String url : urls) {
      try {
        RunningReplica replica = query(url);
        found.putIfAbsent(replica.data, replica);
      } catch (ApiException noReplicaThere) {
        continue;
      }
    }
    return List.copyOf(found.values());
  }

  /** Asks a replica to describe itself. A replica on this machine responds even without a token. */
  private static RunningReplica query(String url) {
    ApiClient client = new ApiClient(List.of(url), TIMEOUT);
    if (url.startsWith("https")) {
      ClusterResponse cluster = client.of(ReplicaApi.class).getCluster();
      List<Replica> members =
          cluster.replicas().stream()
              .map(each -> new Replica(each.id(), each.host(), each.port()))
              .toList();
      return new RunningReplica(
          url, cluster.process(), Path.of(cluster.data()), members, cluster.health());
    }
    LocalResponse local = client.of(AccessApi.class).getLocal("");
    return new RunningReplica(
        url,
        local.process(),
        Path.of(local.data()),
        local.replicas(),
        client.of(HealthApi.class).getHealth());
  }

  public String id() {
    return health.replica().name();
  }

  /** Returns the cluster of this replica, or empty if {@code vantage cluster} did not set it up. */
  public Optional<LocalCluster> cluster() {
    return LocalCluster.containing(data);
  }

  boolean isOf(LocalCluster other) {
    return cluster().equals(Optional.of(other));
  }

  /**
   * Fails if a new replica would take over the switches of another cluster on this machine. That
   * happens if it listens on the address of a stopped replica of that cluster.
   */
  static void requireNoTakeover(ReplicaSettings newReplica) {
    Set<String> configuredMembers =
        newReplica.members().stream().map(member -> member.id().name()).collect(Collectors.toSet());
    String bind = newReplica.openflow().bind();
    for (RunningReplica replica : onThisMachine()) {
      boolean sameSwitches =
          newReplica.openflow().port() == LocalReplica.OPENFLOW_PORT
              && (bind.equals("0.0.0.0")
                  || replica.members.stream().map(Replica::host).anyMatch(bind::equals));
      List<String> currentMembers =
          replica.members.stream().map(member -> member.id().name()).toList();
      // The new replica's configuration may be older than the last membership change, so the two
      // lists may differ.
      boolean isMember =
          configuredMembers.size() > 1 && currentMembers.contains(newReplica.replica().name());
      boolean sameCluster =
          newReplica.joins()
              || isMember
              || LocalCluster.containing(newReplica.dataDirectory())
                  .filter(replica::isOf)
                  .isPresent();
      if (sameSwitches && !sameCluster && !Set.copyOf(currentMembers).equals(configuredMembers)) {
        throw conflictError(List.of(replica));
      }
    }
  }

  /** Returns the error for a command that would stop this replica but did not start it. */
  CliException notManagedError() {
    return CliException.failed(
        "%s (data in %s) was not started by 'vantage cluster'. Stop it %s",
        id(),
        data,
        PortUserFinder.serviceStopCommand(process)
            .map(stop -> "with " + stop)
            .orElse("where it was started, or with 'kill %d'".formatted(process)));
  }

  /**
   * Fails if the list is not empty. The list holds the replicas of other clusters, which would lose
   * their switches to a new cluster.
   */
  public static void requireNone(List<RunningReplica> others) {
    if (!others.isEmpty()) {
      throw conflictError(others);
    }
  }

  private static CliException conflictError(List<RunningReplica> others) {
    Map<Path, List<String>> names = new LinkedHashMap<>();
    String stopAdvice = "'vantage cluster stop'";
    for (RunningReplica each : others) {
      if (each.cluster().isEmpty()) {
        stopAdvice =
            PortUserFinder.serviceStopCommand(each.process())
                .orElse("Ctrl-C where it was started, or 'kill %d'".formatted(each.process()));
      }
      Path location = each.cluster().map(LocalCluster::directory).orElse(each.data());
      names.computeIfAbsent(location, directory -> new ArrayList<>()).add(each.id());
    }
    return CliException.failed(
        "another cluster is running on this machine and would lose its switches: %s. Stop it with"
            + " %s",
        names.entrySet().stream()
            .map(each -> String.join(", ", each.getValue()) + " in " + each.getKey())
            .collect(Collectors.joining(", and ")),
        stopAdvice);
  }
}
