package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Meter;
import io.vantage.model.SwitchInfo;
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
