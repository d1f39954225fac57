package io.vantage.testbed.hunt;

import com.google.common.collect.Sets;
import io.vantage.cluster.PartitionLog;
import io.vantage.model.Device;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.openflow.simulated.PlainSwitch;
import io.vantage.server.rest.Health;
import io.vantage.southbound.Cookies;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that everything is as it should be while there are no faults. */
final class ServiceChecks {
  private ServiceChecks() {}

  /** Returns everything that is wrong; empty if all is well. */
  static List<String> gaps(World world) {
    List<String> gaps = new ArrayList<>();
    Optional<List<Object>> same = Optional.empty();
    for (SimulatedReplica replica : world.cluster.running()) {
      if (!replica.isReady()) {
        gaps.add(replica.id() + " is not ready" + reasons(replica));
        continue;
      }
      for (PartitionLog log : replica.controller().cluster().partitions().values()) {
        if (log.leadership().leader().isEmpty()) {
          gaps.add(replica.id() + " knows no leader of " + log.id());
        }
      }
      List<Object> state = state(world, replica.controller().network().view());
      if (same.isPresent() && !same.get().equals(state)) {
        gaps.add(replica.id() + " has a different state");
      }
      same = Optional.of(state);
    }
    if (gaps.isEmpty()) {
      NetworkView view = world.cluster.running().iterator().next().controller().network().view();
      world.switches.forEach(device -> gap(device, view).ifPresent(gaps::add));
      world.links().stream()
          .filter(link -> !view.topology().links().contains(link))
          .forEach(link -> gaps.add("unknown: " + link));
      gaps.addAll(world.hosts.misplaced(view));
    }
    world.homeless.forEach(id -> gaps.add(id + " runs without its directory"));
    return gaps;
  }

  private static String reasons(SimulatedReplica replica) {
    return replica.controller() == null
        ? ""
        : ": " + String.join("; ", Health.of(replica.controller().cluster(), true).reasons());
  }

  private static List<Object> state(World world, NetworkView view) {
    return List.of(
        view.topology().devices(),
        view.topology().ports(),
        view.topology().links(),
        view.topology().hosts(),
        view.dataPartitions(),
        view.configuration(),
        view.assignments(),
        view.states(InvariantChecker.APP, StateKey.ofMap(ApiClients.MAP)),
        world.switches.stream().map(device -> view.flows(device.id())).toList());
  }

  private static Optional<String> gap(PlainSwitch device, NetworkView view) {
    Device known = view.topology().devices().get(device.id());
    if (known == null || !known.connected()) {
      return Optional.of("switch " + device.id() + " has no master");
    }
    List<FlowEntry> wanted = view.flows(device.id());
    Set<FlowRule> rules = new HashSet<>();
    wanted.forEach(entry -> rules.add(Cookies.replicated(entry.rule()).withoutOwner()));
    Set<FlowRule> there = Set.copyOf(device.flows().values());
    boolean confirmed = wanted.stream().allMatch(entry -> entry.state() == FlowState.ADDED);
    if (confirmed && there.equals(rules)) {
      return Optional.empty();
    }
    return Optional.of(
        "switch %s has %d of %d rules, differing in %s"
            .formatted(
                device.id(), there.size(), rules.size(), Sets.symmetricDifference(there, rules)));
  }
}
