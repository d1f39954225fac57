package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installed;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.apps.support.DesiredRules;
import io.vantage.model.ConnectPoint;
import io.vantage.model.FlowKey;
import io.vantage.network.Topology;
import io.vantage.northbound.AppMap.Versioned;
import io.vantage.path.Reservations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The state of one maintained intent. Not thread-safe. */
final class Work {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LAST_PAUSE = Duration.ofSeconds(10);

  final String key;
  final Installation installation;

  /** The rules that it owns. */
  final Set<FlowKey> claims = new HashSet<>();

  private Versioned<Intent> entry;

  /** The latest; at first and in the end, nothing is wanted. */
  private Compilation compilation = Installed.NOTHING;

  /** Paths of the latest target, which existing rules were made for; empty if unknown. */
  private List<Route> lastRoutes = List.of();

  /** Whether any existing rules were made for the current version of the intent. */
  private boolean rulesAreOfThisVersion;

  private State state = State.INSTALLING;
  private String reason = "";
  private Duration pause = FIRST_PAUSE;
  private long dueNanos;
  private boolean paused;
  private long settledNanos;

  Work(String key, Versioned<Intent> entry, Installation installation) {
    this.key = key;
    this.entry = entry;
    this.installation = installation;
  }

  IntentId id() {
    return intent().id();
  }

  Intent intent() {
    return entry.value();
  }

  long version() {
    return entry.version();
  }

  Compilation compilation() {
    return compilation;
  }

  /** Replaces the definition of the intent; its number stays the same. */
  void redefine(Versioned<Intent> next) {
    entry = next;
    rulesAreOfThisVersion = false;
  }

  /**
   * Takes existing rules for those of the current version of the intent.
   *
   * @param routes their paths; empty if unknown
   */
  void trustRules(List<Route> routes) {
    rulesAreOfThisVersion = true;
    lastRoutes = routes;
  }

  /**
   * Takes the result of a compilation.
   *
   * @param topology tells whether the existing rules of an intent that has failed may still work
   * @return whether anything must be done on switches
   */
  boolean compiled(Compilation next, Topology topology, long nowNanos) {
    compilation = next;
    paused = false;
    pause = FIRST_PAUSE;
    if (next instanceof Failed failed) {
      state = State.FAILED;
      reason = failed.reason();
      if (rulesAreOfThisVersion && isOpen(lastRoutes, topology) && servesMore(topology)) {
        installation.halt();
        return false;
      }
    } else {
      state = State.INSTALLING;
      reason = "";
    }
    rulesAreOfThisVersion &= wantsRules();
    lastRoutes = target().routes();
    installation.aim(target(), nowNanos);
    return true;
  }

  /** Returns whether the existing rules may still serve more receivers than wanted ones would. */
  private boolean servesMore(Topology topology) {
    List<List<ConnectPoint>> served = lastRoutes.stream().map(Route::ends).toList();
    List<List<ConnectPoint>> wanted = target().routes().stream().map(Route::ends).toList();
    // After a change of leader, it may not be known about the rules what they are for.
    boolean isUnknown =
        served.isEmpty() && !wanted.isEmpty() && installation.covers(target().rules());
    boolean maySurpass =
        wanted.isEmpty()
            || isUnknown
            || (served.size() > wanted.size() && served.containsAll(wanted));
    // One of several receivers may be away while its rules serve the others.
    boolean hasSeveral = intent() instanceof Intent.MultiPoint tree && tree.egresses().size() > 1;
    return maySurpass && ((hasSeveral && !isUnknown) || !installation.leadsNowhere(topology));
  }

  /**
   * Returns whether each way is still there, or its backup. Where a link is gone for certain, rules
   * would only keep the packets from the paths of other apps; the links of a switch that has merely
   * lost its connection are still listed.
   */
  private static boolean isOpen(List<Route> routes, Topology topology) {
    return routes.stream()
        .allMatch(
            route ->
                route.paths().stream()
                    .anyMatch(path -> topology.links().containsAll(path.links())));
  }

  /** Starts to delete everything that has been requested, also what is not shown yet. */
  void withdraw(long nowNanos) {
    compilation = Installed.NOTHING;
    paused = false;
    installation.aim(Installed.NOTHING, nowNanos);
  }

  private Installed target() {
    return compilation.wanted();
  }

  /** Returns whether there should be rules, even if they do not fulfil the intent. */
  boolean wantsRules() {
    return !target().layers().isEmpty();
  }

  void settled(long nowNanos) {
    settledNanos = nowNanos;
    rulesAreOfThisVersion = wantsRules();
    pause = FIRST_PAUSE;
    if (compilation instanceof Installed) {
      state = State.INSTALLED;
      reason = "";
    }
  }

  /** Schedules a retry with exponential back-off. */
  void stuck(Installation.Progress.Stuck why, long nowNanos) {
    paused = true;
    dueNanos = nowNanos + pause.toNanos();
    Duration twice = pause.multipliedBy(2);
    pause = twice.compareTo(LAST_PAUSE) < 0 ? twice : LAST_PAUSE;
    if (compilation instanceof Installed) {
      state = why.refused() ? State.FAILED : State.INSTALLING;
      reason = why.reason();
    }
  }

  boolean isPaused() {
    return paused;
  }

  boolean isDue(long nowNanos) {
    return !paused || nowNanos - dueNanos >= 0;
  }

  /** Starts again from what is on the switches. */
  void resume(DesiredRules shown, long nowNanos) {
    paused = false;
    installation.reread(shown);
    installation.aim(target(), nowNanos);
  }

  boolean isSettledSince(Duration time, long nowNanos) {
    return nowNanos - settledNanos >= time.toNanos();
  }

  Reservations reservations() {
    return target().reservations();
  }

  /** Returns whether it lacks something that another intent has. */
  boolean waitsForOthers() {
    return (compilation instanceof Failed failed && failed.taken())
        || (!compilation.isComplete() && intent().constraints().bandwidthMbps() > 0);
  }

  IntentStatus status() {
    List<Route> routes = target().routes();
    boolean fits = routes.stream().flatMap(Route::links).count() <= IntentStatus.MAX_LINKS;
    boolean told = state != State.FAILED && fits;
    return new IntentStatus(state, reason, version(), told ? routes : List.of());
  }
}
