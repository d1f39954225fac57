package io.vantage.openflow.gateway;

import com.google.common.collect.Sets;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Meter;
import io.vantage.model.OpenFlowVersion;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.protocol.FlowCommand;
import io.vantage.openflow.protocol.FlowSelector;
import io.vantage.southbound.SwitchMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a controller's flow-mod, group-mod or meter-mod does to the replicated state. The factory
 * methods apply the semantics of OpenFlow 1.3 (sections 6.4, 6.5 and A.3.4.4) to the controller's
 * own entries, and throw {@link RefusedMessageException} where a switch would answer with an error.
 *
 * @param added the rules to add or replace
 * @param removed the rules to remove
 * @param others the commands for groups and meters
 * @param undo the commands that restore the groups and meters, if the switch refuses the change
 */
record Change(
    List<FlowRule> added,
    List<FlowRule> removed,
    List<NetworkCommand> others,
    List<NetworkCommand> undo) {
  private static final int ALL_GROUPS = 0xffff_fffc;
  private static final int ALL_METERS = 0xffff_ffff;

  static Change of(FlowCommand command, OwnEntries own) {
    if (command.kind().deletes()) {
      return new Change(List.of(), own.rules(command), List.of(), List.of());
    }
    if (command.selector().table() == FlowSelector.ALL_TABLES) {
      throw new RefusedMessageException(
          "OFPFMFC_BAD_TABLE_ID", "only a deletion can name all tables");
    }
    FlowRule rule = command.rule();
    List<FlowRule> modified =
        command.kind() == FlowCommand.Kind.ADD ? List.of() : own.rules(command);
    // In OpenFlow 1.0, a modification that finds no rule adds one.
    boolean adds =
        command.kind() == FlowCommand.Kind.ADD
            || (modified.isEmpty() && own.sw().version() == OpenFlowVersion.OF_1_0);
    if (adds && command.checksOverlap() && overlaps(rule, own)) {
      throw new RefusedMessageException(
          "OFPFMFC_OVERLAP", "the rule overlaps another one of the same priority");
    }
    Stream<FlowRule> rules =
        adds ? Stream.of(rule) : modified.stream().map(old -> withInstructions(old, rule));
    return new Change(rules.map(own::toStored).toList(), List.of(), List.of(), List.of());
  }

  /** As in Open vSwitch, a rule that replaces another one never overlaps. */
  private static boolean overlaps(FlowRule rule, OwnEntries own) {
    List<FlowRule> others =
        own.rules(
            other ->
                other.table() == rule.table()
                    && other.priority() == rule.priority()
                    && other.match().overlaps(rule.match()));
    return !others.isEmpty()
        && others.stream().noneMatch(other -> other.match().equals(rule.match()));
  }

  private static FlowRule withInstructions(FlowRule old, FlowRule update) {
    return update.toBuilder()
        .priority(old.priority())
        .match(old.match())
        .cookie(old.cookie())
        .idleTimeoutSeconds(old.idleTimeoutSeconds())
        .hardTimeoutSeconds(old.hardTimeoutSeconds())
        .reportsRemoval(old.reportsRemoval())
        .build();
  }

  static Change of(SwitchMessage.GroupMod mod, OwnEntries own, boolean isRetry) {
    Map<Integer, Group> groups = own.groups();
    DatapathId dpid = own.sw().id();
    int id = mod.group().id();
    if (mod.command() == SwitchMessage.Command.DELETE) {
      Set<Integer> ids = Sets.filter(groups.keySet(), each -> id == ALL_GROUPS || each == id);
      List<FlowRule> users =
          own.rules(
              rule ->
                  rule.allActions()
                      .anyMatch(
                          each -> each instanceof Action.ToGroup to && ids.contains(to.group())));
      return new Change(
          List.of(),
          users,
          ids.stream()
              .<NetworkCommand>map(each -> new NetworkCommand.RemoveGroup(dpid, each))
              .toList(),
          List.of());
    }
    Optional<Group> old = Optional.ofNullable(groups.get(id));
    checkExistence(
        mod.command(), old.isPresent(), isRetry, "OFPGMFC_GROUP_EXISTS", "OFPGMFC_UNKNOWN_GROUP");
    return put(
        new NetworkCommand.PutGroup(own.toStored(mod.group())),
        old.<NetworkCommand>map(NetworkCommand.PutGroup::new)
            .orElse(new NetworkCommand.RemoveGroup(dpid, id)));
  }

  static Change of(SwitchMessage.MeterMod mod, OwnEntries own, boolean isRetry) {
    Map<Integer, Meter> meters = own.meters();
    DatapathId dpid = own.sw().id();
    int id = mod.meter().id();
    if (mod.command() == SwitchMessage.Command.DELETE) {
      Set<Integer> ids = Sets.filter(meters.keySet(), each -> id == ALL_METERS || each == id);
      List<FlowRule> users = own.rules(rule -> rule.meter().stream().anyMatch(ids::contains));
      return new Change(
          List.of(),
          users,
          ids.stream()
              .<NetworkCommand>map(each -> new NetworkCommand.RemoveMeter(dpid, each))
              .toList(),
          List.of());
    }
    Optional<Meter> old = Optional.ofNullable(meters.get(id));
    checkExistence(
        mod.command(), old.isPresent(), isRetry, "OFPMMFC_METER_EXISTS", "OFPMMFC_UNKNOWN_METER");
    return put(
        new NetworkCommand.PutMeter(own.toStored(mod.meter())),
        old.<NetworkCommand>map(NetworkCommand.PutMeter::new)
            .orElse(new NetworkCommand.RemoveMeter(dpid, id)));
  }

  /** A repeated addition is accepted, because the previous master may have made it. */
  private static void checkExistence(
      SwitchMessage.Command command,
      boolean exists,
      boolean isRetry,
      String ifExisting,
      String ifUnknown) {
    if (command == SwitchMessage.Command.ADD && exists && !isRetry) {
      throw new RefusedMessageException(ifExisting, "its ID is in use");
    } else if (command == SwitchMessage.Command.MODIFY && !exists) {
      throw new RefusedMessageException(ifUnknown, "its ID is unknown");
    }
  }

  private static Change put(NetworkCommand command, NetworkCommand undo) {
    return new Change(List.of(), List.of(), List.of(command), List.of(undo));
  }
}
