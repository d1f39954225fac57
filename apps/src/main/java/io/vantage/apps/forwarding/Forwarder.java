package io.vantage.apps.forwarding;

import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.TableLayout;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Switch;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Runs the {@link Forwarding} app on one replica. It handles each packet on the event loop of its
 * switch.
 */
final class Forwarder {

  private static final Duration INSTALLING = Duration.ofSeconds(1);
  private static final int MAX_INSTALLING = 65_536;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
  private static final Duration LAST_PAUSE = Duration.ofMillis(1600);
  private static final Duration LAST_PAUSE_FOR_HOSTS = Duration.ofMillis(200);
  private static final Duration COMMIT_TIME = Duration.ofMillis(50);
  private static final int MAX_WAITING = 512;

  private static final Duration SWEEP = Duration.ofSeconds(10);

  private final Semaphore waiting = new Semaphore(MAX_WAITING);
  private final AppContext context;
  private final ExpiringSet<Pair> installing;

  /** Pairs whose rules another replica is probably committing. */
  private final ExpiringSet<Pair> awaited;

  /**
   * Hosts that stayed unknown while a packet waited for them, so that the next one need not wait.
   */
  private final ExpiringSet<MacAddress> unknown;

  private final Rerouting rerouting;
  private final Neighbours neighbours;
  private final Strays strays;
  private final RuleBudget budget;

  Forwarder(AppContext context) {
    this.context = context;
    neighbours = new Neighbours(context);
    strays = new Strays(context);
    budget = new RuleBudget(context, Forwarding.NAME);
    installing = new ExpiringSet<>(MAX_INSTALLING, INSTALLING, context::nanoTime);
    awaited = new ExpiringSet<>(MAX_WAITING / 2, COMMIT_TIME, context::nanoTime);
    unknown = new ExpiringSet<>(MAX_INSTALLING, SWEEP, context::nanoTime);
    rerouting = new Rerouting(context, Forwarding.NAME, TableLayout.FORWARDING_PRIORITY);
  }

  void start() {
    context.configure(Forwarding.Settings.DEFAULT, now -> rerouting.multipath.on = now.multipath());
    context.every(SWEEP, rerouting.multipath::sweep);
    context.every(SWEEP, budget::count);
    context.onPacketIn(this::handle);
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
    if (frame.dst().isMulticast()) {
      multicast(frame, packet, from, edge);
    } else if (from.continueFlood(packet)) {
      strays.reteach(frame, ingress);
    } else {
      unicast(frame, packet, from, FIRST_PAUSE);
    }
    return true;
  }

  private void multicast(EthernetFrame frame, PacketIn packet, Switch from, boolean edge) {
    if (strays.reteach(frame, packet.receivedAt())) {
      from.flood(packet); // without a rule, because the next frame needs the same correction
    } else if (!edge || !neighbours.answer(frame, packet, from)) {
      from.floodMulticast(packet);
    }
  }

  /**
   * Forwards or floods a packet, or tries again after a pause. A packet can reach a switch whose
   * leader has not yet applied the hosts and links that the previous switch's leader knew.
   */
  private void unicast(EthernetFrame frame, PacketIn packet, Switch from, Duration pause) {
    ConnectPoint ingress = packet.receivedAt();
    Optional<ConnectPoint> target = locate(frame.dst(), frame.vlan(), ingress);
    if (target.isEmpty()
        && (context.isEdge(ingress)
            || unknown.contains(frame.dst())
            || pause.compareTo(LAST_PAUSE_FOR_HOSTS) > 0)) {
      if (!pause.equals(FIRST_PAUSE)) {
        unknown.add(frame.dst());
      }
      from.floodUnicast(packet);
      neighbours.resolveAgain(frame, packet, from);
    } else if (target.isEmpty() || !forward(frame, packet, from, target.get())) {
      if (pause.compareTo(LAST_PAUSE) <= 0) {
        later(pause, () -> unicast(frame, packet, from, pause.multipliedBy(2)));
      }
    }
  }

  /** Returns where a host is, if it is known in the broadcast domain of a port. */
  private Optional<ConnectPoint> locate(MacAddress mac, int vlan, ConnectPoint from) {
    return Neighbours.reachable(mac, vlan, context.network().topology(), context.paths())
        .map(Host::location)
        .filter(place -> context.paths().areJoined(from.dpid(), place.dpid()));
  }

