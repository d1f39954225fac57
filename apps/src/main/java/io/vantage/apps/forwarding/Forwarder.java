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

  private static final Duration INSTALL_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_INSTALLING = 65_536;
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(25);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(1600);
  private static final Duration MAX_BACKOFF_FOR_HOSTS = Duration.ofMillis(200);
  private static final Duration COMMIT_TIME = Duration.ofMillis(50);
  private static final int MAX_WAITING = 512;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

  private final Semaphore waiting = new Semaphore(MAX_WAITING);
  private final AppContext context;
  private final ExpiringSet<HostPair> installing;

  /** Pairs whose rules another replica is probably committing. */
  private final ExpiringSet<HostPair> awaited;

  /**
   * Hosts that stayed unknown while a packet waited for them. Further packets to them are flooded
   * at once.
   */
  private final ExpiringSet<MacAddress> unknown;

  private final Rerouting rerouting;
  private final Neighbours neighbours;
  private final StrayPackets strays;
  private final PairLimiter pairLimiter;

  Forwarder(AppContext context) {
    this.context = context;
    neighbours = new Neighbours(context);
    strays = new StrayPackets(context);
    pairLimiter = new PairLimiter(context, Forwarding.NAME);
    installing = new ExpiringSet<>(MAX_INSTALLING, INSTALL_TIMEOUT, context::nanoTime);
    awaited = new ExpiringSet<>(MAX_WAITING / 2, COMMIT_TIME, context::nanoTime);
    unknown = new ExpiringSet<>(MAX_INSTALLING, SWEEP_INTERVAL, context::nanoTime);
    rerouting = new Rerouting(context, Forwarding.NAME, TableLayout.FORWARDING_PRIORITY);
  }

  void start() {
    context.configure(
        Forwarding.Settings.DEFAULT, now -> rerouting.multipath.enabled = now.multipath());
    context.every(SWEEP_INTERVAL, rerouting.multipath::sweep);
    context.every(SWEEP_INTERVAL, pairLimiter::count);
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
      neighbours.learnSender(frame, ingress);
    }
    if (frame.dst().isMulticast()) {
      multicast(frame, packet, from, edge);
    } else if (from.continueFlood(packet)) {
      strays.correctLearning(frame, ingress);
    } else {
      unicast(frame, packet, from, FIRST_BACKOFF);
    }
    return true;
  }

  private void multicast(EthernetFrame frame, PacketIn packet, Switch from, boolean edge) {
    if (strays.correctLearning(frame, packet.receivedAt())) {
      from.flood(packet); // without a rule, because the next frame needs the same correction
    } else if (!edge || !neighbours.answer(frame, packet, from)) {
      from.floodMulticast(packet);
    }
  }

  /**
   * Forwards or floods a unicast packet, or retries with exponential back-off. A retry is needed if
   * this replica has not yet applied the hosts and links that the leader of the previous switch
   * knew.
   */
  private void unicast(EthernetFrame frame, PacketIn packet, Switch from, Duration backoff) {
    ConnectPoint ingress = packet.receivedAt();
    Optional<ConnectPoint> target = locate(frame.dst(), frame.vlan(), ingress);
    if (target.isEmpty()
        && (context.isEdge(ingress)
            || unknown.contains(frame.dst())
            || backoff.compareTo(MAX_BACKOFF_FOR_HOSTS) > 0)) {
      if (!backoff.equals(FIRST_BACKOFF)) {
        unknown.add(frame.dst());
      }
      from.floodUnicast(packet);
      neighbours.resolveAgain(frame, packet, from);
    } else if (target.isEmpty() || !forward(frame, packet, from, target.get())) {
      if (backoff.compareTo(MAX_BACKOFF) <= 0) {
        retryLater(backoff, () -> unicast(frame, packet, from, backoff.multipliedBy(2)));
      }
    }
  }

  /** Returns where a host is, if it is known in the broadcast domain of a port. */
  private Optional<ConnectPoint> locate(MacAddress mac, int vlan, ConnectPoint from) {
    return Neighbours.reachable(mac, vlan, context.network().topology(), context.paths())
        .map(Host::location)
        .filter(location -> context.paths().areJoined(from.dpid(), location.dpid()));
  }

  /** Sends a packet one hop further. Returns false if no path is known from here. */
  private boolean forward(EthernetFrame frame, PacketIn packet, Switch from, ConnectPoint target) {
    Paths paths = context.paths();
    ConnectPoint ingress = packet.receivedAt();
    if (paths.portsOnSameLan(ingress).contains(target)) {
      return true;
    }
    Optional<Path> remaining = paths.toHost(ingress, target);
    if (remaining.isEmpty()) {
      return false;
    }
    HostPair pair = new HostPair(frame.src(), frame.dst(), frame.vlan());
    Optional<ConnectPoint> origin = origin(pair, ingress);
    Optional<Path> path = origin.flatMap(location -> paths.betweenHosts(location, target));
    if (path.isPresent() && StrayPackets.isStray(ingress, origin.get(), path.get(), paths)) {
      if (strays.mustForward(pair, ingress, path.get())) {
        forwardStray(pair, packet, remaining.get());
      }
      return true;
    }
    path.ifPresent(found -> addRules(pair, found, packet));
    // Sending a packet back could cause a loop. It may be on a longer path whose rule on this
    // switch is still pending.
    Optional<ConnectPoint> output =
        turnsBack(ingress, remaining.get())
            ? desiredRule(pair, ingress).flatMap(entry -> HostPair.output(entry.rule()))
            : Optional.of(remaining.get().firstOutput());
    if (output.isPresent() && !from.packetOut(packet, output.get().port())) {
      context.send(output.get(), packet.data()); // through the switch's new master
    }
    return output.isPresent();
  }

  private boolean turnsBack(ConnectPoint ingress, Path remaining) {
    return !context.paths().isEdge(ingress)
        && !remaining.links().isEmpty()
        && context.paths().portsOnSameLan(ingress).contains(remaining.firstOutput());
  }

  private Optional<FlowEntry> desiredRule(HostPair pair, ConnectPoint ingress) {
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

  /** Runs a task after a delay, unless too many tasks are waiting. */
  private void retryLater(Duration backoff, Runnable task) {
    if (!waiting.tryAcquire()) {
      return;
    }
    try {
      context.schedule(
          backoff,
          () -> {
            waiting.release();
            task.run();
          });
    } catch (RuntimeException e) { // too many tasks are waiting
      waiting.release();
    }
  }

  /**
   * Returns where the pair's path begins: at the ingress port, or at the sender's port if the
   * packet came over a link. Returns empty if the sender's port is gone, because rules that lead
   * there would lose the replies.
   */
  private Optional<ConnectPoint> origin(HostPair pair, ConnectPoint ingress) {
    return context.paths().isEdge(ingress)
        ? Optional.of(ingress)
        : locate(pair.src(), pair.vlan(), ingress);
  }

  /** Forwards a packet that has arrived at a switch that is not on the pair's path. */
  private void forwardStray(HostPair pair, PacketIn packet, Path remaining) {
    if (turnsBack(packet.receivedAt(), remaining)) {
      strays
          .detourFrom(pair.reversed(), packet.receivedAt())
          .ifPresent(back -> context.send(back, packet.data()));
      return;
    }
    context.send(remaining.firstOutput(), packet.data());
    if (mayInstall(pair, remaining)) {
      List<FlowRule> rules =
          pair.rules(
              remaining,
              context.network().topology(),
              Forwarding.NAME,
              TableLayout.FORWARDING_PRIORITY);
      add(DesiredRules.of(withTag(rules, packet)), pair, remaining);
    }
  }

  /**
   * Adds the rules of a path. If the packet is in the middle of the path, the leader of the first
   * switch is usually committing them already, so this replica first waits for them to appear.
   */
  private void addRules(HostPair pair, Path path, PacketIn packet) {
    ConnectPoint ingress = packet.receivedAt();
    Optional<FlowState> state = desiredRule(pair, ingress).map(FlowEntry::state);
    if (path.from().equals(ingress)
        || state.filter(known -> known != FlowState.PENDING_ADD).isPresent()) {
      install(pair, path, packet);
    } else if (state.isEmpty() && !installing.contains(pair) && awaited.add(pair)) {
      retryLater(
          COMMIT_TIME,
          () -> {
            if (desiredRule(pair, ingress).isEmpty()) {
              install(pair, path, packet);
            }
          });
    }
  }

  /**
   * Adapts the first rule of a path if the packet has a priority tag, so that the following packets
   * match too.
   */
  private static List<FlowRule> withTag(List<FlowRule> plain, PacketIn packet) {
    List<FlowRule> rules = new ArrayList<>(plain);
    if (EthernetHeader.hasPriorityTag(packet.data())) {
      rules.replaceAll(rule -> isMissed(rule, packet) ? HostPair.untagging(rule) : rule);
    }
    return rules;
  }

  /**
   * Returns whether to install rules for a pair now. The rate limit is checked first, so that
   * rejected pairs do not fill the set.
   */
  private boolean mayInstall(HostPair pair, Path path) {
    return !installing.contains(pair)
        && pairLimiter.tryAcquire(path.from())
        && installing.add(pair);
  }

  private void install(HostPair pair, Path path, PacketIn packet) {
    if (!mayInstall(pair, path)) {
      return;
    }
    Topology topology = context.network().topology();
    DesiredRules forward = rerouting.multipath.rules(pair, path, topology);
    List<FlowRule> rules = withTag(forward.rules(), packet);
    List<Group> groups = new ArrayList<>(forward.groups());
    if (installing.add(pair.reversed())) {
      context
          .paths()
          .shortest(path.to(), path.from())
          .ifPresent(
              back -> {
                strays.announce(pair.reversed(), back);
                DesiredRules reverse = rerouting.multipath.rules(pair.reversed(), back, topology);
                rules.addAll(reverse.rules());
                groups.addAll(reverse.groups());
              });
    }
    rules.removeIf(rule -> !isMissed(rule, packet) && isPresent(rule));
    add(new DesiredRules(rules, List.of(), groups), pair, path);
  }

  /** Commits the rules of a path. If that fails, the next packet of the pair tries again. */
  private void add(DesiredRules rules, HostPair pair, Path path) {
    rules
        .put(context)
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                installing.remove(pair);
                installing.remove(pair.reversed());
              } else if (!rerouting.isValid(path)) {
                rerouting.request();
              }
            });
  }

  /**
   * Returns whether this is the rule that the packet should have matched. The switch evidently
   * lacks it, even if the view still shows it.
   */
  private static boolean isMissed(FlowRule rule, PacketIn packet) {
    return rule.dpid().equals(packet.dpid())
        && rule.match().get(Field.IN_PORT).equals(Optional.of(Field.IN_PORT.is(packet.inPort())));
  }

  private boolean isPresent(FlowRule rule) {
    Optional<FlowEntry> entry = context.network().flow(rule.key());
    return entry.isPresent()
        && entry.get().state() == FlowState.ADDED
        && entry.get().rule().equals(rule);
  }
}
