package io.vantage.network.store;

import io.vantage.cluster.PartitionId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.StateKey;
import java.util.List;
import java.util.Map;

/**
 * The state that users and apps have asked the cluster to keep, as a backup needs it. It omits what
 * the cluster learns by itself (ports, links and hosts), entries that are being removed, and rules
 * with a timeout.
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
}
