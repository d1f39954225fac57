package io.vantage.apps.intent;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.path.ConstrainedPaths;
import io.vantage.path.LinkMetrics;
import io.vantage.path.NoPathException;
import io.vantage.path.Path;
import io.vantage.path.PathPair;
import io.vantage.path.Paths;
import io.vantage.path.Reservations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles intents into rules. The result depends only on the arguments, so it is the same on every
 * replica.
 *
 * <p>Each rule also matches its ingress port. So paths that share a switch, but no link, do not
 * interfere, and no packet can loop.
 *
 * <p>An intent without constraints uses the detours of the app "forwarding". One with constraints
 * never does, because a detour ignores them. For the same reason, it drops its packets while it has
 * no path.
 */
public final class IntentCompiler {

  private final String name;
  private final Intent intent;
  private final List<Route> previousRoutes;
  private final Topology topology;
  private final LinkMetrics metrics;
  private final Reservations reservedByOthers;
  private final Set<ConnectPoint> protectedPorts;

  // The result so far. For a host-to-host intent, the two directions are added one after the other.
  private final List<Route> routes = new ArrayList<>();
  private final SortedMap<Integer, List<FlowRule>> layers = new TreeMap<>();
  private final List<Group> groups = new ArrayList<>();
  private Reservations reservations = Reservations.NONE;

  private IntentCompiler(
      String name,
      Intent intent,
      List<Route> previousRoutes,
      Topology topology,
      LinkMetrics metrics,
      Reservations reservedByOthers,
      Set<ConnectPoint> protectedPorts) {
    this.name = name;
    this.intent = intent;
    this.previousRoutes = previousRoutes;
    this.topology = topology;
    this.metrics = metrics;
    this.reservedByOthers = reservedByOthers;
    this.protectedPorts = protectedPorts;
  }

  /**
   * Returns the rules for an intent, or why there can be none.
   *
   * @param name the name that the user has chosen
   * @param previousRoutes the intent's previous routes, which are kept if they still meet its
   *     constraints
   * @param reservedByOthers the bandwidth that all other intents have reserved
   * @param protectedPorts the ports whose links have a detour
   */
  public static Compilation compile(
      String name,
      Intent intent,
      List<Route> previousRoutes,
      Topology topology,
      LinkMetrics metrics,
      Reservations reservedByOthers,
      Set<ConnectPoint> protectedPorts) {
    return new IntentCompiler(
            name, intent, previousRoutes, topology, metrics, reservedByOthers, protectedPorts)
        .compile();
  }

  private Compilation compile() {
    Compilation result = findPaths();
    if (!(result instanceof Failed failed) || !intent.constraints().forbidsPaths()) {
      return result;
    }
    Installable reachable = failed.desiredState();
    Set<FlowKey> served = reachable.rules().stream().map(FlowRule::key).collect(Collectors.toSet());
    List<FlowRule> drops = dropRules().filter(rule -> !served.contains(rule.key())).toList();
    List<List<FlowRule>> all = new ArrayList<>(reachable.layers());
    if (!drops.isEmpty()) {
      all.add(0, drops);
    }
    return new Failed(
        failed.reason(),
        /* isConflict= */ false,
        new Installable(reachable.routes(), all, reachable.groups(), reachable.reservations()));
  }

  private Compilation findPaths() {
    if (intent instanceof Intent.PointToPoint pair) {
      return connect(pair.ingress(), pair.egress());
    }
    if (intent instanceof Intent.HostToHost pair) {
      return hostToHost(pair);
    }
    return multiPoint((Intent.MultiPoint) intent);
  }

  /** Returns the rules that drop the intent's packets where they enter the network. */
  private Stream<FlowRule> dropRules() {
    if (intent instanceof Intent.HostToHost pair) {
      return Stream.of(pair, pair.reversed())
          .flatMap(direction ->
              locationOf(direction.a(), topology).stream()
                  .flatMap(location -> topology.portAndNeighbours(location).stream())
                  .flatMap(port -> dropRules(direction.selector(), port)));
    }
    return (intent instanceof Intent.PointToPoint pair
            ? Stream.of(pair.ingress())
            : ((Intent.MultiPoint) intent).ingresses().stream())
        .filter(port -> topology.switches().containsKey(port.dpid()))
        .flatMap(port -> dropRules(intent.selector(), port));
  }

