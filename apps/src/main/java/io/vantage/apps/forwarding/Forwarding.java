package io.vantage.apps.forwarding;

import com.google.auto.service.AutoService;
import io.vantage.apps.neighbours.Neighbours;
import io.vantage.apps.policy.DesiredRules;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Switch;
import io.vantage.path.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Connects hosts over shortest paths.
 *
 * <p>If the destination of a packet is known, the replica that leads the switch sends the packet
 * straight out of the destination's port. That does not wait for rules on the switches in between,
 * so it is the fastest way and cannot miss one. The rules are committed next, in both directions,
 * and carry all later packets. Handles each packet on the event loop of its switch.
 */
@AutoService(App.class)
public final class Forwarding implements App {
  /** Above 0, that of the table-miss rule. */
  static final int PRIORITY = 10;

  private static final Duration INSTALLING = Duration.ofSeconds(1);
  private static final int MAX_INSTALLING = 65_536;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
  private static final Duration LAST_PAUSE = Duration.ofMillis(1600);
  private static final int MAX_WAITING = 512;

  private static final Duration SWEEP = Duration.ofSeconds(10);

  /**
   * The settings of the app.
   *
   * @param multipath whether the connections of a pair are spread over all its shortest paths
   */
  public record Settings(boolean multipath) {
    static final Settings DEFAULT = new Settings(false);
  }

  private final Semaphore waiting = new Semaphore(MAX_WAITING);
  private volatile AppContext context;
  private volatile ExpiringSet<Pair> installing;
  private volatile Rerouting rerouting;
  private volatile Neighbours neighbours;
  private volatile Strays strays;
  private volatile RuleBudget budget;

  @Override
  public String name() {
    return "forwarding";
  }

  @Override
  public boolean takesAllPackets() {
    return true;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(AppContext given) {
    context = given;
    neighbours = new Neighbours(given);
    strays = new Strays(given);
    budget = new RuleBudget(given, name());
    installing = new ExpiringSet<>(MAX_INSTALLING, INSTALLING, given::nanoTime);
    rerouting = new Rerouting(given, name(), PRIORITY);
    given.configure(Settings.DEFAULT, now -> rerouting.multipath.on = now.multipath());
    given.every(SWEEP, rerouting.multipath::sweep);
    given.every(SWEEP, budget::count);
    given.onPacketIn(this::handle);
  }

  private boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    if (parsed.isEmpty() || EthernetHeader.isLinkLocal(parsed.get().dst().value())) {
      return true;
    }
    EthernetFrame frame = parsed.get();
    ConnectPoint ingress = packet.receivedAt();
    boolean edge = context.isEdge(ingress);
    if (edge) {
      neighbours.meet(frame, ingress);
    }
    if (!frame.dst().isMulticast()) {
      if (!unicast(frame, packet)) {
        tryAgain(frame, packet, FIRST_PAUSE);
      }
    } else if (edge && !neighbours.answer(frame, packet)) {
      // A packet from a link, or from a port that may turn out to be one, has already been
      // broadcast.
      context.broadcast(packet.data(), ingress);
    }
    return true;
  }

  /** Returns false for a packet that must wait for news of its receiver or of links. */
  private boolean unicast(EthernetFrame frame, PacketIn packet) {
    Topology topology = context.network().topology();
    ConnectPoint ingress = packet.receivedAt();
    boolean edge = context.isEdge(ingress);
    Optional<Host> known =
        Neighbours.reachable(frame.dst(), frame.vlan(), topology, context.paths());
    if (known.isEmpty()) {
      if (edge) {
        context.broadcast(packet.data(), ingress);
        neighbours.resolveAgain(frame, ingress);
      }
      return edge;
    }
    ConnectPoint target = known.get().location();
    if (context.paths().medium(ingress).contains(target)) {
      return true;
    }
    Optional<Path> onwards = context.paths().toHost(ingress, target);
    if (onwards.isEmpty()) {
      return false;
    }
    Pair pair = new Pair(frame.src(), frame.dst(), frame.vlan());
    Optional<ConnectPoint> origin = origin(pair, ingress, topology);
    Optional<Path> path = origin.flatMap(from -> context.paths().betweenHosts(from, target));
    if (path.isPresent() && Strays.isStray(ingress, origin.get(), path.get(), context.paths())) {
      if (strays.mustForward(pair, ingress, path.get())) {
        goOn(pair, packet, onwards.get());
      }
      return true;
    }
    context.send(path.orElse(onwards.get()).to(), packet.data());
    path.ifPresent(way -> install(pair, way, packet));
    return true;
  }

