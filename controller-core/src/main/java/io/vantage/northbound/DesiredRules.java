package io.vantage.northbound;

import com.google.common.collect.FluentIterable;
import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.MeterEntry;
import io.vantage.model.rule.Purpose;
import io.vantage.network.NetworkView;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A set of flow rules, meters and groups. It describes either what an app needs on the switches, or
 * what the app has already requested in the replicated state.
 */
@PublicApi
public record DesiredRules(List<FlowRule> rules, List<Meter> meters, List<Group> groups) {
  public static final DesiredRules NOTHING = new DesiredRules(List.of(), List.of(), List.of());

  public DesiredRules {
    rules = List.copyOf(rules);
    meters = List.copyOf(meters);
    groups = List.copyOf(groups);
  }

  public static DesiredRules of(List<FlowRule> rules) {
    return new DesiredRules(rules, List.of(), List.of());
  }

  /** Merges several sets, which may share meters and groups. */
  public static DesiredRules union(List<DesiredRules> parts) {
    return new DesiredRules(
        parts.stream().flatMap(part -> part.rules.stream()).toList(),
        parts.stream().flatMap(part -> part.meters.stream()).distinct().toList(),
        parts.stream().flatMap(part -> part.groups.stream()).distinct().toList());
  }

  /**
   * Returns a builder for a rule in the table that the switch uses for a stage of the pipeline,
   * such as access control.
   */
  public static FlowRule.Builder rule(
      SwitchInfo sw, Stage stage, int priority, Match match, Purpose purpose) {
    return FlowRule.on(sw.id())
        .table(sw.table(stage))
        .priority(priority)
        .match(match)
        .purpose(purpose);
  }

  /**
   * Returns the rules, meters and groups that an app has requested for a switch, whether they are
   * installed, pending or failed. Those that are being removed are left out.
   */
  public static DesiredRules requestedBy(NetworkView view, DatapathId dpid, String owner) {
    return of(view, dpid, owner, entry -> entry.state() != FlowState.PENDING_REMOVE);
  }

  /** Returns those of an app's rules, meters and groups whose state passes a filter. */
  static DesiredRules of(
      NetworkView view, DatapathId dpid, String owner, Predicate<DesiredEntry> filter) {
    FluentIterable<DesiredEntry> all =
        FluentIterable.from(entries(view, dpid, owner).filter(filter).toList());
    return new DesiredRules(
        all.filter(FlowEntry.class).transform(FlowEntry::rule).toList(),
        all.filter(MeterEntry.class).transform(MeterEntry::meter).toList(),
        all.filter(GroupEntry.class).transform(GroupEntry::group).toList());
  }

  /** Returns the rules of all owners on a switch, except those that are being removed. */
  public static Stream<FlowRule> rulesOn(NetworkView view, DatapathId dpid) {
    return rulesOn(view, dpid, any -> true);
  }

  /** Returns the rules of a switch that pass the filter, except those that are being removed. */
  public static Stream<FlowRule> rulesOn(
      NetworkView view, DatapathId dpid, Predicate<FlowRule> filter) {
    return view
        .flows(
            dpid, entry -> filter.test(entry.rule()) && entry.state() != FlowState.PENDING_REMOVE)
        .stream()
        .map(FlowEntry::rule);
  }

  /** Returns the entries of an app's rules, meters and groups on a switch, in any state. */
  public static Stream<DesiredEntry> entries(NetworkView view, DatapathId dpid, String owner) {
    return Stream.<Stream<? extends DesiredEntry>>of(
            view.rules(dpid).ownedBy(owner).stream(),
            view.meters(dpid).stream().filter(entry -> entry.meter().owner().equals(owner)),
            view.groups(dpid).stream().filter(entry -> entry.group().owner().equals(owner)))
        .flatMap(Function.identity());
  }
}
