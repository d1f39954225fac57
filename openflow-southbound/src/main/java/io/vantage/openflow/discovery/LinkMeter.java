package io.vantage.openflow.discovery;

import static io.vantage.openflow.discovery.Probe.Timing.UNKNOWN;

import io.vantage.model.Link;
import io.vantage.model.PortCounters;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.LatencyFilter;
import io.vantage.openflow.session.SwitchContext;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Measures the latency and the load of the links that end at one switch (ADR 55). It commits a
 * value only after a clear change, so noise causes no commits. Confined to the switch's event loop.
 *
 * <p>A probe's travel time, without half the round-trip time of both control channels, is the
 * latency plus the offset between the clocks of the two masters. In the opposite direction, the
 * offset has the opposite sign. So the mean of both directions is the latency, whatever the clocks
 * show.
 */
final class LinkMeter {
  /** A lower sample shows that a master or the delay of a control channel has just changed. */
  private static final long MIN_PLAUSIBLE_MICROS = -2_000;

  private static final long LOAD_NOISE_KBPS = 1_000;
  private static final double LOAD_NOISE_FRACTION = 0.25;
  private static final int ROUNDS_PER_LOAD = 2;

  private final SwitchContext context;
  private final Map<Integer, Samples> byPort = new HashMap<>();
  private int rounds;
  private boolean isCommitting;

  /** The recent measurements of the link that ends at a port. */
  private static final class Samples {
    final Link link;
    final LatencyFilter latencyOfRounds = new LatencyFilter();
    long travelMicros = UNKNOWN;
    long latencyOfThisRound = Long.MAX_VALUE;
    long receivedBytes = -1;
    long readAtMillis;
    OptionalLong loadKbps = OptionalLong.empty();

    Samples(Link link) {
      this.link = link;
    }

    void endRound() {
      if (latencyOfThisRound != Long.MAX_VALUE) {
        latencyOfRounds.add(latencyOfThisRound);
      }
      latencyOfThisRound = Long.MAX_VALUE;
    }

    void count(long bytes, long nowMillis) {
      if (receivedBytes >= 0 && bytes >= receivedBytes && nowMillis > readAtMillis) {
        loadKbps =
            OptionalLong.of((bytes - receivedBytes) * Byte.SIZE / (nowMillis - readAtMillis));
      }
      receivedBytes = bytes;
      readAtMillis = nowMillis;
    }

    /**
     * Returns the measurement to store, which keeps each stored value unless it is clearly wrong.
     */
    Optional<LinkMeasurement> update(Optional<LinkMeasurement> stored) {
      if (!latencyOfRounds.isReady()) {
        return stored;
      }
      long latency =
          latencyOfRounds.correct(
              stored.map(LinkMeasurement::latencyMicros).orElse(Long.MAX_VALUE));
      long load = stored.map(LinkMeasurement::loadKbps).orElse(0L);
      long newLoad = loadKbps.orElse(load);
      boolean hasNewLoad =
          Math.abs(newLoad - load) > Math.max(LOAD_NOISE_KBPS, LOAD_NOISE_FRACTION * load);
      return Optional.of(new LinkMeasurement(link, latency, hasNewLoad ? newLoad : load));
    }
  }

  LinkMeter(SwitchContext context) {
    this.context = context;
  }

  /** Forgets all samples, when this replica stops being the master. */
  void reset() {
    byPort.clear();
  }

  /** Returns the timing for a probe that is sent out of a port now. */
  Probe.Timing timing(int port) {
    Samples samples = byPort.get(port);
    return controlDelayMicros()
        .map(
            delay ->
                new Probe.Timing(
                    nowMicros() + delay, samples == null ? UNKNOWN : samples.travelMicros))
        .orElse(Probe.Timing.NONE);
  }

  /**
   * Takes a sample from a probe. It ignores a port with several neighbours, because one probe
   * cannot answer them all.
   */
  void heard(Link link, Probe.Timing timing, long arrivalMicros) {
    Optional<Long> controlDelay = controlDelayMicros();
    if (timing.departureMicros() == UNKNOWN
        || controlDelay.isEmpty()
        || view().topology().portAndNeighbours(link.to()).size() > 2) {
      return;
    }
    Samples samples =
        byPort.compute(
            link.to().port(),
            (port, known) -> known != null && known.link.equals(link) ? known : new Samples(link));
    samples.travelMicros = arrivalMicros - controlDelay.get() - timing.departureMicros();
    if (timing.reverseMicros() != UNKNOWN) {
      long latency = (samples.travelMicros + timing.reverseMicros()) / 2;
      if (latency >= MIN_PLAUSIBLE_MICROS) {
        samples.latencyOfThisRound = Math.min(samples.latencyOfThisRound, Math.max(0, latency));
      }
    }
  }

  /** Ends a round of probes, and commits what has changed. */
  void round() {
    List<Link> links = view().topology().linksTo(context.dpid());
    byPort.values().removeIf(samples -> !view().topology().links().contains(samples.link));
    byPort.values().forEach(Samples::endRound);
    if (++rounds % ROUNDS_PER_LOAD == 0 && !byPort.isEmpty()) {
      context.whenDone(context.channel().portStatistics(), this::count, failure -> {});
    }
    Map<Link, LinkMeasurement> stored = LinkMeasurement.endingAt(context.dpid(), view());
    List<LinkMeasurement> current =
        links.stream()
            .flatMap(link -> measurement(link, Optional.ofNullable(stored.get(link))).stream())
            .limit(LinkMeasurement.MAX_PER_SWITCH)
            .toList();
    if (!isCommitting && !current.stream().allMatch(each -> each.equals(stored.get(each.link())))) {
      isCommitting = true;
      context.whenDone(
          context.commit(LinkMeasurement.put(context.dpid(), current, view())),
          done -> isCommitting = false,
          failure -> isCommitting = false);
    }
  }

  private Optional<LinkMeasurement> measurement(Link link, Optional<LinkMeasurement> stored) {
    Samples samples = byPort.get(link.to().port());
    return samples != null && samples.link.equals(link) ? samples.update(stored) : stored;
  }

  private void count(List<PortCounters> ports) {
    for (PortCounters port : ports) {
      Optional.ofNullable(byPort.get(port.port()))
          .ifPresent(samples -> samples.count(port.receivedBytes(), context.pacer().millis()));
    }
  }

  private Optional<Long> controlDelayMicros() {
    return context.roundTrip().map(time -> time.toNanos() / 2_000);
  }

  long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, context.clock().instant());
  }

  private NetworkView view() {
    return context.network().view();
  }
}