  /**
   * Retries a packet with back-off, for about three seconds at most. A rule can take a packet to a
   * switch whose leader has not yet applied the state that the rule was made from. Broadcasting it
   * there could loop over links that are not known yet; dropping it would lose a first packet.
   */
  private void tryAgain(EthernetFrame frame, PacketIn packet, Duration pause) {
    if (pause.compareTo(LAST_PAUSE) > 0 || !waiting.tryAcquire()) {
      return;
    }
    try {
      context.schedule(
          pause,
          () -> {
            waiting.release();
            if (!unicast(frame, packet)) {
              tryAgain(frame, packet, pause.multipliedBy(2));
            }
          });
    } catch (RuntimeException e) { // too many tasks are waiting
      waiting.release();
    }
  }

  /**
   * Returns where the pair's path begins: here, or at the sender if the packet came by a link.
   * Empty if the sender's port is gone: rules back to there would lose the answers.
   */
  private Optional<ConnectPoint> origin(Pair pair, ConnectPoint ingress, Topology topology) {
    return context.paths().isEdge(ingress)
        ? Optional.of(ingress)
        : Neighbours.reachable(pair.src(), pair.vlan(), topology, context.paths())
            .map(Host::location);
  }

  /** Forwards a packet from a switch that is not on the pair's path but received it anyway. */
  private void goOn(Pair pair, PacketIn packet, Path onwards) {
    context.send(onwards.to(), packet.data());
    Set<ConnectPoint> behind = context.paths().medium(packet.receivedAt());
    boolean turnsBack = onwards.links().stream().map(Link::from).anyMatch(behind::contains);
    if (!turnsBack && begin(pair, onwards)) {
      List<FlowRule> rules = pair.rules(onwards, context.network().topology(), name(), PRIORITY);
      add(DesiredRules.of(withTag(rules, packet)), pair, onwards);
    }
  }

  /** Returns the rules for a packet and those that follow it, with the same tag. */
  private static List<FlowRule> withTag(List<FlowRule> plain, PacketIn packet) {
    List<FlowRule> rules = new ArrayList<>(plain);
    if (EthernetHeader.hasPriorityTag(packet.data())) {
      rules.replaceAll(rule -> isMissed(rule, packet) ? Pair.untagging(rule) : rule);
    }
    return rules;
  }

  /** Returns whether to make rules for a pair now. What a port may not have fills no set either. */
  private boolean begin(Pair pair, Path path) {
    return !installing.contains(pair) && budget.spend(path.from()) && installing.add(pair);
  }

  private void install(Pair pair, Path path, PacketIn packet) {
    if (!begin(pair, path)) {
      return;
    }
    strays.announce(pair, path);
    Topology topology = context.network().topology();
    DesiredRules there = rerouting.multipath.rules(pair, path, topology);
    List<FlowRule> rules = withTag(there.rules(), packet);
    List<Group> groups = new ArrayList<>(there.groups());
    if (installing.add(pair.reversed())) {
      context
          .paths()
          .shortest(path.to(), path.from())
          .ifPresent(
              back -> {
                strays.announce(pair.reversed(), back);
                DesiredRules answers = rerouting.multipath.rules(pair.reversed(), back, topology);
                rules.addAll(answers.rules());
                groups.addAll(answers.groups());
              });
    }
    rules.removeIf(rule -> !isMissed(rule, packet) && isPresent(rule));
    add(new DesiredRules(rules, List.of(), groups), pair, path);
  }

  /** Adds the rules of a path; if that fails, the next packet of the pair tries again. */
  private void add(DesiredRules rules, Pair pair, Path path) {
    rules
        .put(context)
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                installing.remove(pair);
                installing.remove(pair.reversed());
              } else if (!rerouting.isSound(path)) {
                rerouting.request();
              }
            });
  }

  /** A packet that came in at a port has missed its rule there, whatever the view still shows. */
  private static boolean isMissed(FlowRule rule, PacketIn packet) {
    return rule.device().equals(packet.device())
        && rule.match().get(Field.IN_PORT).equals(Optional.of(Field.IN_PORT.is(packet.inPort())));
  }

  private boolean isPresent(FlowRule rule) {
    Optional<FlowEntry> shown = context.network().flow(rule.key());
    return shown.isPresent()
        && shown.get().state() == FlowState.ADDED
        && shown.get().rule().equals(rule);
  }
}
