package io.vantage.northbound;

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
import io.vantage.network.NetworkView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A set of flow rules, meters and groups. It describes either what an app needs on the switches, or
 * what the app has already requested in the replicated state.
 */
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
      SwitchInfo sw, Stage stage, int priority, Match match, String owner) {
    return FlowRule.on(sw.id()).table(sw.table(stage)).priority(priority).match(match).owner(owner);
  }

  /**
   * Returns the rules, meters and groups that an app has requested for a switch, whether they are
   * installed, pending or failed. Those that are being removed are left out.
   */
  public static DesiredRules requestedBy(NetworkView view, DatapathId dpid, String owner) {
    return new DesiredRules(
        rulesOn(view, dpid, rule -> rule.owner().equals(owner)).toList(),
        requested(view.meters(dpid), MeterEntry::meter)
            .filter(meter -> meter.owner().equals(owner))
            .toList(),
        requested(view.groups(dpid), GroupEntry::group)
            .filter(group -> group.owner().equals(owner))
            .toList());
  }

  /** Returns the rules of all owners on a switch, except those that are being removed. */
  public static Stream<FlowRule> rulesOn(NetworkView view, DatapathId dpid) {
    return rulesOn(view, dpid, any -> true);
  }

  /**
   * Returns the rules of a switch that pass the filter, except those that are being removed. This
   * is much faster than filtering the stream of all rules.
   */
  public static Stream<FlowRule> rulesOn(
      NetworkView view, DatapathId dpid, Predicate<FlowRule> filter) {
    return requested(view.flows(dpid, entry -> filter.test(entry.rule())), FlowEntry::rule);
  }

  private static <E extends DesiredEntry, T> Stream<T> requested(
      List<E> entries, Function<E, T> what) {
    return entries.stream().filter(entry -> entry.state() != FlowState.PENDING_REMOVE).map(what);
  }

  /** Returns those of an app's rules, meters and groups that a switch has not answered yet. */
  static DesiredRules pendingOf(NetworkView view, DatapathId dpid, String owner) {
    return new DesiredRules(
        view.flows(dpid, entry -> entry.isPending() && entry.rule().owner().equals(owner)).stream()
            .map(FlowEntry::rule)
            .toList(),
        view.meters(dpid).stream()
            .filter(MeterEntry::isPending)
            .map(MeterEntry::meter)
            .filter(meter -> meter.owner().equals(owner))
            .toList(),
        view.groups(dpid).stream()
            .filter(GroupEntry::isPending)
            .map(GroupEntry::group)
            .filter(group -> group.owner().equals(owner))
            .toList());
  }

  DesiredRules withoutRules() {
    return new DesiredRules(List.of(), meters, groups);
  }

  /** Adds everything in this set concurrently. The future completes when all is committed. */
  public CompletableFuture<Void> put(AppContext context) {
    List<CompletableFuture<?>> commits = new ArrayList<>();
    meters.forEach(meter -> commits.add(context.putMeter(meter)));
    groups.forEach(group -> commits.add(context.putGroup(group)));
    commits.add(context.addFlows(rules));
    return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new));
  }

  /** Deletes everything in this set concurrently. The future completes when all is committed. */
  public CompletableFuture<Void> remove(AppContext context) {
    List<CompletableFuture<?>> commits = new ArrayList<>();
    commits.add(context.removeFlows(rules.stream().map(FlowRule::key).toList()));
    meters.forEach(meter -> commits.add(context.removeMeter(meter.dpid(), meter.id())));
    groups.forEach(group -> commits.add(context.removeGroup(group.dpid(), group.id())));
    return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new));
  }

  /** Returns the entries of an app's rules, meters and groups on a switch, in any state. */
  public static Stream<DesiredEntry> entries(NetworkView view, DatapathId dpid, String owner) {
    return Stream.<Stream<? extends DesiredEntry>>of(
            view.flows(dpid, entry -> entry.rule().owner().equals(owner)).stream(),
            view.meters(dpid).stream().filter(entry -> entry.meter().owner().equals(owner)),
            view.groups(dpid).stream().filter(entry -> entry.group().owner().equals(owner)))
        .flatMap(Function.identity());
  }
}
