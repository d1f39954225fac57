package io.vantage.openflow.flow;

import static java.util.stream.Collectors.toSet;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.DesiredKey;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * A desired group or meter, which rules may refer to.
 *
 * @param needs the other groups that a group refers to
 */
record Resource(
    Key key, DesiredEntry entry, Set<Key> needs, Function<Command, SwitchMessage> message) {
  /** Identifies a group or meter on its switch. */
  record Key(boolean isGroup, int id) implements DesiredKey {}

  static Resource of(GroupEntry entry, Egress egress) {
    Group group = egress.apply(entry.group());
    Set<Key> needs =
        group.buckets().stream()
            .flatMap(bucket -> bucket.actions().stream())
            .filter(Action.ToGroup.class::isInstance)
            .map(action -> new Key(true, ((Action.ToGroup) action).group()))
            .collect(toSet());
    return new Resource(
        new Key(true, group.id()),
        entry,
        needs,
        command -> new SwitchMessage.GroupMod(command, group));
  }

  static Resource of(MeterEntry entry) {
    Meter meter = entry.meter();
    return new Resource(
        new Key(false, meter.id()),
        entry,
        Set.of(),
        command -> new SwitchMessage.MeterMod(command, meter));
  }

  /** Returns all desired groups and meters of a switch. */
  static List<Resource> on(DatapathId dpid, NetworkView view, Egress egress) {
    List<Resource> all = new ArrayList<>();
    view.groups(dpid).forEach(entry -> all.add(of(entry, egress)));
    view.meters(dpid).forEach(entry -> all.add(of(entry)));
    return all;
  }

  /** Returns whether the group or meter must be removed from the switch. */
  boolean isRemoved() {
    return entry.state() == FlowState.PENDING_REMOVE;
  }
}
