package io.vantage.model.counters;

import io.vantage.annotation.PublicApi;
import java.util.List;

/**
 * The counters of a group or meter. A counter that the switch does not support is -1.
 *
 * @param total the traffic that has entered the group or meter
 * @param parts the traffic that each bucket of a group has taken, or each band of a meter has
 *     dropped
 */
@PublicApi
public record EntryCounters(int id, Count total, List<Count> parts) {
  /** An amount of traffic. */
  public record Count(long packets, long bytes) {}

  public EntryCounters {
    parts = List.copyOf(parts);
  }

  /** Returns the counters of a switch that does not support them. */
  public static EntryCounters unsupported(int id) {
    Count unknown = new Count(-1, -1);
    return new EntryCounters(id, unknown, List.of(unknown));
  }
}
