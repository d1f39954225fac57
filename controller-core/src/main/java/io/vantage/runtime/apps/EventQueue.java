package io.vantage.runtime.apps;

import io.vantage.cluster.PartitionId;
import io.vantage.network.AppliedBatch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import java.util.ListIterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Passes events to a listener on its app's thread. If the app falls too far behind, the further
 * batches of a partition are merged: the listener gets the difference between the last image that
 * it has heard of and the latest one. Thread-safe.
 */
final class EventQueue implements NetworkListener {
  private final NetworkView view;
  private final AppRuntime app;
  private final Semaphore permits;
  private final NetworkListener listener;

  private final Map<PartitionId, Gap> gaps = new ConcurrentHashMap<>();

  /** The images around the merged batches of a partition, and the index of the last one. */
  private record Gap(NetworkView before, NetworkView after, long index) {
    Gap then(Gap next) {
      return new Gap(before, next.after, next.index);
    }
  }

  /**
   * Creates the queue.
   *
   * @param permits the room for waiting events, which all listeners of the app share
   */
  EventQueue(NetworkView view, AppRuntime app, Semaphore permits, NetworkListener listener) {
    this.view = view;
    this.app = app;
    this.permits = permits;
    this.listener = listener;
  }

  @Override
  public void onEvents(AppliedBatch batch, ListIterator<NetworkEvent> events) {
    PartitionId partition = batch.partition();
    int count = batch.events().size();
    if (!gaps.containsKey(partition) && permits.tryAcquire(count)) {
      NetworkListener.super.onEvents(batch, events);
      return;
    }
    events.forEachRemaining(_ -> app.missedEvents.increment());
    Gap gap = new Gap(batch.before(), view.image(), batch.index());
    if (gaps.merge(partition, gap, Gap::then) == gap) {
      app.thread.execute(() -> catchUp(partition));
    }
  }

  /** Queues an event that has its permit. */
  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    app.thread.execute(() -> {
      permits.release();
      listener.onEvent(partition, index, event);
    });
  }

  private void catchUp(PartitionId partition) {
    Gap gap = gaps.remove(partition);
    for (NetworkEvent event : gap.after.changesSince(gap.before, partition)) {
      if (!app.thread.isClosed()) {
        app.thread.runTimed(() -> listener.onEvent(partition, gap.index(), event));
      }
    }
  }
}
