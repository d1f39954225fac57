package io.vantage.network.store;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The state that users and apps have asked the cluster to keep, as a backup needs it. It omits what
 * the cluster learns by itself (ports, links and hosts), and entries that are being removed.
 *
 * @param entries the state of apps
 */
public record DesiredState(
    List<KnownSwitch> switches,
    List<Meter> meters,
    List<Group> groups,
    List<FlowRule> flows,
    Map<StateKey, String> entries,
    Map<String, String> configuration) {

  /** A switch, marked as disconnected, and its partition. */
  public record KnownSwitch(SwitchInfo sw, PartitionId partition) {}

  public DesiredState withSwitches(List<KnownSwitch> other) {
    return new DesiredState(other, meters, groups, flows, entries, configuration);
  }

  public DesiredState withGroups(List<Group> other) {
    return new DesiredState(switches, meters, other, flows, entries, configuration);
  }

  public DesiredState withFlows(List<FlowRule> other) {
    return new DesiredState(switches, meters, groups, other, entries, configuration);
  }

  public DesiredState withConfiguration(Map<String, String> other) {
    return new DesiredState(switches, meters, groups, flows, entries, other);
  }

  /** Returns this state without the rules, groups and meters of some owners on some switches. */
  public DesiredState without(BiPredicate<String, DatapathId> isLeftOut) {
    return new DesiredState(
        switches,
        meters.stream().filter(it -> !isLeftOut.test(it.owner(), it.dpid())).toList(),
        groups.stream().filter(it -> !isLeftOut.test(it.owner(), it.dpid())).toList(),
        flows.stream().filter(it -> !isLeftOut.test(it.owner(), it.dpid())).toList(),
        entries,
        configuration);
  }

  /** Returns an app whose entries would exceed the limits of one of these partitions. */
  public Optional<String> appThatOverflows(Function<StateKey, PartitionId> partitionOf) {
    Map<PartitionId, StateStore> trials = new HashMap<>();
    for (Map.Entry<StateKey, String> entry : entries.entrySet()) {
      try {
        trials
            .computeIfAbsent(partitionOf.apply(entry.getKey()), _ -> new StateStore(_ -> {}))
            .put(entry.getKey(), entry.getValue(), NetworkCommand.PutState.ANY_VERSION);
      } catch (CommandRejectedException full) {
        return Optional.of(entry.getKey().app());
      }
    }
    return Optional.empty();
  }
}
