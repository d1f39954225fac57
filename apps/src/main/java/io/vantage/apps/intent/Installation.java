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
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.RuleChanges;
import io.vantage.northbound.Step;
import io.vantage.northbound.Wait;
import io.vantage.path.Paths;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/**
 * Takes one intent through the steps of a {@link ChangePlan}. The rules and groups that the intent
 * should have in the end are called its target. Non-blocking and not thread-safe.
 */
final class Installation {
  /** After this time, a step that the switches have not confirmed is reported. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

  private final Paths paths;
  private final IntentRules all;

  // What the steps so far have requested.
  private final Map<FlowKey, FlowRule> rules = new HashMap<>();
  private final Map<Group.Key, Group> groups = new HashMap<>();

  /**
   * The requested rules that carry traffic. They are checked only at the end, or a switch that has
   * lost one would block the steps for all others.
   */
  private final Map<FlowKey, FlowRule> inUse = new HashMap<>();

  private final Deque<RuleChanges> steps = new ArrayDeque<>();
  private List<FlowRule> deleted = List.of();
  private Installable target = Installable.NOTHING;
  private OptionalLong waitingSinceNanos = OptionalLong.empty();

  /**
   * How far an installation is.
   *
   * @param reason why it is stuck, or an empty string
   */
  record Progress(IntentStatus.State state, String reason) {
    static final Progress WAITING = new Progress(IntentStatus.State.INSTALLING, "");
    static final Progress LATE =
        new Progress(
            IntentStatus.State.INSTALLING,
            "switches have not confirmed its rules within " + CONFIRM_TIMEOUT.toSeconds() + " s");
    static final Progress DONE = new Progress(IntentStatus.State.INSTALLED, "");
  }

  /** Creates an installation without a target, which continues from stored rules. */
  Installation(Paths paths, IntentRules all, DesiredRules stored) {
    this.paths = paths;
    this.all = all;
    addRequested(stored);
  }

  private void addRequested(DesiredRules requested) {
    requested.rules().forEach(rule -> rules.put(rule.key(), rule));
    requested.groups().forEach(group -> groups.put(group.key(), group));
  }

  /** Sets a new target, and abandons the remaining steps for the previous one. */
  void setTarget(Installable next) {
    steps.clear();
    deleted = List.of();
    waitingSinceNanos = OptionalLong.empty();
    target = next;
    for (RuleChanges step :
        ChangePlan.between(
            new DesiredRules(List.copyOf(rules.values()), List.of(), List.copyOf(groups.values())),
            next)) {
      // Ingress rules go first, so that no packet enters a path that is being deleted.
      DesiredRules ingress =
          DesiredRules.of(step.stale().rules().stream().filter(this::isIngress).toList());
      steps.add(new RuleChanges(step.missing(), ingress));
      steps.add(RuleChanges.between(step.stale(), ingress));
    }
    steps.removeIf(RuleChanges::isEmpty);
  }

  private boolean isIngress(FlowRule rule) {
    return rule.match().get(Field.IN_PORT).isPresent() && paths.isEdge(ChangePlan.ingress(rule));
  }

  /** Returns whether the existing rules include all actions of the given rules. */
  boolean covers(Collection<FlowRule> desired) {
    return desired.stream()
        .allMatch(rule ->
            rules.containsKey(rule.key())
                && rules.get(rule.key()).actions().containsAll(rule.actions()));
  }

  /** Returns whether the existing rules forward all packets that the given ones would drop. */
  boolean forwardsInPlaceOf(Collection<FlowRule> desired) {
    return desired.stream()
        .filter(FlowRule::drops)
        .allMatch(rule -> rules.containsKey(rule.key()) && !rules.get(rule.key()).drops());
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
            .flatMap(rule ->
                rule.actions().stream()
                    .filter(Action.Output.class::isInstance)
                    .map(to -> ((Action.Output) to).port())
                    .filter(PortNumbers::isOrdinary)
                    .map(port -> new ConnectPoint(rule.dpid(), port)))
            .anyMatch(output -> !topology.isUp(output));
  }

