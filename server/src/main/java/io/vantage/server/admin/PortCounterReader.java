package io.vantage.server.admin;

import static java.util.function.Predicate.not;

import io.vantage.model.DatapathId;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.PortSample;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads port counters from the switches, and computes rates from two readings.
 *
 * @param reader returns the counters of one switch, whichever replica is its master
 */
public record PortCounterReader(
    ReplicatedState state, Function<DatapathId, CompletableFuture<List<PortCounters>>> reader) {

  private static final Duration SINGLE_TIMEOUT = Duration.ofSeconds(6);

  /**
   * The timeout for reading several switches. It is short, because one switch that does not respond
   * delays the counters of all others.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The counters of some switches at one moment, and the switches that did not respond. */
  public record Reading(
      Instant time, Map<DatapathId, PortSample> samples, List<DatapathId> missing) {}

  /** Reads one switch, and fails if it does not respond. */
  public Reading readOne(DatapathId dpid) {
    Instant time = Instant.ofEpochMilli(System.currentTimeMillis());
    String late = "switch " + dpid + " did not return its counters";
    return new Reading(
        time, Map.of(dpid, Await.result(sample(dpid), SINGLE_TIMEOUT, late)), List.of());
  }

  /** Reads several switches at once, and leaves out those that do not respond. */
  public Reading readAll(Optional<DatapathId> switchFilter) {
    Instant time = Instant.ofEpochMilli(System.currentTimeMillis());
    List<DatapathId> switches = state.switches(switchFilter);
    Map<DatapathId, PortSample> samples = Await.all(switches, this::sample, TIMEOUT);
    return new Reading(time, samples, switches.stream().filter(not(samples::containsKey)).toList());
  }

  private CompletableFuture<PortSample> sample(DatapathId dpid) {
    return reader.apply(dpid).thenApply(counters -> PortSample.of(counters, System.nanoTime()));
  }
}
