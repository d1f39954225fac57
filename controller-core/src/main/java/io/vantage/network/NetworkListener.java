package io.vantage.network;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import java.util.ListIterator;

/** A subscriber to changes of the network's state. */
@FunctionalInterface
@PublicApi
public interface NetworkListener {
  /**
   * Handles an event. It is called on the partition's apply thread, in commit order within the
   * partition, and must not block or throw.
   *
   * @param index the log index of the command that caused the event. Several commands may share an
   *     index. For {@link NetworkEvent.PartitionRestored}, it is the last index in the snapshot.
   */
  void onEvent(PartitionId partition, long index, NetworkEvent event);

  /**
   * Handles the events of one batch. If it throws, it is called again with the remaining ones.
   *
   * @hidden
   */
  default void onEvents(AppliedBatch batch, ListIterator<NetworkEvent> events) {
    while (events.hasNext()) {
      onEvent(batch.partition(), batch.index(), events.next());
    }
  }
}