  private Stream<FlowRule> dropRules(Match selector, ConnectPoint ingress) {
    FlowRule drop =
        rule(selector, ingress, List.of()).toBuilder()
            .purpose(Purpose.internal("intent " + name + ", which has no path"))
            .build();
    return keepsPriorityTags(drop, selector) ? Stream.of(drop, untagging(drop)) : Stream.of(drop);
  }

  /** A switch with several tables removes priority tags earlier. */
  private static boolean keepsPriorityTags(FlowRule rule, Match selector) {
    return rule.table() == 0 && selector.fields().contains(MatchField.UNTAGGED);
  }

  /** Returns a path finder that respects the bandwidth reserved so far. */
  private ConstrainedPaths paths() {
    return new ConstrainedPaths(topology, metrics, reservedByOthers.plus(reservations));
  }

  /** Returns where a host is, if it is known. */
  static Optional<ConnectPoint> locationOf(HostKey host, Topology topology) {
    return topology.host(host.mac(), host.vlan()).map(Host::location);
  }

  private Compilation hostToHost(Intent.HostToHost hosts) {
    Optional<ConnectPoint> a = locationOf(hosts.a(), topology);
    Optional<ConnectPoint> b = locationOf(hosts.b(), topology);
    if (a.isEmpty() || b.isEmpty()) {
      HostKey unknown = a.isEmpty() ? hosts.a() : hosts.b();
      return new Failed("host " + unknown + " is not known");
    }
    if (a.equals(b)) {
      return new Failed("both hosts are at port " + a.get()); // no switch sees their packets
    }
    // A host on an unmanaged switch can be reached through several of our ports. Use the nearest.
    Optional<Path> nearest =
        hasLink(a.get()) || hasLink(b.get())
            ? new Paths(() -> topology).betweenHosts(a.get(), b.get())
            : Optional.empty();
    return connect(nearest.map(Path::from).orElse(a.get()), nearest.map(Path::to).orElse(b.get()));
  }

  private boolean hasLink(ConnectPoint port) {
    Link first = new Link(port, ConnectPoint.NOWHERE);
    SortedSet<Link> rest = topology.links().tailSet(first);
    return !rest.isEmpty() && rest.first().from().equals(port);
  }

  /** Connects one port to another, and back if the intent connects hosts. */
  private Compilation connect(ConnectPoint from, ConnectPoint to) {
    try {
      Route forward = findRoute(paths(), from, to);
      add(List.of(forward), intent.selector());
      if (intent instanceof Intent.HostToHost pair) {
        add(List.of(reverseRoute(forward)), pair.reversed().selector());
      }
      return installed();
    } catch (NoPathException e) {
      return new Failed(e.getMessage());
    }
  }

  private Route findRoute(ConstrainedPaths paths, ConnectPoint from, ConnectPoint to) {
    for (Route route : previousRoutes) {
      if (route.endpoints().equals(List.of(from, to))
          && route.unprotected().isEmpty()
          && isAllowed(route, paths)) {
        return route;
      }
    }
    String noBackupReason = "";
    if (intent.protect()) {
      try {
        PathPair disjointPaths = paths.disjoint(from, to, intent.constraints());
        boolean hasLinks = !disjointPaths.primary().links().isEmpty();
        return new Route(
            disjointPaths.primary(),
            Optional.of(disjointPaths.backup()).filter(path -> hasLinks),
            "");
      } catch (NoPathException e) {
        // Fall back to a single path. This matters most when the other path has just failed.
        noBackupReason = e.getMessage();
      }
    }
    Path path = paths.shortest(from, to, intent.constraints());
    return new Route(path, Optional.empty(), noBackupReason);
  }

  private boolean isAllowed(Route route, ConstrainedPaths paths) {
    return route.paths().stream().allMatch(path -> paths.allows(path, intent.constraints()));
  }

  /** Returns the route back, over the same links if the constraints allow it. */
  private Route reverseRoute(Route forward) {
    ConstrainedPaths paths = paths();
    Route independent = findRoute(paths, forward.path().to(), forward.path().from());
    if (previousRoutes.contains(independent)) {
      return independent;
    }
    Optional<Path> backup =
        independent.backup().flatMap(any -> forward.backup()).map(Path::reversed);
    Route mirrored = new Route(forward.path().reversed(), backup, independent.unprotected());
    boolean isAsGood =
        backup.isPresent() == independent.backup().isPresent() && isAllowed(mirrored, paths);
    return isAsGood ? mirrored : independent;
  }

