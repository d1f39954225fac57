package io.vantage.server.events;

import static java.util.function.Predicate.not;

import com.google.common.util.concurrent.MoreExecutors;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.events.EventApi;
import io.vantage.server.api.events.EventType;
import io.vantage.server.http.ConcurrencyLimit;
import io.vantage.server.http.HttpExchange;
import io.vantage.server.http.ResponseStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Serves all subscribers of the event stream on one daemon thread.
 *
 * <p>That thread formats each event once, for all subscribers. One thread is enough because it
 * never waits for a socket.
 */
public final class Subscribers implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** When nothing is left to write, events gather for this long, so that they are sent together. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(2);

  /**
   * The limits of the event stream.
   *
   * @param subscribers the maximum number of concurrent subscribers
   * @param behind the number of unread events at which a slow subscriber is disconnected. It is
   *     less than {@link RecentEvents#MAX_EVENTS_PER_PARTITION}, so that the subscriber can
   *     reconnect without a gap.
   * @param heartbeat the maximum time between two writes
   * @param stall the least time after which a subscriber that accepts no data is disconnected. It
   *     gets no overrun event, because nothing can be written to it. It must exceed the heartbeat.
   */
  public record Limits(int subscribers, int behind, Duration heartbeat, Duration stall) {
    public static final Limits DEFAULTS =
        new Limits(
            64,
            RecentEvents.MAX_EVENTS_PER_PARTITION * 4 / 5,
            Duration.ofSeconds(15),
            Duration.ofSeconds(30));
  }

  private final RecentEvents recent;
  private final Cluster cluster;
  private final Limits limits;
  private final ConcurrencyLimit permits;
  private final List<EventStream> streams = new CopyOnWriteArrayList<>();
  private final AtomicBoolean wakeUpPending = new AtomicBoolean();
  private volatile PartitionCount partitions = PartitionCount.of(0);

  /**
   * The thread that serves all streams. After its shutdown it discards new tasks instead of
   * rejecting them, because the partition threads that submit them must not get exceptions.
   */
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, task -> Async.daemon("events", task), new DiscardPolicy());

  public Subscribers(RecentEvents recent, Cluster cluster, Limits limits) {
    this.recent = recent;
    this.cluster = cluster;
    this.limits = limits;
    this.permits =
        ConcurrencyLimit.withLimitPerToken(
            limits.subscribers(), "subscribers already follow the events");
    cluster.onPartitionCount(count -> partitions = count);
    long check = limits.heartbeat().toMillis() / 8;
    thread.scheduleWithFixedDelay(this::wakeUp, check, check, TimeUnit.MILLISECONDS);
    recent.wake(this::wakeUp);
  }

  /** Returns the API for one request. It responds to that request with an endless stream. */
  public EventApi serve(HttpExchange exchange) {
    return (types, partition, dpid, from, last) -> {
      Set<PartitionId> known = cluster.partitions().keySet();
      if (partition.isPresent() && !known.contains(partition.get())) {
        throw ApiException.badRequest(
            "partition",
            "no partition '%s'. %s".formatted(partition.get(), ApiException.listExisting(known)));
      }
      EventCursor.Filter filter =
          new EventCursor.Filter(
              types.map(Set::copyOf).orElse(EnumSet.allOf(EventType.class)),
              partition.map(Set::of).orElse(known),
              dpid);
      Map<PartitionId, EventPosition> start = from.map(id -> parseId("from", id)).orElse(Map.of());
      Map<PartitionId, EventPosition> seen =
          last.filter(not(String::isEmpty)).map(id -> parseId("Last-Event-ID", id)).orElse(start);
      open(exchange, new EventCursor(recent, filter, seen, limits.behind()));
      return InputStream.nullInputStream();
    };
  }

  /** Returns the number of subscribers. */
  public int count() {
    return streams.size();
  }

  private Map<PartitionId, EventPosition> parseId(String parameter, String id) {
    try {
      Map<PartitionId, EventPosition> seen =
          EventPosition.parseId(id, cluster.partitions().keySet());
      PartitionCount count = partitions;
      // If the ID names all initial partitions, the subscriber follows every partition. A partition
      // that is missing from the ID was added later, so all of its events are new.
      if (seen.size() > count.initial() && seen.containsKey(PartitionId.SYSTEM)) {
        count.ids().stream()
            .skip(count.initial())
            .forEach(added -> seen.putIfAbsent(added, EventPosition.START));
      }
      return seen;
    } catch (IllegalArgumentException e) {
      throw cluster.isOperational() // Otherwise, this replica may not know all partitions yet.
          ? ApiException.badRequest(parameter, String.valueOf(e.getMessage()))
          : ApiException.unavailable(parameter + " " + e.getMessage());
    }
  }

  private synchronized void open(HttpExchange exchange, EventCursor cursor) {
    if (thread.isShutdown()) {
      throw ApiException.unavailable("the replica is stopping");
    }
    Runnable release = permits.acquire(exchange.caller());
    ResponseStream out = exchange.beginEventStream();
    out.setStallTimeout(limits.stall());
    EventStream stream = new EventStream(cursor, cluster, limits.heartbeat(), out, this::wakeUp);
    streams.add(stream);
    out.onDisconnect(() -> {
      release.run();
      streams.remove(stream);
    });
    wakeUp();
  }

  /** Makes the thread serve the streams soon. Many calls in a row cause only one pass. */
  private void wakeUp() {
    if (!streams.isEmpty() && !wakeUpPending.getAndSet(true)) {
      thread.execute(this::advanceAll);
    }
  }

  private void advanceAll() {
    wakeUpPending.set(false);
    boolean more = false;
    for (EventStream stream : streams) {
      more |= stream.advance(System.nanoTime());
    }
    if (more) {
      wakeUp();
    } else {
      LockSupport.parkNanos(BATCH_DELAY.toNanos());
    }
  }

  /** Ends all streams, and waits at most two seconds for that. */
  @Override
  public void close() {
    thread.execute(() -> streams.forEach(EventStream::close));
    MoreExecutors.shutdownAndAwaitTermination(thread, STOP_TIMEOUT);
  }
}
