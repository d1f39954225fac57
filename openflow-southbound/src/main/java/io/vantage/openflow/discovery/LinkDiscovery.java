package io.vantage.openflow.discovery;

import com.google.common.collect.Comparators;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.LinkMedium;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.openflow.session.Pacer;
import io.vantage.runtime.flooding.DiscoveredPorts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the link discovery state that all switches share: the key that signs probes, and the
 * settled ports. A port is settled when it has been probed long enough to know whether it has a
 * link. Thread-safe.
 */
public final class LinkDiscovery implements DiscoveredPorts {
  /**
   * The configuration key of the secret that signs probes. The first replica creates the secret.
   */
  public static final String KEY = "discovery.key";

  /** The time from a port's first probe until it counts as an edge port, if no link is found. */
  static final Duration SETTLING_TIME = Duration.ofSeconds(1);

  /**
   * The shortest round. Timeouts and flap damping count rounds, and must not become hasty with
   * frequent probes.
   */
  private static final Duration MIN_ROUND = Duration.ofSeconds(2);

  /** At most this many ports of the whole network are probed in a second. */
  private static final int PORTS_PER_SECOND = 1_000;

  /**
   * Limits the work for late probes, because a busy replica makes the probes of all its links late
   * at once.
   */
  private static final int EXTRA_PROBE_REQUESTS_PER_SECOND = 32;

  /** With fewer probes than this, a lossy cable could be taken for an unmanaged switch. */
  private static final int INDIRECT_PROBES_NEEDED = 3;

  private static final Logger LOG = LoggerFactory.getLogger(LinkDiscovery.class);

  private final Network network;
  private final Clock clock;
  private final Duration interval;
  private final RandomGenerator random;
  private final Set<ConnectPoint> settled = ConcurrentHashMap.newKeySet();
  private final Set<ConnectPoint> directlyCabled = ConcurrentHashMap.newKeySet();

  /** The number of BDDP probes that each port has received since its last direct probe. */
  private final Map<ConnectPoint, Integer> indirectProbes = new ConcurrentHashMap<>();

  private final List<Consumer<ConnectPoint>> listeners = new CopyOnWriteArrayList<>();
  private final ExpiringSet<ConnectPoint> looped;
  private final AtomicLong version = new AtomicLong();
  private final ConcurrentMap<DatapathId, Long> connectedSince = new ConcurrentHashMap<>();
  private final ConcurrentMap<ConnectPoint, Long> upSince = new ConcurrentHashMap<>();
  private final Map<String, ProbeCodec> codecs = new ConcurrentHashMap<>();
  private long extraProbeSecond;
  private int extraProbeRequests;
  private final AtomicBoolean proposing = new AtomicBoolean();
  private final WarningLimiter warnings = new WarningLimiter(LOG, 1, Duration.ofMinutes(1));