  /**
   * Compiles a multi-point intent. If some ports cannot be reached, the intent fails but still gets
   * rules for the others.
   */
  private Compilation multiPoint(Intent.MultiPoint ports) {
    ConstrainedPaths allowed = paths();
    if (!previousRoutes.isEmpty()
        && previousRoutes.stream().allMatch(route -> isAllowed(route, allowed))) {
      add(previousRoutes, intent.selector());
      return installed();
    }
    try {
      addTree(allowed.tree(ports.ingresses(), ports.egresses(), ports.constraints()));
      return installed();
    } catch (NoPathException e) {
      addTree(treeOfReachablePorts(ports, allowed));
      return new Failed(e.getMessage(), false, installed());
    }
  }

  private void addTree(List<Path> tree) {
    add(
        tree.stream().map(path -> new Route(path, Optional.empty(), "")).toList(),
        intent.selector());
  }

  private static List<Path> treeOfReachablePorts(
      Intent.MultiPoint ports, ConstrainedPaths allowed) {
    boolean isFanOut = ports.egresses().size() > 1;
    Set<ConnectPoint> reachable = new TreeSet<>(isFanOut ? ports.egresses() : ports.ingresses());
    Function<Set<ConnectPoint>, List<Path>> part =
        subset -> {
          try {
            return allowed.tree(
                isFanOut ? ports.ingresses() : subset,
                isFanOut ? subset : ports.egresses(),
                ports.constraints());
          } catch (NoPathException e) {
            return List.of();
          }
        };
    reachable.removeIf(end -> part.apply(Set.of(end)).isEmpty());
    return part.apply(reachable);
  }

  /** The outputs for the packets that arrive at one port. */
  private static final class Hop {
    private final Set<ConnectPoint> outputPorts = new TreeSet<>();
    private int linksToEgress;
    private OptionalInt failoverGroup = OptionalInt.empty();
  }

  /**
   * Adds the rules of one direction.
   *
   * @param added either one route, which may have a backup, or several routes without backups that
   *     form a tree
   */
  private void add(List<Route> added, Match selector) {
    SortedMap<ConnectPoint, Hop> hops = new TreeMap<>();
    for (Route route : added) {
      addHops(route.path(), hops);
      route.backup().ifPresent(backup -> addBackup(route.path(), backup, selector, hops));
    }
    boolean usesDetours =
        !intent.constraints().forbidsPaths()
            && added.stream().allMatch(route -> route.backup().isEmpty());
    hops.forEach((in, hop) -> {
      List<FlowRule> layer = layers.computeIfAbsent(hop.linksToEgress, n -> new ArrayList<>());
      FlowRule rule = rule(selector, in, actions(hop, usesDetours));
      layer.add(rule);
      if (keepsPriorityTags(rule, selector)
          && added.stream().anyMatch(route -> route.path().from().equals(in))) {
        layer.add(untagging(rule));
      }
    });
    routes.addAll(added);
    List<Link> links = added.stream().flatMap(Route::links).toList();
    reservations = reservations.plus(Reservations.on(links, intent.constraints().bandwidthMbps()));
  }

  private static void addHops(Path path, SortedMap<ConnectPoint, Hop> hops) {
    List<Link> links = path.links();
    ConnectPoint in = path.from();
    for (int i = 0; i <= links.size(); i++) {
      Hop hop = hops.computeIfAbsent(in, key -> new Hop());
      hop.outputPorts.add(i < links.size() ? links.get(i).from() : path.to());
      hop.linksToEgress = Math.max(hop.linksToEgress, links.size() - i);
      in = i < links.size() ? links.get(i).to() : in;
    }
  }

  /** Adds the hops of a backup path. The first switch takes it if the first link is down. */
  private void addBackup(
      Path path, Path backup, Match selector, SortedMap<ConnectPoint, Hop> hops) {
    Hop firstHop = hops.get(path.from());
    Set<ConnectPoint> chosen = Set.copyOf(firstHop.outputPorts);
    addHops(backup, hops);
    firstHop.outputPorts.retainAll(chosen);
    ConnectPoint toBackup = backup.links().get(0).from();
    addFailoverGroup(
        firstHop, path.links().get(0).from(), bucket(toBackup.port(), toBackup.port()));
    // A returned packet differs from traffic in the opposite direction only by its destination.
    if (Stream.of(Field.ETH_DST, Field.IP_DST, Field.IPV6_DST)
        .flatMap(field -> selector.get(field).stream())
        .anyMatch(MatchField::isExact)) {
      addCrankback(path.links(), toBackup, hops);
    }
  }

