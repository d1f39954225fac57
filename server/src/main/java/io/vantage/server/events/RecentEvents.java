package io.vantage.server.events;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the latest events of every partition. They are kept even without subscribers, so that a
 * subscriber of another replica can resume at this one.
 *
 * <p>Create this object before the cluster starts. Events are numbered within their log entry, so
 * the numbers would be wrong if an event were missed.
 *
 * <p>Events arrive on the threads of the partitions, which never block here. They are stored as
 * objects and formatted only on demand. Any thread may read them.
 */
public final class RecentEvents implements NetworkListener {
  /** Number of events kept for each partition. */
  public static final int MAX_EVENTS_PER_PARTITION = 10_000;

  private final Map<PartitionId, EventLog> logs = new ConcurrentHashMap<>();
  private final int capacity;
  private volatile Runnable listener = () -> {};

  public RecentEvents(int capacity) {
    this.capacity = capacity;
  }

  /** Creates an instance that stays subscribed to a view. */
  public static RecentEvents of(NetworkView view) {
    RecentEvents events = new RecentEvents(MAX_EVENTS_PER_PARTITION);
    var _ = view.subscribe(events);
    return events;
  }

  /** Subscribes to leadership changes, too. */
  public void follow(Cluster cluster) {
    cluster.onLeadership(this::onLeadership);
  }

  EventLog log(PartitionId partition) {
    return logs.computeIfAbsent(partition, id -> new EventLog(id, capacity));
  }

  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    log(partition).add(index, event);
    listener.run();
  }

  void onLeadership(Leadership leadership) {
    log(leadership.partition()).add(leadership);
    listener.run();
  }

  /** Sets the callback that runs after every new event, on the thread of the event's partition. */
  void wake(Runnable newListener) {
    listener = newListener;
  }
}
