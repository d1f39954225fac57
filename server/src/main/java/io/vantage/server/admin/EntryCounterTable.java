package io.vantage.server.admin;

import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The counters of the groups or meters of several switches, as read for one request. */
public record EntryCounterTable(Map<DatapathId, Map<Integer, EntryCounters>> bySwitch) {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Asks all switches at once, and leaves out those that do not respond within a second. */
  public static EntryCounterTable read(
      List<DatapathId> switches,
      Function<DatapathId, CompletableFuture<List<EntryCounters>>> reader) {
    return new EntryCounterTable(
        Await.all(
            Set.copyOf(switches),
            dpid -> reader.apply(dpid).thenApply(all -> Maps.uniqueIndex(all, EntryCounters::id)),
            TIMEOUT));
  }

  public EntryCounters get(DatapathId dpid, int id) {
    return bySwitch.getOrDefault(dpid, Map.of()).getOrDefault(id, EntryCounters.unsupported(id));
  }
}
