package io.vantage.devtools.load;

import java.time.Duration;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * Collects the measurements of a run after the warm-up. Not thread-safe.
 *
 * <p>A response is the first flow-mod or packet-out that contains the addresses of a packet-in. A
 * second message for the same packet-in is not counted.
 *
 * <p>In flood mode, several packet-ins with the same addresses are in flight at once. The number of
 * responses is then the number of flow-mods or of packet-outs, whichever is larger. Latencies are
 * measured from the latest packet-in.
 */
final class LoadReport {
  private static final long HIGHEST_NANOS = 60_000_000_000L;

  private final boolean floods;
  private final Histogram latencies = new Histogram(HIGHEST_NANOS, 3);
  double seconds;
  long packetIns;
  long flowMods;
  long packetOuts;
  long errors;

  /** The number of packet-ins without a response within a second. It stays 0 in flood mode. */
  long lost;

  /** The CPU time that the controller used during the run. */
  Optional<Duration> cpuTime = Optional.empty();

  /** The resident memory of the controller at the end. */
  Optional<Double> residentMegabytes = Optional.empty();

  /** The reason why the run ended early, such as a lost connection. */
  Optional<String> failure = Optional.empty();

  LoadReport(boolean floods) {
    this.floods = floods;
  }

  /** Resets all counters after the warm-up. */
  void reset() {
    latencies.reset();
    packetIns = 0;
    flowMods = 0;
    packetOuts = 0;
    errors = 0;
    lost = 0;
  }

  void response(long nanos) {
    latencies.recordValue(Math.min(Math.max(0, nanos), HIGHEST_NANOS));
  }

  long responses() {
    return floods ? Math.max(flowMods, packetOuts) : latencies.getTotalCount();
  }

  double responsesPerSecond() {
    return responses() / seconds;
  }

  /** Returns a percentile of the latency, or 0 if there was no response. */
  double micros(double percentile) {
    return latencies.getTotalCount() == 0 ? 0 : latencies.getValueAtPercentile(percentile) / 1e3;
  }

  Optional<Double> cpuMicrosPerResponse() {
    return cpuTime.filter(used -> responses() > 0).map(used -> used.toNanos() / 1e3 / responses());
  }
}
