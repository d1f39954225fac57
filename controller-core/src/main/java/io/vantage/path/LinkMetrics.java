package io.vantage.path;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gives the latency, capacity, load and weight of links. An instance reads each measurement once,
 * so create a new one to see later changes. Thread-safe.
 */
@PublicApi
public final class LinkMetrics {
  public static final long MAX_WEIGHT = 1_000_000;

  private static final String KEY_PREFIX = "link.";
  private static final String BANDWIDTH_PREFIX = "bandwidth-kbps.";
  private static final Duration UNMEASURED_LATENCY = Duration.ofMillis(1);
  private static final long MAX_LATENCY_MICROS = 60_000_000;
  private static final long UNKNOWN_CAPACITY_KBPS = 10_000_000;
  private static final long MIN_FREE_KBPS = 1_000;

  /** A link with this free capacity costs 1. */
  private static final long REFERENCE_KBPS = 10_000_000_000L;

  private final Topology topology;
  private final Map<String, String> configuration;
  private final Function<DatapathId, Map<Link, LinkMeasurement>> reader;
  private final Map<DatapathId, Map<Link, LinkMeasurement>> measurements =
      new ConcurrentHashMap<>();

  private final Map<ConnectPoint, Long> currentLoads = new ConcurrentHashMap<>();

  /**
   * Returns whether an event changes a setting of a link or port.
   *
   * @hidden
   */
  public static boolean isConfiguredBy(NetworkEvent event) {
    return event instanceof NetworkEvent.ConfigurationChanged changed
        && (changed.key().startsWith(KEY_PREFIX) || changed.key().startsWith(BANDWIDTH_PREFIX));
  }

  /** What a user can set for both directions of a link. */
  public enum Setting {
    WEIGHT,
    CAPACITY_MBPS;

    /**
     * Returns the key in the cluster's configuration, such as {@code
     * link.0000000000000001.2.weight}.
     */
    public String key(Link link) {
      ConnectPoint first = link.from().compareTo(link.to()) < 0 ? link.from() : link.to();
      return KEY_PREFIX
          + first.dpid()
          + "."
          + Integer.toUnsignedString(first.port())
          + (this == WEIGHT ? ".weight" : ".capacity-mbps");
    }
  }

  LinkMetrics(
      Topology topology,
      Map<String, String> configuration,
      Function<DatapathId, Map<Link, LinkMeasurement>> reader) {
    this.topology = topology;
    this.configuration = configuration;
    this.reader = reader;
  }

  /** Returns the current metrics, for example of {@code context.network()} in an app. */
  public static LinkMetrics of(NetworkView view) {
    return new LinkMetrics(
        view.topology(), view.configuration(), dpid -> LinkMeasurement.endingAt(dpid, view));
  }

  /** Returns these metrics with other loads, given in kbit/s by the port that receives them. */
  public LinkMetrics withLoads(Map<ConnectPoint, Long> loads) {
    LinkMetrics copy = new LinkMetrics(topology, configuration, reader);
    copy.currentLoads.putAll(loads);
    return copy;
  }

  /** Returns metrics without measurements and settings. */
  public static LinkMetrics unmeasured(Topology topology) {
    return new LinkMetrics(topology, Map.of(), dpid -> Map.of());
  }

  /**
   * Returns the one-way latency. It is empty in the first seconds of a link, and if an unmanaged
   * switch joins more than two ports.
   */
  public Optional<Duration> latency(Link link) {
    return measurement(link).map(each -> Duration.ofNanos(each.latencyMicros() * 1_000));
  }

  /** Returns the latency of a path. A link without a measurement counts as 1 ms. */
  public Duration latency(Path path) {
    return path.links().stream()
        .map(link -> latency(link).orElse(UNMEASURED_LATENCY))
        .reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * Returns the traffic in the link's direction. Unless these metrics come from {@code
   * AppContext.linkMetrics}, it is accurate to 1 Mbit/s or a quarter, and up to twelve seconds old.
   */
  public long loadKbps(Link link) {
    return currentLoads.getOrDefault(
        link.to(), measurement(link).map(LinkMeasurement::loadKbps).orElse(0L));
  }

  /**
   * Returns the capacity that a user has set, or else the bandwidth that Mininet has declared, or
   * else the speed of the slower port. It is empty if none of them is known.
   */
  public Optional<Long> capacityKbps(Link link) {
    return setting(Setting.CAPACITY_MBPS, link, Constraints.MAX_BANDWIDTH_MBPS)
        .map(mbps -> Math.max(1, Math.round(mbps * 1_000)))
        .or(() -> declaredKbps(link.from()))
        .or(() ->
            Stream.of(link.from(), link.to())
                .flatMap(port -> speedKbps(port).stream())
                .min(Long::compare));
  }

  /** Returns how much a port can send, for example to a host: its declared bandwidth or speed. */
  public Optional<Long> capacityKbps(ConnectPoint port) {
    return declaredKbps(port).or(() -> speedKbps(port));
  }

  private Optional<Long> declaredKbps(ConnectPoint port) {
    String key = BANDWIDTH_PREFIX + port.dpid() + "." + Integer.toUnsignedString(port.port());
    return Optional.ofNullable(configuration.get(key))
        .map(Longs::tryParse)
        .filter(kbps -> kbps > 0);
  }

  private Optional<Long> speedKbps(ConnectPoint port) {
    return Optional.ofNullable(topology.ports().get(port))
        .map(Port::speedKbps)
        .filter(kbps -> kbps > 0);
  }

  /** Returns the weight that a user has set, or 1. */
  public long weight(Link link) {
    return setting(Setting.WEIGHT, link, MAX_WEIGHT)
        .map(weight -> (long) Math.ceil(weight))
        .orElse(1L);
  }

  /**
   * Returns the cost of a link, which is at least 1. For {@link Metric#LATENCY}, it is in
   * microseconds.
   */
  public long cost(Link link, Metric metric) {
    return Math.max(
        1,
        switch (metric) {
          case HOPS -> 1;
          case LATENCY ->
              Math.min(
                  MAX_LATENCY_MICROS, latency(link).orElse(UNMEASURED_LATENCY).toNanos() / 1_000);
          case FREE_CAPACITY ->
              REFERENCE_KBPS
                  / Math.max(
                      MIN_FREE_KBPS,
                      capacityKbps(link).orElse(UNKNOWN_CAPACITY_KBPS) - loadKbps(link));
          case WEIGHT -> weight(link);
        });
  }

  private Optional<Double> setting(Setting setting, Link link, long max) {
    return Optional.ofNullable(configuration.get(setting.key(link)))
        .map(Doubles::tryParse)
        .filter(value -> value > 0 && value <= max);
  }

  private Optional<LinkMeasurement> measurement(Link link) {
    return Optional.ofNullable(measurements.computeIfAbsent(link.to().dpid(), reader).get(link));
  }
}
