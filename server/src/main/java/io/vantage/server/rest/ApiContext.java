package io.vantage.server.rest;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.LevelTooLowException;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.Host;
import io.vantage.model.PortCounters;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.StaleVersionException;
import io.vantage.network.Topology;
import io.vantage.network.UnknownSwitchException;
import io.vantage.path.Paths;
import io.vantage.seer.elector.Seer;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.DesiredApp;
import io.vantage.server.apps.TooFewReplicasException;
import io.vantage.server.config.NodeSettings;
import io.vantage.server.switches.Queues;
import io.vantage.server.switches.RefusedException;
import io.vantage.server.switches.SwitchRequests;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The parts of a replica that the API serves. Methods that wait block the calling HTTP thread.
 *
 * @param settings those of this replica; the port for switches is taken to be the same on all
 * @param switchRules returns the rules that are on a switch, also those of other controllers
 * @param portCounters reads the port counters of a switch, whichever replica is its master
 * @param switches passes other requests on to switches
 * @param ways the replicas through which a switch can be reached
 * @param isSilent whether a replica does not answer this one
 * @param hiddenKeys configuration keys that are internal to the cluster: never shown nor changed
 * @param events recent events; must have been subscribed before the cluster started
 */
public record ApiContext(
    NodeSettings settings,
    Cluster cluster,
    Network network,
    Supplier<Health> health,
    Function<DatapathId, CompletableFuture<List<FlowCounters>>> switchRules,
    Function<DatapathId, CompletableFuture<List<PortCounters>>> portCounters,
    SwitchRequests switches,
    Queues queues,
    Function<DatapathId, SwitchConnectivity> ways,
    Predicate<ReplicaId> isSilent,
    Seer seer,
    AppControl apps,
    RecentEvents events,
    Paths paths,
    Predicate<String> hiddenKeys) {
  /** Longer than the cluster's own deadlines, whose error messages are better. */
  private static final Duration WRITE_DEADLINE = Duration.ofSeconds(30);

  private static final Duration CATCHING_UP = Duration.ofSeconds(1);

  private static final String UNCONFIRMED =
      "the switch has not answered; a change may still happen";
  private static final String UNCOMMITTED =
      "not committed by the deadline; the change may still happen";

  SwitchAccess access() {
    return new SwitchAccess(this);
  }

  /** Returns whether this replica leads the partition of a switch. */
  boolean leads(DatapathId dpid) {
    return view()
        .partitionOf(dpid)
        .filter(id -> cluster.partition(id).leadership().isLedBy(cluster.local()))
        .isPresent();
  }

  NetworkView view() {
    return network.view();
  }

  /** Returns the given switch, or all switches in order. */
  List<DatapathId> switches(Optional<DatapathId> named) {
    Set<DatapathId> all = new TreeSet<>(view().assignments().keySet());
    all.addAll(view().topology().switches().keySet());
    return named.map(List::of).orElseGet(() -> List.copyOf(all));
  }

  /** Returns about how many rules, hosts and ports a switch has, or the whole network. */
  long size(Optional<DatapathId> dpid) {
    Topology topology = view().topology();
    return switches(dpid).stream().mapToLong(view()::flowCount).sum()
        + (dpid.isPresent() ? 0 : topology.hosts().size() + topology.ports().size());
  }

  boolean isKnown(DatapathId id) {
    return view().topology().switches().containsKey(id) || view().partitionOf(id).isPresent();
  }

  /** Fails with 404 if this is the ID of a switch, partition or replica that does not exist. */
  void requireKnown(Object argument) {
    if (argument instanceof Optional<?> optional) {
      optional.ifPresent(this::requireKnown);
    } else if (argument instanceof DatapathId dpid && !isKnown(dpid)) {
      String name = dpid + (dpid.value() > 9 ? ", decimal " + dpid.value() : "");
      throw Problem.notFound("no switch", name, view().topology().switches().keySet());
    } else if (argument instanceof PartitionId id && !cluster.partitions().containsKey(id)) {
      throw Problem.notFound("no partition", id, cluster.partitions().keySet());
    } else if (argument instanceof ReplicaId id && !cluster.ids().contains(id)) {
      throw Problem.notFound("no replica", id, cluster.ids());
    }
  }

  /**
   * Returns a host.
   *
   * @param unknown returns the error if it is unknown; the argument lists the known ones
   */
  Host find(HostName name, Function<String, Problem> unknown) {
    Topology topology = view().topology();
    return name.in(topology).orElseThrow(() -> unknown.apply(name.known(topology) + hostsHint()));
  }

  /** Returns the end of an error about an unknown host if apps may keep all hosts unknown. */
  String hostsHint() {
    Map<String, DesiredApp> installed =
        Maps.filterValues(apps.list(), app -> app.run() && !app.isBuiltIn());
    String first = String.join(", ", installed.keySet());
    return first.isEmpty() || !view().topology().hosts().isEmpty()
        ? ""
        : "; forwarding learns them only from packets that these apps pass on: " + first;
  }

  /**
   * Returns why no change can be committed, if a majority of the replicas does not answer. Asks
   * them only while a partition has no leader, and blocks for a few seconds at most.
   */
  Optional<String> outage() {
    if (cluster.exclusion().isPresent()) {
      return cluster.exclusion();
    }
    if (cluster.partitions().values().stream()
        .allMatch(log -> log.leadership().leader().isPresent())) {
      return Optional.empty();
    }
    List<ReplicaId> silent = ClusterResource.silent(cluster);
    return 2 * silent.size() < cluster.members().size()
        ? Optional.empty()
        : Optional.of(
            "changes need a majority of the replicas, but %s %s not answer"
                .formatted(SwitchAccess.names(silent), silent.size() == 1 ? "does" : "do"));
  }

  /**
   * Returns warnings about a change that names what switches do not have. This replica catches up
   * with the change before it warns, and so with whatever the client has added before.
   */
  List<String> warnings(
      Collection<Receipt> commits, Function<MissingTargets, List<String>> finder) {
    if (finder.apply(new MissingTargets(view())).isEmpty()) {
      return List.of();
    }
    commits.forEach(commit -> network.await(commit, CATCHING_UP).exceptionally(e -> null).join());
    return finder.apply(new MissingTargets(view()));
  }

  /**
   * Commits a command about a switch, provided that the object has this version if there is one.
   */
  Receipt commit(Optional<ETag> version, NetworkCommand.ForSwitch command) {
    return commit(version.map(tag -> tag.conditional(command)).orElse(command));
  }

  /** Commits a command. */
  Receipt commit(NetworkCommand command) {
    return committed(network.submit(command));
  }

  /**
   * Waits until this replica has applied all earlier changes of a switch. A client may have made
   * the last one through another replica.
   */
  void catchUp(DatapathId dpid) {
    Receipt now = commit(new NetworkCommand.RemoveFlows(dpid, List.of()));
    await(network.await(now, CATCHING_UP), CATCHING_UP, "this replica lags behind the cluster");
  }

  /** Commits commands in order; submits them all before waiting. */
  List<Receipt> commitAll(List<? extends NetworkCommand> commands) {
    List<CompletableFuture<Receipt>> pending = commands.stream().map(network::submit).toList();
    return pending.stream().map(ApiContext::committed).toList();
  }

  /** Waits until a switch has answered a request that does not pass the log. */
  static <T> T confirmed(CompletableFuture<T> pending) {
    try {
      return await(pending, WRITE_DEADLINE, UNCONFIRMED);
    } catch (IllegalStateException e) { // a connection has ended on the way
      throw Problem.timeout(UNCONFIRMED + " (" + e.getCause().getMessage() + ")");
    }
  }

  /** Waits for a commit. */
  static <T> T committed(CompletableFuture<T> pending) {
    return await(pending, WRITE_DEADLINE, UNCOMMITTED);
  }

  /**
   * Waits for a result; converts a failure to a {@link Problem}.
   *
   * @param late error message for a timeout
   */
  public static <T> T await(CompletableFuture<T> future, Duration deadline, String late) {
    try {
      return future.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw Problem.timeout(late);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Problem.unavailable("the replica is stopping");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof TimeoutException
          ? Problem.timeout(late)
          : problem(e.getCause());
    }
  }

  private static RuntimeException problem(Throwable cause) {
    if (cause instanceof Problem known) {
      return known;
    }
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof UnknownSwitchException) {
      return Problem.notFound(message);
    } else if (cause instanceof StaleVersionException) {
      return Problem.preconditionFailed(message);
    } else if (cause instanceof CommandRejectedException
        || cause instanceof RefusedException
        || cause instanceof MemberChangeException
        || cause instanceof LevelTooLowException) {
      return Problem.conflict(message);
    } else if (cause instanceof OverloadedException
        || cause instanceof TooFewReplicasException
        || cause instanceof SwitchGoneException) {
      return Problem.unavailable(message);
    } else if (cause instanceof IllegalArgumentException) {
      return Problem.badRequest("body", message);
    }
    return new IllegalStateException(cause);
  }
}
