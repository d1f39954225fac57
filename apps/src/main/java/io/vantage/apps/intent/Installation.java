package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleChanges;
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

/**
 * Installs the rules and groups of one intent on the switches, step by step. The rules and groups
 * that the intent should have are called its target. This class remembers what it has requested,
 * because the network view shows a change only after its commit. Non-blocking and not thread-safe.
 */
final class Installation {
  /** How long switches may take to confirm a step. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

  private final AppContext context;
  private final Runnable onProgress;
  private final Map<FlowKey, FlowRule> rules = new HashMap<>();

  private final Map<Group.Key, Group> groups = new HashMap<>();

  /**
   * The rules that carry traffic: the rules of the last target that the switches have fully
   * confirmed, without those that were changed or lost later.
   */
  private final Map<FlowKey, FlowRule> inUse = new HashMap<>();

  private final Deque<RuleChanges> steps = new ArrayDeque<>();

  /** The ingress rules whose deletion must be confirmed before the next step. */
  private List<FlowRule> pendingIngressDeletes = List.of();

  private Installable target = Installable.NOTHING;
  private CompletableFuture<?> commit = CompletableFuture.completedFuture(true);

  /**
   * Completes when the switches have answered the last step. It is empty until that is committed.
   */
  private Optional<CompletableFuture<List<DesiredEntry>>> answers = Optional.empty();

  /** The progress of an installation. */
  sealed interface Progress {
    /**
     * The installation waits for a commit or for the switches. {@code onProgress} signals when to
     * continue.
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
   * Creates an installation without a target.
   *
   * @param onProgress is called on any thread when a wait has ended
   */
  Installation(AppContext context, Runnable onProgress) {
    this.context = context;
    this.onProgress = onProgress;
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
    if (commit.isDone()) {
      commit = CompletableFuture.completedFuture(true);
    }
    rules.clear();
    groups.clear();
    addRequested(stored);
    inUse.keySet().retainAll(rules.keySet());
  }

  private void addRequested(DesiredRules requested) {
    requested.rules().forEach(rule -> rules.put(rule.key(), rule));
    requested.groups().forEach(group -> groups.put(group.key(), group));
  }

  private DesiredRules requestedRules() {
    return new DesiredRules(List.copyOf(rules.values()), List.of(), List.copyOf(groups.values()));
  }

  /** Sets a new target, and abandons the remaining steps for the previous one. */
  void setTarget(Installable next) {
    cancelRemainingSteps();
    target = next;

    steps.addAll(ChangePlan.between(requestedRules(), next));
  }

  /** Abandons the remaining steps. The rules stay as they are. */
  void cancelRemainingSteps() {
    steps.clear();
    answers = Optional.empty();
    pendingIngressDeletes = List.of();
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
  Progress advance() {
    while (commit.isDone()) {
      if (commit.isCompletedExceptionally()) {
        return new Progress.Stuck("its rules could not be committed", /* refused= */ false);
      }
      CompletableFuture<List<DesiredEntry>> answered = answers.orElseGet(this::awaitAnswers);
      if (!answered.isDone()) {
        answers = Optional.of(answered);
        return new Progress.InProgress();
      }
      answers = Optional.empty();
      if (answered.isCompletedExceptionally()) {
        return new Progress.Stuck(
            "switches have not confirmed its rules within " + CONFIRM_TIMEOUT.toSeconds() + " s",
            /* refused= */ false);
      }
      if (!answered.join().isEmpty()) {
        return new Progress.Stuck(refusal(answered.join().get(0)), /* refused= */ true);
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

      startStep(splitOffIngressDeletes(steps.remove()));
    }
    return new Progress.InProgress();
  }

  /**
   * Returns a future of the rules and groups that the switches have rejected. An ingress rule that
   * its switch does not delete in time delays the next step, but does not fail it.
   */
  private CompletableFuture<List<DesiredEntry>> awaitAnswers() {
    Set<DatapathId> connected = context.network().topology().connected();
    DesiredRules deleted =
        DesiredRules.of(
            pendingIngressDeletes.stream()
                .filter(rule -> connected.contains(rule.dpid()))
                .toList());
    CompletableFuture<List<DesiredEntry>> answered =
        context
            .whenAnswered(entriesToConfirm(), CONFIRM_TIMEOUT)
            .thenCombine(
                context.whenAnswered(deleted, CONFIRM_TIMEOUT).exceptionally(late -> List.of()),
                (refused, any) -> refused);
    if (!answered.isDone()) {
      var unused = answered.whenComplete((refused, error) -> onProgress.run());
    }
    return answered;
  }

  private static String refusal(DesiredEntry entry) {
    return entry instanceof FlowEntry flow
        ? "switch " + flow.rule().dpid() + " has refused a rule: " + entry.reason()
        : "switch "
            + ((GroupEntry) entry).group().dpid()
            + " has refused a group: "
            + entry.reason();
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

  private void startStep(RuleChanges step) {

    addRequested(step.missing());
    step.missing().rules().stream()
        .filter(rule -> !rule.equals(inUse.get(rule.key())))
        .forEach(rule -> inUse.remove(rule.key()));
    step.stale().rules().forEach(rule -> inUse.remove(rule.key()));
    // Do not wait for deletions, because a disconnected switch would block the installation until
    // it reconnects.
    step.stale().rules().forEach(rule -> rules.remove(rule.key()));
    step.stale().groups().forEach(group -> groups.remove(group.key()));
    commit = CompletableFuture.allOf(step.missing().put(context), step.stale().remove(context));
    var unused = commit.whenComplete((done, error) -> onProgress.run());
  }

  /**
   * Returns what must be confirmed before the next step, or at the end. Rules that already carry
   * traffic are checked only at the end. Otherwise, a switch that loses such a rule and rejects it
   * when it is sent again would block the steps for all other switches.
   */
  private DesiredRules entriesToConfirm() {
    return new DesiredRules(
        target.rules().stream()
            .filter(rule -> rule.equals(rules.get(rule.key())))
            .filter(rule -> steps.isEmpty() || !rule.equals(inUse.get(rule.key())))
            .toList(),
        List.of(),
        target.groups().stream().filter(group -> group.equals(groups.get(group.key()))).toList());
  }
}
