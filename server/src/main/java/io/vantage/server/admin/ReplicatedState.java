package io.vantage.server.admin;

import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.Masters;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.names.HostAddresses;
import io.vantage.network.names.Names;
import io.vantage.network.names.NetworkNames;
import io.vantage.network.topology.Topology;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.ETag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads and changes the replicated state on behalf of an operator. */
public record ReplicatedState(Cluster cluster, Network network) {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(1);

  /** An ordinary election takes less than this. */
  private static final Duration MAX_NORMAL_AGE = Duration.ofSeconds(2);

  /** Returns how old the state may be, if a partition has lately had no leader here. */
  public Optional<Duration> staleness() {
    return cluster.partitions().values().stream()
        .map(PartitionLog::age)
        .max(Duration::compareTo)
        .filter(age -> age.compareTo(MAX_NORMAL_AGE) >= 0);
  }

  public NetworkView view() {
    return network.view();
  }

  public Topology topology() {
    return view().topology();
  }

  public Names names() {
    return NetworkNames.of(view());
  }

  /** Returns the given switch, or else all switches in order. */
  public List<DatapathId> switches(Optional<DatapathId> switchFilter) {
    Set<DatapathId> all = new TreeSet<>(view().assignments().keySet());
    all.addAll(topology().switches().keySet());
    return switchFilter.map(List::of).orElseGet(() -> List.copyOf(all));
  }

  /** Returns the leader of a switch's partition, which is the switch's master. */
  public Optional<ReplicaId> masterOf(DatapathId dpid) {
    return masters().of(dpid);
  }

  public Masters masters() {
    return new Masters(cluster, view());
  }

  /** Returns about how many rules, hosts and ports one switch has, or the whole network. */
  public long size(Optional<DatapathId> dpid) {
    return switches(dpid).stream().mapToLong(view()::flowCount).sum()
        + (dpid.isPresent() ? 0 : topology().hosts().size() + topology().ports().size());
  }

  /** Fails with status 404 if the argument names an unknown switch, partition or replica. */
  public void requireKnown(Object argument) {
    switch (argument) {
      case Optional<?> optional -> optional.ifPresent(this::requireKnown);
      case DatapathId dpid
          when !topology().switches().containsKey(dpid) && view().partitionOf(dpid).isEmpty() -> {
        Names names = names();
        String name = dpid + (dpid.value() > 9 ? ", decimal " + dpid.value() : "");
        throw ApiException.notFound(
            "no switch",
            name,
            Collections2.transform(
                topology().switches().keySet(), id -> names.label(Names.Kind.SWITCH, id)));
      }
      case PartitionId id when !cluster.partitions().containsKey(id) ->
          throw ApiException.notFound("no partition", id, cluster.partitions().keySet());
      case ReplicaId id when !cluster.ids().contains(id) ->
          throw ApiException.notFound("no replica", id, cluster.ids());
      case null, default -> {}
    }
  }

  /**
   * Commits a command, and waits until this replica has applied it, so that the client's next read
   * shows the change.
   */
  public Commit commit(NetworkCommand command) {
    Commit commit = Commit.of(Await.commit(network.submit(command)));
    Await.result(
        applied(commit, Network.VIEW_TIMEOUT),
        Network.VIEW_TIMEOUT.plusSeconds(1),
        "the change is committed, but this replica has not applied it yet. Read from another one");
    return commit;
  }

  /**
   * Commits a command about a group or meter. If a version is given, the command fails unless the
   * group or meter still has that version.
   */
  public Commit commit(Optional<ETag> version, NetworkCommand.ForSwitch command) {
    return commit(
        version.isEmpty()
            ? command
            : new NetworkCommand.IfRevision(version.get().revision(), command));
  }

  /**
   * Commits commands in order. It submits all of them before it waits for the first. This replica
   * may show them only later, unless you call {@link #awaitApplied}.
   */
  public List<Commit> commitAll(List<? extends NetworkCommand> commands) {
    List<CompletableFuture<Receipt>> pending = commands.stream().map(network::submit).toList();
    return pending.stream().map(Await::commit).map(Commit::of).toList();
  }

  /** Waits until this replica has applied these commits. */
  public void awaitApplied(List<Commit> commits, Duration timeout) {
    commits.forEach(commit -> requireKnown(commit.partition()));
    Maps.toMap(commits, commit -> applied(commit, timeout))
        .forEach((commit, applied) ->
            Await.result(
                applied,
                timeout.plusSeconds(1),
                "this replica has not applied %s within %d ms"
                    .formatted(commit, timeout.toMillis())));
  }

  CompletableFuture<Void> applied(Commit commit, Duration timeout) {
    return network.await(new Receipt(commit.partition(), commit.index()), timeout);
  }

  /**
   * Waits until this replica has applied all earlier changes of a switch, because a client may have
   * made the last one through another replica.
   */
  public void catchUp(DatapathId dpid) {
    Commit barrier = commitAll(List.of(new NetworkCommand.RemoveFlows(dpid, List.of()))).getFirst();
    Await.result(
        applied(barrier, CATCH_UP_TIMEOUT),
        CATCH_UP_TIMEOUT,
        "this replica lags behind the cluster");
  }

  /**
   * Returns warnings about ports, groups, meters and tables that a change names, but that do not
   * exist. Before it warns, this replica catches up, because the client may just have added them.
   */
  public List<String> warnings(
      List<Commit> commits, Function<MissingReferences, List<String>> finder) {
    if (finder.apply(new MissingReferences(view())).isEmpty()) {
      return List.of();
    }
    commits.forEach(commit -> applied(commit, CATCH_UP_TIMEOUT).exceptionally(e -> null).join());
    return finder.apply(new MissingReferences(view()));
  }

  /** Removes a switch, and the links to it, which belong to the partitions of its neighbours. */
  public Commit forgetSwitch(DatapathId dpid) {
    Commit commit = commit(new NetworkCommand.RemoveSwitch(dpid));
    commitAll(topology().linksTo(dpid).stream().map(NetworkCommand.RemoveLink::new).toList());
    if (!LinkMeasurement.endingAt(dpid, view()).isEmpty()) {
      commit(LinkMeasurement.remove(dpid, view()));
    }
    return commit;
  }

  /** Returns the current addresses of the hosts, for one request. */
  public HostAddresses hostAddresses() {
    return new HostAddresses(view(), names());
  }

  /** Returns what a parser of rules must know about a switch. */
  public TargetSwitch target(DatapathId dpid) {
    return target(dpid, hostAddresses());
  }

  /** Like {@link #target(DatapathId)}, for a caller that checks which addresses were used. */
  public TargetSwitch target(DatapathId dpid, HostAddresses hosts) {
    Topology topology = topology();
    SwitchInfo sw = topology.switches().get(dpid);
    if (sw == null) {
      return TargetSwitch.ANY;
    }
    List<Port> ports = new ArrayList<>(topology.portsOf(dpid));
    for (Port port : topology.portsOf(dpid)) {
      String given =
          view().configuration().get(NetworkNames.key(Names.Kind.PORT, port.connectPoint()));
      if (given != null) {
        ports.add(new Port(dpid, port.number(), given, port.mac(), port.up(), port.speedKbps()));
      }
    }
    return new TargetSwitch(sw.version(), ports, names()::table, hosts::parse);
  }
}