  /**
   * Creates the shared state of link discovery.
   *
   * @param random the source of the key, which must be secure except in tests
   * @param interval the time between two probes of a port. It is extended in a large network.
   */
  public LinkDiscovery(Network network, Clock clock, RandomGenerator random, Duration interval) {
    this.network = network;
    this.clock = clock;
    this.random = random;
    this.interval = interval;
    this.looped =
        new ExpiringSet<>(
            PORTS_PER_SECOND, MIN_ROUND, () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()));
  }

  /**
   * Returns whether this replica is the switch's master and has probed the port long enough to find
   * a link. A settled port without a working or failed link is an edge port.
   */
  @Override
  public boolean isSettled(ConnectPoint port) {
    return settled.contains(port);
  }

  /**
   * Returns whether the port is settled and is not cabled directly to a managed switch. Hosts may
   * be attached to such a port, and any link on it crosses an unmanaged switch. It is false unless
   * this replica is the switch's master.
   */
  @Override
  public boolean isShared(ConnectPoint port) {
    return settled.contains(port) && !directlyCabled.contains(port);
  }

  @Override
  public LinkMedium medium(ConnectPoint port) {
    if (isDirect(port)) {
      return LinkMedium.CABLE;
    }
    return indirectProbes.getOrDefault(port, 0) == INDIRECT_PROBES_NEEDED
        ? LinkMedium.UNMANAGED_SWITCH
        : LinkMedium.UNKNOWN;
  }

  /** Records that a probe has arrived at a port. */
  void heard(ConnectPoint port, Probe.Kind kind) {
    if (isDirect(port)) {
      indirectProbes.remove(port);
    } else if (kind == Probe.Kind.BDDP) {
      indirectProbes.merge(port, 1, (count, one) -> Math.min(count + one, INDIRECT_PROBES_NEEDED));
    }
  }

  /** Returns a counter that grows after every change of the settled or shared ports. */
  @Override
  public long version() {
    return version.get();
  }

  /** Handles a change of the replicated network state. Called on the apply threads. */
  public void onEvent(NetworkEvent event) {
    switch (event) {
      case NetworkEvent.SwitchChanged changed -> {
        boolean present = changed.change() == NetworkEvent.Change.PUT;
        trackSince(connectedSince, changed.sw().id(), present && changed.sw().connected());
      }
      case NetworkEvent.PortChanged changed -> {
        boolean present = changed.change() == NetworkEvent.Change.PUT;
        trackSince(upSince, changed.port().connectPoint(), present && changed.port().up());
      }
      case NetworkEvent.PartitionRestored _ -> {
        // The snapshot does not show whether a port went down and came up again meanwhile.
        connectedSince.clear();
        upSince.clear();
        Topology topology = network.view().topology();
        topology.switches().forEach((id, sw) -> trackSince(connectedSince, id, sw.connected()));
        topology.ports().forEach((location, port) -> trackSince(upSince, location, port.up()));
      }
      default -> {}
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
   * Returns whether the port has been up, and its switch connected, long enough for the switch's
   * master to have found any link.
   */
  boolean hasBeenUpLongEnough(ConnectPoint port) {
    Long connected = connectedSince.get(port.dpid());
    Long up = upSince.get(port);
    return connected != null
        && up != null
        && clock.millis() - Math.max(connected, up) >= SETTLING_TIME.toMillis();
  }

  /**
   * Returns the probe codec, or empty if the cluster's key is not known yet. If there is no key, it
   * proposes one.
   */
  Optional<ProbeCodec> codec() {
    Optional<String> key = Optional.ofNullable(network.view().configuration().get(KEY));
    if (key.isEmpty() && proposing.compareAndSet(false, true)) {
      String candidate;
      synchronized (random) {
        candidate = ProbeCodec.newKey(random);
      }
      network
          .submit(new NetworkCommand.InitializeConfiguration(KEY, candidate))
          .whenComplete((receipt, error) -> {
            proposing.set(false);
            if (error != null) {
              LOG.warn("Could not store the link discovery key: {}", error.toString());
            }
          });
    }
    return key.map(known -> codecs.computeIfAbsent(known, ProbeCodec::new));
  }

  /**
   * Returns the time between two probes of a port. It grows with the network, and is the same on
   * all replicas.
   */
  Duration probeInterval(Pacer pacer) {
    int ports = network.view().topology().ports().size();
    return Comparators.max(pacer.stretch(interval), Duration.ofSeconds(ports / PORTS_PER_SECOND));
  }

  /** Returns the length of a round, in which every port is probed at least once. */
  Duration roundDuration(Pacer pacer) {
    return Comparators.max(probeInterval(pacer), MIN_ROUND);
  }

  /**
   * Takes a permit to send extra probes over a link whose probes are late. Returns false if this
   * replica's rate limit is reached.
   */
  synchronized boolean tryAcquireExtraProbes() {
    long second = clock.millis() / 1000;
    extraProbeRequests = second == extraProbeSecond ? extraProbeRequests + 1 : 1;
    extraProbeSecond = second;
    return extraProbeRequests <= EXTRA_PROBE_REQUESTS_PER_SECOND;
  }

  /** Returns whether the other end of the port's cable is known to be a managed switch. */
  boolean isDirect(ConnectPoint port) {
    return directlyCabled.contains(port);
  }

  /**
   * Makes a port unsettled, so that it is not used as an edge port. Unlike {@link #unsettle}, this
   * method remembers whether the port is cabled directly to a managed switch.
   *
   * @return whether the port was settled
   */
  boolean suspend(ConnectPoint port) {
    boolean wasSettled = settled.remove(port);
    updateVersionIf(wasSettled);
    return wasSettled;
  }

  void settle(ConnectPoint port) {
    if (settled.add(port)) {
      version.incrementAndGet();
      listeners.forEach(listener -> listener.accept(port));
    }
  }

  @Override
  public NetworkView.Subscription onSettled(Consumer<ConnectPoint> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  void unsettle(ConnectPoint port) {
    indirectProbes.remove(port);
    // Use | and not ||, because the port must be removed from both sets.
    updateVersionIf(settled.remove(port) | directlyCabled.remove(port));
  }

  /** Records whether the other end of the port's cable is a managed switch. */
  void setDirect(ConnectPoint port, boolean isDirect) {
    updateVersionIf(isDirect ? directlyCabled.add(port) : directlyCabled.remove(port));
  }

  private void updateVersionIf(boolean hasChanged) {
    if (hasChanged) {
      version.incrementAndGet();
    }
  }

  /** Raises an alarm about a port that receives its own probes, which may come in a storm. */
  void reportLoopBehind(ConnectPoint port) {
    if (looped.add(port)) {
      String message =
          "the port receives its own frames, so there is a loop behind it. Remove a cable there, or turn on STP";
      PortAlarm.raise(PortAlarm.Kind.LOOP, port, message, network.view(), clock.millis())
          .ifPresent(network::submit);
    }
  }

  void warnAboutOldProbe(Link link, long ageMillis) {
    warnings.warn(
        "Link {} -> {} is ignored: its probe arrived {} ms after it was sent. Are the clocks of"
            + " the replicas out of sync?",
        link.from(),
        link.to(),
        ageMillis);
  }
}
