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
 * Installs the rules and groups of one intent on the switches, step by step. The rules and groups
 * that the intent should have are called its target. This class remembers what it has requested,
 * because the network view shows a change only after its commit. Non-blocking and not thread-safe.
 */
final class Installation {
  /** How long switches may take to confirm a step. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

  private final AppContext context;
  private final Runnable onCommit;
  private final Map<FlowKey, FlowRule> rules = new HashMap<>();

  /** The requested groups by switch. An intent has at most one group on each switch. */
  private final Map<DatapathId, Group> groups = new HashMap<>();

  /**
   * The rules that carry traffic: the rules of the last target that the switches have fully
   * confirmed, without those that were changed or lost later.
   */
  private final Map<FlowKey, FlowRule> inUse = new HashMap<>();

  private final Deque<RuleChanges> steps = new ArrayDeque<>();

  /** The ingress rules whose deletion must be confirmed before the next step. */
  private List<FlowRule> pendingIngressDeletes = List.of();

  private Installed target = Installed.NOTHING;
  private CompletableFuture<?> commit = CompletableFuture.completedFuture(true);
  private long deadlineNanos;

  /** The progress of an installation. */
  sealed interface Progress {
    /**
     * The installation waits for a commit or for the switches. {@code onCommit} or a network event
     * signals when to continue.
     */
    record InProgress() implements Progress {}

    /** The switches have confirmed all rules and groups of the target. */
    record Done() implements Progress {}

    /**
     * The installation cannot continue, and must be retried.
     *
     * @param refused whether a switch has rejected a rule or group
     */
    record Stuck(String reason, boolean refused) implements Progress {}
  }

  /**
   * A rule or group of the target that has been requested.
   *
   * @param kind "rule" or "group", for messages
   * @param entry its entry in the network view, or empty if the view does not show it yet
   */
  private record Requested(String kind, DatapathId dpid, Optional<? extends DesiredEntry> entry) {
    boolean is(FlowState state) {
      return entry.filter(stored -> stored.state() == state).isPresent();
    }
  }

  /**
   * Creates an installation without a target.
   *
   * @param onCommit is called on any thread when a commit has succeeded or failed
   */
  Installation(AppContext context, Runnable onCommit) {
    this.context = context;
    this.onCommit = onCommit;
  }

