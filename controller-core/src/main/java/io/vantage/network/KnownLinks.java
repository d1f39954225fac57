package io.vantage.network;

import com.google.common.base.Equivalence;
import io.vantage.concurrent.Async;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.topology.Topology;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers every link that has worked in both directions, so that a failed link stays known. See
 * {@link Topology#failedLinks}.
 *
 * <p>A link is recorded while it works, because its ports must not look like the ports of hosts at
 * any moment after its failure. It is forgotten when both its ports are deleted, or when one is
 * replaced or linked to another port. A user, or a host at one of its ports, can also {@link
 * #forget} it.
 *
 * <p>The leader of the system partition maintains the records. An instance must be used by one
 * thread only.
 */
public final class KnownLinks {
  private static final int MAX_IN_FLIGHT = 100;

  private final Network network;
  private final Clock clock;
  private CompletableFuture<?> commits = CompletableFuture.completedFuture(true);

  /** The switches, ports, links and records that were found to agree. */
  private List<Object> recorded = List.of();

  public KnownLinks(Network network, Clock clock) {
    this.clock = clock;
    this.network = network;
  }

  /** Brings the records closer to the topology, and returns whether it must be called again. */
  public boolean update() {
    NetworkView image = network.view().image();
    Topology topology = image.topology();
    List<Object> inputs =
        List.of(topology.switches(), topology.ports(), topology.links(), image.knownLinks());
    if (Equivalence.identity().pairwise().equivalent(inputs, recorded)) {
      return false;
    } else if (!commits.isDone()) {
      return true;
    }
    List<NetworkCommand> changes = changes(image);
    commits = Async.allOf(changes.stream().limit(MAX_IN_FLIGHT).map(network::submit).toList());
    recorded = changes.isEmpty() ? inputs : recorded;
    return !changes.isEmpty();
  }

  private List<NetworkCommand> changes(NetworkView image) {
    Topology topology = image.topology();
    List<NetworkCommand> changes = new ArrayList<>();
    for (KnownLink known : image.knownLinks().values()) {
      Link link = known.link();
      if (!(topology.ports().containsKey(link.from()) || topology.ports().containsKey(link.to()))
          || !mayStillStart(link, known.from(), topology)
          || !mayStillStart(link.reversed(), known.to(), topology)) {
        changes.add(forget(link, image));
      } else if (works(link, topology) != (known.failedMillis() == 0)) {
        long failedMillis = works(link, topology) ? 0 : clock.millis();
        changes.add(
            new KnownLink(link, known.from(), known.to(), failedMillis, known.version())
                .put(image));
      }
    }
    for (Link link : topology.links()) {
      if (link.startsAtSmallerPort() && !image.knownLinks().containsKey(link)) {
        Port from = topology.ports().get(link.from());
        Port to = topology.ports().get(link.to());
        if (works(link, topology) && from != null && to != null) {
          changes.add(new KnownLink(link, from.mac(), to.mac(), 0, PutState.ABSENT).put(image));
        }
      }
    }
    return changes;
  }

  private static boolean works(Link link, Topology topology) {
    return topology.links().contains(link) && topology.links().contains(link.reversed());
  }

  /** A deleted port may be added again, with its cable still plugged in. */
  private static boolean mayStillStart(Link link, MacAddress portAddress, Topology topology) {
    Port port = topology.ports().get(link.from());
    return topology.switches().containsKey(link.from().dpid())
        && (port == null || port.mac().equals(portAddress))
        && (!topology.hasLink(link.from())
            || topology.portAndNeighbours(link.from()).contains(link.to()));
  }

  /** Returns when a link has failed. That is recorded a moment after the failure. */
  public static Optional<Instant> failedAt(Link link, NetworkView view) {
    return Optional.ofNullable(
            view.knownLinks().get(link.startsAtSmallerPort() ? link : link.reversed()))
        .map(KnownLink::failedMillis)
        .filter(millis -> millis != 0)
        .map(Instant::ofEpochMilli);
  }

  /** Returns the command that forgets both directions of a link. */
  public static NetworkCommand forget(Link link, NetworkView view) {
    StateKey key = KnownLink.keyOf(link);
    return new RemoveState(view.partitionOf(key), key, PutState.ANY_VERSION);
  }

  /** Returns the link that an event forgets. */
  public static Optional<Link> forgottenBy(NetworkEvent event) {
    return event instanceof NetworkEvent.StateChanged changed
            && changed.change() == NetworkEvent.Change.REMOVED
        ? KnownLink.linkOf(changed.entry().key())
        : Optional.empty();
  }
}
