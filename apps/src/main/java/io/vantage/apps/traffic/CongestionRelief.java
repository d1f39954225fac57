package io.vantage.apps.traffic;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.forwarding.HostPair;
import io.vantage.apps.forwarding.Rerouting;
import io.vantage.apps.support.PortPoller;
import io.vantage.apps.support.PortRates;
import io.vantage.apps.traffic.LinkLoad.PairLoad;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.TableLayout;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.path.ConstrainedPaths;
import io.vantage.path.Constraints;
import io.vantage.path.LinkMetrics;
import io.vantage.path.NoPathException;
import io.vantage.path.Path;
import io.vantage.path.Reservations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Traffic} app on one replica. It measures the load of links. While this replica
 * leads the system partition, it also reroutes the traffic between two hosts (a host pair) from a
 * congested link to another path.
 */
final class CongestionRelief {
  private static final Logger LOG = LoggerFactory.getLogger(Traffic.class);

  private static final int MIN_REPORTED_PERCENT = 10;
  private static final int MAX_PAIR_LOADS = 20;

  /** Number of polls after a move until the loads of all switches reflect it. */
  private static final int POLLS_AFTER_MOVE = 3;

  private final ConcurrentMap<DatapathId, Sample> samples = new ConcurrentHashMap<>();
  private volatile TrafficSettings settings = TrafficSettings.DEFAULT;
  private final AppContext context;
  private final AppMap<LinkLoad> loads;
  private final Rerouting rerouting;
  private volatile long lastDecisionNanos;

  /** The number of polls between the last decision and the next. */
  private volatile int pollsToWait = 1;

  /**
   * The byte counters of a switch's rules at one moment. The time is from {@link
   * AppContext#nanoTime}.
   */
  private record Sample(Map<FlowKey, Long> bytes, long nanos) {}

  CongestionRelief(AppContext context) {
    this.context = context;
    loads = context.map("loads", LinkLoad::text, LinkLoad::parse);
    rerouting = new Rerouting(context, Traffic.NAME, TableLayout.REROUTED_PRIORITY);
    lastDecisionNanos = context.nanoTime();
  }

  void start() {
    context.configure(TrafficSettings.DEFAULT, changed -> settings = changed);
    PortPoller.start(context, () -> settings.pollSeconds(), this::measure);
    context.every(Duration.ofSeconds(1), this::moveOnePairIfDue);
  }

  private void measure(DatapathId dpid, Map<Port, Optional<PortRates>> rates) {
    if (rates.values().stream().allMatch(Optional::isEmpty)) {
      // This replica may have just become the switch's master, so an earlier sample is outdated.
      // The load that the previous master reported stays valid.
      samples.remove(dpid);
      return;
    }
    Map<Integer, Long> sentKbpsByPort = new TreeMap<>();
    boolean congested = false;
    for (Map.Entry<Port, Optional<PortRates>> each : rates.entrySet()) {
      Port port = each.getKey();
      long kbps = each.getValue().map(rate -> (long) rate.sentBitsPerSecond() / 1000).orElse(0L);
      double percent = settings.percent(kbps, port.speedKbps());
      if (percent >= MIN_REPORTED_PERCENT && !context.paths().isEdge(port.connectPoint())) {
        sentKbpsByPort.put(port.number(), kbps);
        congested |= percent >= settings.congestedPercent();
      }
    }
    if (congested) {
      context
          .flowCounters(dpid)
          .thenAccept(rules -> measureRules(dpid, sentKbpsByPort, rules.items()));
    } else {
      samples.remove(dpid);
      publish(dpid, new LinkLoad(sentKbpsByPort, List.of()));
    }
  }

  private void measureRules(
      DatapathId dpid, Map<Integer, Long> sentKbpsByPort, List<FlowCounters> counters) {
    Map<FlowKey, Long> bytes = new HashMap<>();
    counters.forEach(each -> bytes.put(each.rule().key(), each.bytes()));
    Sample now = new Sample(bytes, context.nanoTime());
    Sample before = samples.put(dpid, now);
    if (before == null) {
      return; // rates need two samples, so a brief congestion is ignored
    }
    List<PairLoad> pairLoads = new ArrayList<>();
    long millis = Math.max(1, (now.nanos() - before.nanos()) / 1_000_000);
    for (FlowCounters ruleCounters : counters) {
      FlowKey key = ruleCounters.rule().key();
      long newBytes = ruleCounters.bytes() - before.bytes().getOrDefault(key, 0L);
      long kbps = 8 * newBytes / millis;
      context
          .network()
          .flow(key)
          .map(FlowEntry::rule)
          .filter(rule -> kbps > 0 && Set.of(Traffic.NAME, Forwarding.NAME).contains(rule.owner()))
          .flatMap(rule -> pairLoad(rule, kbps))
          .filter(pairLoad -> sentKbpsByPort.containsKey(pairLoad.port()))
          .ifPresent(pairLoads::add);
    }
    pairLoads.sort(Comparator.comparingLong(PairLoad::kbps).reversed());
    publish(dpid, new LinkLoad(sentKbpsByPort, pairLoads.stream().limit(MAX_PAIR_LOADS).toList()));
  }

  private static Optional<PairLoad> pairLoad(FlowRule rule, long kbps) {
    return HostPair.of(rule)
        .flatMap(pair -> HostPair.output(rule).map(out -> new PairLoad(out.port(), pair, kbps)));
  }

  private void publish(DatapathId dpid, LinkLoad load) {
    if (!load.equals(loads.get(dpid.toString()).orElse(LinkLoad.NONE))) {
      loads.put(dpid.toString(), load);
    }
  }

