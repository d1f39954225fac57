package io.vantage.openflow.discovery;

import io.vantage.model.Link;
import io.vantage.model.counters.PortCounters;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.SwitchContext;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Measures the latency and the load of the links that end at one switch. It commits a value only
 * after a clear change, so noise causes no commits. Confined to the switch's event loop.
 */
final class LinkMeter {
  private static final long LOAD_NOISE_KBPS = 1_000;
  private static final double LOAD_NOISE_FRACTION = 0.25;
  private static final int ROUNDS_PER_LOAD = 2;
  private static final int ROUNDS_FOR_LARGE_PROBE = 4;

  private final SwitchContext context;
  private final Map<Integer, Samples> byPort = new HashMap<>();
  private int rounds;
  private boolean isCommitting;

  /** The recent measurements of the link that ends at a port. */
  private static final class Samples {
    final Link link;
    final ProbeTimer timer = new ProbeTimer();
    final LatencyFilter latencies = new LatencyFilter();
    long receivedBytes = -1;
    long readAtMillis;
    int heardInRound;
    int largeProbeDueInRound = Integer.MAX_VALUE;

    /** It is empty until this master has a result of its own. */
    Optional<Boolean> fitsTwoTags = Optional.empty();

    OptionalLong loadKbps = OptionalLong.empty();

    Samples(Link link) {
      this.link = link;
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
      if (!latencies.isReady()) {
        return stored;
      }
      long latency =
          latencies.correct(stored.map(LinkMeasurement::latencyMicros).orElse(Long.MAX_VALUE));
      long load = stored.map(LinkMeasurement::loadKbps).orElse(0L);
      long newLoad = loadKbps.orElse(load);
      boolean hasNewLoad =
          Math.abs(newLoad - load) > Math.max(LOAD_NOISE_KBPS, LOAD_NOISE_FRACTION * load);
      return Optional.of(
          new LinkMeasurement(
              link,
              latency,
              hasNewLoad ? newLoad : load,
              fitsTwoTags.orElse(stored.filter(LinkMeasurement::fitsTwoTags).isPresent())));
    }
  }

  LinkMeter(SwitchContext context) {
    this.context = context;
  }

  /** Forgets all samples, when this replica stops being the master. */
  void reset() {
    byPort.clear();
  }

  /** Returns the timing for the next probe of a port, or empty if its link is not measured. */
  Optional<Probe.Timing> timing(int port) {
    return Optional.ofNullable(byPort.get(port)).map(samples -> samples.timer.timing());
  }

  /** Records that the switch has returned the copy of a probe that it has sent. */
  void departed(Probe probe, long nowMicros) {
    Optional.ofNullable(byPort.get(probe.from().port()))
        .ifPresent(samples -> samples.timer.departed(probe, nowMicros));
  }

  /**
   * Takes a sample from a probe. It ignores a port with several neighbours, because one probe
   * cannot answer them all. Call it before a new link is proposed, because a link that is not in
   * the topology yet must prove its MTU again.
   */
  void heard(Link link, Probe probe, boolean isLarge, long nowMicros) {
    if (view().topology().portAndNeighbours(link.to()).size() > 2) {
      byPort.remove(link.to().port());
      return;
    }
    Samples samples =
        byPort.compute(
            link.to().port(),
            (port, known) -> known != null && known.link.equals(link) ? known : new Samples(link));
    samples.heardInRound = rounds;
    if (isLarge) {
      samples.fitsTwoTags = Optional.of(true);
      samples.largeProbeDueInRound = Integer.MAX_VALUE;
    } else if (!view().topology().links().contains(link)) {
      // A link that returns keeps its old result, until the large probes have had their chance.
      samples.largeProbeDueInRound = rounds + ROUNDS_FOR_LARGE_PROBE;
    } else if (rounds >= samples.largeProbeDueInRound) {
      samples.fitsTwoTags = Optional.of(false);
    }
    probe
        .timing()
        .ifPresent(timing ->
            samples.timer.arrived(probe, timing, nowMicros).ifPresent(samples.latencies::add));
  }

  /** Ends a round of probes, and commits what has changed. */
  void endRound() {
    List<Link> links = view().topology().linksTo(context.dpid());
    // A link that was just heard may be missing only because its commit is still on its way.
    byPort
        .values()
        .removeIf(samples -> samples.heardInRound < rounds && !links.contains(samples.link));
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

  long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, context.clock().instant());
  }

  private NetworkView view() {
    return context.network().view();
  }
}
