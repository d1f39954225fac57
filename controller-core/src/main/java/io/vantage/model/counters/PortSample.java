package io.vantage.model.counters;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The port counters of a switch at one moment.
 *
 * @param counters the counters by port number, in unsigned order
 * @param nanos the moment, on a monotonic clock
 */
public record PortSample(SortedMap<Integer, PortCounters> counters, long nanos) {
  /** Creates a sample from a switch's answer. */
  public static PortSample of(List<PortCounters> answer, long nanos) {
    SortedMap<Integer, PortCounters> counters = new TreeMap<>(Integer::compareUnsigned);
    answer.forEach(each -> counters.put(each.port(), each));
    return new PortSample(Collections.unmodifiableSortedMap(counters), nanos);
  }

  /** Returns how fast the counters of a port have grown since an earlier sample, if known. */
  public Optional<PortRates> ratesSince(PortSample before, int port) {
    return Optional.ofNullable(before.counters.get(port))
        .flatMap(old -> PortRates.between(old, counters.get(port), nanos - before.nanos));
  }
}
