package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.concurrent.Backoff;
import io.vantage.model.ConnectPoint;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap.Versioned;
import io.vantage.northbound.DesiredRules;
import io.vantage.path.Reservations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Holds the state of one intent while this replica maintains it. Not thread-safe. */
final class ManagedIntent {
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

  final String key;
  final Installation installation;

  /** The keys of the rules that this intent owns. */
  final Set<FlowKey> claims = new HashSet<>();

  private Versioned<Intent> entry;

  /**
   * The latest compilation. It is empty before the first compilation and after the intent is
   * withdrawn.
   */
  private Compilation compilation = Installable.NOTHING;

  /** The routes for which the existing rules were made. The list is empty if they are unknown. */
  private List<Route> lastRoutes = List.of();

  /** Whether any existing rules were made for the current version of the intent. */
  private boolean rulesAreOfThisVersion;

  private State state = State.INSTALLING;
  private String reason = "";
  private final Backoff backoff = new Backoff(FIRST_BACKOFF, MAX_BACKOFF);
  private long retryAtNanos;
  private boolean waitingForRetry;
  private long doneAtNanos;

  ManagedIntent(String key, Versioned<Intent> entry, Installation installation) {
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

  /** Replaces the definition of the intent. Its serial number stays the same. */
  void redefine(Versioned<Intent> next) {
    entry = next;
    rulesAreOfThisVersion = false;
  }

  /**
   * Assumes that the existing rules belong to the current version of the intent.
   *
   * @param routes the routes of those rules, or an empty list if they are unknown
   */
  void setInstalledRoutes(List<Route> routes) {
    rulesAreOfThisVersion = true;
    lastRoutes = routes;
  }

  /**
   * Sets the result of a compilation.
   *
   * @param topology is used to decide whether the existing rules of a failed intent may still work
   * @return whether the switches must be updated
   */
  boolean setCompilation(Compilation next, Topology topology) {
    compilation = next;
    waitingForRetry = false;
    backoff.reset();
    if (next instanceof Failed failed) {
      state = State.FAILED;
      reason = failed.reason();
      if (rulesAreOfThisVersion
          && areIntact(lastRoutes, topology)
          && oldRulesMayReachMore(topology)) {
        installation.cancelRemainingSteps();
        return false;
      }
    } else {
      state = State.INSTALLING;
      reason = "";
    }
    rulesAreOfThisVersion &= needsRules();
    lastRoutes = target().routes();
    installation.setTarget(target());
    return true;
  }

  /** Returns whether the existing rules may still reach more receivers than the new rules would. */
  private boolean oldRulesMayReachMore(Topology topology) {
    List<List<ConnectPoint>> oldEndpoints = lastRoutes.stream().map(Route::endpoints).toList();
    List<List<ConnectPoint>> newEndpoints =
        target().routes().stream().map(Route::endpoints).toList();
    // After a change of leader, the routes of the existing rules may be unknown.
    boolean areOldRoutesUnknown =
        oldEndpoints.isEmpty() && !newEndpoints.isEmpty() && installation.covers(target().rules());
    boolean mayReachMore =
        newEndpoints.isEmpty()
            || areOldRoutesUnknown
            || (oldEndpoints.size() > newEndpoints.size()
                && oldEndpoints.containsAll(newEndpoints));
    // One of several receivers may be unreachable while the rules still reach the others.
    boolean hasSeveralReceivers =
        intent() instanceof Intent.MultiPoint tree && tree.egresses().size() > 1;
    return mayReachMore
        && ((hasSeveralReceivers && !areOldRoutesUnknown)
            || !installation.outputsToDownPort(topology));
  }

  /**
   * Returns whether each route still has all links of its path or of its backup. If a link is gone,
   * the rules are harmful: they send packets to the broken link, although another app could forward
   * them. A switch that has merely lost its connection keeps its links in the topology.
   */
  private static boolean areIntact(List<Route> routes, Topology topology) {
    return routes.stream()
        .allMatch(
            route ->
                route.paths().stream()
                    .anyMatch(path -> topology.links().containsAll(path.links())));
  }

  /**
   * Starts to delete all rules and groups of this intent, including those that the network view
   * does not show yet.
   */
  void withdraw() {
    compilation = Installable.NOTHING;
    waitingForRetry = false;
    installation.setTarget(Installable.NOTHING);
  }

  private Installable target() {
    return compilation.desiredState();
  }

  /**
   * Returns whether the intent should have rules. A failed multi-point intent still has rules for
   * the ports that can be reached.
   */
  boolean needsRules() {
    return !target().layers().isEmpty();
  }

  void markInstallationDone(long nowNanos) {
    doneAtNanos = nowNanos;
    rulesAreOfThisVersion = needsRules();
    backoff.reset();
    if (compilation instanceof Installable) {
      state = State.INSTALLED;
      reason = "";
    }
  }

  /** Schedules a retry with exponential back-off. */
  void scheduleRetry(Installation.Progress.Stuck why, long nowNanos) {
    waitingForRetry = true;
    retryAtNanos = nowNanos + backoff.next().toNanos();
    if (compilation instanceof Installable) {
      state = why.refused() ? State.FAILED : State.INSTALLING;
      reason = why.reason();
    }
  }

  boolean isWaitingForRetry() {
    return waitingForRetry;
  }

  boolean isDue(long nowNanos) {
    return !waitingForRetry || nowNanos - retryAtNanos >= 0;
  }

  /** Restarts the installation from the rules that the view shows. */
  void resume(DesiredRules stored, long nowNanos) {
    waitingForRetry = false;
    installation.resetTo(stored);
    installation.setTarget(target());
  }

  boolean hasBeenDoneFor(Duration time, long nowNanos) {
    return nowNanos - doneAtNanos >= time.toNanos();
  }

  Reservations reservations() {
    return target().reservations();
  }

  /** Returns whether the intent waits for rules or bandwidth that another intent holds. */
  boolean isBlockedByOthers() {
    return (compilation instanceof Failed failed && failed.isConflict())
        || (!compilation.isComplete() && intent().constraints().bandwidthMbps() > 0);
  }

  IntentStatus status() {
    List<Route> routes = target().routes();
    boolean fits = routes.stream().flatMap(Route::links).count() <= IntentStatus.MAX_LINKS;
    boolean reported = state != State.FAILED && fits;
    return new IntentStatus(state, reason, version(), reported ? routes : List.of());
  }
}