  /** Sends a packet one hop further. Returns false if no path is known from here. */
  private boolean forward(EthernetFrame frame, PacketIn packet, Switch from, ConnectPoint target) {
    Paths paths = context.paths();
    ConnectPoint ingress = packet.receivedAt();
    if (paths.medium(ingress).contains(target)) {
      return true;
    }
    Optional<Path> onwards = paths.toHost(ingress, target);
    if (onwards.isEmpty()) {
      return false;
    }
    Pair pair = new Pair(frame.src(), frame.dst(), frame.vlan());
    Optional<ConnectPoint> origin = origin(pair, ingress);
    Optional<Path> path = origin.flatMap(place -> paths.betweenHosts(place, target));
    if (path.isPresent() && Strays.isStray(ingress, origin.get(), path.get(), paths)) {
      if (strays.mustForward(pair, ingress, path.get())) {
        goOn(pair, packet, onwards.get());
      }
      return true;
    }
    path.ifPresent(way -> addRules(pair, way, packet));
    // Sending a packet back could loop. It may be on a longer path whose rule here is still
    // pending.
    Optional<ConnectPoint> output =
        turnsBack(ingress, onwards.get())
            ? desiredRule(pair, ingress).flatMap(entry -> Pair.output(entry.rule()))
            : Optional.of(onwards.get().firstOutput());
    if (output.isPresent() && !from.packetOut(packet, output.get().port())) {
      context.send(output.get(), packet.data()); // through the switch's new master
    }
    return output.isPresent();
  }

  private boolean turnsBack(ConnectPoint ingress, Path onwards) {
    return !context.paths().isEdge(ingress)
        && !onwards.links().isEmpty()
        && context.paths().medium(ingress).contains(onwards.firstOutput());
  }

  private Optional<FlowEntry> desiredRule(Pair pair, ConnectPoint ingress) {
    Topology topology = context.network().topology();
    return context
        .network()
        .flow(
            pair.rule(
                    ingress,
                    ingress.port(),
                    topology,
                    Forwarding.NAME,
                    TableLayout.FORWARDING_PRIORITY)
                .key())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE);
  }

  /** Runs a task after a pause, unless too many are waiting. */
  private void later(Duration pause, Runnable task) {
    if (!waiting.tryAcquire()) {
      return;
    }
    try {
      context.schedule(
          pause,
          () -> {
            waiting.release();
            task.run();
          });
    } catch (RuntimeException e) { // too many tasks are waiting
      waiting.release();
    }
  }

  /**
   * Returns where the pair's path begins: here, or at the sender if the packet came by a link.
   * Empty if the sender's port is gone: rules back to there would lose the answers.
   */
  private Optional<ConnectPoint> origin(Pair pair, ConnectPoint ingress) {
    return context.paths().isEdge(ingress)
        ? Optional.of(ingress)
        : locate(pair.src(), pair.vlan(), ingress);
  }

  /** Forwards a packet from a switch that is not on the pair's path but received it anyway. */
  private void goOn(Pair pair, PacketIn packet, Path onwards) {
    if (turnsBack(packet.receivedAt(), onwards)) {
      strays
          .detourFrom(pair.reversed(), packet.receivedAt())
          .ifPresent(back -> context.send(back, packet.data()));
      return;
    }
    context.send(onwards.firstOutput(), packet.data());
    if (begin(pair, onwards)) {
      List<FlowRule> rules =
          pair.rules(
              onwards,
              context.network().topology(),
              Forwarding.NAME,
              TableLayout.FORWARDING_PRIORITY);
      add(DesiredRules.of(withTag(rules, packet)), pair, onwards);
    }
  }

  /**
   * Adds the rules of a path. In the middle of a path, the leader of the first switch is usually
   * committing them already, so this replica first waits whether they appear.
   */
  private void addRules(Pair pair, Path path, PacketIn packet) {
    ConnectPoint ingress = packet.receivedAt();
    Optional<FlowState> state = desiredRule(pair, ingress).map(FlowEntry::state);
    if (path.from().equals(ingress)
        || state.filter(known -> known != FlowState.PENDING_ADD).isPresent()) {
      install(pair, path, packet);
    } else if (state.isEmpty() && !installing.contains(pair) && awaited.add(pair)) {
      later(
          COMMIT_TIME,
          () -> {
            if (desiredRule(pair, ingress).isEmpty()) {
              install(pair, path, packet);
            }
          });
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
    return !installing.contains(pair) && budget.tryAcquire(path.from()) && installing.add(pair);
  }

  private void install(Pair pair, Path path, PacketIn packet) {
    if (!begin(pair, path)) {
      return;
    }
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
    return rule.dpid().equals(packet.dpid())
        && rule.match().get(Field.IN_PORT).equals(Optional.of(Field.IN_PORT.is(packet.inPort())));
  }

  private boolean isPresent(FlowRule rule) {
    Optional<FlowEntry> shown = context.network().flow(rule.key());
    return shown.isPresent()
        && shown.get().state() == FlowState.ADDED
        && shown.get().rule().equals(rule);
  }
}
