package io.vantage.server.cli.cluster;

import com.google.common.collect.Maps;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code --dir} option, which selects the cluster of a command. Without the option, the command
 * uses the cluster that is running on this machine. If none is running, it uses the cluster that
 * this user last started, unless {@code vantage cluster stop} was run since. Otherwise, it uses the
 * default directory.
 */
final class DirectoryOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory of the cluster (default: the running cluster. 'vantage cluster"
              + " --help' has the details).")
  private Path directory;

  private List<RunningReplica> runningReplicas;

  PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /**
   * Returns the replicas that are running on this machine. The result of the first call is cached.
   */
  List<RunningReplica> runningReplicas() {
    if (runningReplicas == null) {
      runningReplicas = RunningReplica.onThisMachine();
    }
    return runningReplicas;
  }

  /** Returns whether the user has passed {@code --dir}. */
  boolean isGiven() {
    return directory != null;
  }

  /** Returns the cluster for a command that only reads. */
  LocalCluster cluster() {
    return Optional.ofNullable(directory)
        .map(LocalCluster::new)
        .or(() -> runningReplicas().stream().findFirst().flatMap(RunningReplica::cluster))
        .or(LocalCluster::lastStarted)
        .orElseGet(() -> new LocalCluster(LocalCluster.defaultDirectory()));
  }

  /**
   * Returns the cluster for a command that changes it.
   *
   * @throws CliException if the cluster belongs to another user, or was not started by 'vantage
   *     cluster'
   */
  LocalCluster clusterToChange() {
    LocalCluster cluster = cluster();
    if (!isGiven()
        && !runningReplicas().isEmpty()
        && runningReplicas().get(0).cluster().isEmpty()) {
      throw runningReplicas().get(0).notManagedError();
    }
    LocalCluster.owner(cluster.directory()).ifPresent(owner -> requirePermission(cluster, owner));
    return cluster;
  }

  private void requirePermission(LocalCluster cluster, String owner) {
    String typed = LocalCommand.commandLineText(spec);
    boolean isOurs =
        owner.equals(System.getProperty("user.name")) || owner.equals(System.getenv("SUDO_USER"));
    if (!Files.isWritable(cluster.directory())) {
      throw CliException.failed(
          "the cluster in %s belongs to %s. Type 'sudo %s'", cluster.directory(), owner, typed);
    } else if (!isGiven() && !isOurs) {
      throw CliException.failed(
          "the cluster in %s belongs to %s. To change it anyway, type '%s --dir %1$s'",
          cluster.directory(), owner, typed);
    }
  }

  /**
   * Returns the cluster for a command that starts its replicas.
   *
   * @throws CliException in the same cases as {@link #clusterToChange}, or if root would start the
   *     replicas of another user. That user could then neither change nor delete their files.
   */
  LocalCluster clusterToStart() {
    LocalCluster cluster = clusterToChange();
    if (System.getProperty("user.name").equals("root")) {
      for (LocalReplica replica : cluster.replicas()) {
        String owner = LocalCluster.owner(replica.configFile()).orElse("root");
        if (!owner.equals("root")) {
          throw CliException.failed(
              "the replicas in %s belong to %s, who could not change what root writes there. Type"
                  + " 'sudo -u %2$s %s'",
              cluster.directory(), owner, LocalCommand.commandLineText(spec));
        }
      }
    }
    return cluster;
  }

  /**
   * Returns a replica for a command that changes it.
   *
   * @throws CliException if no replica has this name. The message lists the existing replicas.
   */
  LocalReplica replica(LocalCluster cluster, String id) {
    Map<String, LocalReplica> all = Maps.uniqueIndex(cluster.replicas(), LocalReplica::id);
    if (!all.containsKey(id)) {
      throw new CliException(
          ExitCode.NOT_FOUND,
          all.isEmpty()
              ? "no cluster in " + cluster.directory()
              : "no replica %s in %s. Known: %s"
                  .formatted(id, cluster.directory(), String.join(", ", all.keySet())));
    }
    LocalReplica replica = all.get(id);
    for (RunningReplica each : unmanagedReplicas(cluster)) {
      if (each.data().equals(replica.data())) {
        throw each.notManagedError();
      }
    }
    return replica;
  }

  /**
   * Returns the unmanaged replicas of a cluster. They run on the cluster's data directories, but
   * were not started by 'vantage cluster', so there is no PID file for them.
   */
  List<RunningReplica> unmanagedReplicas(LocalCluster cluster) {
    return runningReplicas().stream()
        .filter(each -> cluster.stopped().stream().anyMatch(r -> r.data().equals(each.data())))
        .toList();
  }
}
