package io.vantage.model;

import java.util.List;

/**
 * What a switch has counted for a group or meter. A counter that it does not support is -1.
 *
 * @param total what has entered it
 * @param parts what each bucket of a group has taken, or each band of a meter has dropped
 */
public record EntryCounters(int id, Count total, List<Count> parts) {
  /** An amount of traffic. */
  public record Count(long packets, long bytes) {}

  public EntryCounters {
    parts = List.copyOf(parts);
  }

  /** Returns those of a switch that counts nothing. */
  public static EntryCounters unsupported(int id) {
    Count unknown = new Count(-1, -1);
    return new EntryCounters(id, unknown, List.of(unknown));
  }
}
