package io.vantage.server.admin;

import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The counters of the groups or meters of several switches, as read for one request. */
public record EntryCounterTable(
    Map<DatapathId, Map<Integer, EntryCounters>> bySwitch, Map<DatapathId, Instant> times) {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Asks all switches at once, and leaves out those that do not respond within a second. */
  public static EntryCounterTable read(
      List<DatapathId> switches,
      Function<DatapathId, CompletableFuture<List<EntryCounters>>> reader) {
    Map<DatapathId, Counters<EntryCounters>> read =
        Await.all(
            Set.copyOf(switches),
            dpid ->
                reader
                    .apply(dpid)
                    .thenApply(all ->
                        new Counters<>(Instant.ofEpochMilli(System.currentTimeMillis()), all)),
            TIMEOUT);
    return new EntryCounterTable(
        Map.copyOf(
            Maps.transformValues(
                read,
                each ->
                    each.items().stream()
                        .collect(
                            Collectors.toMap(
                                EntryCounters::id, it -> it, (first, second) -> first)))),
        Maps.transformValues(read, Counters::time));
  }

  /** Returns when a switch has reported its counters, if it has. */
  public Optional<Instant> readAt(DatapathId dpid) {
    return Optional.ofNullable(times.get(dpid));
  }

  public EntryCounters get(DatapathId dpid, int id) {
    return bySwitch.getOrDefault(dpid, Map.of()).getOrDefault(id, EntryCounters.unsupported(id));
  }
}