  /**
   * Makes a later switch whose next link is down send the packets back along the path, until the
   * first switch puts them on the backup path.
   */
  private void addCrankback(
      List<Link> links, ConnectPoint toBackup, SortedMap<ConnectPoint, Hop> hops) {
    ConnectPoint wayBack = toBackup;
    for (int i = 1; i < links.size(); i++) {
      Link previous = links.get(i - 1);
      addFailoverGroup(
          hops.get(previous.to()),
          links.get(i).from(),
          bucket(previous.to().port(), PortNumbers.IN_PORT));
      Hop returning = new Hop();
      returning.outputPorts.add(wayBack);
      // These rules come last in a change, because they may replace rules of the old path.
      returning.linksToEgress = Integer.MAX_VALUE;
      hops.putIfAbsent(previous.from(), returning);
      wayBack = previous.to();
    }
  }

  /**
   * Lets a hop use a second bucket while its output port is down, if its switch supports groups.
   */
  private void addFailoverGroup(Hop hop, ConnectPoint output, Group.Bucket fallback) {
    if (supportsGroups(output.dpid())) {
      int id = intent.id().group(/* isWayBack= */ !routes.isEmpty());
      hop.failoverGroup = OptionalInt.of(id);
      groups.add(
          new Group(
              output.dpid(),
              id,
              Group.Type.FAST_FAILOVER,
              List.of(bucket(output.port(), output.port()), fallback),
              Intent.OWNER));
    }
  }

  private boolean supportsGroups(DatapathId id) {
    SwitchInfo sw = topology.switches().get(id);
    return sw != null && sw.version() != OpenFlowVersion.OF_1_0;
  }

  private static Group.Bucket bucket(int watchedPort, int output) {
    return new Group.Bucket(0, watchedPort, List.of(new Action.Output(output)));
  }

  private List<Action> actions(Hop hop, boolean usesDetours) {
    if (hop.failoverGroup.isPresent()) {
      return List.of(new Action.ToGroup(hop.failoverGroup.getAsInt()));
    }
    return hop.outputPorts.stream()
        .map(port ->
            usesDetours && protectedPorts.contains(port)
                ? ProtectedPorts.output(port.port())
                : new Action.Output(port.port()))
        .toList();
  }

  private FlowRule rule(Match selector, ConnectPoint in, List<Action> actions) {
    List<MatchField> fields = new ArrayList<>(selector.fields());
    fields.add(Field.IN_PORT.is(in.port()));
    return FlowRule.on(in.dpid())
        .table(topology.table(in.dpid(), Stage.FORWARDING))
        .priority(priority())
        .match(new Match(fields))
        .actions(actions)
        .cookie(intent.id().number())
        .owner(Intent.OWNER)
        .purpose("intent " + name)
        .build();
  }

  /** Where intents overlap, the one for which the user has given more conditions wins. */
  private int priority() {
    int conditions = intent instanceof Intent.HostToHost ? 0 : intent.selector().fields().size();
    return Math.min(TableLayout.INTENT_PRIORITY + conditions, TableLayout.ROUTER_PRIORITY - 1);
  }

  private Installable installed() {
    return new Installable(routes, List.copyOf(layers.values()), groups, reservations);
  }

  /**
   * Returns the variant of a rule for frames with a priority tag (a VLAN tag with ID 0). The
   * variant removes the tag, so that the other rules of the path match. This is needed on switches
   * with a single table, which do not remove such tags earlier.
   */
  private static FlowRule untagging(FlowRule rule) {
    List<MatchField> match = new ArrayList<>(rule.match().fields());
    match.replaceAll(each -> each.equals(MatchField.UNTAGGED) ? MatchField.PRIORITY_TAGGED : each);
    List<Action> actions = new ArrayList<>(rule.actions());
    actions.add(0, new Action.PopVlan());
    return rule.toBuilder().match(new Match(match)).actions(actions).build();
  }
}