  /** Starts the next step if the switches have confirmed the previous one. */
  Step<Progress> advance(OwnRules stored, long nowNanos) {
    long since = waitingSinceNanos.orElse(nowNanos);
    waitingSinceNanos = OptionalLong.of(since);
    long deadline = since + CONFIRM_TIMEOUT.toNanos();
    boolean isLate = nowNanos - deadline >= 0;
    Map<DatapathId, Progress> obstacles = new LinkedHashMap<>();
    BinaryOperator<Progress> worse = BinaryOperator.maxBy(Comparator.comparing(Progress::state));
    BiConsumer<DatapathId, Progress> check =
        (dpid, progress) -> {
          if (!progress.equals(Progress.DONE)) {
            obstacles.merge(dpid, progress, worse);
          }
        };
    target.rules().forEach(rule -> check.accept(rule.dpid(), progressOf(rule, stored)));
    target.groups().forEach(group -> check.accept(group.dpid(), progressOf(group, stored)));
    if (obstacles.isEmpty() && !isLate && !steps.isEmpty()) {
      deleted.stream()
          .filter(rule -> awaitsDeletion(rule, stored))
          .forEach(rule -> obstacles.put(rule.dpid(), Progress.WAITING));
    }
    if (!obstacles.isEmpty()) {
      Progress worst = obstacles.values().stream().reduce(worse).orElseThrow();
      Set<Wait> waits = new HashSet<>();
      obstacles.keySet().forEach(dpid -> waits.add(new Wait.PossibleChange(dpid)));
      if (!isLate && worst.equals(Progress.WAITING)) {
        waits.add(new Wait.Deadline(deadline));
      }
      return new Step<>(isLate && worst.equals(Progress.WAITING) ? Progress.LATE : worst, waits);
    }
    waitingSinceNanos = OptionalLong.empty();
    if (!steps.isEmpty()) {
      startStep(steps.remove());
      return advance(stored, nowNanos);
    }
    deleted = List.of();
    inUse.clear();
    // The rules of a backup path carry no traffic yet, and the target does not say which they are.
    if (target.routes().stream().allMatch(route -> route.backup().isEmpty())) {
      inUse.putAll(rules);
    }
    return Step.done(Progress.DONE);
  }

  private void startStep(RuleChanges step) {
    addRequested(step.missing());
    deleted = step.stale().rules();
    deleted.forEach(rule -> rules.remove(rule.key()));
    step.stale().groups().forEach(group -> groups.remove(group.key()));
    inUse.entrySet().retainAll(rules.entrySet());
    all.apply(step);
  }

  /** A disconnected switch delays nothing. */
  private static boolean awaitsDeletion(FlowRule rule, OwnRules stored) {
    return stored.view().topology().connected().contains(rule.dpid())
        && (stored.get(rule.key()).isPresent() || stored.isBeingRemoved(rule.key()));
  }

  private Progress progressOf(FlowRule rule, OwnRules stored) {
    return !steps.isEmpty() && rule.equals(inUse.get(rule.key()))
        ? Progress.DONE
        : progress(
            rule.equals(rules.get(rule.key())),
            stored.get(rule.key()).filter(entry -> entry.rule().equals(rule)));
  }

  private Progress progressOf(Group group, OwnRules stored) {
    return progress(
        group.equals(groups.get(group.key())),
        stored.view().groups(group.dpid()).stream()
            .filter(
                entry -> entry.group().equals(group) && entry.state() != FlowState.PENDING_REMOVE)
            .findFirst());
  }

  /**
   * A part of the target may still be stored although an abandoned step has deleted it. It must go
   * first, or it would later be mistaken for a confirmation.
   */
  private static Progress progress(boolean isRequested, Optional<? extends DesiredEntry> stored) {
    if (!isRequested || stored.isEmpty()) {
      return isRequested || stored.isPresent() ? Progress.WAITING : Progress.DONE;
    }
    return switch (stored.get().state()) {
      case ADDED -> Progress.DONE;
      case FAILED -> new Progress(IntentStatus.State.FAILED, refusal(stored.get()));
      case PENDING_ADD, PENDING_REMOVE -> Progress.WAITING;
    };
  }

  private static String refusal(DesiredEntry entry) {
    return entry instanceof FlowEntry flow
        ? "switch " + flow.rule().dpid() + " has refused a rule: " + entry.reason()
        : "switch "
            + ((GroupEntry) entry).group().dpid()
            + " has refused a group: "
            + entry.reason();
  }
}
