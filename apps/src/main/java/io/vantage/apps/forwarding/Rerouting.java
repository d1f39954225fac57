package io.vantage.apps.forwarding;

import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.RuleChanges;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Host;
import io.vantage.model.Link;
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
import java.util.stream.Collectors;

/**
 * Keeps an app's rules for pairs of hosts consistent with the network. After each change that can
 * break rules, and periodically, a replica checks the rules of the switches that it leads. For each
 * pair of hosts with a rule that is not {@linkplain RuleCheck sound}, it replaces the pair's rules
 * on all switches with those of the current shortest path. If there is no path, the rules stay:
 * they may still work, for example when only the connection to a switch is lost. They are deleted
 * with their destination.
 *
 * <p>So only the leader of the switch that lost its way out acts. If two switches of a path break
 * at once, their leaders arrive at the same rules, because paths are the same on every replica. The
 * next check finds any change that slips in between. Runs on the app's thread.
 */
public final class Rerouting {
  private static final Duration LOOK = Duration.ofSeconds(5);

  /** By then all replicas know of a change, and what they had in flight is committed. */
  private static final Duration SETTLED = Duration.ofSeconds(1);

  /** A check visits every switch: in a large network, it waits so that it serves more changes. */
  private static final Duration DELAY_PER_100_SWITCHES = Duration.ofMillis(5);

  final Multipath multipath;

  private final AppContext context;
  private final String owner;
  private final int priority;
  private final CoalescingTask wakeup;
  private volatile Duration delay = Duration.ZERO;

  /** Anyone can make hosts change all the time; checks for that get a tenth of the thread. */
  private volatile Duration hostDelay = Duration.ZERO;

  /**
   * Begins at once.
   *
   * @param owner app whose rules are all made by {@link Pair} with this priority
   */
  public Rerouting(AppContext context, String owner, int priority) {
    this.context = context;
    this.owner = owner;
    this.priority = priority;
    this.multipath = new Multipath(context, owner, priority);
    this.wakeup = new CoalescingTask(context, () -> delay, this::repair);
    wakeup.follow(Rerouting::mayBreakRules);
    new CoalescingTask(context, () -> hostDelay, wakeup::request)
        .follow(NetworkEvent.HostChanged.class::isInstance);
    context.every(LOOK, this::repair);
  }

  /** Requests a check of the rules soon; one check serves many requests. Thread-safe. */
  void request() {
    wakeup.request();
  }

  /** Returns whether every link of the path still exists. */
  boolean isSound(Path path) {
    return context.network().topology().links().containsAll(path.links());
  }

  private static boolean mayBreakRules(NetworkEvent event) {
    if (event instanceof NetworkEvent.PortChanged port) {
      return port.change() == Change.REMOVED || !port.port().up();
    }
    // Also a new link, which may mend what was left broken.
    return CoalescingTask.isTopologyChange(event) && !(event instanceof NetworkEvent.HostChanged);
  }

  private void repair() {
    long began = context.nanoTime();
    Topology topology = context.network().topology();
    delay = DELAY_PER_100_SWITCHES.multipliedBy(topology.switches().size() / 100);
    List<DesiredRules> rules = new ArrayList<>();
    Set<Pair> changed = new HashSet<>();
    for (Pair pair : broken(topology)) {
      Optional<Host> destination =
          Neighbours.reachable(pair.dst(), pair.vlan(), topology, context.paths());
      Optional<Path> path = destination.flatMap(to -> path(pair, to, topology));
      path.ifPresent(found -> rules.add(multipath.rules(pair, found, topology)));
      if (path.isPresent() || destination.isEmpty()) {
        changed.add(pair);
      }
    }
    if (!changed.isEmpty()) {
      DesiredRules wanted = DesiredRules.union(rules);
      replace(changed, wanted, topology);
      context.schedule(SETTLED, () -> tidy(changed, wanted));
    }
    hostDelay = Duration.ofNanos(Math.min(9 * (context.nanoTime() - began), SETTLED.toNanos()));
  }

