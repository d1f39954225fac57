package io.vantage.server.rest;

import static java.util.stream.Collectors.toMap;

import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The counters of groups or meters, for one request. All switches are asked at once, and have one
 * second together; what is missing then is left out.
 */
final class Counted {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Map<DatapathId, CompletableFuture<Map<Integer, EntryCounters>>> answers;

  Counted(
      Stream<DatapathId> switches,
      Function<DatapathId, CompletableFuture<List<EntryCounters>>> read) {
    answers =
        Maps.toMap(
            switches.distinct().toList(),
            dpid ->
                read.apply(dpid)
                    .thenApply(all -> all.stream().collect(toMap(EntryCounters::id, each -> each)))
                    .completeOnTimeout(Map.of(), PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(unreachable -> Map.of()));
  }

  /** Blocks until the switch has answered, or the time is up. */
  EntryCounters of(DatapathId dpid, int id) {
    return answers.get(dpid).join().getOrDefault(id, EntryCounters.unsupported(id));
  }

  /** Returns a counter, unless the switch has not told it. */
  static Optional<Long> known(long count) {
    return Optional.of(count).filter(value -> value >= 0);
  }
}
