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
 * The option that selects the cluster of a command. The default is the cluster that runs on this
 * machine, else the one that this user last started and has not stopped, else the one in the
 * default directory.
 */
final class DirectoryOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory of the cluster (default: that of the running cluster, else of the one last"
              + " started and not stopped, else ~/.vantage/cluster).")
  private Path directory;

  private List<RunningReplica> answering;

  PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** Returns the replicas that ran on this machine when this was first called. */
  List<RunningReplica> answering() {
    if (answering == null) {
      answering = RunningReplica.here();
    }
    return answering;
  }

  /** Returns whether the command line names the cluster. */
  boolean isGiven() {
    return directory != null;
  }

  /** Returns the cluster for a command that only reads. */
  LocalCluster cluster() {
    return Optional.ofNullable(directory)
        .map(LocalCluster::new)
        .or(() -> answering().stream().findFirst().flatMap(RunningReplica::cluster))
        .or(LocalCluster::current)
        .orElseGet(() -> new LocalCluster(LocalCluster.defaultDirectory()));
  }

  /**
   * Returns the cluster for a command that changes it.
   *
   * @throws CliException if it belongs to another user, or was not started by 'vantage cluster'
   */
  LocalCluster toChange() {
    LocalCluster cluster = cluster();
    if (!isGiven() && !answering().isEmpty() && answering().get(0).cluster().isEmpty()) {
      throw answering().get(0).notOurs();
    }
    LocalCluster.owner(cluster.directory()).ifPresent(owner -> requireRights(cluster, owner));
    return cluster;
  }

  private void requireRights(LocalCluster cluster, String owner) {
    String typed = LocalCommand.typed(spec);
    boolean isOurs =
        owner.equals(System.getProperty("user.name")) || owner.equals(System.getenv("SUDO_USER"));
    if (!Files.isWritable(cluster.directory())) {
      throw CliException.failed(
          "the cluster in %s belongs to %s; type 'sudo %s'", cluster.directory(), owner, typed);
    } else if (!isGiven() && !isOurs) {
      throw CliException.failed(
          "the cluster in %s belongs to %s; to change it anyway, type '%s --dir %1$s'",
          cluster.directory(), owner, typed);
    }
  }

  /**
   * Returns the cluster for a command that starts its replicas.
   *
   * @throws CliException as {@link #toChange} does, or if root would start replicas of another
   *     user, who could neither change nor delete the files that they write
   */
  LocalCluster toStart() {
    LocalCluster cluster = toChange();
    if (System.getProperty("user.name").equals("root")) {
      for (LocalReplica replica : cluster.replicas()) {
        String owner = LocalCluster.owner(replica.configFile()).orElse("root");
        if (!owner.equals("root")) {
          throw CliException.failed(
              "the replicas in %s belong to %s, who could not change what root writes there; type"
                  + " 'sudo -u %2$s %s'",
              cluster.directory(), owner, LocalCommand.typed(spec));
        }
      }
    }
    return cluster;
  }

  /**
   * Returns a replica for a command that changes it.
   *
   * @throws CliException if there is none with this name; the message lists the existing ones
   */
  LocalReplica replica(LocalCluster cluster, String id) {
    Map<String, LocalReplica> all = Maps.uniqueIndex(cluster.replicas(), LocalReplica::id);
    if (!all.containsKey(id)) {
      throw new CliException(
          ExitCode.NOT_FOUND,
          all.isEmpty()
              ? "no cluster in " + cluster.directory()
              : "no replica %s in %s; known: %s"
                  .formatted(id, cluster.directory(), String.join(", ", all.keySet())));
    }
    LocalReplica replica = all.get(id);
    for (RunningReplica each : foreignReplicas(cluster)) {
      if (each.data().equals(replica.data())) {
        throw each.notOurs();
      }
    }
    return replica;
  }

  /** Returns replicas of the cluster that run but were not started by 'vantage cluster'. */
  List<RunningReplica> foreignReplicas(LocalCluster cluster) {
    return answering().stream()
        .filter(each -> cluster.stopped().stream().anyMatch(r -> r.data().equals(each.data())))
        .toList();
  }
}
