package io.vantage.network.store;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.RuleIndex;
import io.vantage.network.topology.SwitchState;
import java.util.List;
import org.pcollections.TreePMap;

/**
 * The whole state of one partition after one command. It consists of persistent trees, which it
 * shares with the images before and after it.
 *
 * @param revision the newest revision of a flow rule, group or meter
 * @param moves the state of each switch that has ever been moved into or out of this partition
 * @param epochs the highest epoch that this partition has seen of each subject of a {@link Fence}
 */
record PartitionImage(
    PartitionId partition,
    long revision,
    SystemStore.Tables system,
    TreePMap<DatapathId, MoveState> moves,
    StoredTopology topology,
    TreePMap<DatapathId, RuleIndex> flows,
    TreePMap<DatapathId, NumberedTable<GroupEntry>> groups,
    TreePMap<DatapathId, NumberedTable<MeterEntry>> meters,
    StateTable states,
    TreePMap<String, Long> epochs) {

  MoveState moveStateOf(DatapathId dpid) {
    return MoveState.of(dpid, moves);
  }

  RuleIndex flowsOf(DatapathId dpid) {
    return DesiredStore.Kind.FLOWS.of(dpid, flows);
  }

  NumberedTable<GroupEntry> groupsOf(DatapathId dpid) {
    return DesiredStore.Kind.GROUPS.of(dpid, groups);
  }

  NumberedTable<MeterEntry> metersOf(DatapathId dpid) {
    return DesiredStore.Kind.METERS.of(dpid, meters);
  }

  /** Returns all records of a switch, except the offset of its OpenFlow generation IDs. */
  List<Object> items(DatapathId dpid) {
    return ImmutableList.copyOf(
        Iterables.concat(
            topology.switchState(dpid).map(SwitchState::items).orElse(List.of()),
            topology.hostsAt(dpid).values(),
            DesiredStore.inOrder(flowsOf(dpid)),
            groupsOf(dpid).all(),
            metersOf(dpid).all()));
  }
}