  /**
   * Deletes rules of an old path that were added late, by a replica that did not know of the change
   * yet. Skips pairs that have been given another path since, also those that had none.
   */
  private void tidy(Set<Pair> changed, DesiredRules wanted) {
    Topology topology = context.network().topology();
    RuleCheck now = new RuleCheck(topology);
    RuleChanges left = RuleChanges.between(present(changed, topology), wanted);
    Set<Pair> moved = pairs(left.missing());
    Set<Pair> led = pairs(wanted);
    List<FlowKey> late = new ArrayList<>();
    for (FlowRule rule : left.stale().rules()) {
      Pair pair = Pair.of(rule).orElseThrow();
      if (!moved.contains(pair) && (led.contains(pair) || !now.isSound(rule, pair))) {
        late.add(rule.key());
      }
    }
    context.removeFlows(late);
  }

  private static Set<Pair> pairs(DesiredRules of) {
    return of.rules().stream().flatMap(rule -> Pair.of(rule).stream()).collect(Collectors.toSet());
  }

  /** Moves a pair of hosts to a path, away from the one that it had from this app. */
  public void move(Pair pair, Path path) {
    Topology topology = context.network().topology();
    DesiredRules wanted = DesiredRules.of(pair.rules(path, topology, owner, priority));
    replace(Set.of(pair), wanted, topology);
  }

  private void replace(Set<Pair> pairs, DesiredRules wanted, Topology seen) {
    RuleChanges changes = RuleChanges.between(present(pairs, seen), wanted);
    if (changes.isEmpty()) {
      return;
    }
    // The new path comes first: the controller forwards what misses a rule meanwhile. If this
    // fails, the old rules stay broken, so the next check tries again.
    changes
        .make(context)
        .thenRun(
            () -> {
              if (!context.network().topology().links().equals(seen.links())) {
                request();
              }
            });
  }

  private Set<Pair> broken(Topology topology) {
    RuleCheck now = new RuleCheck(topology);
    Set<Pair> broken = new HashSet<>();
    for (DatapathId dpid : topology.switches().keySet()) {
      if (context.leads(dpid)) {
        for (FlowRule rule : rulesOn(dpid)) {
          Pair.of(rule).filter(pair -> !now.isSound(rule, pair)).ifPresent(broken::add);
        }
      }
    }
    return broken;
  }

  /** Returns the rules for some pairs on all switches. */
  private DesiredRules present(Set<Pair> pairs, Topology topology) {
    return DesiredRules.of(
        topology.switches().keySet().stream()
            .flatMap(dpid -> rulesOn(dpid).stream())
            .filter(rule -> Pair.of(rule).filter(pairs::contains).isPresent())
            .toList());
  }

  private List<FlowRule> rulesOn(DatapathId dpid) {
    return DesiredRules.rulesOn(context.network(), dpid, this::isOurs).toList();
  }

  /** Returns whether this app has made a rule; others may have been added in its name. */
  private boolean isOurs(FlowRule rule) {
    return rule.owner().equals(owner) && (Pair.output(rule).isPresent() || Multipath.splits(rule));
  }

  private Optional<Path> path(Pair pair, Host to, Topology topology) {
    return topology
        .host(pair.src(), pair.vlan())
        .flatMap(from -> context.paths().betweenHosts(from.location(), to.location()));
  }

  /**
   * Finds the rules that still bring packets to their destination, during one check of all rules. A
   * rule is sound if it is in the forwarding table (an older release used another one) and its
   * output port is up, is not the ingress port (a switch sends nothing back there), and leads to
   * the destination or to a connected switch that can forward the packet.
   *
   * <p>A rule that {@linkplain Multipath splits}, or should, is sound if the pair would get it now.
   *
   * <p>A link alone does not show that the packet gets on: an external switch, which Vantage does
   * not control, may join several of ours, and still join some of them when the way to another is
   * gone or the destination has left.
   */
  private final class RuleCheck {
    private final Topology topology;
    private final Paths paths = context.paths();
    private final Set<ConnectPoint> starts = new HashSet<>();
    private final Map<Pair, DesiredRules> plans = new HashMap<>();

