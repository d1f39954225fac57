package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.AppMap.Versioned;
import io.vantage.northbound.DesiredRules;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.Reservations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains all intents while this replica leads the system partition. It needs no data from the
 * previous leader, because everything is in the replicated state: the intents, their statuses, and
 * their flow rules. The cookie of each rule is the {@linkplain IntentId serial number} of its
 * intent. Non-blocking and not thread-safe.
 */
final class IntentReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(IntentReconciler.class);
  private static final int MAX_IN_PROGRESS = 256;
  private static final int MAX_PUBLISHING = 64;

  /**
   * An intent moves to a better path only if it gains this fraction of its cost. By latency, it
   * must also gain a millisecond.
   */
  private static final double MIN_GAIN = 0.1;

  private static final long MIN_GAIN_MICROS = 1_000;
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(5);

  /** The longest time that the network view takes to show a committed change. */
  private static final Duration VIEW_DELAY = Duration.ofSeconds(1);

  private final AppContext context;
  private final AppMap<Optional<Intent>> intents;
  private final AppMap<IntentStatus> statuses;
  private final Runnable onProgress;
  private final Map<String, ManagedIntent> managedIntents = new TreeMap<>();

  /**
   * The intents whose installation is unfinished, including deleted intents that still have rules.
   */
  private final Set<ManagedIntent> unfinished = new LinkedHashSet<>();

  /** Intents whose status may have changed. */
  private final Set<String> dirtyStatuses = new LinkedHashSet<>();

  /** The status updates in flight, at most one per intent. */
  private final Map<String, CompletableFuture<Void>> publishing = new HashMap<>();

  /**
   * The intent that owns each flow rule. Without this map, two intents that need the same rule
   * would keep overwriting each other.
   */
  private final Map<FlowKey, ManagedIntent> ownerByRule = new HashMap<>();

  private Topology topology;

  /** Caches the result of a scan of all rules. It is cleared in each {@link #reconcile}. */
  private Optional<Map<IntentId, DesiredRules>> storedRulesByIntent = Optional.empty();

  /** The serial numbers that had rules but no intent at the last {@link #audit}. */
  private Set<IntentId> unknownAtLastAudit = Set.of();

  /** Whether an intent has given up bandwidth or rules that another intent may be waiting for. */
  private boolean resourcesReleased;

  private long nextAuditNanos;

  /**
   * Takes over from the previous leader.
   *
   * @param intents the stored intents. A value is {@code Optional.empty()} if it cannot be decoded.
   *     The rules of such an intent stay as they are
   * @param onProgress is called on any thread when {@link #reconcile} has something to do
   */
  IntentReconciler(
      AppContext context,
      AppMap<Optional<Intent>> intents,
      AppMap<IntentStatus> statuses,
      Runnable onProgress,
      long nowNanos) {
    this.context = context;
    this.intents = intents;
    this.statuses = statuses;
    this.onProgress = onProgress;
    this.topology = context.network().topology();
    this.nextAuditNanos = nowNanos + AUDIT_INTERVAL.toNanos();
    takeOver(nowNanos);
  }

  /**
   * Loads all intents. Those that can keep their routes come first, then those that had not failed,
   * and then the rest. This order lets working intents keep their bandwidth.
   */
  private void takeOver(long nowNanos) {
    for (String key : intents.all().keySet()) {
      intents
          .versioned(key)
          .flatMap(entry -> readable(key, entry))
          .ifPresent(entry -> add(key, entry));
    }
    List<ManagedIntent> working = new ArrayList<>();
    List<ManagedIntent> rest = new ArrayList<>();
    for (ManagedIntent managed : managedIntents.values()) {
      Optional<IntentStatus> reported =
          statuses.get(managed.key).filter(status -> status.version() == managed.version());
      // While an intent is being installed, its rules may belong to the old routes or to the new
      // ones, so the routes in its status are not reliable.
      reported.ifPresent(
          status ->
              managed.setInstalledRoutes(
                  status.state() == State.INSTALLED ? status.routes() : List.of()));
      Optional<IntentStatus> healthy = reported.filter(status -> status.state() != State.FAILED);
      List<Route> routes = healthy.map(IntentStatus::routes).orElse(List.of());
      Compilation result = routes.isEmpty() ? Installable.NOTHING : compileWith(managed, routes);
      if (!routes.isEmpty() && result.desiredState().routes().equals(routes)) {
        applyCompilation(managed, result, nowNanos);
      } else {
        (healthy.isPresent() ? working : rest).add(managed);
      }
    }
    working.forEach(managed -> compile(managed, nowNanos));
    rest.forEach(managed -> compile(managed, nowNanos));
    markStatusesOfDeletedIntents();
  }

  /** Adds an intent that this reconciler does not know yet, with any rules that it already has. */
  private ManagedIntent add(String key, Versioned<Intent> entry) {
    ManagedIntent managed = new ManagedIntent(key, entry, new Installation(context, onProgress));
    DesiredRules stored = storedRules(managed);
    managed.installation.resetTo(stored);
    claim(managed, stored.rules());
    managedIntents.put(key, managed);
    return managed;
  }

  /** Makes an intent the owner of the given rules, except those that already have an owner. */
  private void claim(ManagedIntent managed, Collection<FlowRule> rules) {
    for (FlowRule rule : rules) {
      if (ownerByRule.putIfAbsent(rule.key(), managed) == null) {
        managed.claims.add(rule.key());
      }
    }
  }

  private static Optional<Versioned<Intent>> readable(
      String key, Versioned<Optional<Intent>> entry) {
    if (entry.value().isEmpty()) {
      LOG.warn("Cannot read the stored intent {}, so it is not maintained", key);
    }
    return entry.value().map(intent -> new Versioned<>(intent, entry.version()));
  }

  /**
   * Does all work that is due.
   *
   * @param changed keys of intents that were added, changed or removed
   */
  void reconcile(Set<String> changed, long nowNanos) {
    storedRulesByIntent = Optional.empty();
    changed.forEach(key -> reloadIntent(key, nowNanos));
    checkTopology(nowNanos);
    if (resourcesReleased) {
      resourcesReleased = false;
      managedIntents.values().stream()
          .filter(ManagedIntent::isBlockedByOthers)
          .toList()
          .forEach(managed -> compile(managed, nowNanos));
    }
    advance(nowNanos);
    if (nowNanos - nextAuditNanos >= 0) {
      nextAuditNanos = nowNanos + AUDIT_INTERVAL.toNanos();
      audit(nowNanos);
      List.copyOf(managedIntents.values()).forEach(managed -> followMetrics(managed, nowNanos));
    }
    publishStatuses();
  }

  private void reloadIntent(String key, long nowNanos) {
    Optional<Versioned<Optional<Intent>>> stored = intents.versioned(key);
    Optional<Versioned<Intent>> current = stored.flatMap(entry -> readable(key, entry));
    if (stored.isPresent() && current.isEmpty()) {
      return;
    }
    Optional<ManagedIntent> known = Optional.ofNullable(managedIntents.get(key));
    if (known.isPresent()
        && current.filter(e -> e.value().id().equals(known.get().id())).isEmpty()) {
      managedIntents.remove(key);
      known.get().withdraw();
      unfinished.add(known.get());
      resourcesReleased = true;
      dirtyStatuses.add(key);
    } else if (known.isPresent()) {
      if (known.get().version() != current.get().version()) {
        known.get().redefine(current.get());
        compile(known.get(), nowNanos);
      }
      return;
    }
    current.ifPresent(entry -> compile(add(key, entry), nowNanos));
  }

  private void checkTopology(long nowNanos) {
    Topology latest = context.network().topology();
    if (latest == topology) {
      return;
    }
    TopologyChange change = new TopologyChange(topology, latest);
    topology = latest;
    // Intents that have failed or lack a backup path are compiled last, so that they get only the
    // bandwidth that is left.
    List<ManagedIntent> incomplete = new ArrayList<>();
    for (ManagedIntent managed : managedIntents.values()) {
      if (change.invalidates(managed.intent(), managed.compilation())) {
        compile(managed, nowNanos);
      } else if (change.affects(managed.intent(), managed.compilation())) {
        incomplete.add(managed);
      }
    }
    incomplete.forEach(managed -> recompileIncomplete(managed, nowNanos));
  }

  /**
   * Recompiles an intent that has failed, or that has not got the backup path that it asks for. If
   * the result is the same, its installation continues undisturbed.
   */
  private void recompileIncomplete(ManagedIntent managed, long nowNanos) {
    Compilation result = computeCompilation(managed);
    // A failed intent is always updated, because the rules that it has kept may have become
    // useless.
    boolean mightHaveObsoleteRules = result instanceof Failed && !unfinished.contains(managed);
    if (mightHaveObsoleteRules || !result.equals(managed.compilation())) {
      applyCompilation(managed, result, nowNanos);
    }
  }

  private void compile(ManagedIntent managed, long nowNanos) {
    applyCompilation(managed, computeCompilation(managed), nowNanos);
  }

  private Compilation compileWith(ManagedIntent managed, List<Route> previousRoutes) {
    return IntentCompiler.compile(
        managed.intent(),
        previousRoutes,
        topology,
        LinkMetrics.of(context.network()),
        bandwidthReservedByOthers(managed));
  }

  /**
   * Moves an intent whose latency or weight is no longer the best, or exceeds its bound. Intents by
   * free capacity stay, because they would flee from their own traffic.
   */
  private void followMetrics(ManagedIntent managed, long nowNanos) {
    Metric metric = managed.intent().constraints().effectiveMetric();
    if ((metric != Metric.LATENCY && metric != Metric.WEIGHT) || unfinished.contains(managed)) {
      return;
    }
    List<Route> routes = managed.compilation().desiredState().routes();
    Compilation best = computeCompilation(managed);
    long current = cost(routes, metric);
    double minGain = Math.max(MIN_GAIN * current, metric == Metric.LATENCY ? MIN_GAIN_MICROS : 0);
    boolean isBetter =
        best.isComplete() && current - cost(best.desiredState().routes(), metric) >= minGain;
    boolean isOutdated =
        !managed.compilation().isComplete()
            || !compileWith(managed, routes).equals(managed.compilation());
    if ((isBetter || isOutdated) && !best.equals(managed.compilation())) {
      applyCompilation(managed, best, nowNanos);
    }
  }

  private long cost(List<Route> routes, Metric metric) {
    LinkMetrics metrics = LinkMetrics.of(context.network());
    return routes.stream()
        .flatMap(route -> route.path().links().stream())
        .mapToLong(link -> metrics.cost(link, metric))
        .sum();
  }

  private Compilation computeCompilation(ManagedIntent managed) {
    Compilation result = compileWith(managed, List.of());
    for (FlowRule rule : result.desiredState().rules()) {
      ManagedIntent owner = ownerByRule.getOrDefault(rule.key(), managed);
      if (owner != managed) {
        return Failed.conflictWith(owner.id());
      }
    }
    return result;
  }

  private void applyCompilation(ManagedIntent managed, Compilation result, long nowNanos) {
    if (managed.isWaitingForRetry()) {
      // The last request may have failed, so start from the replicated state.
      managed.installation.resetTo(storedRules(managed));
    }
    claim(managed, result.desiredState().rules());
    Reservations before = managed.reservations();
    boolean needsUpdate = managed.setCompilation(result, topology);
    resourcesReleased |= !before.mbps().isEmpty() && !before.equals(managed.reservations());
    if (needsUpdate) {
      unfinished.add(managed);
      if (unfinished.size() <= MAX_IN_PROGRESS) {
        advance(managed, nowNanos);
      }
    } else {
      unfinished.remove(managed);
    }
    dirtyStatuses.add(managed.key);
  }

  /** Returns the bandwidth reserved by all other intents. */
  private Reservations bandwidthReservedByOthers(ManagedIntent managed) {
    return Reservations.sum(
        managedIntents.values().stream()
            .filter(each -> each != managed)
            .map(ManagedIntent::reservations));
  }

  private void advance(long nowNanos) {
    int inProgress = 0;
    for (ManagedIntent managed : List.copyOf(unfinished)) {
      if (inProgress < MAX_IN_PROGRESS && managed.isDue(nowNanos)) {
        advance(managed, nowNanos);
        inProgress += unfinished.contains(managed) ? 1 : 0;
      }
    }
  }

  private void advance(ManagedIntent managed, long nowNanos) {
    if (managed.isWaitingForRetry()) {
      managed.resume(storedRules(managed), nowNanos);
    }
    Installation.Progress progress = managed.installation.advance();
    if (progress instanceof Installation.Progress.Done) {
      unfinished.remove(managed);
      Set<FlowKey> kept = managed.installation.keys();
      resourcesReleased |=
          managed.claims.removeIf(key -> !kept.contains(key) && ownerByRule.remove(key, managed));
      managed.markInstallationDone(nowNanos);
    } else if (progress instanceof Installation.Progress.Stuck stuck) {
      managed.scheduleRetry(stuck, nowNanos);
      unfinished.remove(managed); // move it to the end of the queue
      unfinished.add(managed);
    }
    dirtyStatuses.add(managed.key);
  }

  /** Marks the statuses of deleted intents for removal. */
  private void markStatusesOfDeletedIntents() {
    Set<String> keys = intents.all().keySet();
    statuses.all().keySet().stream().filter(key -> !keys.contains(key)).forEach(dirtyStatuses::add);
  }

  /**
   * Commits the current status of the marked intents, with a limited number of commits in flight.
   * If a commit fails, the next audit marks the intent again.
   */
  private void publishStatuses() {
    publishing.values().removeIf(CompletableFuture::isDone);
    for (String key : List.copyOf(dirtyStatuses)) {
      if (publishing.size() < MAX_PUBLISHING && !publishing.containsKey(key)) {
        dirtyStatuses.remove(key);
        Optional<IntentStatus> status =
            Optional.ofNullable(managedIntents.get(key)).map(ManagedIntent::status);
        if (!status.equals(statuses.get(key))) {
          CompletableFuture<Void> commit =
              status
                  .map(current -> statuses.put(key, current))
                  .orElseGet(() -> statuses.remove(key));
          publishing.put(key, commit);
          var unused = commit.whenComplete((done, error) -> onProgress.run());
        }
      }
    }
  }

  private DesiredRules storedRules(ManagedIntent managed) {
    return storedRulesByIntent().getOrDefault(managed.id(), DesiredRules.NOTHING);
  }

  private Map<IntentId, DesiredRules> storedRulesByIntent() {
    Map<IntentId, DesiredRules> all =
        storedRulesByIntent.orElseGet(() -> Installation.storedRulesByIntent(context.network()));
    storedRulesByIntent = Optional.of(all);
    return all;
  }

  /**
   * Finds and repairs lost rules, rules of intents that do not exist, and statuses that a former
   * leader has committed late.
   */
  private void audit(long nowNanos) {
    dirtyStatuses.addAll(managedIntents.keySet());
    markStatusesOfDeletedIntents();
    storedRulesByIntent = Optional.empty();
    for (ManagedIntent managed : managedIntents.values()) {
      boolean isStable =
          managed.needsRules()
              && !unfinished.contains(managed)
              && managed.hasBeenDoneFor(VIEW_DELAY, nowNanos);
      if (isStable && !managed.installation.matches(storedRules(managed))) {
        managed.resume(storedRules(managed), nowNanos);
        unfinished.add(managed);
      }
    }
    Map<IntentId, DesiredRules> unknown = new HashMap<>(storedRulesByIntent());
    managedIntents.values().forEach(managed -> unknown.remove(managed.id()));
    unfinished.forEach(managed -> unknown.remove(managed.id()));
    if (!unknown.isEmpty() && intents.all().containsValue(Optional.<Intent>empty())) {
      return; // the rules may belong to an unreadable intent
    }
    // The view may show a rule before it shows its intent. So a rule without an intent is deleted
    // only if two audits in a row find it.
    unknown.entrySet().stream()
        .filter(entry -> unknownAtLastAudit.contains(entry.getKey()))
        .forEach(entry -> entry.getValue().remove(context));
    unknownAtLastAudit = Set.copyOf(unknown.keySet());
  }
}
