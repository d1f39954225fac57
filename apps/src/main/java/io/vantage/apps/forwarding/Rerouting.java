package io.vantage.apps.forwarding;

import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.RuleChanges;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Stage;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Repairs an app's rules for pairs of hosts when the network changes.
 *
 * <p>Each replica checks the rules of the switches whose master it is, after each change that can
 * break rules and also periodically. If a pair has a rule that is no longer {@linkplain RuleCheck
 * valid}, the pair's rules on all switches are replaced with those of the current shortest path. If
 * there is no path, the rules stay, because they may still work, for example when a switch has only
 * lost its connection to the controller. The rules are deleted when their destination is gone.
 *
 * <p>If two switches of a path break at once, their masters compute the same rules, because paths
 * are the same on every replica. Runs on the app's thread.
 */
public final class Rerouting {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /**
   * The time after which all replicas know of a change, and their earlier commands are committed.
   */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

  /** In a large network a check is delayed, so that it handles many changes. */
  private static final Duration DELAY_PER_100_SWITCHES = Duration.ofMillis(5);

  /** If more hosts than this have changed since the last check, all rules are checked. */
  private static final int MAX_CHANGED_HOSTS = 10_000;

  final Multipath multipath;

  private final AppContext context;
  private final String owner;
  private final int priority;
  private final CoalescingTask repairTask;
  private volatile Duration delay = Duration.ZERO;
  private final PairRules index;
  private final Set<MacAddress> changedHosts = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean checksAll = new AtomicBoolean();

  /**
   * The delay of a check after a host has changed. An attacker with spoofed addresses can change
   * hosts continuously, so the delay limits these checks to a tenth of the thread's time.
   */
  private volatile Duration hostDelay = Duration.ZERO;

  /**
   * Starts to check the rules of an app.
   *
   * @param owner the app, whose rules must all be made by {@link HostPair} with this priority
   */
  public Rerouting(AppContext context, String owner, int priority) {
    this.context = context;
    this.owner = owner;
    this.priority = priority;
    this.multipath = new Multipath(context, owner, priority);
    this.index = new PairRules(context, this::isOurs);
    this.repairTask = new CoalescingTask(context, () -> delay, this::repair);
    CoalescingTask hostTask = new CoalescingTask(context, () -> hostDelay, repairTask::request);
    context.onEvent(
        (partition, position, event) -> {
          if (event instanceof NetworkEvent.HostChanged changed) {
            if (changedHosts.size() < MAX_CHANGED_HOSTS) {
              changedHosts.add(changed.host().mac());
            } else {
              checksAll.set(true);
            }
            hostTask.request();
          } else if (mayBreakRules(event)) {
            request();
          }
        });
    context.every(CHECK_INTERVAL, this::request);
  }

  /** Requests a check of the rules soon. May be called on any thread. */
  void request() {
    checksAll.set(true);
    repairTask.request();
  }

  /** Returns whether every link of the path still exists. */
  boolean isValid(Path path) {
    return context.network().topology().links().containsAll(path.links());
  }

  private static boolean mayBreakRules(NetworkEvent event) {
    if (event instanceof NetworkEvent.PortChanged port) {
      return port.change() == Change.REMOVED || !port.port().up();
    }
    // A new link counts too, because it may allow a repair that was impossible before.
    return CoalescingTask.isTopologyChange(event);
  }

  private void repair() {
    long start = context.nanoTime();
    List<FlowRule> suspects = takeRulesToCheck();
    Topology topology = context.network().topology();
    delay = DELAY_PER_100_SWITCHES.multipliedBy(topology.switches().size() / 100);
    List<DesiredRules> rules = new ArrayList<>();
    Set<HostPair> changed = new HashSet<>();
    for (HostPair pair : pairsWithInvalidRules(suspects, topology)) {
      Optional<Host> destination =
          Neighbours.reachable(pair.dst(), pair.vlan(), topology, context.paths());
      Optional<Path> path = destination.flatMap(to -> path(pair, to, topology));
      path.ifPresent(found -> rules.add(multipath.rules(pair, found, topology)));
      if (path.isPresent() || destination.isEmpty()) {
        changed.add(pair);
      }
    }
    if (!changed.isEmpty()) {
      DesiredRules desired = DesiredRules.union(rules);
      replace(changed, desired, topology);
      context.schedule(SETTLE_TIME, () -> removeLateRules(changed, desired));
    }
    // Pause nine times as long as this check took, so that checks use a tenth of the time.
    hostDelay = Duration.ofNanos(Math.min(9 * (context.nanoTime() - start), SETTLE_TIME.toNanos()));
  }

