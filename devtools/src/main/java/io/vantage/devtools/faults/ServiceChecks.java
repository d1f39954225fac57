package io.vantage.devtools.faults;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.network.StateKey;
import io.vantage.network.UserTables;
import io.vantage.server.admin.Health;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that the cluster is fully in service. These checks only have to pass while there are no
 * faults.
 */
final class ServiceChecks {
  private ServiceChecks() {}

  /** Returns a message for each problem, or an empty list if there is none. */
  static List<String> problems(World world, SwitchRing ring) {
    List<String> problems = new ArrayList<>();
    Optional<List<Object>> previousState = Optional.empty();
    for (SimulatedReplica replica : world.cluster.running()) {
      if (!replica.isReady()) {
        problems.add(replica.id() + " is not ready" + reasons(replica));
        continue;
      }
      for (PartitionLog log : replica.controller().cluster().partitions().values()) {
        if (log.leadership().leader().isEmpty()) {
          problems.add(replica.id() + " knows no leader of " + log.id());
        }
      }
      List<Object> state = state(ring, replica.controller().network().view());
      if (previousState.isPresent() && !previousState.get().equals(state)) {
        problems.add(replica.id() + " has a different state");
      }
      previousState = Optional.of(state);
    }
    if (problems.isEmpty()) {
      NetworkView view = world.cluster.running().iterator().next().controller().network().view();
      for (FaultySwitch sw : ring.switches) {
        wrongMaster(sw, view, world).ifPresent(problems::add);
        differences(sw, view).forEach(what -> problems.add("switch " + sw.id() + ": " + what));
      }
      difference("links", ring.links(), view.topology().links()).ifPresent(problems::add);
      problems.addAll(ring.hosts.misplaced(view));
      PortAlarm.stored(view)
          .filter(each -> each.kind() == PortAlarm.Kind.DAMPED)
          .forEach(each -> problems.add("port " + each.port() + " is damped"));
    }
    world.withoutDirectory.forEach(id -> problems.add(id + " runs without its directory"));
    return problems;
  }

  private static String reasons(SimulatedReplica replica) {
    return replica.controller() == null
        ? ""
        : ": " + String.join("; ", Health.of(replica.controller().cluster(), true).reasons());
  }

  private static List<Object> state(SwitchRing ring, NetworkView view) {
    return List.of(
        view.topology().switches(),
        view.topology().ports(),
        view.topology().links(),
        view.topology().hosts(),
        view.dataPartitions(),
        view.configuration(),
        view.assignments(),
        view.states(InvariantChecker.APP, StateKey.ofMap(ApiClients.MAP)),
        ring.switches.stream().map(sw -> entries(sw.id(), view)).toList());
  }

  private static List<DesiredEntry> entries(DatapathId dpid, NetworkView view) {
    return ImmutableList.copyOf(
        Iterables.concat(view.flows(dpid), view.groups(dpid), view.meters(dpid)));
  }

  /** Checks that the leader of the switch's partition is its only master. */
  private static Optional<String> wrongMaster(FaultySwitch sw, NetworkView view, World world) {
    Optional<ReplicaId> leader = view.partitionOf(sw.id()).flatMap(world.cluster::leader);
    Map<ReplicaId, Role> roles = new TreeMap<>();
    for (SimulatedReplica replica : world.cluster.running()) {
      Optional.ofNullable(sw.controllingReplicas().get(replica.controller().southbound()))
          .ifPresent(role -> roles.put(replica.id(), role));
    }
    if (leader.isEmpty() || !roles.equals(Map.of(leader.get(), Role.MASTER))) {
      return Optional.of("switch %s obeys %s; its leader is %s".formatted(sw.id(), roles, leader));
    }
    return view.topology().connected().contains(sw.id())
        ? Optional.empty()
        : Optional.of("switch " + sw.id() + " is not shown as connected");
  }

  private static List<String> differences(FaultySwitch sw, NetworkView view) {
    DatapathId id = sw.id();
    Set<Object> resources = new HashSet<>();
    Egress egress = Egress.of(view, id);
    view.groups(id).forEach(entry -> resources.add(egress.apply(entry.group())));
    view.meters(id).forEach(entry -> resources.add(entry.meter()));
    List<FlowRule> rules = new ArrayList<>();
    List<DesiredEntry> unconfirmed = new ArrayList<>(entries(id, view));
    for (FlowEntry entry : UserTables.of(view, id).all(view)) {
      if (!lacksGroup(entry.rule(), view)) {
        rules.add(Cookies.replicated(egress.apply(entry.rule())).withoutOwner());
      } else if (entry.state() == FlowState.FAILED) {
        view.flow(UserTables.storedKey(view, entry.rule().key())).ifPresent(unconfirmed::remove);
      }
    }
    unconfirmed.removeIf(entry -> entry.state() == FlowState.ADDED);

    return Stream.of(
            difference("rules", sw.flows().values(), rules),
            difference("groups and meters", sw.resources(), resources),
            difference("ports", sw.ports(), view.topology().portsOf(id)),
            unconfirmed.stream().findFirst().map(entry -> "not confirmed: " + entry))
        .flatMap(Optional::stream)
        .toList();
  }

  private static boolean lacksGroup(FlowRule rule, NetworkView view) {
    return rule.actions().stream()
        .anyMatch(action ->
            action instanceof Action.ToGroup to
                && view.groups(rule.dpid()).stream()
                    .noneMatch(entry -> entry.group().id() == to.group()));
  }

  private static Optional<String> difference(String what, Collection<?> real, Collection<?> shown) {
    Set<Object> inNetwork = new HashSet<>(real);
    Set<Object> inReplicas = new HashSet<>(shown);
    return inNetwork.equals(inReplicas)
        ? Optional.empty()
        : Optional.of(
            "%s only in the network: %s; only in the replicas: %s"
                .formatted(
                    what,
                    Sets.difference(inNetwork, inReplicas),
                    Sets.difference(inReplicas, inNetwork)));
  }
}
