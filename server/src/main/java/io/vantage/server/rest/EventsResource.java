package io.vantage.server.rest;

import com.google.common.util.concurrent.MoreExecutors;
import io.javalin.http.Context;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Header;
import io.vantage.server.openapi.Route;
import jakarta.servlet.ServletOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * The stream of events, its subscribers, and the one daemon thread that serves them.
 *
 * <p>Partition threads only call this thread. It formats each event once, for all subscribers. One
 * thread is enough because it never waits for a socket: every {@link EventStream} uses the
 * servlet's asynchronous output. HTTP threads are needed only to accept a subscriber, and briefly
 * when a full socket becomes writable again; a pool of blocking writers would need one thread per
 * stalled socket.
 */
@Description("Events as they happen.")
final class EventsResource implements AutoCloseable {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(2);

  /** Time for which events gather for the next write, once nothing is left to write. */
  private static final Duration PAUSE = Duration.ofMillis(2);

  /**
   * Limits of the event stream.
   *
   * @param subscribers maximum number of concurrent subscribers
   * @param behind number of unread events in any partition at which a subscriber that had caught up
   *     is disconnected; less than the {@link RecentEvents#KEPT kept} events, so that it can
   *     reconnect without a gap
   * @param heartbeat maximum time between two writes
   */
  record Limits(int subscribers, int behind, Duration heartbeat) {
    static final Limits DEFAULTS =
        new Limits(64, RecentEvents.KEPT * 4 / 5, Duration.ofSeconds(15));
  }

  private final RecentEvents recent;
  private final Cluster cluster;
  private final Limits limits;
  private final Quota places;
  private volatile PartitionCount partitions = PartitionCount.of(0);
  final List<EventStream> streams = new CopyOnWriteArrayList<>();
  private final AtomicBoolean called = new AtomicBoolean();

  /** Discards calls after its end: they come from partition threads. */
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, task -> Async.daemon("events", task), new DiscardPolicy());

  EventsResource(ApiContext backend, Limits limits) {
    this.recent = backend.events();
    this.cluster = backend.cluster();
    this.limits = limits;
    this.places = new Quota(limits.subscribers(), "subscribers already follow the events");
    cluster.onPartitionCount(count -> partitions = count);
    long check = limits.heartbeat().toMillis() / 8;
    thread.scheduleWithFixedDelay(this::call, check, check, TimeUnit.MILLISECONDS);
    recent.wake(this::call);
  }

  @Route(
      value = "GET events",
      notes =
          "An endless stream of server-sent events with the fields event, data (a JSON object) and"
              + " id. It can resume after the ID in Last-Event-ID or"
              + " from at any replica.",
      refusals = 503,
      answers = "text/event-stream",
      replicated = false)
  @Description("Streams events as they happen")
  void followEvents(
      Context context,
      @Description("Only events of these types, for example flow-changed,link-changed.")
          Optional<List<EventType>> types,
      @Description("Only events of this partition.") Optional<PartitionId> partition,
      @Description("Only events about the switch with this datapath ID.") Optional<DatapathId> dpid,
      @Description("ID of the last event seen.") Optional<String> from,
      @Header("Last-Event-ID")
          @Description(
              "ID of the last event seen, as browsers send it on reconnection; overrides from.")
          Optional<String> last)
      throws IOException {
    Set<PartitionId> known = cluster.partitions().keySet();
    if (partition.isPresent() && !known.contains(partition.get())) {
      throw Problem.badRequest(
          "partition", "no partition '%s'; %s".formatted(partition.get(), Problem.listed(known)));
    }
    EventCursor.Filter filter =
        new EventCursor.Filter(
            types.map(Set::copyOf).orElse(EnumSet.allOf(EventType.class)),
            partition.map(Set::of).orElse(known),
            dpid);
    Optional<SortedMap<PartitionId, EventPosition>> start = from.map(id -> parse("from", id));
    SortedMap<PartitionId, EventPosition> seen =
        last.filter(id -> !id.isEmpty())
            .map(id -> parse("Last-Event-ID", id))
            .or(() -> start)
            .orElseGet(TreeMap::new);
    ServletOutputStream out = context.res().getOutputStream();
    context.future(
        () -> open(context, out, new EventCursor(recent, filter, seen, limits.behind())));
  }

  private SortedMap<PartitionId, EventPosition> parse(String name, String id) {
    try {
      SortedMap<PartitionId, EventPosition> seen =
          EventPosition.parseId(id, cluster.partitions().keySet());
      PartitionCount count = partitions;
      // An ID of all earlier partitions is older than an added one, and than all its events.
      if (seen.size() > count.initial() && seen.containsKey(PartitionId.SYSTEM)) {
        count.ids().stream()
            .skip(count.initial())
            .forEach(added -> seen.putIfAbsent(added, EventPosition.START));
      }
      return seen;
    } catch (IllegalArgumentException e) {
      if (!cluster.isUpToDate()) { // it may not know all partitions yet
        throw Problem.unavailable(name + " " + e.getMessage());
      }
      throw Problem.badRequest(name, String.valueOf(e.getMessage()));
    }
  }

  /** Responds to a request with a stream; the result completes when the stream ends. */
  private CompletableFuture<Void> open(
      Context context, ServletOutputStream out, EventCursor cursor) {
    EventStream stream = new EventStream(cursor, cluster, limits.heartbeat(), out, this::call);
    add(stream, context);
    context.contentType("text/event-stream");
    context.header("Cache-Control", "no-store");
    context.header("X-Accel-Buffering", "no");
    out.setWriteListener(stream);
    return stream.end;
  }

  private synchronized void add(EventStream stream, Context context) {
    if (thread.isShutdown()) {
      throw Problem.unavailable("the replica is stopping");
    }
    Runnable free = places.take(context);
    streams.add(stream);
    stream.end.whenComplete(
        (end, failure) -> {
          free.run();
          streams.remove(stream);
        });
  }

  /** Has the thread serve the streams soon; many calls in a row do so once. */
  private void call() {
    if (!streams.isEmpty() && !called.getAndSet(true)) {
      thread.execute(this::serve);
    }
  }

  private void serve() {
    called.set(false);
    boolean more = false;
    for (EventStream stream : streams) {
      more |= stream.advance(System.nanoTime());
    }
    if (more) {
      call();
    } else {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** Ends all streams; waits at most two seconds. */
  @Override
  public void close() {
    thread.execute(() -> streams.forEach(EventStream::close));
    MoreExecutors.shutdownAndAwaitTermination(thread, STOP_LIMIT);
  }
}