  /**
   * Deletes the rules of an old path that were added late, by a replica that did not know of the
   * change yet. A pair is skipped if its path has changed again in the meantime.
   */
  private void removeLateRules(Set<HostPair> changed, DesiredRules desired) {
    Topology topology = context.network().topology();
    RuleCheck ruleCheck = new RuleCheck(topology);
    RuleChanges difference = RuleChanges.between(requestedRules(changed), desired);
    Set<HostPair> movedAgain = pairsOf(difference.missing());
    Set<HostPair> routed = pairsOf(desired);
    List<FlowKey> late = new ArrayList<>();
    for (FlowRule rule : difference.stale().rules()) {
      HostPair pair = HostPair.of(rule).orElseThrow();
      if (!movedAgain.contains(pair) && (routed.contains(pair) || !ruleCheck.isValid(rule, pair))) {
        late.add(rule.key());
      }
    }
    context.removeFlows(late);
  }

  private static Set<HostPair> pairsOf(DesiredRules of) {
    return of.rules().stream()
        .flatMap(rule -> HostPair.of(rule).stream())
        .collect(Collectors.toSet());
  }

  /** Replaces this app's rules for a pair of hosts with those of the given path. */
  public void move(HostPair pair, Path path) {
    Topology topology = context.network().topology();
    DesiredRules desired = DesiredRules.of(pair.rules(path, topology, owner, priority));
    replace(Set.of(pair), desired, topology);
  }

  private void replace(Set<HostPair> pairs, DesiredRules desired, Topology topology) {
    RuleChanges changes = RuleChanges.between(requestedRules(pairs), desired);
    if (changes.isEmpty()) {
      return;
    }
    // The new rules are added first, and the controller forwards any packet that misses a rule
    // meanwhile. If this fails, the old rules are still invalid, so the next check tries again.
    changes
        .apply(context)
        .thenRun(
            () -> {
              if (!context.network().topology().links().equals(topology.links())) {
                request();
              }
            });
  }

  /** Returns the rules that the changes since the last check may have broken. */
  private List<FlowRule> takeRulesToCheck() {
    List<MacAddress> hosts = List.copyOf(changedHosts);
    hosts.forEach(changedHosts::remove);
    return checksAll.getAndSet(false) ? index.all() : index.of(hosts);
  }

  private Set<HostPair> pairsWithInvalidRules(List<FlowRule> rules, Topology topology) {
    RuleCheck ruleCheck = new RuleCheck(topology);
    Set<HostPair> broken = new HashSet<>();
    for (FlowRule rule : rules) {
      if (context.leads(rule.dpid())) {
        HostPair.of(rule).filter(pair -> !ruleCheck.isValid(rule, pair)).ifPresent(broken::add);
      }
    }
    return broken;
  }

  /** Returns the rules for some pairs on all switches. */
  private DesiredRules requestedRules(Set<HostPair> pairs) {
    return DesiredRules.of(
        index.of(pairs.stream().map(HostPair::src).collect(Collectors.toSet())).stream()
            .filter(rule -> HostPair.of(rule).filter(pairs::contains).isPresent())
            .toList());
  }

  /**
   * Returns whether this app has made a rule. The owner alone does not prove this, because a user
   * can add any rule and name the app as its owner.
   */
  private boolean isOurs(FlowRule rule) {
    return rule.owner().equals(owner)
        && (HostPair.output(rule).isPresent() || Multipath.usesMultipathGroup(rule));
  }

  private Optional<Path> path(HostPair pair, Host to, Topology topology) {
    return topology
        .host(pair.src(), pair.vlan())
        .flatMap(from -> context.paths().betweenHosts(from.location(), to.location()));
  }

  /**
   * Decides which rules still bring packets to their destination. Create a new instance for each
   * check, because it caches results for one topology.
   *
   * <p>A rule must be in the forwarding table, whose number changes if the switch reconnects with
   * another OpenFlow version. Its output port must be up, must differ from the ingress port, and
   * must lead to the destination or to a connected switch that can forward the packet. A {@link
   * Multipath} rule is valid if the pair would get the same rule now.
   *
   * <p>It is not enough that the output port has a link. If an unmanaged switch joins several of
   * our switches, the port has a link to each of them. The link that the packet needs may be gone
   * while the others remain.
   */
  private final class RuleCheck {
    private final Topology topology;
    private final Paths paths = context.paths();

    private final Map<HostPair, DesiredRules> plans = new HashMap<>();

