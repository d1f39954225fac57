package io.vantage.openflow.gateway;

import io.vantage.model.Action;
import io.vantage.model.DesiredEntry;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.GroupEntry;
import io.vantage.model.Meter;
import io.vantage.model.MeterEntry;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkView;
import io.vantage.openflow.protocol.FlowCommand;
import io.vantage.openflow.protocol.FlowSelector;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stored rules, groups and meters of one external controller on one switch. Entries that are
 * being removed do not count.
 */
record OwnEntries(String app, SwitchInfo sw, NetworkView view) {
  AppTables tables() {
    return AppTables.of(sw);
  }

  private boolean owns(FlowEntry entry) {
    return entry.state() != FlowState.PENDING_REMOVE
        && entry.rule().owner().equals(app)
        && tables().contains(entry.rule().table());
  }

  /** Returns the controller's rule with this key. */
  Optional<FlowRule> rule(FlowKey key) {
    return view.flow(key).filter(this::owns).map(FlowEntry::rule);
  }

  /**
   * Returns the stored rules that meet a condition, which sees them with the controller's table
   * numbers.
   */
  List<FlowRule> rules(Predicate<FlowRule> condition) {
    return view
        .flows(sw.id(), entry -> owns(entry) && condition.test(tables().toApp(entry.rule())))
        .stream()
        .map(FlowEntry::rule)
        .toList();
  }

  /** Returns the stored rules to which a modification or deletion applies. */
  List<FlowRule> rules(FlowCommand command) {
    int table = command.selector().table();
    if (!command.kind().isStrict() || table == FlowSelector.ALL_TABLES) {
      return rules(command::appliesTo);
    }
    FlowKey key =
        new FlowKey(
            sw.id(), tables().first() + table, command.rule().priority(), command.rule().match());
    return rule(key).filter(rule -> command.appliesTo(tables().toApp(rule))).stream().toList();
  }

  /**
   * Returns a controller's rule as it is stored. It is refused if it would replace somebody else's
   * rule, or evade the policies.
   */
  FlowRule toStored(FlowRule rule) {
    FlowRule stored = tables().toSwitch(rule).toBuilder().owner(app).build();
    requireUnreserved(stored.actions());
    requireOwn(
        "OFPFMFC_EPERM",
        "the rule with this priority and match",
        view.flow(stored.key()).filter(OwnEntries::exists).map(entry -> entry.rule().owner()));
    return stored;
  }

  /** Does the same for a group. */
  Group toStored(Group group) {
    List<Group.Bucket> buckets =
        group.buckets().stream()
            .map(
                each ->
                    new Group.Bucket(
                        each.weight(), each.watchPort(), tables().toSwitch(each.actions())))
            .toList();
    buckets.forEach(bucket -> requireUnreserved(bucket.actions()));
    requireOwn(
        "OFPGMFC_EPERM",
        "the group",
        allGroups().filter(each -> each.id() == group.id()).map(Group::owner).findAny());
    return new Group(sw.id(), group.id(), group.type(), buckets, app);
  }

  /** Does the same for a meter. */
  Meter toStored(Meter meter) {
    if (meter.id() <= 0) {
      throw new RefusedMessageException(
          "OFPMMFC_INVALID_METER", "meter IDs go from 1 to " + Integer.MAX_VALUE);
    }
    requireOwn(
        "OFPMMFC_INVALID_METER",
        "the meter",
        allMeters().filter(each -> each.id() == meter.id()).map(Meter::owner).findAny());
    return new Meter(sw.id(), meter.id(), meter.unit(), meter.rate(), meter.burst(), app);
  }

  private static void requireUnreserved(List<Action> actions) {
    try {
      TableLayout.checkUnreserved(actions);
    } catch (IllegalArgumentException e) {
      throw new RefusedMessageException("OFPBIC_UNSUP_METADATA", e.getMessage());
    }
  }

  private void requireOwn(String code, String what, Optional<String> owner) {
    if (!owner.orElse(app).equals(app)) {
      throw new RefusedMessageException(code, what + " belongs to " + owner.get());
    }
  }

  private static boolean exists(DesiredEntry entry) {
    return entry.state() != FlowState.PENDING_REMOVE;
  }

  private Stream<Group> allGroups() {
    return view.groups(sw.id()).stream().filter(OwnEntries::exists).map(GroupEntry::group);
  }

  private Stream<Meter> allMeters() {
    return view.meters(sw.id()).stream().filter(OwnEntries::exists).map(MeterEntry::meter);
  }

  /** Returns the controller's groups by their IDs. */
  Map<Integer, Group> groups() {
    return allGroups()
        .filter(each -> each.owner().equals(app))
        .collect(Collectors.toMap(Group::id, each -> each));
  }

  /** Returns the controller's meters by their IDs. */
  Map<Integer, Meter> meters() {
    return allMeters()
        .filter(each -> each.owner().equals(app))
        .collect(Collectors.toMap(Meter::id, each -> each));
  }
}
