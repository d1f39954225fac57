package io.vantage.northbound;

import com.google.common.collect.Maps;
import io.vantage.annotation.PublicApi;
import io.vantage.cluster.Leadership;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps all rules, meters and groups of an app as a function says that they should be. It adds what
 * is missing, deletes the rest, retries what has failed, and continues on another replica after a
 * crash. For example, this drops Telnet on all present and future switches:
 *
 * <pre>{@code
 * Match telnet = Match.of(MatchField.IPV4, MatchField.TCP, Field.TCP_DST.is(23));
 * RuleReconciler.onLeader(context).setDesired(
 *     (sw, topology) -> DesiredRules.of(List.of(FlowRule.on(sw.id()).match(telnet).build())));
 * }</pre>
 *
 * <p>If the function reads more than its switch, declare that with {@link #dependsOn}. If the rules
 * must change in a certain order, use {@link #setPlanner}. The app then only says what each {@link
 * Step} waits for, and the reconciler does the waiting.
 *
 * <p>It is a work queue whose keys are the switches. A switch gets its next change only after it
 * has confirmed the previous one, because the safe order of {@link RuleChanges} holds only within
 * one change. A periodic audit computes everything again, in case an input is missing. The function
 * is called on the app's thread. All methods are thread-safe.
 */
@PublicApi
public final class RuleReconciler implements Recomputation {
  private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(100);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(30);

  /** The pause after an audit is this many times as long as the audit, within the two bounds. */
  private static final int AUDIT_PAUSE_FACTOR = 500;

  private static final Duration MIN_AUDIT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_AUDIT_INTERVAL = Duration.ofMinutes(1);

  private final InternalContext context;
  private final boolean isOnLeader;
  private final UpgradeGracePeriod gracePeriod;
  private final CoalescingTask reconcileTask;
  private final CoalescingTask retryTask;
  private final CoalescingTask reconcileAllTask;
  private final List<BooleanSupplier> holds = new CopyOnWriteArrayList<>();
  private final Set<HostKey> changedHosts = ConcurrentHashMap.newKeySet();

  private final Set<Request> requests = ConcurrentHashMap.newKeySet();
  private final Set<DatapathId> retries = ConcurrentHashMap.newKeySet();

  /** The switches that have not confirmed their last change yet. */
  private final Set<DatapathId> busy = ConcurrentHashMap.newKeySet();

  /** The switches whose change has just ended, so that the next one can start. */
  private final Set<DatapathId> finished = ConcurrentHashMap.newKeySet();

  /** What has happened since the last round. It is collected only while a step may be waiting. */
  private final Set<Wait> happened = ConcurrentHashMap.newKeySet();

  private volatile boolean isWaiting;
  private volatile Optional<Goal> goal = Optional.empty();

  // Used on the app's thread only.
  private final Map<DatapathId, SwitchRules> switches = new HashMap<>();
  private Set<Wait> waitsOfPlanner = Set.of();
  private boolean isAllOutdated;
  private Optional<Goal> lastGoal = Optional.empty();
  private long nextAuditNanos;
  private boolean wasLeader;
  private Topology lastTopology;
  private OptionalLong timerNanos = OptionalLong.empty();

  /** Looks at the network once in each round of computations, on the app's thread. */
  @FunctionalInterface
  public interface Planner {
    /**
     * Returns the rules for one state of the network.
     *
     * @param image is the same throughout the round, so the planner never reads half of a change
     * @param outdated gets the switches whose rules may differ from those of the previous call, for
     *     a reason that no {@link Input} reports
     */
    RuleSteps plan(NetworkView image, Consumer<DatapathId> outdated);
  }

  /** Without rules for single hosts, a changed host affects all rules. */
  private record Goal(Planner planner, boolean hasRulesForHosts, Runnable reached) {}

  /** What all switches share in one round. */
  private record Round(List<Leadership> leaderships, NetworkView image, RuleSteps steps) {}

  /** Names the rules of a switch to compute again: those for one host, or else all. */
  private record Request(DatapathId dpid, Optional<HostKey> host) {}

  /**
   * Returns a reconciler that works on the leader of the system partition, which is sure to know
   * the latest settings. It also stores rules for disconnected switches, so it suits policies. The
   * rules stay as they are until {@link #setDesired} is called.
   */
  public static RuleReconciler onLeader(AppContext context) {
    return new RuleReconciler(InternalContext.of(context), /* isOnLeader= */ true);
  }

  /**
   * Returns a reconciler that works on the master of each switch. It reacts without delay, and
   * leaves the rules of a disconnected switch alone, so it suits forwarding.
   */
  public static RuleReconciler onMasters(AppContext app) {
    InternalContext context = InternalContext.of(app);
    RuleReconciler reconciler = new RuleReconciler(context, /* isOnLeader= */ false);
    context.onSettled(port -> reconciler.report(new Wait.Discovery(port.dpid())));
    context.onMastered(reconciler::request);
    return reconciler;
  }

  private RuleReconciler(InternalContext context, boolean isOnLeader) {
    this.context = context;
    this.isOnLeader = isOnLeader;
    this.gracePeriod = new UpgradeGracePeriod(context);

    this.reconcileTask = CoalescingTask.paced(context, Duration.ZERO, this::reconcile);
    this.reconcileAllTask =
        CoalescingTask.paced(
            context, isOnLeader ? DEBOUNCE_DELAY : Duration.ZERO, this::reconcileAll);
    this.lastTopology = context.network().topology();
    this.retryTask = new CoalescingTask(context, RETRY_DELAY, () -> drain(retries, this::request));
    this.nextAuditNanos = context.nanoTime() + MIN_AUDIT_INTERVAL.toNanos();
    context.every(CHECK_INTERVAL, this::auditIfDue);
    context.reportPendingWork(this::hasPendingWork);
    context.onEvent((partition, index, event) -> onEvent(event));
  }

  private void onEvent(NetworkEvent event) {
    switch (event) {
      case NetworkEvent.FlowChanged changed -> {
        report(new Wait.Confirmation(changed.entry().rule().dpid()));
        if (isRemovedByOthers(changed)) {
          request(changed.entry().rule().dpid());
        }
      }
      case NetworkEvent.GroupChanged changed ->
          report(new Wait.Confirmation(changed.entry().group().dpid()));
      case NetworkEvent.SwitchChanged changed -> {
        report(new Wait.Confirmation(changed.sw().id())); // A disconnected switch confirms nothing.
        request(changed.sw().id());
      }
      default -> {}
    }
  }

  private void report(Wait event) {
    if (isWaiting && happened.add(event)) {
      reconcileTask.request();
    }
  }

  /** Declares what the rules depend on, so that they are computed again when it changes. */
  public RuleReconciler dependsOn(Input... inputs) {
    Stream.of(inputs).forEach(input -> input.watch(context, this));
    return this;
  }

  private boolean isRemovedByOthers(NetworkEvent.FlowChanged changed) {
    FlowRule rule = changed.entry().rule();
    boolean isOrdered = changed.entry().state() == FlowState.PENDING_REMOVE;
    // A merged difference shows only that the rule is gone.
    return (changed.change() == NetworkEvent.Change.PUT
            ? isOrdered
            : !isOrdered && !rule.hasTimeout())
        && rule.owner().equals(context.name())
        && !busy.contains(rule.dpid());
  }

  /** Sets the function that computes the desired rules of a switch. */
  public void setDesired(BiFunction<SwitchInfo, Topology, DesiredRules> rules) {
    setGoal(plannerOf(rules), () -> {});
    request();
  }

  private static Planner plannerOf(BiFunction<SwitchInfo, Topology, DesiredRules> rules) {
    return (image, _) -> sw -> Step.done(rules.apply(sw, image.topology()));
  }

  private void setGoal(Planner planner, Runnable reached) {
    goal = Optional.of(new Goal(planner, /* hasRulesForHosts= */ false, reached));
  }

  /**
   * Sets the function that computes the desired rules in steps.
   *
   * @hidden
   */
  public void setPlanner(Planner planner) {
    goal = Optional.of(new Goal(planner, /* hasRulesForHosts= */ true, () -> {}));
    request();
  }

  /**
   * Calls the {@link Planner} soon, so that it can find out which rules are outdated.
   *
   * @hidden
   */
  public void replan() {
    reconcileTask.request();
  }

  /**
   * Sets the desired rules for one step of a longer change, and starts to apply them at once. It is
   * meant for a reconciler {@link #onLeader}.
   *
   * @param reached is called on the app's thread whenever a check finds that all connected switches
   *     have confirmed these rules, or have not done so within 30 s
   */
  public void setDesired(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {
    setPlanner(plannerOf(rules), reached);
  }

  /**
   * Does the same with a planner that has no separate rules for hosts.
   *
   * @hidden
   */
  public void setPlanner(Planner planner, Runnable reached) {
    setGoal(planner, reached);
    context.schedule(Duration.ZERO, this::reconcileAll);
  }

  /**
   * Desires the stored rules that are not outdated. It is for an app that adds its rules itself,
   * when packets arrive.
   */
  public void removeIf(Predicate<FlowRule> isOutdated) {
    setGoal(
        (image, _) ->
            sw -> {
              DesiredRules stored = context.rulesIn(image).on(sw.id());
              return Step.done(
                  new DesiredRules(
                      stored.rules().stream().filter(isOutdated.negate()).toList(),
                      stored.meters(),
                      stored.groups()));
            },
        () -> {});
    request();
  }

  @Override
  public void request() {
    reconcileAllTask.request();
  }

  @Override
  public void request(DatapathId dpid) {
    request(new Request(dpid, Optional.empty()));
  }

  @Override
  public void request(HostKey host) {
    changedHosts.add(host);
    reconcileTask.request();
  }

  @Override
  public void request(DatapathId dpid, HostKey host) {
    request(new Request(dpid, Optional.of(host)));
  }

  @Override
  public void holdWhile(BooleanSupplier isIncomplete) {
    holds.add(isIncomplete);
  }

  private void request(Request request) {
    requests.add(request);
    reconcileTask.request();
  }

  /** Tries a switch again soon, after a failure or while this replica cannot act on it yet. */
  private void retry(DatapathId dpid) {
    retries.add(dpid);
    retryTask.request();
  }

  private static <T> void drain(Set<T> set, Consumer<T> consumer) {
    for (T each : List.copyOf(set)) {
      set.remove(each);
      consumer.accept(each);
    }
  }

  /** A new leader audits at once, because the previous one may have missed the latest changes. */
  private void auditIfDue() {
    boolean leads = isOnLeader && context.leadsCluster();
    long start = context.nanoTime();
    if (leads != wasLeader || start - nextAuditNanos >= 0) {
      wasLeader = leads;
      reconcileAll();
      long pause = AUDIT_PAUSE_FACTOR * (context.nanoTime() - start);
      nextAuditNanos =
          start + Math.clamp(pause, MIN_AUDIT_INTERVAL.toNanos(), MAX_AUDIT_INTERVAL.toNanos());
    }
  }

  private void reconcileAll() {
    isAllOutdated = true;
    reconcile();
  }

  private boolean isResponsible() {
    return goal.isPresent() && (!isOnLeader || context.leadsCluster());
  }

  private boolean hasPendingWork() {
    return isResponsible()
        && (isAllOutdated
            || reconcileAllTask.isRequested()
            || !changedHosts.isEmpty()
            || !finished.isEmpty()
            || !requests.isEmpty()
            || !retries.isEmpty()
            || reconcileTask.isRequested()
            || waits().anyMatch(wait -> !(wait instanceof Wait.PossibleChange))
            || !Collections.disjoint(context.network().topology().connected(), busy));
  }

  private Stream<Wait> waits() {
    return Stream.concat(
        waitsOfPlanner.stream(),
        switches.entrySet().stream()
            .filter(each -> each.getValue().isWaiting())
            .filter(each -> isOnLeader || context.switchOf(each.getKey()).isPresent())
            .flatMap(each -> each.getValue().waits()));
  }

  private void reconcile() {
    if (!isResponsible()) {
      requests.clear();
      changedHosts.clear();
      isAllOutdated = true;
      drain(finished, busy::remove);
      switches.clear();
      waitsOfPlanner = Set.of();
      wasLeader = false;
      isWaiting = false;
      return;
    }
    Goal current = goal.get();
    isAllOutdated |= !lastGoal.equals(Optional.of(current));
    lastGoal = Optional.of(current);
    isWaiting = true; // An event during this round may be what one of its steps waits for.
    // The requests are taken first, so that the planner sees the changes that have caused them.
    Set<DatapathId> due = takeRequests();
    Set<HostKey> hosts = new LinkedHashSet<>();
    drain(changedHosts, hosts::add);
    List<Leadership> leaderships = context.leaderships();
    NetworkView image = context.network().image();
    addRivals(hosts, image.topology());
    RuleSteps steps =
        current.planner.plan(image, dpid -> markOutdated(new Request(dpid, Optional.empty()), due));
    waitsOfPlanner = steps.waits();
    markHostsOutdated(hosts, current, steps, due);
    if (holds.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
      isAllOutdated = true;
      return;
    }
    Round round = new Round(leaderships, image, steps);
    due.forEach(dpid -> reconcile(dpid, round));
    isWaiting = waits().findAny().isPresent();
    setTimer();
    if (isOnLeader
        && !reconcileAllTask.isRequested()
        && context.network().topology().connected().stream().allMatch(this::isUpToDate)) {
      current.reached.run();
    }
  }

  private boolean isUpToDate(DatapathId dpid) {
    return switches.containsKey(dpid) && !switches.get(dpid).isOutdated && !busy.contains(dpid);
  }

  private void setTimer() {
    long now = context.nanoTime();
    OptionalLong delay =
        waits()
            .filter(Wait.Deadline.class::isInstance)
            .mapToLong(wait -> ((Wait.Deadline) wait).nanos() - now)
            .min();
    boolean isEarlyEnough =
        timerNanos.stream().anyMatch(at -> at - now > 0 && at - now <= delay.orElse(0));
    if (delay.isPresent() && !isEarlyEnough) {
      timerNanos = OptionalLong.of(now + delay.getAsLong());
      context.schedule(Duration.ofNanos(Math.max(0, delay.getAsLong())), reconcileTask::request);
    }
  }

  /** Marks the requested rules as outdated, and returns their switches. */
  private Set<DatapathId> takeRequests() {
    Set<DatapathId> due = new TreeSet<>();
    drain(finished, due::add);
    busy.removeAll(due);
    if (isAllOutdated) {
      due.addAll(switches.keySet());
      due.addAll(context.network().topology().switches().keySet());
    }
    // On the leader, the next step of a change may depend on what the switch has confirmed.
    if (isAllOutdated || isOnLeader) {
      List.copyOf(due).forEach(dpid -> markOutdated(new Request(dpid, Optional.empty()), due));
    }
    isAllOutdated = false;
    drain(requests, request -> markOutdated(request, due));
    Set<Wait> events = new HashSet<>();
    drain(happened, events::add);
    long now = context.nanoTime();
    switches.forEach((dpid, state) -> {
      if (state.isWaiting() && state.wake(wait -> isOver(wait, events, now))) {
        due.add(dpid);
      }
    });
    return due;
  }

  private static boolean isOver(Wait wait, Set<Wait> events, long now) {
    if (wait instanceof Wait.Deadline deadline) {
      return now - deadline.nanos() >= 0;
    }
    return events.contains(
        wait instanceof Wait.PossibleChange change ? new Wait.Confirmation(change.dpid()) : wait);
  }

  private void markOutdated(Request request, Set<DatapathId> due) {
    due.add(request.dpid);
    SwitchRules state = switches.get(request.dpid);
    if (state != null) {
      request.host.ifPresentOrElse(state.outdatedHosts::add, () -> state.isOutdated = true);
    }
  }

  private void markHostsOutdated(
      Set<HostKey> hosts, Goal current, RuleSteps steps, Set<DatapathId> due) {
    if (!hosts.isEmpty()) {
      Maps.filterKeys(switches, steps::mayHaveHosts)
          .forEach((dpid, state) -> {
            due.add(dpid);
            state.outdatedHosts.addAll(hosts);
            state.isOutdated |= !current.hasRulesForHosts;
          });
    }
  }

  /** A rule may pass between two hosts that claim an address, so they must change together. */
  private void addRivals(Set<HostKey> hosts, Topology topology) {
    Topology before = lastTopology;
    lastTopology = topology;
    List.copyOf(hosts).stream()
        .flatMap(key ->
            Stream.concat(before.entriesOf(key).stream(), lastTopology.entriesOf(key).stream()))
        .flatMap(host -> host.addresses().stream())
        .distinct()
        .flatMap(address -> lastTopology.hostsWith(address).stream())
        .forEach(rival -> hosts.add(HostKey.of(rival)));
  }

  private void reconcile(DatapathId dpid, Round round) {
    SwitchInfo sw = round.image.topology().switches().get(dpid);
    if (sw == null || !(isOnLeader || (sw.connected() && context.isMasterOf(dpid)))) {
      switches.remove(dpid);
      if (sw != null && context.switchOf(dpid).isPresent()) {
        retry(dpid); // This replica is still catching up.
      }
      return;
    }
    InternalContext decider = isOnLeader ? context.asLeader() : context.asMasterOf(dpid);
    if (!round.leaderships.equals(context.leaderships())
        || (!switches.containsKey(dpid)
            && gracePeriod.covers(dpid, () -> round.steps.forSwitch(sw).value()))) {
      retry(dpid);
      return;
    }
    SwitchRules state = switches.computeIfAbsent(dpid, _ -> takeOver(dpid, round.image));
    if (!busy.contains(dpid)) {
      RuleChanges changes = state.update(context, round.image, sw, round.steps);
      if (!changes.isEmpty()) {
        await(
            dpid,
            changes.apply(decider),
            DesiredRules.union(List.of(changes.missing(), changes.stale())));
      }
    }
  }

  /** Starts to maintain a switch, whose last change by another replica may be unconfirmed. */
  private SwitchRules takeOver(DatapathId dpid, NetworkView image) {
    DesiredRules pending = DesiredRules.of(image, dpid, context.name(), DesiredEntry::isPending);
    if (!busy.contains(dpid) && !pending.equals(DesiredRules.NOTHING)) {
      await(dpid, CompletableFuture.completedFuture(true), pending);
    }
    return new SwitchRules();
  }

  private void await(DatapathId dpid, CompletableFuture<?> commit, DesiredRules changed) {
    busy.add(dpid);
    var _ =
        commit
            .thenCompose(done -> context.whenAnswered(changed, CONFIRM_TIMEOUT))
            .whenComplete((refused, error) -> {
              finished.add(dpid);
              if (error != null) {
                retry(dpid);
              }
              reconcileTask.request();
            });
  }
}
