package io.vantage.network;

import com.google.common.base.Joiner;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers every link that has worked in both directions, so that a failed link stays known. See
 * {@link Topology#failedLinks}.
 *
 * <p>A link is recorded while it works, because its ports must not look like the ports of hosts at
 * any moment after its failure. It is forgotten when one of its ports is deleted, replaced or
 * linked to another port. A user, or a host at one of its ports, can also {@link #forget} it.
 *
 * <p>The leader of the system partition maintains the records. An instance must be used by one
 * thread only.
 */
public final class KnownLinks {
  /** The collection of the app {@link StateKey#CORE} that holds the records. */
  public static final String COLLECTION = StateKey.ofMap("known-links");

  private static final int MAX_IN_FLIGHT = 100;

  private final Network network;
  private CompletableFuture<?> commits = CompletableFuture.completedFuture(true);
  private Optional<Topology> recorded = Optional.empty();

  public KnownLinks(Network network) {
    this.network = network;
  }

  /** Brings the records closer to the topology, and returns whether it must be called again. */
  public boolean update() {
    Topology topology = network.view().topology();
    if (recorded
        .filter(last -> last.links() == topology.links() && last.ports() == topology.ports())
        .isPresent()) {
      return false;
    }
    if (commits.isDone()) {
      List<NetworkCommand> changes = changes(topology);
      commits = Async.allOf(changes.stream().limit(MAX_IN_FLIGHT).map(network::submit).toList());
      recorded = Optional.of(topology).filter(any -> changes.isEmpty());
    }
    return true;
  }

  private List<NetworkCommand> changes(Topology topology) {
    NetworkView view = network.view();
    List<NetworkCommand> changes = new ArrayList<>();
    Set<Link> valid = new HashSet<>();
    for (StateEntry entry : view.states(StateKey.CORE, COLLECTION).values()) {
      Link link = linkOf(entry.key());
      if (addressesOf(link, topology).equals(Optional.of(entry.value()))
          && !isRewired(link, topology)
          && !isRewired(link.reversed(), topology)) {
        valid.add(link);
      } else {
        changes.add(forget(link, view));
      }
    }
    for (Link link : topology.links()) {
      if (link.startsAtSmallerPort()
          && topology.links().contains(link.reversed())
          && !valid.contains(link)) {
        StateKey key = keyOf(link);
        addressesOf(link, topology)
            .map(value -> new PutState(view.partitionOf(key), key, value, PutState.ANY_VERSION))
            .ifPresent(changes::add);
      }
    }
    return changes;
  }

  /** Returns the MAC addresses of a link's ports, which change if a port is replaced. */
  private static Optional<String> addressesOf(Link link, Topology topology) {
    Port from = topology.ports().get(link.from());
    Port to = topology.ports().get(link.to());
    return from == null || to == null ? Optional.empty() : Optional.of(from.mac() + " " + to.mac());
  }

  private static boolean isRewired(Link link, Topology topology) {
    return topology.hasLink(link.from())
        && !topology.portAndNeighbours(link.from()).contains(link.to());
  }

  /** Returns the command that forgets both directions of a link. */
  public static NetworkCommand forget(Link link, NetworkView view) {
    StateKey key = keyOf(link);
    return new RemoveState(view.partitionOf(key), key, PutState.ANY_VERSION);
  }

  /** Returns the key of the record for both directions of a link. */
  public static StateKey keyOf(Link link) {
    Link first = link.startsAtSmallerPort() ? link : link.reversed();
    return new StateKey(
        StateKey.CORE,
        COLLECTION,
        Joiner.on('/')
            .join(first.from().dpid(), first.from().port(), first.to().dpid(), first.to().port()));
  }

  /** Returns the link of a key that {@link #keyOf} has built. */
  public static Link linkOf(StateKey key) {
    String[] parts = key.key().split("/", 4);
    return new Link(
        new ConnectPoint(DatapathId.parse(parts[0]), Integer.parseInt(parts[1])),
        new ConnectPoint(DatapathId.parse(parts[2]), Integer.parseInt(parts[3])));
  }

  /** Returns the link whose record an event adds or removes. */
  public static Optional<Link> changedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.StateChanged changed
            && changed.entry().key().app().equals(StateKey.CORE)
            && changed.entry().key().collection().equals(COLLECTION)
        ? Optional.of(linkOf(changed.entry().key()))
        : Optional.empty();
  }

  /** Returns the link that an event forgets. */
  public static Optional<Link> forgottenBy(NetworkEvent event) {
    return event instanceof NetworkEvent.StateChanged changed
            && changed.change() == NetworkEvent.Change.REMOVED
        ? changedBy(event)
        : Optional.empty();
  }
}
