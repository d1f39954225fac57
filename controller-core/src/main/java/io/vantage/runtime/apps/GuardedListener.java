package io.vantage.runtime.apps;

import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import java.util.List;
import java.util.ListIterator;

/**
 * Counts and times the events of an app's listener, and records its failures. That costs more than
 * most listeners do, so it happens once for all events of a command.
 */
record GuardedListener(AppRuntime app, NetworkListener listener) implements NetworkListener {
  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    onEvents(partition, index, List.of(event).listIterator());
  }

  @Override
  public void onEvents(PartitionId partition, long index, ListIterator<NetworkEvent> events) {
    int first = events.nextIndex();
    while (events.hasNext()) {
      app.callSafely(
          "an event",
          () -> {
            while (events.hasNext()) {
              listener.onEvent(partition, index, events.next());
            }
          });
    }
    app.events.add(events.nextIndex() - first);
  }
}
