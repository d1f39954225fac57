package io.vantage.server.cli.cluster;

import static java.util.stream.Collectors.joining;

import com.google.common.net.HostAndPort;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.ReplicaApi.ClusterResponse;
import io.vantage.server.api.cluster.ReplicaApi.MembershipRequest;
import io.vantage.server.api.cluster.ReplicaApi.MembershipResponse;
import io.vantage.server.api.cluster.ReplicaApi.NewReplica;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** The options and steps that the commands to add and remove replicas share. */
final class MembershipChange extends ApiOptions {
  static final String ADDRESS = "NAME=HOST[:PORT]";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "How long to wait until the change is done (default: ${DEFAULT-VALUE}).")
  private int seconds;

  ReplicaApi replicas() {
    return of(ReplicaApi.class);
  }

  /** Adds a replica, perhaps in place of another. Without an address, it starts one locally. */
  void add(Optional<String> address, Optional<ReplicaId> leaving) throws Exception {
    Optional<LocalCluster> local = address.isPresent() ? Optional.empty() : localCluster();
    if (address.isEmpty() && (local.isEmpty() || local.get().isOverWan())) {
      throw wrongUsage(
          "missing "
              + ADDRESS
              + ": only a cluster from 'vantage cluster start', without --over-wan, starts replicas itself");
    }
    if (address.isEmpty()
        && leaving.filter(replicas().getMemberChange().removed()::contains).isPresent()) {
      finish(membership -> true); // The user has repeated the command.
      return;
    }
    Replica added =
        address.isPresent()
            ? InitCommand.parse(address.get())
            : local.get().exclusively(() -> start(local.get()));
    ReplicaId id = added.id();
    try {
      replicas()
          .changeMembers(
              new MembershipRequest(
                  Optional.of(new NewReplica(id, added.host(), added.port())), leaving));
    } catch (ApiException e) {
      boolean refused = e.status() == 400 || e.status() == 409;
      if (refused && local.isPresent() && !replicas().getMemberChange().members().contains(id)) {
        discard(local.get(), List.of(id));
      }
      throw e;
    }
    MembershipResponse result =
        finish(
            membership -> membership.members().contains(id) || membership.removed().contains(id));
    if (!result.members().contains(id)) {
      throw CliException.failed("adding %s was cancelled", id);
    }
    explainHowToConnectSwitches(id, result.members());
  }

  /**
   * Prints advice, because switches have a fixed list of controllers and do not discover a new
   * replica by themselves.
   */
  private void explainHowToConnectSwitches(ReplicaId added, List<ReplicaId> members) {
    List<SwitchResponse> switches = of(SwitchApi.class).listSwitches();
    long unconnected = switches.stream().filter(each -> !each.replicas().contains(added)).count();
    if (unconnected == 0) {
      return;
    }
    String controllers =
        replicas().listReplicas().stream()
            .filter(each -> members.contains(each.id()))
            .map(each -> "tcp:" + HostAndPort.fromParts(each.host(), LocalReplica.OPENFLOW_PORT))
            .collect(joining(" "));
    note(
        """
        %d of %d switches are not connected to %s, because they do not know its address. Until they do,
        the other replicas relay their messages. With Open vSwitch, type this for each bridge (with ssl:
        instead of tcp:, or another port, if your replicas use that):
          sudo ovs-vsctl set-controller BRIDGE %s\
        """
            .formatted(unconnected, switches.size(), added, controllers));
  }

  /** Returns the local cluster, if 'vantage cluster' has started the replica that responds. */
  private Optional<LocalCluster> localCluster() {
    ClusterResponse replica = replicas().getCluster();
    return LocalCluster.containing(Path.of(replica.data()))
        .filter(cluster ->
            cluster.running().stream()
                .flatMap(each -> each.process().stream())
                .anyMatch(process -> process.pid() == replica.process()));
  }

  /** Starts the replica that is joining, or else the first one whose name is free. */
  private Replica start(LocalCluster cluster) throws IOException, InterruptedException {
    MembershipResponse membership = replicas().getMemberChange();
    Set<ReplicaId> taken = new HashSet<>(membership.members());
    membership.joining().ifPresent(taken::remove);
    // A replica that was removed through the REST API still has its process and its data.
    cluster.replicas().stream()
        .map(each -> new ReplicaId(each.id()))
        .filter(membership.removed()::contains)
        .forEach(taken::add);
    LocalReplica replica =
        IntStream.rangeClosed(1, LocalCluster.MAX_REPLICAS)
            .mapToObj(cluster::replica)
            .filter(each -> !taken.contains(new ReplicaId(each.id())))
            .findFirst()
            .orElseThrow(() ->
                CliException.failed(
                    "a local cluster can have at most %d replicas", LocalCluster.MAX_REPLICAS));
    if (replica.process().isEmpty()) {
      PortUserFinder.requireFree(replica);
      cluster.setUpJoining(replica.number()).start(ReplicaProcess.command(replica));
    }
    long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    while (ApiClient.health(replica.url()).isEmpty()) {
      if (replica.process().isEmpty() || System.nanoTime() - deadline > 0) {
        cluster.discard(replica);
        throw CliException.failed("%s did not start. See %s", replica.id(), replica.outputFile());
      }
      Thread.sleep(ClusterStartCommand.POLL_MILLIS);
    }
    note(
        "%s started: API %s, OpenFlow %s:%d"
            .formatted(replica.id(), replica.url(), replica.host(), LocalReplica.OPENFLOW_PORT));
    return new Replica(new ReplicaId(replica.id()), replica.host(), LocalReplica.RAFT_PORT);
  }

  /**
   * Waits until no change is in progress, and prints the members.
   *
   * @param reflectsChange whether the responding replica has learned of the change
   */
  MembershipResponse finish(Predicate<MembershipResponse> reflectsChange) throws IOException {
    MembershipResponse membership =
        await(
            replicas()::getMemberChange,
            seconds,
            now ->
                Optional.of(pendingSteps(now))
                    .filter(steps -> !steps.isEmpty() || !reflectsChange.test(now)),
            steps -> steps + "The cluster goes on with that until 'vantage replica cancel'");
    Optional<LocalCluster> local = localCluster();
    if (local.isPresent()) {
      discard(local.get(), membership.removed());
    }
    print(membership, "replicas: " + Columns.text(membership.members()));
    return membership;
  }

  private static String pendingSteps(MembershipResponse membership) {
    return membership.joining().map(id -> id + " is joining. ").orElse("")
        + membership.leaving().map(id -> id + " is leaving. ").orElse("");
  }

  private void discard(LocalCluster cluster, List<ReplicaId> ids) throws IOException {
    for (LocalReplica replica : cluster.replicas()) {
      if (ids.contains(new ReplicaId(replica.id()))) {
        cluster.discard(replica);
        note(replica.id() + " stopped, and its data deleted");
      }
    }
  }
}