    RuleCheck(Topology topology) {
      this.topology = topology;
    }

    private boolean leadsToConnectedSwitch(ConnectPoint out) {
      return topology.portAndNeighbours(out).stream()
          .anyMatch(
              next ->
                  topology.links().contains(new Link(out, next))
                      && topology.connected().contains(next.dpid()));
    }

    boolean isValid(FlowRule rule, HostPair pair) {
      if (Multipath.usesMultipathGroup(rule)) {
        DesiredRules plan = plannedRules(pair);
        return plan.rules().contains(rule)
            && plan.groups().stream().noneMatch(missing -> missing.dpid().equals(rule.dpid()));
      }
      ConnectPoint out = HostPair.output(rule).orElseThrow();
      return rule.table() == topology.table(rule.dpid(), Stage.FORWARDING)
          && topology.isUp(out)
          && !rule.match().get(Field.IN_PORT).equals(Optional.of(Field.IN_PORT.is(out.port())))
          && leadsToDestination(pair, out)
          && !hasSenderMoved(rule, pair)
          && !(multipath.enabled && shouldSplit(rule, pair));
    }

    private boolean shouldSplit(FlowRule rule, HostPair pair) {
      return plannedRules(pair).rules().stream()
          .anyMatch(other -> Multipath.usesMultipathGroup(other) && other.key().equals(rule.key()));
    }

    /** Returns the rules that a pair would get now. */
    private DesiredRules plannedRules(HostPair pair) {
      return plans.computeIfAbsent(
          pair,
          any ->
              Neighbours.reachable(pair.dst(), pair.vlan(), topology, paths)
                  .flatMap(to -> path(pair, to, topology))
                  .map(path -> multipath.rules(pair, path, topology))
                  .orElse(DesiredRules.NOTHING));
    }

    /**
     * Returns whether the sender has left the rule's ingress port. The rule must then be deleted.
     * Otherwise, if the sender returned to that port, its packets would match the rule and the
     * controller would not notice the move.
     */
    private boolean hasSenderMoved(FlowRule rule, HostPair pair) {
      return rule.match()
          .get(Field.IN_PORT)
          .map(in -> new ConnectPoint(rule.dpid(), in.number()))
          .filter(paths::isEdge)
          .flatMap(
              in ->
                  topology
                      .host(pair.src(), pair.vlan())
                      .filter(sender -> !sender.location().equals(in)))
          .isPresent();
    }

    /**
     * Returns whether an output port leads to the pair's destination. While the destination is
     * unknown, any link is accepted.
     */
    private boolean leadsToDestination(HostPair pair, ConnectPoint out) {
      Optional<Host> known = topology.host(pair.dst(), pair.vlan());
      if (known.isEmpty()) {
        return leadsToConnectedSwitch(out);
      }
      SortedSet<ConnectPoint> lanPorts = paths.portsOnSameLan(out);
      if (isDetour(pair, out, known.get())) {
        return false;
      }
      ConnectPoint target = known.get().location();
      return lanPorts.contains(target)
          || (leadsToConnectedSwitch(out)
              && lanPorts.stream()
                  .filter(next -> !next.equals(out))
                  .anyMatch(next -> leadsOnward(next, target, lanPorts) || hasRule(pair, next)));
    }

    /**
     * Returns whether this output would make an unmanaged switch learn the sender on a wrong port,
     * so that other hosts could no longer reach the sender.
     */
    private boolean isDetour(HostPair pair, ConnectPoint out, Host to) {
      Optional<Host> from = topology.host(pair.src(), pair.vlan());
      return from.isPresent()
          && Neighbours.isReachable(to, topology, paths)
          && !paths.mayEnter(from.get().location(), out);
    }

    /**
     * Returns whether the shortest path from a port avoids going back to where the packet came
     * from.
     */
    private boolean leadsOnward(
        ConnectPoint next, ConnectPoint target, Set<ConnectPoint> cameFrom) {
      Optional<Path> path = paths.shortest(next, target);
      return path.isPresent()
          && path.get().links().stream().map(Link::from).noneMatch(cameFrom::contains);
    }

    /**
     * Returns whether the pair has a rule for this ingress port, which is the case if the pair was
     * moved to a longer path.
     */
    private boolean hasRule(HostPair pair, ConnectPoint in) {
      FlowKey key = pair.rule(in, in.port(), topology, owner, priority).key();
      Optional<FlowEntry> entry = context.network().flow(key);
      return entry.isPresent()
          && entry.get().state() != FlowState.PENDING_REMOVE
          && isOurs(entry.get().rule());
    }
  }
}
