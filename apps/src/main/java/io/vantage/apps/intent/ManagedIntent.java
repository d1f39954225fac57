package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.model.ConnectPoint;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap.Versioned;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.Step;
import io.vantage.northbound.Wait;
import io.vantage.path.Reservations;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Holds the state of one intent while this replica maintains it. Not thread-safe. */
final class ManagedIntent {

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

    if (next instanceof Failed failed) {
      state = State.FAILED;
      reason = failed.reason();
      if (rulesAreOfThisVersion
          && areIntact(lastRoutes, topology)
          && oldRulesMayReachMore(topology)
          && installation.forwardsInPlaceOf(target().rules())) {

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
        .allMatch(route ->
            route.paths().stream().anyMatch(path -> topology.links().containsAll(path.links())));
  }

  /**
   * Starts to delete all rules and groups of this intent, including those that the network view
   * does not show yet.
   */
  void withdraw() {
    compilation = Installable.NOTHING;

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

  /**
   * Continues the installation, and returns what it waits for. It is complete if there is nothing.
   */
  Set<Wait> advance(OwnRules stored, long nowNanos) {
    Step<Installation.Progress> step = installation.advance(stored, nowNanos);
    Installation.Progress progress = step.value();
    if (compilation instanceof Installable) {
      state = progress.state();
      reason = progress.reason();
    }
    if (step.waits().isEmpty()) {
      rulesAreOfThisVersion = needsRules();
    }
    return step.waits();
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
