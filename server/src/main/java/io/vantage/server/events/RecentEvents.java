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
 * The latest events of every partition. They are kept even without subscribers, so that a
 * subscriber of another replica can continue here. Create this before the cluster starts: events
 * are numbered within their log entry, so none of an entry's events may be missed.
 *
 * <p>Events arrive on the partitions' threads, which never wait, and are kept as objects, not text.
 * Any thread may read.
 */
public final class RecentEvents implements NetworkListener {
  /** Number of events kept for each partition. */
  public static final int KEPT = 10_000;

  private final Map<PartitionId, EventLog> logs = new ConcurrentHashMap<>();
  private final int kept;
  private volatile Runnable reader = () -> {};

  public RecentEvents(int kept) {
    this.kept = kept;
  }

  /** Subscribes to a view permanently. */
  public static RecentEvents of(NetworkView view) {
    RecentEvents events = new RecentEvents(KEPT);
    var unused = view.subscribe(events);
    return events;
  }

  /** Subscribes to leadership changes, too. */
  public void follow(Cluster cluster) {
    cluster.onLeadership(this::onLeadership);
  }

  EventLog log(PartitionId partition) {
    return logs.computeIfAbsent(partition, id -> new EventLog(id, kept));
  }

  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    log(partition).add(index, event);
    reader.run();
  }

  void onLeadership(Leadership leadership) {
    log(leadership.partition()).add(leadership);
    reader.run();
  }

  /** Sets the callback for every new event, which runs on the partition's thread. */
  void wake(Runnable newReader) {
    reader = newReader;
  }
}
