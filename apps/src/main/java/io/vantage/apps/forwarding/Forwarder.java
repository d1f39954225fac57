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
 * Runs the {@link Forwarding} app on one replica. It handles each packet-in on the event loop of
 * the switch that sent it.
 */
final class Forwarder {

  private static final Duration INSTALL_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_INSTALLING = 65_536;
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(25);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(1600);
  private static final Duration MAX_BACKOFF_FOR_UNKNOWN_HOST = Duration.ofMillis(200);

  /** How long to wait for the rules that another replica is probably committing. */
  private static final Duration COMMIT_TIME = Duration.ofMillis(50);

  private static final int MAX_WAITING = 512;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

  private final Semaphore retryPermits = new Semaphore(MAX_WAITING);
  private final AppContext context;

  /** Host pairs whose rules this replica has just started to install. */
  private final ExpiringSet<HostPair> installing;

  /** Host pairs whose rules another replica is probably committing. */
  private final ExpiringSet<HostPair> committedElsewhere;

  /**
   * Receivers that were still unknown after the retries for a packet. Further packets to these
   * hosts are flooded at once.
   */
  private final ExpiringSet<MacAddress> unknownHosts;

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
    committedElsewhere = new ExpiringSet<>(MAX_WAITING / 2, COMMIT_TIME, context::nanoTime);
    unknownHosts = new ExpiringSet<>(MAX_INSTALLING, SWEEP_INTERVAL, context::nanoTime);
    rerouting = new Rerouting(context, Forwarding.NAME, TableLayout.FORWARDING_PRIORITY);
  }

  void start() {
    context.configure(
        Forwarding.Settings.DEFAULT,
        settings -> rerouting.multipath.enabled = settings.multipath());
    context.every(SWEEP_INTERVAL, rerouting.multipath::sweep);
    context.every(SWEEP_INTERVAL, pairLimiter::findFullPorts);
    context.onPacketIn(this::handle);
  }

  private boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    if (parsed.isEmpty() || EthernetHeader.isLinkLocal(parsed.get().dst().value())) {
      return true;
    }
    EthernetFrame frame = parsed.get();
    ConnectPoint ingress = packet.receivedAt();
    boolean isEdgePort = context.isEdge(ingress);
    if (isEdgePort) {
      neighbours.learnSender(frame, ingress);
    }
    if (frame.dst().isMulticast()) {
      handleMulticast(frame, packet, from, isEdgePort);
    } else if (from.continueFlood(packet)) {
      strays.correctLearning(frame, ingress);
    } else {
      handleUnicast(frame, packet, from, FIRST_BACKOFF);
    }
    return true;
  }

  private void handleMulticast(
      EthernetFrame frame, PacketIn packet, Switch from, boolean isEdgePort) {
    if (strays.correctLearning(frame, packet.receivedAt())) {
      // An unmanaged switch has learned a wrong port from this frame, and has been corrected. Flood
      // without installing a rule, so that the next frame reaches the controller and is corrected
      // too.
      from.flood(packet);
    } else if (!isEdgePort || !neighbours.answer(frame, packet, from)) {
      from.floodMulticast(packet);
    }
  }

  /**
   * Forwards or floods a unicast packet, or retries with exponential back-off. A retry is needed if
   * this replica lags behind the master of the previous switch, and does not know the receiver or a
   * link yet.
   */
  private void handleUnicast(EthernetFrame frame, PacketIn packet, Switch from, Duration backoff) {
    ConnectPoint ingress = packet.receivedAt();
    Optional<ConnectPoint> target = locate(frame.dst(), frame.vlan(), ingress);
    if (target.isEmpty()
        && (context.isEdge(ingress)
            || unknownHosts.contains(frame.dst())
            || backoff.compareTo(MAX_BACKOFF_FOR_UNKNOWN_HOST) > 0)) {
      if (!backoff.equals(FIRST_BACKOFF)) {
        unknownHosts.add(frame.dst());
      }
      from.floodUnicast(packet);
      neighbours.requestReceiverAddress(frame, packet, from);
    } else if (target.isEmpty() || !forward(frame, packet, from, target.get())) {
      if (backoff.compareTo(MAX_BACKOFF) <= 0) {
        retryLater(backoff, () -> handleUnicast(frame, packet, from, backoff.multipliedBy(2)));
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
    Optional<Path> remainingPath = paths.toHost(ingress, target);
    if (remainingPath.isEmpty()) {
      return false;
    }
    HostPair pair = new HostPair(frame.src(), frame.dst(), frame.vlan());
    Optional<ConnectPoint> origin = origin(pair, ingress);
    Optional<Path> path = origin.flatMap(location -> paths.betweenHosts(location, target));
    if (path.isPresent() && StrayPackets.isStray(ingress, origin.get(), path.get(), paths)) {
      if (strays.mustForward(pair, ingress, path.get())) {
        forwardStray(pair, packet, remainingPath.get());
      }
      return true;
    }
    path.ifPresent(found -> addRules(pair, found, packet));
    // Sending the packet back over its link could cause a loop. The packet may be on a longer path
    // whose rule on this switch is still pending, so use the output of that rule.
    Optional<ConnectPoint> output =
        wouldSendBack(ingress, remainingPath.get())
            ? desiredRule(pair, ingress).flatMap(entry -> HostPair.output(entry.rule()))
            : Optional.of(remainingPath.get().firstOutput());
    if (output.isPresent() && !from.packetOut(packet, output.get().port())) {
      context.send(output.get(), packet.data()); // through the switch's new master
    }
    return output.isPresent();
  }

  /** Returns whether the path leaves by the link on which the packet has arrived. */
  private boolean wouldSendBack(ConnectPoint ingress, Path remainingPath) {
    return !context.paths().isEdge(ingress)
        && !remainingPath.links().isEmpty()
        && context.paths().portsOnSameLan(ingress).contains(remainingPath.firstOutput());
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
    if (!retryPermits.tryAcquire()) {
      return;
    }
    try {
      context.schedule(
          backoff,
          () -> {
            retryPermits.release();
            task.run();
          });
    } catch (RuntimeException e) { // too many tasks are waiting
      retryPermits.release();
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
  private void forwardStray(HostPair pair, PacketIn packet, Path remainingPath) {
    if (wouldSendBack(packet.receivedAt(), remainingPath)) {
      strays
          .detourFrom(pair.reversed(), packet.receivedAt())
          .ifPresent(back -> context.send(back, packet.data()));
      return;
    }
    context.send(remainingPath.firstOutput(), packet.data());
    if (mayInstall(pair, remainingPath)) {
      List<FlowRule> rules =
          pair.rules(
              remainingPath,
              context.network().topology(),
              Forwarding.NAME,
              TableLayout.FORWARDING_PRIORITY);
      commitRules(DesiredRules.of(adaptToPriorityTag(rules, packet)), pair, remainingPath);
    }
  }

  /**
   * Adds the rules of a path. If the packet is in the middle of the path, the master of the first
   * switch is usually committing them already, so this replica first waits for them to appear.
   */
  private void addRules(HostPair pair, Path path, PacketIn packet) {
    ConnectPoint ingress = packet.receivedAt();
    Optional<FlowState> state = desiredRule(pair, ingress).map(FlowEntry::state);
    if (path.from().equals(ingress)
        || state.filter(known -> known != FlowState.PENDING_ADD).isPresent()) {
      install(pair, path, packet);
    } else if (state.isEmpty() && !installing.contains(pair) && committedElsewhere.add(pair)) {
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
  private static List<FlowRule> adaptToPriorityTag(List<FlowRule> plain, PacketIn packet) {
    List<FlowRule> rules = new ArrayList<>(plain);
    if (EthernetHeader.hasPriorityTag(packet.data())) {
      rules.replaceAll(rule -> shouldHaveMatched(rule, packet) ? HostPair.untagging(rule) : rule);
    }
    return rules;
  }

  /**
   * Returns whether to install rules for a pair now. The rate limit is checked first, so that
   * rejected pairs do not fill {@link #installing}.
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
    List<FlowRule> rules = adaptToPriorityTag(forward.rules(), packet);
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
    rules.removeIf(rule -> !shouldHaveMatched(rule, packet) && isPresent(rule));
    commitRules(new DesiredRules(rules, List.of(), groups), pair, path);
  }

  /** Commits the rules of a path. If that fails, the next packet of the pair tries again. */
  private void commitRules(DesiredRules rules, HostPair pair, Path path) {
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
   * Returns whether this is the rule that the packet should have matched. The packet-in proves that
   * the switch lacks this rule, even if the network view still shows the rule.
   */
  private static boolean shouldHaveMatched(FlowRule rule, PacketIn packet) {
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