  /**
   * Returns the rules and groups of all intents in the replicated state, by intent. This scans
   * every rule. Rules and groups that a switch has rejected are returned without their actions, so
   * that they differ from the target and are sent again.
   */
  static Map<IntentId, DesiredRules> storedRulesByIntent(NetworkView view) {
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
        (id, items) ->
            all.put(id, new DesiredRules(items, List.of(), groups.getOrDefault(id, List.of()))));
    groups.forEach(
        (id, items) -> all.putIfAbsent(id, new DesiredRules(List.of(), List.of(), items)));
    return all;
  }

  private static boolean isOurs(String owner, DesiredEntry entry) {
    return owner.equals(Intent.OWNER) && entry.state() != FlowState.PENDING_REMOVE;
  }

  private static Group withoutActions(Group group) {
    return new Group(group.dpid(), group.id(), group.type(), List.of(), group.owner());
  }

  /**
   * Forgets what this instance has requested, and continues from the rules and groups in the
   * replicated state.
   */
  void resetTo(DesiredRules stored) {
    rules.clear();
    groups.clear();
    addRequested(stored);
    inUse.keySet().retainAll(rules.keySet());
  }

  private void addRequested(DesiredRules requested) {
    requested.rules().forEach(rule -> rules.put(rule.key(), rule));
    requested.groups().forEach(group -> groups.put(group.dpid(), group));
  }

  private DesiredRules requestedRules() {
    return new DesiredRules(List.copyOf(rules.values()), List.of(), List.copyOf(groups.values()));
  }

  /** Sets a new target, and abandons the remaining steps for the previous one. */
  void setTarget(Installed next, long nowNanos) {
    cancelRemainingSteps();
    target = next;
    deadlineNanos = nowNanos + CONFIRM_TIMEOUT.toNanos();
    steps.addAll(ChangePlan.between(requestedRules(), next));
  }

  /** Abandons the remaining steps. The rules stay as they are. */
  void cancelRemainingSteps() {
    steps.clear();
    pendingIngressDeletes = List.of();
    commit = CompletableFuture.completedFuture(true);
  }

  /** Returns whether the existing rules include all actions of the given rules. */
  boolean covers(Collection<FlowRule> desired) {
    return desired.stream()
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
   * Returns whether a rule sends packets out of a port that is down. This is always false if the
   * intent has groups, because they select a port that is up.
   */
  boolean outputsToDownPort(Topology topology) {
    return groups.isEmpty()
        && rules.values().stream()
            .flatMap(
                rule ->
                    rule.actions().stream()
                        .filter(Action.Output.class::isInstance)
                        .map(to -> ((Action.Output) to).port())
                        .filter(PortNumbers::isOrdinary)
                        .map(port -> new ConnectPoint(rule.dpid(), port)))
            .anyMatch(output -> !topology.isUp(output));
  }

  /** Returns whether the view shows exactly what has been requested. */
  boolean matches(DesiredRules stored) {
    return RuleChanges.between(stored, requestedRules()).isEmpty();
  }

  /** Continues as far as possible without waiting. */
  Progress advance(long nowNanos) {
    while (commit.isDone()) {
      if (commit.isCompletedExceptionally()) {
        return new Progress.Stuck("its rules could not be committed", /* refused= */ false);
      }
      // Also wait for rules of earlier steps that carry no traffic yet, because packets may reach
      // them after the next step.
      List<Requested> requested = entriesToConfirm();
      Optional<Requested> refused =
          requested.stream().filter(each -> each.is(FlowState.FAILED)).findFirst();
      if (refused.isPresent()) {
        Requested one = refused.get();
        String why = one.entry().get().reason();
        return new Progress.Stuck(
            "switch " + one.dpid() + " has refused a " + one.kind() + ": " + why,
            /* refused= */ true);
      }
      if (!requested.stream().allMatch(each -> each.is(FlowState.ADDED))) {
        return nowNanos - deadlineNanos < 0
            ? new Progress.InProgress()
            : new Progress.Stuck(
                "switches have not confirmed its rules within "
                    + CONFIRM_TIMEOUT.toSeconds()
                    + " s",
                /* refused= */ false);
      }
      if (steps.isEmpty()) {
        inUse.clear();
        // The rules of a backup path carry no traffic yet, and the target does not say which rules
        // those are. So if any route has a backup path, no rule is marked as in use.
        if (target.routes().stream().allMatch(route -> route.backup().isEmpty())) {
          target.rules().forEach(rule -> inUse.put(rule.key(), rule));
        }
        return new Progress.Done();
      }
      if (nowNanos - deadlineNanos < 0
          && pendingIngressDeletes.stream().anyMatch(this::isStillInstalled)) {
        return new Progress.InProgress();
      }
      startStep(splitOffIngressDeletes(steps.remove()), nowNanos);
    }
    return new Progress.InProgress();
  }

  private boolean isStillInstalled(FlowRule rule) {
    NetworkView view = context.network();
    return view.flow(rule.key()).isPresent() && view.topology().connected().contains(rule.dpid());
  }

  /**
   * Returns the part of a step to apply now. Ingress rules are deleted before the others, so that
   * no packet enters a path that is being deleted.
   */
  private RuleChanges splitOffIngressDeletes(RuleChanges step) {
    pendingIngressDeletes =
        step.stale().rules().stream()
            .filter(rule -> rule.match().get(Field.IN_PORT).isPresent())
            .filter(rule -> context.paths().isEdge(ChangePlan.ingress(rule)))
            .toList();
    DesiredRules ingressRules = DesiredRules.of(pendingIngressDeletes);
    RuleChanges rest = RuleChanges.between(step.stale(), ingressRules);
    if (pendingIngressDeletes.isEmpty() || rest.isEmpty()) {
      pendingIngressDeletes = List.of();
      return step;
    }
    steps.addFirst(rest);
    return new RuleChanges(step.missing(), ingressRules);
  }

  private void startStep(RuleChanges step, long nowNanos) {
    deadlineNanos = nowNanos + CONFIRM_TIMEOUT.toNanos();
    addRequested(step.missing());
    step.missing().rules().stream()
        .filter(rule -> !rule.equals(inUse.get(rule.key())))
        .forEach(rule -> inUse.remove(rule.key()));
    step.stale().rules().forEach(rule -> inUse.remove(rule.key()));
    // Do not wait for deletions, because a disconnected switch would block the installation until
    // it reconnects.
    step.stale().rules().forEach(rule -> rules.remove(rule.key()));
    step.stale().groups().forEach(group -> groups.remove(group.dpid()));
    commit = CompletableFuture.allOf(step.missing().put(context), step.stale().remove(context));
    var unused = commit.whenComplete((done, error) -> onCommit.run());
  }

  /**
   * Returns what must be confirmed before the next step, or at the end. Rules that already carry
   * traffic are checked only at the end. Otherwise, a switch that loses such a rule and rejects it
   * when it is sent again would block the steps for all other switches.
   */
  private List<Requested> entriesToConfirm() {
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
