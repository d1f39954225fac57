package io.vantage.apps.forwarding.plan;

import com.google.common.base.Suppliers;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.plan.Installed.GroupUse;
import io.vantage.apps.forwarding.plan.Installed.Order;
import io.vantage.apps.forwarding.protection.Failover;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.Step;
import io.vantage.northbound.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The next safe step from what is {@link Installed} towards a {@link ForwardingPlan}. Thread-safe.
 *
 * <p>The switches change at different moments, and the controller can die at any of them. So no mix
 * of old and new rules may loop or double a frame. This is what happens when a link fails:
 *
 * <ol>
 *   <li><b>The switches at its ends take its detour</b>, by their fast-failover groups. That needs
 *       no controller, and the detour behaves like the link. When the controller learns of the
 *       failure, it makes the detour their only choice ({@link #failover}).
 *   <li><b>Flooding does not change.</b> The link stays on the spanning tree while its detour
 *       works. Otherwise, its ports are closed first, and another link opens when they have
 *       confirmed that and the frames on the old tree have arrived, because a short gap is better
 *       than a loop ({@link #role}).
 *   <li><b>The routes move to the shortest paths that are left</b>, from each host outwards, as in
 *       RFC 6976. A route that still works, by the detour, waits until its new path is complete. A
 *       broken one waits only as long as it could cause a loop ({@link #route}).
 *   <li><b>The link returns.</b> If it was on the tree all the time, its groups use it again.
 *       Otherwise, it stays blocked. The routes move back as in the previous step.
 * </ol>
 *
 * <p>A new host is the other hard case. Switches without a route flood its frames along the tree
 * (ADR 63). A shortcut could then deliver a second copy, or lead a copy back to a switch that
 * floods it again. So routes leave the tree only while no switch floods for their host.
 */
public final class Transition {
  /** The time that frames on an old path get to arrive before the next switch changes. */
  public static final Duration DRAIN_TIME = Duration.ofMillis(250);

  /**
   * The time between a change of the tree and the opening of its new ports. Other masters may still
   * commit what they have decided for the old tree. It starts again when a port of the old tree has
   * closed, so that the frames which have passed that port arrive first.
   */
  public static final Duration FORWARD_DELAY = Duration.ofMillis(200);

  /**
   * The time that a bypassed link gets to return after one of its ports is up. It does not stay on
   * the tree for longer, because the policies take such a port for a host's port.
   */
  static final Duration RETURN_TIME = Duration.ofSeconds(3);

  /**
   * After a restart, the switches get this long to reconnect before the tree avoids them. Open
   * vSwitch tries every 8 s.
   */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(15);

  private static final Predicate<Order<?>> IS_CONFIRMED = order -> !order.isPending();

  public final ForwardingPlan plan;
  private final Installed installed;
  private final Routes routes;
  private final Predicate<ConnectPoint> isSettled;
  private final ChangeTimes times;
  private final long nowNanos;
  private final Supplier<Optional<Wait>> beforeOpening = Suppliers.memoize(this::beforeOpening);

  /**
   * Creates the step for one moment.
   *
   * @param isSettled tests whether link discovery has decided what is attached to a port
   */
  public Transition(
      ForwardingPlan plan,
      Installed installed,
      Predicate<ConnectPoint> isSettled,
      ChangeTimes times,
      long nowNanos) {
    this.plan = plan;
    this.installed = installed;
    this.routes = new Routes(plan, installed);
    this.isSettled = isSettled;
    this.times = times;
    this.nowNanos = nowNanos;
  }

  /** Returns the roles and groups that the ports of a switch should have now. */
  public Step<SwitchSetup> setUp(SwitchInfo sw) {
    // The port of a failed link may have been deleted, and still have a group.
    List<ConnectPoint> ports =
        Stream.concat(
                plan.topology.portsOf(sw.id()).stream().map(Port::connectPoint),
                plan.topology.failedLinksFrom(sw.id()).stream().map(Link::from))
            .distinct()
            .toList();
    SortedMap<Integer, PortRole> roles = new TreeMap<>();
    List<Failover> groups = new ArrayList<>();
    Set<Wait> waits = new HashSet<>();
    boolean isTreeOpen = true;
    boolean isNew = isBeingProbedForTheFirstTime(sw, ports);
    for (ConnectPoint port : ports) {
      Step<PortRole> role =
          isNew ? Step.waiting(PortRole.NONE, new Wait.Discovery(sw.id())) : role(port);
      Step<Optional<Failover>> failover = failover(sw, port);
      if (role.value() != PortRole.NONE) {
        roles.put(port.port(), role.value());
      }
      isTreeOpen &= role.value().isOpen() || plan.roleOf(port) != PortRole.TREE;
      failover.value().ifPresent(groups::add);
      waits.addAll(role.waits());
      waits.addAll(failover.waits());
    }
    // While a port of the tree is still closed, the controller delivers what a flood would lose.
    return new Step<>(
        new SwitchSetup(roles, groups, isTreeOpen && plan.floodsUnknownHosts(sw)), waits);
  }

  /** If a new switch flooded over its links already, its own hosts would miss the frames. */
  private boolean isBeingProbedForTheFirstTime(SwitchInfo sw, List<ConnectPoint> ports) {
    List<ConnectPoint> probed =
        ports.stream()
            .filter(port -> PortNumbers.isOrdinary(port.port()) && plan.topology.isUp(port))
            .toList();
    return installed.roles(sw.id()).values().stream().allMatch(old -> old.value() == PortRole.NONE)
        && !probed.isEmpty()
        && probed.stream().noneMatch(isSettled);
  }

  // ---- 1. detours

  /** Returns the fast-failover group that a port should have now. */
  private Step<Optional<Failover>> failover(SwitchInfo sw, ConnectPoint port) {
    Optional<Link> link = plan.protectedLink(sw, port);
    if (link.isPresent()) {
      return bestDetour(link.get())
          .map(detour -> Optional.of(new Failover(port, /* usesLink= */ true, detour)));
    }
    // A switch deletes the rules that use a group together with it, so it stays as long as they do.
    Optional<GroupUse> use = installed.groupUse(port);
    if (use.isEmpty()) {
      return Step.done(Optional.empty());
    }
    Optional<Detour> detour = standIn(sw, port);
    Optional<Failover> kept = Optional.of(new Failover(port, detour.isEmpty(), detour));
    if (detour.isPresent() && plan.roleOf(port) == PortRole.TREE) {
      return Step.done(kept);
    }
    return switch (use.get()) {
      case OWN_RULES -> Step.waiting(kept, new Wait.Confirmation(sw.id()));
      case OTHERS_ONLY -> Step.waiting(kept, new Wait.PossibleChange(sw.id()));
      case NOBODY -> Step.done(Optional.empty());
    };
  }

  /** A port takes a detour only when all switches on it have confirmed their rules. */
  private Step<Optional<Detour>> bestDetour(Link link) {
    Set<Wait> waits = new HashSet<>();
    for (Detour detour : plan.snapshot.detours().around(link)) {
      Optional<DatapathId> late =
          installed.isChosen(detour) ? Optional.empty() : installed.unconfirmedSwitch(detour);
      if (late.isEmpty()) {
        return new Step<>(Optional.of(detour), waits);
      }
      waits.add(new Wait.PossibleChange(late.get()));
    }
    return new Step<>(Optional.empty(), waits);
  }

  /** Returns the detour that carries the frames of a port whose link has failed. */
  private Optional<Detour> standIn(SwitchInfo sw, ConnectPoint port) {
    return plan.snapshot.detours().aroundFailedLinks().stream()
        .filter(detour -> detour.link().from().equals(port) && plan.hasDetours(sw))
        .filter(installed::isChosen)
        .findFirst();
  }

  /** Returns whether rules should send the frames for a port to its fast-failover group. */
  public boolean usesGroup(SwitchInfo sw, ConnectPoint port) {
    return plan.protectedLink(sw, port).isPresent() || standIn(sw, port).isPresent();
  }

  /**
   * Returns whether a switch should drop the frames of detours that it does not know. If the
   * network loses its protection, these rules go last. Otherwise, hosts would get such frames with
   * the tag.
   */
  public Step<Boolean> dropsStrayTags(SwitchInfo sw) {
    if (plan.hasProtection || !installed.dropsStrayTags(sw.id())) {
      return Step.done(plan.hasDetours(sw));
    }
    return plan.topology.linksTo(sw.id()).stream()
        .map(link -> link.from().dpid())
        .filter(installed::isOnDetour)
        .<Wait>map(Wait.PossibleChange::new)
        .findFirst()
        .or(() -> until(installed.detoursChangedNanos(), DRAIN_TIME))
        .map(wait -> Step.waiting(true, wait))
        .orElse(Step.done(false));
  }

  // ---- 2. flooding

  /** Returns the role that a port should have now. */
  private Step<PortRole> role(ConnectPoint port) {
    PortRole target = plan.roleOf(port);
    Order<PortRole> order = installed.roles(port.dpid()).get(port.port());
    PortRole old = order == null ? PortRole.NONE : order.value();
    if (old == PortRole.TREE && target == PortRole.BLOCKED && reconnection().isPresent()) {
      return Step.waiting(old, reconnection().get());
    } else if (target == PortRole.EDGE && !isSettled.test(port)) {
      PortRole meanwhile = old == PortRole.TREE ? PortRole.BLOCKED : old;
      return Step.waiting(meanwhile, new Wait.Discovery(port.dpid()));
    } else if (target != PortRole.TREE) {
      return Step.done(target);
    } else if (!old.isOpen()) {
      return beforeOpening.get().map(wait -> Step.waiting(old, wait)).orElse(Step.done(target));
    }
    for (Map.Entry<Link, Long> carrier : times.carrierNanos().entrySet()) {
      if (carrier.getKey().from().equals(port)) {
        return until(carrier.getValue(), RETURN_TIME)
            .map(wait -> Step.waiting(target, wait))
            .orElse(Step.done(PortRole.BLOCKED));
      }
    }
    return Step.done(target);
  }

  private Optional<Wait> reconnection() {
    return times
        .startNanos()
        .flatMap(start -> until(start, RECONNECT_TIME))
        .filter(any -> plan.topology.connected().size() < plan.topology.switches().size());
  }

  /**
   * A link opens only when all ports that should be closed are confirmed to be. That includes the
   * ports that are down, because their links may return.
   */
  private Optional<Wait> beforeOpening() {
    return until(times.treeNanos(), FORWARD_DELAY)
        .or(() ->
            plan.topology.connected().stream()
                .filter(dpid -> isClosing(dpid) || mayFloodOutsideThePlan(dpid))
                .<Wait>map(Wait.Confirmation::new)
                .findFirst());
  }

  /**
   * Stays true until the forward delay has started again, even if the switch has just confirmed.
   */
  private boolean isClosing(DatapathId dpid) {
    return times.closing().stream().anyMatch(port -> port.dpid().equals(dpid));
  }

  private boolean mayFloodOutsideThePlan(DatapathId dpid) {
    return installed.roles(dpid).entrySet().stream()
        .anyMatch(each -> {
          PortRole target = plan.roleOf(new ConnectPoint(dpid, each.getKey()));
          PortRole old = each.getValue().value();
          boolean isAllowed =
              target == PortRole.TREE || (target == PortRole.EDGE && old == PortRole.EDGE);
          return !isAllowed && (old.isOpen() || each.getValue().isPending());
        });
  }

  // ---- 3. routes

  /**
   * Returns the ports by which a switch should now send the frames for a host. Without ports, they
   * go to the controller. If the result is empty, the switch should have no rule for them.
   *
   * @param host the host, or empty if it is gone or needs no rule on this switch
   */
  public Step<Optional<List<Integer>>> route(SwitchInfo sw, HostKey key, Optional<Host> host) {
    List<Integer> target = host.map(known -> plan.nextHops(sw, known)).orElse(List.of());
    Optional<List<Integer>> old = installed.route(sw, key).map(Order::value);
    if (target.isEmpty()) {
      return old.isEmpty() ? Step.done(Optional.empty()) : withdraw(sw, key);
    } else if (old.isEmpty()) {
      return firstRoute(sw, host.get(), IS_CONFIRMED).map(Optional::of);
    } else if (old.get().containsAll(target)) {
      return Step.done(Optional.of(target));
    }
    return (routes.deliver(sw, old.get(), host.get())
            ? leaveWorkingRoute(sw, host.get(), old.get(), target)
            : leaveBrokenRoute(sw, host.get(), old.get(), target))
        .map(Optional::of);
  }

  /** Returns the ports for a frame that has missed its rule, or none if there is no path. */
  public List<Integer> portsWithoutRule(SwitchInfo sw, Host host) {
    return firstRoute(sw, host, IS_CONFIRMED).value();
  }

  private Step<List<Integer>> firstRoute(SwitchInfo sw, Host host, Predicate<Order<?>> counts) {
    List<Integer> target = plan.nextHops(sw, host);
    List<Integer> onTree =
        plan.graph.hasLoops && !target.isEmpty()
            ? plan.graph.portsOnTree(sw.id(), host.location())
            : List.of();
    return onTree.isEmpty() || onTree.equals(target)
        ? Step.done(target)
        : routes
            .floodingSwitch(host, counts)
            .map(flooding -> Step.waiting(onTree, new Wait.Confirmation(flooding.id())))
            .orElse(Step.done(target));
  }

  private Step<List<Integer>> leaveWorkingRoute(
      SwitchInfo sw, Host host, List<Integer> old, List<Integer> target) {
    Optional<Wait> wait =
        routes
            .unfinishedSwitch(sw, host, any -> true)
            .or(() -> routes.floodingSwitch(host, IS_CONFIRMED))
            .<Wait>map(other -> new Wait.Confirmation(other.id()))
            .or(() -> until(times.pathsNanos(), DRAIN_TIME))
            .or(() -> installed.drainingUntilNanos(HostKey.of(host)).map(Wait.Deadline::new));
    // The new path may still fail at a disconnected switch that has kept an old route.
    return wait.map(each -> Step.waiting(old, each))
        .orElseGet(() -> Step.done(routes.deliver(sw, target, host) ? target : old));
  }

  /**
   * An old route on the new path can cause a loop only at a junction, or at the host's own switch.
   * A switch with two links passes a frame on, or drops it, because it never returns one.
   */
  private Step<List<Integer>> leaveBrokenRoute(
      SwitchInfo sw, Host host, List<Integer> old, List<Integer> target) {
    Step<List<Integer>> next = firstRoute(sw, host, any -> true);
    if (!plan.graph.hasLoops || !next.waits().isEmpty()) {
      return next;
    }
    List<Integer> common = old.stream().filter(target::contains).toList();
    return routes
        .unfinishedSwitch(
            sw, host, other -> other.id().equals(host.location().dpid()) || isJunction(other))
        .map(other ->
            Step.waiting(common.isEmpty() ? old : common, new Wait.Confirmation(other.id())))
        .orElse(next);
  }

  private boolean isJunction(SwitchInfo sw) {
    return plan.topology.linksFrom(sw.id()).size() + plan.topology.failedLinksFrom(sw.id()).size()
        > 2;
  }

  /** Without a route, the switch floods. Until that is safe, its frames go to the controller. */
  private Step<Optional<List<Integer>>> withdraw(SwitchInfo sw, HostKey host) {
    Optional<SwitchInfo> shortcut =
        plan.floodsUnknownHosts(sw) && plan.graph.hasLoops
            ? routes.switchWithShortcut(sw, host)
            : Optional.empty();
    return shortcut
        .map(other ->
            Step.waiting(Optional.of(List.<Integer>of()), new Wait.Confirmation(other.id())))
        .orElse(Step.done(Optional.empty()));
  }

  /** Returns the deadline at the end of a period, or empty if that is over. */
  private Optional<Wait> until(long startNanos, Duration period) {
    long end = startNanos + period.toNanos();
    return nowNanos - end < 0 ? Optional.of(new Wait.Deadline(end)) : Optional.empty();
  }
}
