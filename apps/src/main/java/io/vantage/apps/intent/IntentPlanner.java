package io.vantage.apps.intent;

import com.google.common.collect.Sets;
import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.StateKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.AppMap.Versioned;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.RuleChanges;
import io.vantage.northbound.RuleSteps;
import io.vantage.northbound.Wait;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.Reservations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which rules all intents need, while this replica leads the system partition. It needs no
 * data from the previous leader, because everything is in the replicated state: the intents, their
 * statuses, and their flow rules. The cookie of each rule is the {@linkplain IntentId serial
 * number} of its intent. Non-blocking and not thread-safe.
 */
final class IntentPlanner {
  private static final Logger LOG = LoggerFactory.getLogger(IntentPlanner.class);
  private static final int MAX_PUBLISHING = 256;

  /**
   * An intent moves to a better path only if it gains this fraction of its cost. By latency, it
   * must also gain a millisecond.
   */
  private static final double MIN_GAIN = 0.1;

  private static final long MIN_GAIN_MICROS = 1_000;
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(5);

  private final InternalContext context;
  private final AppMap<Optional<Intent>> intents;
  private final AppMap<IntentStatus> statuses;
  private final Runnable onPublished;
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

  /**
   * The stored rules that no known intent has. They stay for a while, because the view may show a
   * rule before its intent, and for as long as an intent is unreadable.
   */
  private final Map<IntentId, DesiredRules> unclaimed;

  /** The sum of the bandwidth that the managed intents have reserved. */
  private Reservations reserved = Reservations.NONE;

  private final IntentRules rules = new IntentRules();
  private NetworkView image;
  private Topology topology;
  private Set<ConnectPoint> protectedPorts;

  /** Whether an intent has given up bandwidth or rules that another intent may be waiting for. */
  private boolean resourcesReleased;

  private long nextReviewNanos;

  /**
   * Takes over from the previous leader.
   *
   * @param intents the stored intents. A value is {@code Optional.empty()} if it cannot be decoded.
   *     The rules of such an intent stay as they are
   * @param onPublished is called on any thread when {@link #publishStatuses} can go on
   */
  IntentPlanner(
      InternalContext context,
      AppMap<Optional<Intent>> intents,
      AppMap<IntentStatus> statuses,
      NetworkView image,
      Runnable onPublished) {
    this.image = image;
    this.unclaimed = rules.takeOver(context.rulesIn(image));
    this.context = context;
    this.intents = intents;
    this.statuses = statuses;
    this.onPublished = onPublished;
    this.topology = image.topology();
    this.protectedPorts = ProtectedPorts.all(image);
    this.nextReviewNanos = context.nanoTime() + REVIEW_INTERVAL.toNanos();
    takeOver();
  }

  /**
   * Loads all intents. Those that can keep their routes come first, then those that had not failed,
   * and then the rest. This order lets working intents keep their bandwidth.
   */
  private void takeOver() {
    for (String key : keysOf(Intents.MAP)) {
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
      reported.ifPresent(status ->
          managed.setInstalledRoutes(
              status.state() == State.INSTALLED ? status.routes() : List.of()));
      Optional<IntentStatus> healthy = reported.filter(status -> status.state() != State.FAILED);
      List<Route> routes = healthy.map(IntentStatus::routes).orElse(List.of());
      Compilation result = routes.isEmpty() ? Installable.NOTHING : compileWith(managed, routes);
      if (!routes.isEmpty() && result.desiredState().routes().equals(routes)) {
        applyCompilation(managed, result);
      } else {
        (healthy.isPresent() ? working : rest).add(managed);
      }
    }
    working.forEach(this::compile);
    rest.forEach(this::compile);
    markStatusesOfDeletedIntents();
  }

