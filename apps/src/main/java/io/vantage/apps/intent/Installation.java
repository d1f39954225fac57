package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Installed;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.RuleChanges;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.DesiredEntry;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.GroupEntry;
import io.vantage.model.PortNumbers;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Brings the rules and groups of one intent to the switches, step by step. Remembers what it has
 * requested, because the view may show it only later. Not thread-safe; non-blocking.
 */
final class Installation {
  /** How long switches may take to confirm a step. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final AppContext context;
  private final Runnable wake;
  private final Map<FlowKey, FlowRule> rules = new HashMap<>();

  /** By switch: an intent has at most one group on each. */
  private final Map<DatapathId, Group> groups = new HashMap<>();

  /** Rules of the last target that was confirmed as a whole, if not changed or lost since. */
  private final Map<FlowKey, FlowRule> inUse = new HashMap<>();

  private final Deque<RuleChanges> steps = new ArrayDeque<>();

  /** Rules that take packets in, whose deletion the next step awaits. */
  private List<FlowRule> closing = List.of();

  private Installed target = Installed.NOTHING;
  private CompletableFuture<?> commit = CompletableFuture.completedFuture(true);
  private long deadlineNanos;

  /** The progress of an installation. */
  sealed interface Progress {
    /** Waits for a commit or for switches; {@code wake} or an event tells when to continue. */
    record UnderWay() implements Progress {}

    /** The switches have confirmed all rules and groups of the target. */
    record Done() implements Progress {}

    /**
     * Does not continue by itself.
     *
     * @param refused whether a switch has refused something
     */
    record Stuck(String reason, boolean refused) implements Progress {}
  }

  /**
   * A rule or group of the target that has been requested.
   *
   * @param entry what the view shows of it
   */
  private record Requested(String what, DatapathId dpid, Optional<? extends DesiredEntry> entry) {
    boolean is(FlowState state) {
      return entry.filter(shown -> shown.state() == state).isPresent();
    }
  }

  /**
   * @param wake called on any thread when a commit has ended
   */
  Installation(AppContext context, Runnable wake) {
    this.context = context;
    this.wake = wake;
  }

  /**
   * Returns what the view shows as desired for all intents, by intent. Scans every desired rule.
   * What a switch has refused is shown without its actions, so that it differs from the target and
   * is sent again.
   */
  static Map<IntentId, DesiredRules> all(NetworkView view) {
    Map<IntentId, List<FlowRule>> rules = new HashMap<>();
    Map<IntentId, List<Group>> groups = new HashMap<>();
    for (DatapathId dpid : view.assignments().keySet()) {
      for (FlowEntry entry : view.flows(dpid, each -> isOurs(each.rule().owner(), each))) {
        FlowRule rule = entry.rule();
        Optional<IntentId> id = IntentId.ofCookie(rule.cookie());
        if (id.isPresent()) {
          rules
              .computeIfAbsent(id.get(), n -> new ArrayList<>())
              .add(entry.state() == FlowState.FAILED ? rule.toBuilder().actions().build() : rule);
        }
      }
      for (GroupEntry entry : view.groups(dpid)) {
        Group group = entry.group();
        Optional<IntentId> id = IntentId.ofGroup(group.id());
        if (id.isPresent() && isOurs(group.owner(), entry)) {
          groups
              .computeIfAbsent(id.get(), n -> new ArrayList<>())
              .add(entry.state() == FlowState.FAILED ? withoutActions(group) : group);
        }
      }
    }
    Map<IntentId, DesiredRules> all = new HashMap<>();
    rules.forEach(
        (id, some) ->
            all.put(id, new DesiredRules(some, List.of(), groups.getOrDefault(id, List.of()))));
    groups.forEach((id, some) -> all.putIfAbsent(id, new DesiredRules(List.of(), List.of(), some)));
    return all;
  }

  private static boolean isOurs(String owner, DesiredEntry entry) {
    return owner.equals(Intent.OWNER) && entry.state() != FlowState.PENDING_REMOVE;
  }

  private static Group withoutActions(Group group) {
    return new Group(group.dpid(), group.id(), group.type(), List.of(), group.owner());
  }

  /** Takes what the view shows as what has been requested. */
  void reread(DesiredRules shown) {
    rules.clear();
    groups.clear();
    remember(shown);
    inUse.keySet().retainAll(rules.keySet());
  }

  private void remember(DesiredRules requested) {
    requested.rules().forEach(rule -> rules.put(rule.key(), rule));
    requested.groups().forEach(group -> groups.put(group.dpid(), group));
  }

  private DesiredRules remembered() {
    return new DesiredRules(List.copyOf(rules.values()), List.of(), List.copyOf(groups.values()));
  }

  /** Sets a new target, whatever the previous one was. */
  void aim(Installed next, long nowNanos) {
    halt();
    target = next;
    deadlineNanos = nowNanos + PATIENCE.toNanos();
    steps.addAll(ChangePlan.between(remembered(), next));
  }

  /** Starts no further steps; rules stay as they are. */
  void halt() {
    steps.clear();
    closing = List.of();
    commit = CompletableFuture.completedFuture(true);
  }

  /** Returns whether the existing rules do at least what others would do. */
  boolean covers(Collection<FlowRule> wanted) {
    return wanted.stream()
        .allMatch(
            rule ->
                rules.containsKey(rule.key())
                    && rules.get(rule.key()).actions().containsAll(rule.actions()));
  }

