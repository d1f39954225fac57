package io.vantage.runtime;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.rule.FlowEntry;
import io.vantage.network.AppTables;
import io.vantage.network.GatewayMode;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.runtime.apps.AppRuntime;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.flooding.Edges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether the network has converged, that is, whether the switches have caught up with
 * the last change of the topology and the settings. Scripts wait for that before they send packets,
 * because no fixed delay is right for every machine. Thread-safe and non-blocking.
 */
public final class Convergence {
  private static final Rpc<Request, Response> PENDING_WORK =
      Rpc.of("convergence", Request.class, Response.class);

  /** The time that a replica's state, and then its apps, get to catch up. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration REQUEST_TIMEOUT = STEP_TIMEOUT.multipliedBy(3);

  /**
   * Asks a replica for its pending work.
   *
   * @param applied the log entries that the asking replica has applied, and the answer must cover
   * @param isLeader whether the asked replica leads a partition. Otherwise, only its apps count
   */
  record Request(List<Receipt> applied, boolean isLeader) {}

  record Response(List<String> pendingWork) {}

  private final Cluster cluster;
  private final NetworkView view;
  private final MasteredSwitches switches;
  private final Edges edges;
  private final Apps apps;

  Convergence(
      Cluster cluster, NetworkView view, MasteredSwitches switches, Edges edges, Apps apps) {
    this.cluster = cluster;
    this.view = view;
    this.switches = switches;
    this.edges = edges;
    this.apps = apps;
  }

  void start() {
    PENDING_WORK.serve(
        cluster.messaging(), (from, request) -> answer(request).thenApply(Response::new));
  }

  /**
   * Asks the leaders of all partitions, and the apps of other replicas, what they are still doing.
   *
   * @return sentences such as "r2: app acl is changing its rules", or none if the network has
   *     converged. The future completes within three seconds, and never fails
   */
  public CompletableFuture<List<String>> pendingWork() {
    Set<ReplicaId> leaders = new LinkedHashSet<>();
    List<Receipt> applied = new ArrayList<>();
    for (PartitionLog log : cluster.partitions().values()) {
      Optional<ReplicaId> leader = log.leadership().leader();
      if (leader.isEmpty()) {
        return CompletableFuture.completedFuture(
            List.of("partition " + log.id() + " has no leader"));
      }
      leaders.add(leader.get());
      applied.add(new Receipt(log.id(), log.appliedIndex()));
    }
    List<CompletableFuture<List<String>>> answers = new ArrayList<>();
    leaders.forEach(leader -> answers.add(ask(leader, new Request(applied, true))));
    if (!AppTables.all(view).isEmpty()) { // A Python app may run at a replica that leads nothing.
      cluster.members().stream()
          .map(member -> member.id())
          .filter(
              id -> !leaders.contains(id) && (id.equals(cluster.local()) || cluster.reaches(id)))
          .forEach(id -> answers.add(ask(id, new Request(applied, false))));
    }
    return concatenate(answers);
  }

  /** A replica that leads nothing does not hold up the network if it does not answer. */
  private CompletableFuture<List<String>> ask(ReplicaId replica, Request request) {
    return PENDING_WORK
        .call(cluster.messaging(), replica, request, REQUEST_TIMEOUT)
        .thenApply(Response::pendingWork)
        .exceptionally(error -> request.isLeader ? List.of("no answer in time") : List.of())
        .thenApply(work -> work.stream().map(each -> replica + ": " + each).toList());
  }

  /** Checks the switches before the apps, because what discovery finds gives the apps new work. */
  private CompletableFuture<List<String>> answer(Request request) {
    return Async.allOf(
            request.applied.stream()
                .map(entry ->
                    cluster.partition(entry.partition()).awaitApplied(entry.index(), STEP_TIMEOUT))
                .toList())
        .thenCompose(caughtUp ->
            workOnSwitches()
                .filter(work -> request.isLeader)
                .map(work -> CompletableFuture.completedFuture(List.of(work)))
                .orElseGet(() -> concatenate(apps.runtimes().map(Convergence::workOf).toList())));
  }

  private Optional<String> workOnSwitches() {
    return view.topology().connected().stream()
        .filter(dpid -> switches.masters.remote(dpid).isEmpty())
        .flatMap(dpid -> workOn(dpid).stream())
        .findFirst()
        .or(() ->
            Optional.of("the spanning tree is changing")
                .filter(any -> edges.floodTree().isChanging()));
  }

  private Optional<String> workOn(DatapathId dpid) {
    if (switches.active(dpid).isEmpty()) {
      return Optional.of("switch " + dpid + " has no master");
    }
    if (!GatewayMode.isOn(view)
        && view.rules(dpid).notAdded().stream().anyMatch(FlowEntry::isPending)) {
      return Optional.of("switch " + dpid + " has not confirmed all rules");
    }
    return view.topology().portsOf(dpid).stream()
        .map(Port::connectPoint)
        .filter(edges::isUndecided)
        .findFirst()
        .map(port -> "port " + port + " is being probed for a link");
  }

  private static CompletableFuture<List<String>> workOf(AppRuntime app) {
    return app.context
        .hasPendingWork(STEP_TIMEOUT)
        .thenApply(
            isBusy -> isBusy ? List.of("app " + app.name + " is changing its rules") : List.of());
  }

  private static CompletableFuture<List<String>> concatenate(
      List<CompletableFuture<List<String>>> parts) {
    return Async.allOf(parts)
        .thenApply(done -> parts.stream().flatMap(part -> part.join().stream()).toList());
  }
}