    RuleCheck(Topology topology) {
      this.topology = topology;
      for (Link link : topology.links()) {
        if (topology.connected().contains(link.to().dpid())) {
          starts.add(link.from());
        }
      }
    }

    boolean isSound(FlowRule rule, Pair pair) {
      if (Multipath.splits(rule)) {
        DesiredRules plan = plan(pair);
        return plan.rules().contains(rule)
            && plan.groups().stream().noneMatch(missing -> missing.dpid().equals(rule.dpid()));
      }
      ConnectPoint out = Pair.output(rule).orElseThrow();
      return rule.table() == topology.table(rule.dpid(), Stage.FORWARDING)
          && topology.isUp(out)
          && !rule.match().get(Field.IN_PORT).equals(Optional.of(Field.IN_PORT.is(out.port())))
          && leadsOn(pair, out)
          && !isLeftBehind(rule, pair)
          && !(multipath.on && shouldSplit(rule, pair));
    }

    private boolean shouldSplit(FlowRule rule, Pair pair) {
      return plan(pair).rules().stream()
          .anyMatch(other -> Multipath.splits(other) && other.key().equals(rule.key()));
    }

    /** Returns the rules that a pair would get now. */
    private DesiredRules plan(Pair pair) {
      return plans.computeIfAbsent(
          pair,
          any ->
              Neighbours.reachable(pair.dst(), pair.vlan(), topology, paths)
                  .flatMap(to -> path(pair, to, topology))
                  .map(path -> multipath.rules(pair, path, topology))
                  .orElse(DesiredRules.NOTHING));
    }

    /** If the sender came back, the rule would hide that from the controller. */
    private boolean isLeftBehind(FlowRule rule, Pair pair) {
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

    /** While the location of the destination is unknown, any link may lead there. */
    private boolean leadsOn(Pair pair, ConnectPoint out) {
      Optional<Host> known = topology.host(pair.dst(), pair.vlan());
      if (known.isEmpty()) {
        return starts.contains(out);
      }
      SortedSet<ConnectPoint> medium = paths.medium(out);
      if (isDetour(pair, out, known.get())) {
        return false;
      }
      ConnectPoint target = known.get().location();
      return medium.contains(target)
          || (starts.contains(out)
              && medium.stream()
                  .filter(next -> !next.equals(out))
                  .anyMatch(next -> isOnTheWay(next, target, medium) || hasRule(pair, next)));
    }

    /** Returns whether an external switch learns the sender where others cannot reach it. */
    private boolean isDetour(Pair pair, ConnectPoint out, Host to) {
      Optional<Host> from = topology.host(pair.src(), pair.vlan());
      return from.isPresent()
          && Neighbours.isReachable(to, topology, paths)
          && !paths.mayEnter(from.get().location(), out);
    }

    /**
     * Returns whether the shortest path from a port avoids going back to where the packet came
     * from.
     */
    private boolean isOnTheWay(ConnectPoint next, ConnectPoint target, Set<ConnectPoint> cameFrom) {
      Optional<Path> path = paths.shortest(next, target);
      return path.isPresent()
          && path.get().links().stream().map(Link::from).noneMatch(cameFrom::contains);
    }

    /** A pair need not take the shortest path. */
    private boolean hasRule(Pair pair, ConnectPoint in) {
      FlowKey key = pair.rule(in, in.port(), topology, owner, priority).key();
      Optional<FlowEntry> shown = context.network().flow(key);
      return shown.isPresent()
          && shown.get().state() != FlowState.PENDING_REMOVE
          && isOurs(shown.get().rule());
    }
  }
}
