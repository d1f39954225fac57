package io.vantage.openflow.discovery;

import com.google.common.collect.Comparators;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.Topology;
import io.vantage.runtime.DiscoveredPorts;
import io.vantage.southbound.WarningLimiter;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the discovery of all switches shares: the key and the settled ports. Thread-safe. */
public final class LinkDiscovery implements DiscoveredPorts {
  /** Configuration key of the secret that signs probes; the first replica creates it. */
  public static final String KEY = "discovery.key";

  /** Time from a port's first probe until it counts as an edge port if no link was found there. */
  static final Duration SETTLING = Duration.ofSeconds(1);

  /** Time between two probes over a known link, unless there are very many. */
  static final Duration HEARTBEAT = Duration.ofMillis(300);

  /** Maximum for the whole cluster. */
  private static final int HEARTBEATS_PER_INTERVAL = 10_000;

  /** About so many ports of the whole network are probed in an interval. */
  private static final int PORTS_PER_INTERVAL = 3000;

  private static final Logger LOG = LoggerFactory.getLogger(LinkDiscovery.class);

  private final Network network;
  private final Clock clock;
  final Duration interval;
  private final RandomGenerator random;
  private final Set<ConnectPoint> settled = ConcurrentHashMap.newKeySet();
  private final Set<ConnectPoint> direct = ConcurrentHashMap.newKeySet();
  private final AtomicLong version = new AtomicLong();
  private final ConcurrentMap<DatapathId, Long> connectedSince = new ConcurrentHashMap<>();
  private final ConcurrentMap<ConnectPoint, Long> upSince = new ConcurrentHashMap<>();
  private final Map<String, ProbeCodec> codecs = new ConcurrentHashMap<>();
  private final AtomicBoolean proposing = new AtomicBoolean();
  private final WarningLimiter warnings = new WarningLimiter(LOG, 1, Duration.ofMinutes(1));

  /**
   * @param random source of the key; must be secure outside of tests
   * @param interval time between two probes of a port; a link that misses three is removed
   */
  public LinkDiscovery(Network network, Clock clock, RandomGenerator random, Duration interval) {
    this.network = network;
    this.clock = clock;
    this.random = random;
    this.interval = interval;
  }

  /**
   * Returns whether this replica is master of the switch and its probes left the port long enough
   * ago that a link would have been found: a settled port without a link is an edge port.
   */
  @Override
  public boolean isSettled(ConnectPoint port) {
    return settled.contains(port);
  }

  /**
   * Returns whether this replica is master of the switch and the links that end at the port cross
   * an unmanaged switch.
   */
  @Override
  public boolean isShared(ConnectPoint port) {
    return settled.contains(port) && !direct.contains(port);
  }

  /** Returns a counter that grows after every change of the settled or shared ports. */
  @Override
  public long version() {
    return version.get();
  }

  /** Follows the replicated network; called on the threads that apply it. */
  public void onEvent(NetworkEvent event) {
    if (event instanceof NetworkEvent.SwitchChanged changed) {
      boolean present = changed.change() == NetworkEvent.Change.PUT;
      trackSince(connectedSince, changed.sw().id(), present && changed.sw().connected());
    } else if (event instanceof NetworkEvent.PortChanged changed) {
      boolean present = changed.change() == NetworkEvent.Change.PUT;
      trackSince(upSince, changed.port().connectPoint(), present && changed.port().up());
    } else if (event instanceof NetworkEvent.PartitionRestored) {
      // A port may have gone down and up since; nobody can tell.
      connectedSince.clear();
      upSince.clear();
      Topology topology = network.view().topology();
      topology.switches().forEach((id, sw) -> trackSince(connectedSince, id, sw.connected()));
      topology.ports().forEach((location, port) -> trackSince(upSince, location, port.up()));
    }
  }

  private <K> void trackSince(Map<K, Long> sinceMillis, K key, boolean isActive) {
    if (isActive) {
      sinceMillis.putIfAbsent(key, clock.millis());
    } else {
      sinceMillis.remove(key);
    }
  }

  /**
   * Returns whether the cluster has known the port to be up, and its switch connected, for so long
   * that the switch's master would have found a link there.
   */
  boolean isLongKnown(ConnectPoint port) {
    Long connected = connectedSince.get(port.dpid());
    Long up = upSince.get(port);
    return connected != null
        && up != null
        && clock.millis() - Math.max(connected, up) >= SETTLING.toMillis();
  }

  /** Returns the codec with the cluster's key once that is known here; proposes one if need be. */
  Optional<ProbeCodec> codec() {
    Optional<String> key = Optional.ofNullable(network.view().configuration().get(KEY));
    if (key.isEmpty() && proposing.compareAndSet(false, true)) {
      String candidate;
      synchronized (random) {
        candidate = ProbeCodec.newKey(random);
      }
      network
          .submit(new NetworkCommand.InitializeConfiguration(KEY, candidate))
          .whenComplete(
              (receipt, error) -> {
                proposing.set(false);
                if (error != null) {
                  LOG.warn("Could not store the link discovery key: {}", error.toString());
                }
              });
    }
    return key.map(known -> codecs.computeIfAbsent(known, ProbeCodec::new));
  }

  /**
   * Returns the time between two probes over a known link, on which all replicas agree. It grows
   * with the network, up to the interval; then the rounds are the only probes.
   */
  Duration heartbeat() {
    Topology topology = network.view().topology();
    long count = Math.max(topology.links().size(), topology.switches().size());
    Duration affordable = Duration.ofMillis(interval.toMillis() * count / HEARTBEATS_PER_INTERVAL);
    return Comparators.min(Comparators.max(HEARTBEAT, affordable), interval);
  }

  /** Returns how many intervals a round of probes takes: one, unless there are very many ports. */
  int intervalsPerRound() {
    return 1 + network.view().topology().ports().size() / PORTS_PER_INTERVAL;
  }

  /** Returns false if the network is so large that links are probed only in rounds. */
  boolean hasHeartbeats() {
    return heartbeat().compareTo(interval) < 0;
  }

  /** Takes a port out of use; unlike {@link #unsettle}, remembers whether its cable is direct. */
  boolean suspend(ConnectPoint port) {
    boolean wasSettled = settled.remove(port);
    changed(wasSettled);
    return wasSettled;
  }

  void settle(ConnectPoint port) {
    changed(settled.add(port));
  }

  void unsettle(ConnectPoint port) {
    changed(settled.remove(port) | direct.remove(port));
  }

  /** Records whether the other end of the port's cable is a managed switch. */
  void direct(ConnectPoint port, boolean isDirect) {
    changed(isDirect ? direct.add(port) : direct.remove(port));
  }

  private void changed(boolean hasChanged) {
    if (hasChanged) {
      version.incrementAndGet();
    }
  }

  void warnOfOldProbe(Link link, long ageMillis) {
    warnings.warn(
        "Link {} -> {} is ignored: its probe arrived {} ms after it was sent. Are the clocks of"
            + " the replicas out of sync?",
        link.from(),
        link.to(),
        ageMillis);
  }
}