  /** Adds an intent that this planner does not know yet, with any rules that it already has. */
  private ManagedIntent add(String key, Versioned<Intent> entry) {
    DesiredRules stored =
        Objects.requireNonNullElse(unclaimed.remove(entry.value().id()), DesiredRules.NOTHING);
    ManagedIntent managed =
        new ManagedIntent(key, entry, new Installation(context.paths(), rules, stored));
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
   * Takes each intent as far as an image allows.
   *
   * @param changed keys of intents that were added, changed or removed
   * @param outdated gets the switches whose rules have changed
   */
  RuleSteps plan(NetworkView latest, Set<String> changed, Consumer<DatapathId> outdated) {
    image = latest;
    changed.forEach(this::reloadIntent);
    checkTopology();
    followDetours();
    if (resourcesReleased) {
      resourcesReleased = false;
      managedIntents.values().stream()
          .filter(ManagedIntent::isBlockedByOthers)
          .toList()
          .forEach(this::compile);
    }
    if (context.nanoTime() - nextReviewNanos >= 0) {
      nextReviewNanos = context.nanoTime() + REVIEW_INTERVAL.toNanos();
      review();
    }
    long now = context.nanoTime();
    Set<Wait> waits = new HashSet<>();
    List.copyOf(unfinished).forEach(managed -> waits.addAll(advance(managed, now)));
    if (resourcesReleased) {
      waits.add(new Wait.Deadline(now));
    }
    publishStatuses();
    return rules.asSteps(waits, outdated);
  }

  private void reloadIntent(String key) {
    Optional<Versioned<Optional<Intent>>> stored = intents.versioned(key);
    Optional<Versioned<Intent>> current = stored.flatMap(entry -> readable(key, entry));
    if (stored.isPresent() && current.isEmpty()) {
      return;
    }
    Optional<ManagedIntent> known = Optional.ofNullable(managedIntents.get(key));
    if (known.isPresent()
        && current.filter(e -> e.value().id().equals(known.get().id())).isEmpty()) {
      managedIntents.remove(key);
      reserved = reserved.minus(known.get().reservations());
      known.get().withdraw();
      unfinished.add(known.get());
      resourcesReleased = true;
      dirtyStatuses.add(key);
    } else if (known.isPresent()) {
      if (known.get().version() != current.get().version()) {
        known.get().redefine(current.get());
        compile(known.get());
      }
      return;
    }
    current.ifPresent(entry -> compile(add(key, entry)));
  }

  private void checkTopology() {
    Topology latest = image.topology();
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
        compile(managed);
      } else if (change.affects(managed.intent(), managed.compilation())) {
        incomplete.add(managed);
      }
    }
    incomplete.forEach(this::recompileIncomplete);
  }

  /** Keeps the routes of the intents, but lets their rules use the groups that exist now. */
  private void followDetours() {
    Set<ConnectPoint> before = protectedPorts;
    protectedPorts = ProtectedPorts.all(image);
    Set<ConnectPoint> changed = Sets.symmetricDifference(before, protectedPorts).immutableCopy();
    if (changed.isEmpty()) {
      return;
    }
    for (ManagedIntent managed : managedIntents.values()) {
      List<Route> routes = managed.compilation().desiredState().routes();
      if (routes.stream().flatMap(Route::links).map(Link::from).anyMatch(changed::contains)) {
        Compilation result =
            computeCompilation(managed, managed.compilation().isComplete() ? routes : List.of());
        if (!result.equals(managed.compilation())) {
          applyCompilation(managed, result);
        }
      }
    }
  }

  /**
   * Recompiles an intent that has failed, or that has not got the backup path that it asks for. If
   * the result is the same, its installation continues undisturbed.
   */
  private void recompileIncomplete(ManagedIntent managed) {
    Compilation result = computeCompilation(managed, List.of());
    // A failed intent is always updated, because the rules that it has kept may have become
    // useless.
    boolean mightHaveObsoleteRules = result instanceof Failed && !unfinished.contains(managed);
    if (mightHaveObsoleteRules || !result.equals(managed.compilation())) {
      applyCompilation(managed, result);
    }
  }

  private void compile(ManagedIntent managed) {
    applyCompilation(managed, computeCompilation(managed, List.of()));
  }

  private Compilation compileWith(ManagedIntent managed, List<Route> previousRoutes) {
    return IntentCompiler.compile(
        managed.key,
        managed.intent(),
        previousRoutes,
        topology,
        LinkMetrics.of(image),
        reserved.minus(managed.reservations()),
        protectedPorts);
  }

  /**
   * Moves an intent whose latency or weight is no longer the best, or exceeds its bound. Intents by
   * free capacity stay, because they would flee from their own traffic.
   */
  private void followMetrics(ManagedIntent managed) {
    Metric metric = managed.intent().constraints().effectiveMetric();
    if ((metric != Metric.LATENCY && metric != Metric.WEIGHT) || unfinished.contains(managed)) {
      return;
    }
    List<Route> routes = managed.compilation().desiredState().routes();
    Compilation best = computeCompilation(managed, List.of());
    long current = cost(routes, metric);
    double minGain = Math.max(MIN_GAIN * current, metric == Metric.LATENCY ? MIN_GAIN_MICROS : 0);
    boolean isBetter =
        best.isComplete() && current - cost(best.desiredState().routes(), metric) >= minGain;
    boolean isOutdated =
        !managed.compilation().isComplete()
            || !compileWith(managed, routes).equals(managed.compilation());
    if ((isBetter || isOutdated) && !best.equals(managed.compilation())) {
      applyCompilation(managed, best);
    }
  }

  private long cost(List<Route> routes, Metric metric) {
    LinkMetrics metrics = LinkMetrics.of(image);
    return routes.stream()
        .flatMap(route -> route.path().links().stream())
        .mapToLong(link -> metrics.cost(link, metric))
        .sum();
  }

  private Compilation computeCompilation(ManagedIntent managed, List<Route> previousRoutes) {
    Compilation result = compileWith(managed, previousRoutes);
    for (FlowRule rule : result.desiredState().rules()) {
      ManagedIntent owner = ownerByRule.getOrDefault(rule.key(), managed);
      if (owner != managed) {
        return Failed.conflictWith(owner.key);
      }
    }
    return result;
  }

  private void applyCompilation(ManagedIntent managed, Compilation result) {

    claim(managed, result.desiredState().rules());
    Reservations before = managed.reservations();
    boolean needsUpdate = managed.setCompilation(result, topology);
    reserved = reserved.minus(before).plus(managed.reservations());
    resourcesReleased |= !before.mbps().isEmpty() && !before.equals(managed.reservations());
    if (needsUpdate) {
      unfinished.add(managed);

    } else {
      unfinished.remove(managed);
    }
    dirtyStatuses.add(managed.key);
  }

  private Set<Wait> advance(ManagedIntent managed, long nowNanos) {
    IntentStatus before = managed.status();
    Set<Wait> waits = managed.advance(context.rulesIn(image), nowNanos);
    if (waits.isEmpty()) {
      unfinished.remove(managed);
      Set<FlowKey> kept = managed.installation.keys();
      resourcesReleased |=
          managed.claims.removeIf(key -> !kept.contains(key) && ownerByRule.remove(key, managed));
    }
    if (!before.equals(managed.status())) {
      dirtyStatuses.add(managed.key);
    }
    return waits;
  }

  /** Marks the statuses of deleted intents for removal. */
  private void markStatusesOfDeletedIntents() {
    dirtyStatuses.addAll(Sets.difference(keysOf(Intents.STATUS_MAP), keysOf(Intents.MAP)));
  }

  /** Unlike {@link AppMap#all}, this decodes no value. */
  private Set<String> keysOf(String map) {
    return image.states(context.name(), StateKey.ofMap(map)).keySet();
  }

  /**
   * Commits the current status of the marked intents, with a limited number of commits in flight.
   * If a commit fails, the next review marks the intent again.
   */
  void publishStatuses() {
    publishing.values().removeIf(CompletableFuture::isDone);
    for (Iterator<String> keys = dirtyStatuses.iterator();
        keys.hasNext() && publishing.size() < MAX_PUBLISHING; ) {
      String key = keys.next();
      if (!publishing.containsKey(key)) {
        keys.remove();
        Optional<IntentStatus> status =
            Optional.ofNullable(managedIntents.get(key)).map(ManagedIntent::status);
        if (!status.equals(statuses.get(key))) {
          CompletableFuture<Void> commit =
              status
                  .map(current -> statuses.asLeader().put(key, current))
                  .orElseGet(() -> statuses.asLeader().remove(key));
          publishing.put(key, commit);
          var _ = commit.whenComplete((done, error) -> onPublished.run());
        }
      }
    }
  }

  /**
   * Follows the metrics, and corrects the statuses, for example after a switch has refused a rule
   * that it had confirmed.
   */
  private void review() {
    for (ManagedIntent managed : managedIntents.values()) {
      followMetrics(managed);
      if (managed.compilation() instanceof Installable) {
        unfinished.add(managed);
      }
    }
    dirtyStatuses.addAll(managedIntents.keySet());
    markStatusesOfDeletedIntents();
    if (!unclaimed.isEmpty() && !intents.all().containsValue(Optional.<Intent>empty())) {
      unclaimed.values().forEach(each -> rules.apply(new RuleChanges(DesiredRules.NOTHING, each)));
      unclaimed.clear();
    }
  }
}
