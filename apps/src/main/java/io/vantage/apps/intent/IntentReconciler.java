package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installed;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.apps.support.DesiredRules;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.AppMap.Versioned;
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
 * Maintains all intents on the replica that leads the cluster, for as long as it does. Everything
 * it knows comes from replicated state: the intents, their status, and the rules that carry their
 * numbers. Not thread-safe; non-blocking.
 */
final class IntentReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(IntentReconciler.class);
  private static final int MAX_UNDER_WAY = 256;
  private static final int MAX_PUBLISHING = 64;
  private static final Duration REVIEW = Duration.ofSeconds(5);

  /** By then the view shows what was committed. */
  private static final Duration CALM = Duration.ofSeconds(1);

  private final AppContext context;
  private final AppMap<Optional<Intent>> intents;
  private final AppMap<IntentStatus> statuses;
  private final Runnable wake;
  private final Map<String, Work> works = new TreeMap<>();

  /** Work that is not settled, also on intents that no longer exist but still have rules. */
  private final Set<Work> busy = new LinkedHashSet<>();

  /** Intents whose status may have changed. */
  private final Set<String> marked = new LinkedHashSet<>();

  /** Changes of statuses, at most one per intent. */
  private final Map<String, CompletableFuture<Void>> publishing = new HashMap<>();

  /** Who owns which rule: two that want the same rule would keep taking it from each other. */
  private final Map<FlowKey, Work> owners = new HashMap<>();

  private Topology seen;
  private Optional<Map<IntentId, DesiredRules>> inventory = Optional.empty(); // read when needed
  private Set<IntentId> strays = Set.of();
  private boolean released;
  private long reviewNanos;

  /**
   * Takes over, whatever was in progress.
   *
   * @param intents an intent is empty if this release cannot read it; its rules stay as they are
   * @param wake called on any thread when {@link #look} has something to do
   */
  IntentReconciler(
      AppContext context,
      AppMap<Optional<Intent>> intents,
      AppMap<IntentStatus> statuses,
      Runnable wake,
      long nowNanos) {
    this.context = context;
    this.intents = intents;
    this.statuses = statuses;
    this.wake = wake;
    this.seen = context.network().topology();
    this.reviewNanos = nowNanos + REVIEW.toNanos();
    takeOver(nowNanos);
  }

  /**
   * Intents that keep their paths come first, then those that worked, so that others leave them
   * their bandwidth.
   */
  private void takeOver(long nowNanos) {
    for (String key : intents.all().keySet()) {
      intents
          .versioned(key)
          .flatMap(entry -> readable(key, entry))
          .ifPresent(entry -> add(key, entry));
    }
    List<Work> working = new ArrayList<>();
    List<Work> rest = new ArrayList<>();
    for (Work work : works.values()) {
      Optional<IntentStatus> told =
          statuses.get(work.key).filter(status -> status.version() == work.version());
      // While an intent is being installed, it is not known which paths its rules serve.
      told.ifPresent(
          status ->
              work.trustRules(status.state() == State.INSTALLED ? status.routes() : List.of()));
      Optional<IntentStatus> worked = told.filter(status -> status.state() != State.FAILED);
      List<Route> routes = worked.map(IntentStatus::routes).orElse(List.of());
      Compilation result =
          routes.isEmpty()
              ? Installed.NOTHING
              : IntentCompiler.compile(work.intent(), routes, seen, others(work));
      if (!routes.isEmpty() && result.wanted().routes().equals(routes)) {
        take(work, result, nowNanos);
      } else {
        (worked.isPresent() ? working : rest).add(work);
      }
    }
    working.forEach(work -> compile(work, nowNanos));
    rest.forEach(work -> compile(work, nowNanos));
    markOrphans();
  }

  /** Adds an intent that is new here, with any rules that it already has. */
  private Work add(String key, Versioned<Intent> entry) {
    Work work = new Work(key, entry, new Installation(context, wake));
    DesiredRules shown = shown(work);
    work.installation.reread(shown);
    claim(work, shown.rules());
    works.put(key, work);
    return work;
  }

  /** Gives those of the rules to an intent that have no owner. */
  private void claim(Work work, Collection<FlowRule> rules) {
    for (FlowRule rule : rules) {
      if (owners.putIfAbsent(rule.key(), work) == null) {
        work.claims.add(rule.key());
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
  void look(Set<String> changed, long nowNanos) {
    inventory = Optional.empty();
    changed.forEach(key -> read(key, nowNanos));
    followTopology(nowNanos);
    if (released) {
      released = false;
      works.values().stream()
          .filter(Work::waitsForOthers)
          .toList()
          .forEach(work -> compile(work, nowNanos));
    }
    advance(nowNanos);
    if (nowNanos - reviewNanos >= 0) {
      reviewNanos = nowNanos + REVIEW.toNanos();
      review(nowNanos);
    }
    publish();
  }

  private void read(String key, long nowNanos) {
    Optional<Versioned<Optional<Intent>>> stored = intents.versioned(key);
    Optional<Versioned<Intent>> now = stored.flatMap(entry -> readable(key, entry));
    if (stored.isPresent() && now.isEmpty()) {
      return;
    }
    Optional<Work> known = Optional.ofNullable(works.get(key));
    if (known.isPresent() && now.filter(e -> e.value().id().equals(known.get().id())).isEmpty()) {
      works.remove(key);
      known.get().withdraw(nowNanos);
      busy.add(known.get());
      released = true;
      marked.add(key);
    } else if (known.isPresent()) {
      if (known.get().version() != now.get().version()) {
        known.get().redefine(now.get());
        compile(known.get(), nowNanos);
      }
      return;
    }
    now.ifPresent(entry -> compile(add(key, entry), nowNanos));
  }

  private void followTopology(long nowNanos) {
    Topology now = context.network().topology();
    if (now == seen) {
      return;
    }
    TopologyChange change = new TopologyChange(seen, now);
    seen = now;
    List<Work> lacking = new ArrayList<>(); // they get what the others leave
    for (Work work : works.values()) {
      if (change.harms(work.intent(), work.compilation())) {
        compile(work, nowNanos);
      } else if (change.affects(work.intent(), work.compilation())) {
        lacking.add(work);
      }
    }
    lacking.forEach(work -> improve(work, nowNanos));
  }

  /** Compiles an intent that lacks something; if nothing comes of it, what is under way goes on. */
  private void improve(Work work, long nowNanos) {
    Compilation result = compiled(work);
    // The rules that a failed intent has kept may be of no use any more.
    boolean mayKeepRules = result instanceof Failed && !busy.contains(work);
    if (mayKeepRules || !result.equals(work.compilation())) {
      take(work, result, nowNanos);
    }
  }

  private void compile(Work work, long nowNanos) {
    take(work, compiled(work), nowNanos);
  }

  private Compilation compiled(Work work) {
    Compilation result = IntentCompiler.compile(work.intent(), List.of(), seen, others(work));
    for (FlowRule rule : result.wanted().rules()) {
      Work owner = owners.getOrDefault(rule.key(), work);
      if (owner != work) {
        return Failed.takenBy(owner.id());
      }
    }
    return result;
  }

  private void take(Work work, Compilation result, long nowNanos) {
    if (work.isPaused()) { // what was requested last may never have been committed
      work.installation.reread(shown(work));
    }
    claim(work, result.wanted().rules());
    Reservations before = work.reservations();
    boolean hasToAct = work.compiled(result, seen, nowNanos);
    released |= !before.mbps().isEmpty() && !before.equals(work.reservations());
    if (hasToAct) {
      busy.add(work);
      if (busy.size() <= MAX_UNDER_WAY) {
        advance(work, nowNanos);
      }
    } else {
      busy.remove(work);
    }
    marked.add(work.key);
  }

  /** Returns the bandwidth reserved by all other intents. */
  private Reservations others(Work work) {
    return Reservations.sum(
        works.values().stream().filter(each -> each != work).map(Work::reservations));
  }

  private void advance(long nowNanos) {
    int underWay = 0;
    for (Work work : List.copyOf(busy)) {
      if (underWay < MAX_UNDER_WAY && work.isDue(nowNanos)) {
        advance(work, nowNanos);
        underWay += busy.contains(work) ? 1 : 0;
      }
    }
  }

  private void advance(Work work, long nowNanos) {
    if (work.isPaused()) {
      work.resume(shown(work), nowNanos);
    }
    Installation.Progress progress = work.installation.advance(nowNanos);
    if (progress instanceof Installation.Progress.Done) {
      busy.remove(work);
      Set<FlowKey> kept = work.installation.keys();
      released |= work.claims.removeIf(key -> !kept.contains(key) && owners.remove(key, work));
      work.settled(nowNanos);
    } else if (progress instanceof Installation.Progress.Stuck stuck) {
      work.stuck(stuck, nowNanos);
      busy.remove(work); // others have their turn first
      busy.add(work);
    }
    marked.add(work.key);
  }

  /** Marks the statuses of intents that no longer exist. */
  private void markOrphans() {
    Set<String> keys = intents.all().keySet();
    statuses.all().keySet().stream().filter(key -> !keys.contains(key)).forEach(marked::add);
  }

  /**
   * Publishes the status of marked intents, as it is now, to all replicas, as far as limits allow.
   * If that fails, an intent must be marked again.
   */
  private void publish() {
    publishing.values().removeIf(CompletableFuture::isDone);
    for (String key : List.copyOf(marked)) {
      if (publishing.size() < MAX_PUBLISHING && !publishing.containsKey(key)) {
        marked.remove(key);
        Optional<IntentStatus> status = Optional.ofNullable(works.get(key)).map(Work::status);
        if (!status.equals(statuses.get(key))) {
          CompletableFuture<Void> commit =
              status.map(now -> statuses.put(key, now)).orElseGet(() -> statuses.remove(key));
          publishing.put(key, commit);
          var unused = commit.whenComplete((done, error) -> wake.run());
        }
      }
    }
  }

  private DesiredRules shown(Work work) {
    return inventory().getOrDefault(work.id(), DesiredRules.NOTHING);
  }

  private Map<IntentId, DesiredRules> inventory() {
    Map<IntentId, DesiredRules> all =
        inventory.orElseGet(() -> Installation.all(context.network()));
    inventory = Optional.of(all);
    return all;
  }

  /**
   * Finds lost rules, rules of intents that do not exist, and what a former leader has published
   * late.
   */
  private void review(long nowNanos) {
    marked.addAll(works.keySet());
    markOrphans();
    inventory = Optional.empty();
    for (Work work : works.values()) {
      boolean isCalm =
          work.wantsRules() && !busy.contains(work) && work.isSettledSince(CALM, nowNanos);
      if (isCalm && !work.installation.matches(shown(work))) {
        work.resume(shown(work), nowNanos);
        busy.add(work);
      }
    }
    Map<IntentId, DesiredRules> unknown = new HashMap<>(inventory());
    works.values().forEach(work -> unknown.remove(work.id()));
    busy.forEach(work -> unknown.remove(work.id()));
    if (!unknown.isEmpty() && intents.all().containsValue(Optional.<Intent>empty())) {
      return; // They may be those of an intent that cannot be read.
    }
    // A lagging view may show a rule before its intent: only what is found twice is deleted.
    unknown.entrySet().stream()
        .filter(entry -> strays.contains(entry.getKey()))
        .forEach(entry -> entry.getValue().remove(context));
    strays = Set.copyOf(unknown.keySet());
  }
}
