package io.vantage.openflow.discovery;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.NetworkCommand;
import io.vantage.network.topology.Topology;
import io.vantage.openflow.session.SwitchContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the links that end at one switch, while this replica is its master. Confined to the
 * switch's event loop.
 *
 * <p>In each round, every port is probed at least once. A link is removed if no probe has arrived
 * over it for three rounds. Each direction is handled separately. Rounds are counted instead of
 * time, and a new master starts counting from zero. A busy switch or replica may have failed to
 * send the probes. So before a link is removed, the switch at its other end must confirm that it
 * has sent a probe. Without that confirmation, the link stays for ten rounds.
 *
 * <p>BDDP is the broadcast variant of LLDP (see {@link Probe.Kind}). A link that is seen only by
 * BDDP crosses an unmanaged switch, or a managed switch that has no rules yet. It is accepted if
 * the port has received BDDP in two rounds, and no LLDP for three. Some unmanaged switches forward
 * LLDP too, so only a {@link Probe.Kind#DIRECT} probe proves that there is no switch in between.
 *
 * <p>An overloaded link loses most probes. So while its port receives other traffic, the link is
 * kept for up to thirty rounds without a probe, and still counts as directly cabled.
 */
final class LinkSightings {
  private static final Logger LOG = LoggerFactory.getLogger(LinkSightings.class);

  private static final int TIMEOUT_ROUNDS = 3;
  private static final int UNCONFIRMED_TIMEOUT_ROUNDS = 10;
  private static final int CONGESTED_TIMEOUT_ROUNDS = 30;
  private static final int MIN_BDDP_ROUNDS = 2;

  private final SwitchContext context;
  private final LinkDiscovery discovery;
  private final ProbeRequests requests;
  private final Predicate<DatapathId> hasMaster;

  // The last round in which each link was seen, and in which each port received each kind of probe.
  private final Map<Link, Integer> lastSeenRound = new HashMap<>();
  private final Map<Integer, Integer> lastLldpRound = new HashMap<>();
  private final Map<Integer, Integer> lastDirectRound = new HashMap<>();

  private final Map<Link, BddpSighting> bddpSightings = new HashMap<>();

  /** The round in which the other switch confirmed that it sent a probe over a missing link. */
  private final Map<Link, Integer> probeConfirmedRound = new HashMap<>();

  /** The round in which a link was last congested: its port received traffic, but no probe. */
  private final Map<Link, Integer> lastCongestedRound = new HashMap<>();

  private final Set<NetworkCommand> inFlight = new HashSet<>();
  private int round;

  /** The last round in which BDDP arrived over a link, and the number of such rounds. */
  private record BddpSighting(int lastRound, int rounds) {}

  /**
   * Creates the link tracking of one switch.
   *
   * @param hasMaster returns whether a switch has a master, according to this replica's view
   */
  LinkSightings(
      SwitchContext context,
      LinkDiscovery discovery,
      ProbeRequests requests,
      Predicate<DatapathId> hasMaster) {
    this.context = context;
    this.discovery = discovery;
    this.requests = requests;
    this.hasMaster = hasMaster;
  }

  private Topology topology() {
    return context.network().view().topology();
  }

  /** Called when this replica becomes the master. The timeout of every known link starts again. */
  void reset() {
    lastSeenRound.clear();
    probeConfirmedRound.clear();
    lastCongestedRound.clear();
    lastLldpRound.clear();
    lastDirectRound.clear();
    bddpSightings.clear();
    inFlight.clear();
  }

  /**
   * Records that a probe has arrived over a link.
   *
   * @param usable false if the link must not be used although it works
   */
  void recordProbe(Link link, Probe.Kind kind, boolean usable) {
    if (kind == Probe.Kind.DIRECT) {
      lastDirectRound.put(link.to().port(), round);
      discovery.setDirect(link.to(), true);
    }
    if (!usable) {
      withdraw(link, "flaps");
      return;
    }
    if (kind != Probe.Kind.BDDP) {
      lastLldpRound.put(link.to().port(), round);
      lastDirectRound.replace(link.to().port(), round);
    } else if (!acceptsBddpLink(link)) {
      return;
    }
    lastSeenRound.put(link, round);
    if (context.network().view().partitionOf(link.from().dpid()).isPresent()
        && !isKnown(link)
        && propose(new NetworkCommand.UpdateLink(link))) {
      LOG.info("Link {} -> {} is up", link.from(), link.to());
    }
  }

  /** Records that a link loses its probes while its port receives other traffic. */
  void recordCongestion(Link link) {
    lastCongestedRound.put(link, round);
    lastDirectRound.replace(link.to().port(), round);
  }

  /**
   * Ends a probe round, and removes the links that have timed out. A switch without a master sends
   * no probes, but may still forward traffic, so its links stay until a port goes down.
   */
  void endRound() {
    round++;
    for (int port : List.copyOf(lastDirectRound.keySet())) {
      if (isExpired(lastDirectRound.get(port))) {
        lastDirectRound.remove(port);
        discovery.setDirect(new ConnectPoint(context.dpid(), port), false);
      }
    }
    bddpSightings.values().removeIf(probes -> isExpired(probes.lastRound()));
    Set<Link> incoming = new HashSet<>();
    for (Link link : topology().linksTo(context.dpid())) {
      incoming.add(link);
      if (hasNoMaster(link.from().dpid())) {
        lastSeenRound.put(link, round);
      } else if (isLost(link) && propose(new NetworkCommand.RemoveLink(link))) {
        LOG.info("Link {} -> {} is no longer seen", link.from(), link.to());
      }
    }
    lastSeenRound.keySet().retainAll(incoming);
    probeConfirmedRound.keySet().retainAll(incoming);
    lastCongestedRound.keySet().retainAll(incoming);
  }

  /**
   * Returns whether a link must be removed. Shortly before the timeout, it asks the other switch to
   * send a probe and confirm it.
   */
  private boolean isLost(Link link) {
    int last = lastSeenRound.computeIfAbsent(link, unseen -> round - 1);
    if (lastCongestedRound.containsKey(link) && !isExpired(lastCongestedRound.get(link))) {
      return round - last > CONGESTED_TIMEOUT_ROUNDS;
    }
    int confirmedRound = probeConfirmedRound.getOrDefault(link, last);
    if (confirmedRound > last) {
      // The confirmed probe has had a whole round to arrive.
      return isExpired(last) && round - confirmedRound > 1;
    } else if (round - last >= TIMEOUT_ROUNDS - 1) {
      if (!discovery.tryAcquireExtraProbes()) {
        // So many links are late that the cause is probably a busy replica.
        lastDirectRound.replace(link.to().port(), round);
        return false;
      }
      // The echo proves that messages from this switch reach this replica.
      context.whenDone(
          requests.send(link.from()).thenCompose(sent -> context.channel().echo()),
          echoed -> {
            if (lastSeenRound.getOrDefault(link, round) == last) {
              // The probe has not arrived meanwhile.
              probeConfirmedRound.put(link, round);
            }
          },
          error -> {});
    }
    return round - last > UNCONFIRMED_TIMEOUT_ROUNDS;
  }

  private boolean isExpired(int lastRound) {
    return round - lastRound > TIMEOUT_ROUNDS;
  }

  /** Records that the port may have a link, so that it is not classified as an edge port yet. */
  void markUndecided(Link link) {
    bddpSightings.put(link, new BddpSighting(round, 0));
  }

  /** Removes a link whose cable is still plugged in. */
  void withdraw(Link link, String why) {
    markUndecided(link);
    if (isKnown(link) && propose(new NetworkCommand.RemoveLink(link))) {
      LOG.info("Link {} -> {} {}", link.from(), link.to(), why);
    }
  }

  /** Returns whether the port has recently received probes over a link that is not accepted yet. */
  boolean isUndecided(ConnectPoint port) {
    return bddpSightings.keySet().stream()
        .anyMatch(link -> link.to().equals(port) && !isKnown(link));
  }

  /** Forgets the probes of a port that has gone down. The report of the port removes its links. */
  void portDown(ConnectPoint port) {
    lastLldpRound.remove(port.port());
    lastDirectRound.remove(port.port());
    bddpSightings.keySet().removeIf(link -> link.to().equals(port));
    topology().linksFrom(port.dpid()).stream()
        .filter(link -> link.from().equals(port))
        .forEach(link -> LOG.info("Link {} -> {} is down", link.from(), link.to()));
  }

  /** Records a BDDP probe, and returns whether BDDP alone is now enough to accept the link. */
  private boolean acceptsBddpLink(Link link) {
    BddpSighting sighting =
        bddpSightings.merge(
            link,
            new BddpSighting(round, 1),
            (old, first) ->
                old.lastRound() == round ? old : new BddpSighting(round, old.rounds() + 1));
    int lastLldp = lastLldpRound.getOrDefault(link.to().port(), round - TIMEOUT_ROUNDS);
    return round - lastLldp >= TIMEOUT_ROUNDS
        && (sighting.rounds() >= MIN_BDDP_ROUNDS || isKnown(link));
  }

  private boolean hasNoMaster(DatapathId other) {
    return topology().switches().containsKey(other) && !hasMaster.test(other);
  }

  /** Returns whether other links end at the same port, as they do at an unmanaged switch. */
  boolean sharesPort(Link link) {
    return topology().linksTo(context.dpid()).stream()
        .anyMatch(other -> other.to().equals(link.to()) && !other.equals(link));
  }

  boolean isKnown(Link link) {
    return topology().links().contains(link);
  }

  /**
   * Submits a command, unless the same command is in flight. If it fails, the next probe or round
   * proposes it again.
   */
  private boolean propose(NetworkCommand command) {
    if (!inFlight.add(command)) {
      return false;
    }
    context.whenDone(
        context.submit(command),
        receipt -> inFlight.remove(command),
        error -> {
          LOG.debug("{} failed: {}", command, error.toString());
          inFlight.remove(command);
        });
    return true;
  }
}
