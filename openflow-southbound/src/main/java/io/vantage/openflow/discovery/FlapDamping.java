package io.vantage.openflow.discovery;

import com.google.common.collect.Iterables;
import com.google.common.graph.Traverser;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.network.topology.Topology;
import io.vantage.openflow.session.SwitchContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects flapping ports on one switch. A port flaps if it goes down, or its link goes silent, five
 * times within ten probe rounds. The port is then damped, which means not used, until it has been
 * stable for two full rounds. A link without a stable detour stays in use, because a bad path is
 * better than none. Confined to the switch's event loop.
 */
final class FlapDamping {
  private static final Logger LOG = LoggerFactory.getLogger(FlapDamping.class);
  private static final int FLAP_THRESHOLD = 5;
  private static final int WINDOW_ROUNDS = 10;
  private static final int STABLE_ROUNDS = 2;

  /**
   * The maximum number of {@link PortAlarm} entries that are written to the replicated state in one
   * round. The rest follow in later rounds.
   */
  private static final int MAX_WRITES_PER_ROUND = 100;

  private final SwitchContext context;
  private final NetworkView view;

  /** For each port, the latest probe rounds in which it went down or its link went silent. */
  private final Map<Integer, Deque<Integer>> losses = new HashMap<>();

  private final Set<Integer> damped = new HashSet<>();

  private int round;
  private int writesInRound;

  FlapDamping(SwitchContext context) {
    this.context = context;
    this.view = context.network().view();
  }

  /**
   * Called when this replica becomes the master. Ports that the previous master damped stay damped
   * until this master has seen them stable.
   */
  void start() {
    losses.clear();
    damped.clear();
    for (PortAlarm each : PortAlarm.damped(view, context.clock().millis())) {
      if (each.port().dpid().equals(context.dpid())) {
        damped.add(each.port().port());
        losses.put(each.port().port(), new ArrayDeque<>(List.of(round)));
      }
    }
  }

  /** Records that a port has gone down, or that its link has gone silent. */
  void lost(int port) {
    Deque<Integer> rounds = losses.computeIfAbsent(port, first -> new ArrayDeque<>());
    rounds.add(round);
    if (rounds.size() > FLAP_THRESHOLD) {
      rounds.remove();
    }
    boolean flaps = rounds.size() == FLAP_THRESHOLD && round - rounds.getFirst() <= WINDOW_ROUNDS;
    if (flaps && damped.add(port)) {
      LOG.warn("Port {} flaps", connectPoint(port));
      publish(port);
    }
  }

  /** Returns whether a port flaps, and has no link that must stay in use. */
  boolean isDamped(int port) {
    return damped.contains(port)
        && view.topology().linksTo(context.dpid()).stream()
            .filter(link -> link.to().port() == port)
            .allMatch(this::hasStableDetour);
  }

  /** Returns whether a link into this switch flaps, and the network can do without it. */
  boolean isDamped(Link link) {
    return flaps(link) && hasStableDetour(link);
  }

  /** Other links that flap are no detour, or two of them would displace each other in turn. */
  private boolean hasStableDetour(Link link) {
    Topology topology = view.topology();
    Traverser<DatapathId> overStableLinks =
        Traverser.forGraph(dpid ->
            topology.linksFrom(dpid).stream()
                .filter(other -> !flaps(other))
                .map(other -> other.to().dpid())
                .filter(topology.connected()::contains)
                .toList());
    return Iterables.contains(overStableLinks.breadthFirst(link.from().dpid()), link.to().dpid());
  }

  private boolean flaps(Link link) {
    return flaps(link.from()) || flaps(link.to());
  }

  private boolean flaps(ConnectPoint port) {
    return port.dpid().equals(context.dpid())
        ? damped.contains(port.port())
        : PortAlarm.at(PortAlarm.Kind.DAMPED, port, view, context.clock().millis()).isPresent();
  }

  /** Ends a probe round, and retries the writes that have failed. */
  void endRound() {
    round++;
    writesInRound = 0;
    damped.removeIf(port -> round - losses.get(port).getLast() > STABLE_ROUNDS);
    losses.values().removeIf(rounds -> round - rounds.getLast() > WINDOW_ROUNDS);
    damped.forEach(this::publish);
    PortAlarm.stored(view)
        .filter(each -> each.port().dpid().equals(context.dpid()))
        .filter(
            each -> each.kind() == PortAlarm.Kind.DAMPED && !damped.contains(each.port().port()))
        .forEach(each -> write(each.remove(view)));
  }

  private void publish(int port) {
    String message =
        "the port or its link flaps. Until it is stable, a host there gets no broadcasts, and a link"
            + " there is used only if no other one can replace it. Check the cable";
    PortAlarm.raise(
            PortAlarm.Kind.DAMPED, connectPoint(port), message, view, context.clock().millis())
        .ifPresent(this::write);
  }

  private void write(NetworkCommand command) {
    if (++writesInRound <= MAX_WRITES_PER_ROUND) {
      context.whenDone(
          context.submit(command),
          receipt -> {},
          error -> LOG.debug("{} failed: {}", command, error.toString()));
    }
  }

  private ConnectPoint connectPoint(int port) {
    return new ConnectPoint(context.dpid(), port);
  }
}
