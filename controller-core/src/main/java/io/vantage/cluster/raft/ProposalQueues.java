package io.vantage.cluster.raft;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.Committed;
import io.vantage.cluster.raft.engine.RaftReplica;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Manages the proposal queues of one partition on this replica. It assigns proposals to queues,
 * enforces their timeouts and keeps their sessions alive. All methods run on the partition thread
 * unless noted.
 *
 * <p>Updates that one thread proposes keep their order. Each thread has a fixed default queue,
 * called its home queue. When latency is high, a thread with nothing in flight may use any idle
 * queue instead. Only a quarter of the queues are home queues, because with low latency a few large
 * batches are cheaper than many small ones.
 */
final class ProposalQueues {
  private static final Duration TICK = Duration.ofMillis(10);
  private static final int CALLER_BUCKETS = 256;
  private static final int QUEUES_PER_HOME_QUEUE = 4;

  /**
   * The state of a proposing thread. Threads whose IDs have the same hash share one instance. Each
   * instance is its own lock.
   */
  private static final class Caller {
    private ProposalQueue queue;
    private int inFlight;

    /** Whether an update has timed out or failed, but may still be in the queue. */
    private boolean mayStillBeQueued;
  }

  private final RaftReplica replica;
  private final ThreadContext thread;
  final List<ProposalQueue> all;
  private final List<ProposalQueue> homeQueues;
  private final Caller[] callers = new Caller[CALLER_BUCKETS];
  private final AtomicBoolean ticking = new AtomicBoolean();

  ProposalQueues(RaftReplica replica, ThreadContext thread, long incarnation) {
    this.replica = replica;
    this.thread = thread;
    all =
        IntStream.range(0, replica.settings.limits().queues())
            .mapToObj(i -> new ProposalQueue(i, incarnation, replica, thread, this::scheduleTick))
            .toList();
    homeQueues = all.subList(0, Math.max(1, all.size() / QUEUES_PER_HOME_QUEUE));
    Arrays.setAll(callers, i -> new Caller());
  }

  /** Keeps sessions alive from now on. Thread-safe. */
  void start() {
    thread.schedule(
        replica.settings.timing().session().dividedBy(6),
        () -> {
          start();
          keepAlive();
        });
  }

  /** Queues an update. Thread-safe. */
  void offer(byte[] update, CompletableFuture<Committed> future) {
    int number = Long.hashCode(Thread.currentThread().getId());
    Caller caller = callers[Math.floorMod(number, CALLER_BUCKETS)];
    synchronized (caller) {
      if (caller.inFlight++ == 0 && (!caller.mayStillBeQueued || caller.queue.isIdle())) {
        caller.queue = chooseQueue(number);
        caller.mayStillBeQueued = false;
      }
      caller.queue.offer(update, future);
    }
    var unused =
        future.whenComplete(
            (committed, error) -> {
              synchronized (caller) {
                caller.inFlight--;
                caller.mayStillBeQueued |= error != null;
              }
            });
  }

  private ProposalQueue chooseQueue(int number) {
    ProposalQueue home = homeQueues.get(Math.floorMod(number, homeQueues.size()));
    if (home.hasLowLatency() || home.isIdle()) {
      return home;
    }
    return all.stream().filter(ProposalQueue::isIdle).findFirst().orElse(home);
  }

  /** Opens the sessions of the home queues. */
  void prepare() {
    homeQueues.forEach(ProposalQueue::prepare);
  }

  /** Ensures that the queues check their timeouts soon. Thread-safe. */
  private void scheduleTick() {
    if (ticking.compareAndSet(false, true)) {
      thread.schedule(TICK, this::tick);
    }
  }

  private void tick() {
    ticking.set(false);
    long now = System.nanoTime();
    boolean pending = false;
    for (ProposalQueue queue : all) {
      pending |= queue.tick(now);
    }
    if (pending) {
      scheduleTick();
    }
  }

  private void keepAlive() {
    List<QueueSession.Progress> open =
        all.stream().flatMap(queue -> queue.progress().stream()).toList();
    if (open.isEmpty() || replica.getRole() == RaftServer.Role.INACTIVE) {
      return;
    }
    long[] sessions = open.stream().mapToLong(QueueSession.Progress::id).toArray();
    long[] acknowledged = open.stream().mapToLong(QueueSession.Progress::acknowledged).toArray();
    // The response is ignored. If a session has expired, its queue finds out with its next batch.
    var unused = replica.protocol().submit(new KeepAliveRequest(sessions, acknowledged, sessions));
  }
}