  /** Returns the keys of the rules that have been requested. */
  Set<FlowKey> keys() {
    return rules.keySet();
  }

  /**
   * Returns whether a rule sends packets out of a port that is down. With groups, this means
   * nothing: they choose a port that is up.
   */
  boolean leadsNowhere(Topology topology) {
    return groups.isEmpty()
        && rules.values().stream()
            .flatMap(
                rule ->
                    rule.actions().stream()
                        .filter(Action.Output.class::isInstance)
                        .map(to -> ((Action.Output) to).port())
                        .filter(PortNumbers::isOrdinary)
                        .map(port -> new ConnectPoint(rule.dpid(), port)))
            .anyMatch(place -> !topology.isUp(place));
  }

  /** Returns whether the view shows exactly what has been requested. */
  boolean matches(DesiredRules shown) {
    return RuleChanges.between(shown, remembered()).isEmpty();
  }

  /** Continues as far as possible without waiting. */
  Progress advance(long nowNanos) {
    while (commit.isDone()) {
      if (commit.isCompletedExceptionally()) {
        return new Progress.Stuck("its rules could not be committed", false);
      }
      // Also what was there before, unless in use: packets may soon meet it.
      List<Requested> requested = requested();
      Optional<Requested> refused =
          requested.stream().filter(each -> each.is(FlowState.FAILED)).findFirst();
      if (refused.isPresent()) {
        Requested one = refused.get();
        String why = one.entry().get().reason();
        return new Progress.Stuck(
            "switch " + one.dpid() + " has refused a " + one.what() + ": " + why, true);
      }
      if (!requested.stream().allMatch(each -> each.is(FlowState.ADDED))) {
        return nowNanos - deadlineNanos < 0
            ? new Progress.UnderWay()
            : new Progress.Stuck(
                "switches have not confirmed its rules within " + PATIENCE.toSeconds() + " s",
                false);
      }
      if (steps.isEmpty()) {
        inUse.clear();
        // Those of a backup carry no traffic yet.
        if (target.routes().stream().allMatch(route -> route.backup().isEmpty())) {
          target.rules().forEach(rule -> inUse.put(rule.key(), rule));
        }
        return new Progress.Done();
      }
      if (nowNanos - deadlineNanos < 0 && closing.stream().anyMatch(this::isStillThere)) {
        return new Progress.UnderWay();
      }
      begin(entrancesFirst(steps.remove()), nowNanos);
    }
    return new Progress.UnderWay();
  }

  private boolean isStillThere(FlowRule rule) {
    NetworkView view = context.network();
    return view.flow(rule.key()).isPresent() && view.topology().connected().contains(rule.dpid());
  }

  /** Returns the part of a step that is due: no packet may enter a path that is being deleted. */
  private RuleChanges entrancesFirst(RuleChanges step) {
    closing =
        step.stale().rules().stream()
            .filter(rule -> rule.match().get(Field.IN_PORT).isPresent())
            .filter(rule -> context.paths().isEdge(ChangePlan.ingress(rule)))
            .toList();
    DesiredRules entrances = DesiredRules.of(closing);
    RuleChanges rest = RuleChanges.between(step.stale(), entrances);
    if (closing.isEmpty() || rest.isEmpty()) {
      closing = List.of();
      return step;
    }
    steps.addFirst(rest);
    return new RuleChanges(step.missing(), entrances);
  }

  private void begin(RuleChanges step, long nowNanos) {
    deadlineNanos = nowNanos + PATIENCE.toNanos();
    remember(step.missing());
    step.missing().rules().stream()
        .filter(rule -> !rule.equals(inUse.get(rule.key())))
        .forEach(rule -> inUse.remove(rule.key()));
    step.stale().rules().forEach(rule -> inUse.remove(rule.key()));
    // A disconnected switch confirms a deletion only when it returns: nothing waits for that.
    step.stale().rules().forEach(rule -> rules.remove(rule.key()));
    step.stale().groups().forEach(group -> groups.remove(group.dpid()));
    commit = CompletableFuture.allOf(step.missing().put(context), step.stale().remove(context));
    var unused = commit.whenComplete((done, error) -> wake.run());
  }

  /**
   * Returns what must be confirmed before the next step, or at the end. A switch that has lost a
   * rule and refuses it must not keep the others from being served.
   */
  private List<Requested> requested() {
    NetworkView view = context.network();
    Stream<Requested> ofRules =
        target.rules().stream()
            .filter(rule -> rule.equals(rules.get(rule.key())))
            .filter(rule -> steps.isEmpty() || !rule.equals(inUse.get(rule.key())))
            .map(
                rule ->
                    new Requested(
                        "rule",
                        rule.dpid(),
                        view.flow(rule.key()).filter(entry -> entry.rule().equals(rule))));
    Stream<Requested> ofGroups =
        target.groups().stream()
            .filter(group -> group.equals(groups.get(group.dpid())))
            .map(
                group ->
                    new Requested(
                        "group",
                        group.dpid(),
                        view.groups(group.dpid()).stream()
                            .filter(entry -> entry.group().equals(group))
                            .findFirst()));
    return Stream.concat(ofRules, ofGroups).toList();
  }
}
