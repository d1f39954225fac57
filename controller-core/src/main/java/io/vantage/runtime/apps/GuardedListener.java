package io.vantage.runtime.apps;

import io.vantage.cluster.PartitionId;
import io.vantage.network.AppliedBatch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import java.util.ListIterator;

/**
 * Counts and times the events of an app's listener, and records its failures. That costs more than
 * most listeners do, so it happens once for all events of a batch.
 */
record GuardedListener(AppRuntime app, NetworkListener listener) implements NetworkListener {
  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    app.callSafely("an event", () -> listener.onEvent(partition, index, event));
    app.events.increment();
  }

  @Override
  public void onEvents(AppliedBatch batch, ListIterator<NetworkEvent> events) {
    int first = events.nextIndex();
    while (events.hasNext()) {
      app.callSafely(
          "an event",
          () -> {
            while (events.hasNext()) {
              listener.onEvent(batch.partition(), batch.index(), events.next());
            }
          });
    }
    app.events.add(events.nextIndex() - first);
  }
}
