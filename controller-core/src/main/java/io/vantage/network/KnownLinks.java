package io.vantage.network;

import com.google.common.base.Joiner;
import com.google.common.collect.Sets;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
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
import java.util.Set;
import java.util.TreeSet;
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
  /** The collection of the app {@link StateKey#CORE} that holds the records. */
  public static final String COLLECTION = StateKey.ofMap("known-links");

  private static final int MAX_IN_FLIGHT = 100;

  private final Network network;
  private final Clock clock;
  private CompletableFuture<?> commits = CompletableFuture.completedFuture(true);
  private long recordedVersion = -1;

  /**
   * The value of a record. The MAC address of a port changes if the port is replaced.
   *
   * @param failedMillis the wall-clock time of the failure, or 0 while the link works
   */
  private record Details(MacAddress from, MacAddress to, long failedMillis) {
    static Details parse(String text) {
      String[] words = text.split(" ", 3);
      return new Details(
          MacAddress.parse(words[0]), MacAddress.parse(words[1]), Long.parseLong(words[2]));
    }

    String text() {
      return from + " " + to + " " + failedMillis;
    }
  }

  public KnownLinks(Network network, Clock clock) {
    this.clock = clock;
    this.network = network;
  }

  /** Brings the records closer to the topology, and returns whether it must be called again. */
  public boolean update() {
    Topology topology = network.view().topology();
    if (topology.version() == recordedVersion) {
      return false;
    }
    if (commits.isDone()) {
      List<NetworkCommand> changes = changes(topology);
      commits = Async.allOf(changes.stream().limit(MAX_IN_FLIGHT).map(network::submit).toList());
      recordedVersion = changes.isEmpty() ? topology.version() : -1;
    }
    return topology.version() != recordedVersion;
  }

  private List<NetworkCommand> changes(Topology topology) {
    NetworkView view = network.view();
    List<NetworkCommand> changes = new ArrayList<>();
    Set<Link> missing = new TreeSet<>(Sets.filter(topology.links(), Link::startsAtSmallerPort));
    for (StateEntry entry : view.states(StateKey.CORE, COLLECTION).values()) {
      Link link = linkOf(entry.key());
      Details details = Details.parse(entry.value());
      missing.remove(link);
      if (!(topology.ports().containsKey(link.from()) || topology.ports().containsKey(link.to()))
          || !mayStillStart(link, details.from, topology)
          || !mayStillStart(link.reversed(), details.to, topology)) {
        changes.add(forget(link, view));
      } else if (works(link, topology) != (details.failedMillis == 0)) {
        long failedMillis = works(link, topology) ? 0 : clock.millis();
        changes.add(
            put(link, new Details(details.from, details.to, failedMillis), entry.version()));
      }
    }
    for (Link link : missing) {
      Port from = topology.ports().get(link.from());
      Port to = topology.ports().get(link.to());
      if (works(link, topology) && from != null && to != null) {
        changes.add(put(link, new Details(from.mac(), to.mac(), 0), PutState.ABSENT));
      }
    }
    return changes;
  }

  private static boolean works(Link link, Topology topology) {
    return topology.links().contains(link) && topology.links().contains(link.reversed());
  }

  private NetworkCommand put(Link link, Details details, long expectedVersion) {
    StateKey key = keyOf(link);
    return new PutState(network.view().partitionOf(key), key, details.text(), expectedVersion);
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
    return view.state(keyOf(link))
        .map(entry -> Details.parse(entry.value()).failedMillis)
        .filter(millis -> millis != 0)
        .map(Instant::ofEpochMilli);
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
