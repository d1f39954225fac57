package io.vantage.seer.elector;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.vantage.cluster.ReplicaId;
import java.util.List;

/** The telemetry messages of each replica that have not been read yet. Thread-safe. */
final class UnreadTelemetry {
  /** Ten seconds of messages, at the usual rate. */
  private static final int MOST = 100;

  private final ListMultimap<ReplicaId, TelemetryMessage> bySender = LinkedListMultimap.create();
  private long lost;

  /**
   * A telemetry message.
   *
   * @param atMillis arrival time
   */
  record TelemetryMessage(ReplicaId from, byte[] telemetry, double atMillis) {}

  /**
   * @param all whether earlier messages of the same replica are still needed
   */
  synchronized void add(TelemetryMessage message, boolean all) {
    List<TelemetryMessage> kept = bySender.get(message.from);
    kept.add(message);
    while (kept.size() > (all ? MOST : 1)) {
      kept.remove(0);
      lost += all ? 1 : 0;
    }
  }

  /** Removes and returns all messages, oldest first. */
  synchronized List<TelemetryMessage> take() {
    List<TelemetryMessage> all = List.copyOf(bySender.values());
    bySender.clear();
    return all;
  }

  /** Returns the number of messages dropped because they arrived too fast. */
  synchronized long lost() {
    return lost;
  }
}
