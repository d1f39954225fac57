package io.vantage.server.admin;

import io.vantage.model.DatapathId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads something from the switches as a trace reaches them. A trace of a broadcast reaches all of
 * them, so after the first few, each read brings several others along. Not thread-safe.
 *
 * @param <T> what is read from one switch
 */
final class ReadAhead<T> {
  static final int SINGLE_READS = 8;
  static final int BATCH = 32;

  private final Iterator<DatapathId> upcoming;
  private final Function<Set<DatapathId>, Map<DatapathId, T>> readBatch;
  private final Function<DatapathId, T> readOne;
  private final Map<DatapathId, T> known = new HashMap<>();

  /**
   * Creates a reader for one trace.
   *
   * @param candidates the switches that may be read before they are needed
   * @param readBatch may leave switches out, which are then read alone
   */
  ReadAhead(
      Collection<DatapathId> candidates,
      Function<Set<DatapathId>, Map<DatapathId, T>> readBatch,
      Function<DatapathId, T> readOne) {
    this.upcoming = candidates.iterator();
    this.readBatch = readBatch;
    this.readOne = readOne;
  }

  T of(DatapathId dpid) {
    if (!known.containsKey(dpid) && known.size() >= SINGLE_READS && upcoming.hasNext()) {
      Set<DatapathId> batch = new HashSet<>();
      while (batch.size() < BATCH && upcoming.hasNext()) {
        DatapathId next = upcoming.next();
        if (!known.containsKey(next)) {
          batch.add(next);
        }
      }
      known.putAll(readBatch.apply(batch));
    }
    return known.computeIfAbsent(dpid, readOne);
  }
}