  private void moveOnePairIfDue() {
    long now = context.nanoTime();
    if (now - lastDecisionNanos
        < TimeUnit.SECONDS.toNanos((long) pollsToWait * settings.pollSeconds())) {
      return;
    }
    lastDecisionNanos = now;
    pollsToWait = 1;
    if (context.leadsCluster()) {
      MoveSelector selector = new MoveSelector(context.network().topology());
      selector.next().ifPresent(move -> apply(move, selector.percent(move.congested(), 0)));
    }
  }

  private void apply(Move move, double congestedPercent) {
    LOG.info(
        "rerouting {} to {} over {} links, which takes {} Mbit/s off {} (utilisation {} %)",
        move.pair().src(),
        move.pair().dst(),
        move.path().links().size(),
        move.kbps() / 1000,
        move.congested(),
        Math.round(congestedPercent));
    rerouting.move(move.pair(), move.path());
    pollsToWait = POLLS_AFTER_MOVE;
  }

  /** The decision to move a pair that sends {@code kbps} from a congested port to another path. */
  private record Move(HostPair pair, long kbps, ConnectPoint congested, Path path) {}

  /**
   * Selects the next pair of hosts to move. It takes the most congested link. Of the pairs on that
   * link that have a better path, it takes the one that sends the most. A path is better if all its
   * links, with the pair's traffic added, are clearly less loaded than the congested link is now.
   * So the next move never undoes this one, and a pair that fills a link by itself stays.
   *
   * <p>A path may enter an unmanaged switch only at the port that is {@linkplain
   * io.vantage.path.Paths#mayEnter nearest to the sender}, because {@link Rerouting} would
   * otherwise undo the move.
   */
  private final class MoveSelector {
    private final Topology topology;
    private final Map<DatapathId, LinkLoad> loadBySwitch = new TreeMap<>();

    /** Reads the loads of the connected switches, and deletes those of all others. */
    MoveSelector(Topology topology) {
      this.topology = topology;
      for (Map.Entry<String, LinkLoad> each : loads.all().entrySet()) {
        DatapathId dpid = DatapathId.parse(each.getKey());
        if (topology.connected().contains(dpid)) {
          loadBySwitch.put(dpid, each.getValue());
        } else {
          loads.remove(each.getKey());
        }
      }
    }

    Optional<Move> next() {
      return loadBySwitch.entrySet().stream()
          .flatMap(
              each ->
                  each.getValue().ports().keySet().stream()
                      .map(port -> new ConnectPoint(each.getKey(), port)))
          .filter(port -> percent(port, 0) >= settings.congestedPercent())
          .sorted(Comparator.comparingDouble(port -> -percent(port, 0)))
          .flatMap(
              port ->
                  loadBySwitch.get(port.dpid()).pairLoads().stream()
                      .filter(pairLoad -> pairLoad.port() == port.port())
                      .flatMap(pairLoad -> move(pairLoad, port).stream()))
          .findFirst();
    }

    private Optional<Move> move(PairLoad pairLoad, ConnectPoint congested) {
      HostPair pair = pairLoad.pair();
      double maxPercent = percent(congested, 0) - settings.gainPercent();
      // The measured load of these ports already includes the pair's traffic.
      Set<ConnectPoint> currentOutputs = outputs(pair);
      Optional<ConnectPoint> from = topology.host(pair.src(), pair.vlan()).map(Host::location);
      Optional<ConnectPoint> to = topology.host(pair.dst(), pair.vlan()).map(Host::location);
      Predicate<Link> hasCapacity =
          link ->
              percent(link.from(), currentOutputs.contains(link.from()) ? 0 : pairLoad.kbps())
                      <= maxPercent
                  && from.filter(it -> context.paths().mayEnter(it, link.from())).isPresent();
      ConstrainedPaths paths =
          new ConstrainedPaths(
              topology, LinkMetrics.unmeasured(topology), Reservations.NONE, hasCapacity);
      try {
        return from.flatMap(a -> to.map(b -> paths.shortest(a, b, Constraints.NONE)))
            .map(path -> new Move(pair, pairLoad.kbps(), congested, path));
      } catch (NoPathException e) {
        return Optional.empty();
      }
    }

    /**
     * Returns the utilisation that the link from a port would have with {@code moreKbps} of
     * additional traffic.
     */
    double percent(ConnectPoint start, long moreKbps) {
      LinkLoad load = loadBySwitch.getOrDefault(start.dpid(), LinkLoad.NONE);
      long speed = Optional.ofNullable(topology.ports().get(start)).map(Port::speedKbps).orElse(0L);
      return settings.percent(load.ports().getOrDefault(start.port(), 0L) + moreKbps, speed);
    }
  }

  /** Returns the ports by which switches send the packets of a pair. */
  private Set<ConnectPoint> outputs(HostPair pair) {
    Map<String, Set<ConnectPoint>> byOwner = new HashMap<>();
    for (DatapathId dpid : context.network().topology().switches().keySet()) {
      for (FlowEntry entry : context.network().flows(dpid)) {
        FlowRule rule = entry.rule();
        if (HostPair.of(rule).filter(pair::equals).isPresent()) {
          Set<ConnectPoint> outputs = byOwner.computeIfAbsent(rule.owner(), o -> new HashSet<>());
          HostPair.output(rule).ifPresent(outputs::add);
        }
      }
    }
    return byOwner.getOrDefault(Traffic.NAME, byOwner.getOrDefault(Forwarding.NAME, Set.of()));
  }
}
