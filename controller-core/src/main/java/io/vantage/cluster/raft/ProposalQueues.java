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
 * The queues of a partition on this replica. Assigns proposals to queues, enforces their deadlines
 * and keeps their sessions alive. All methods run on the partition thread unless noted.
 *
 * <p>Updates proposed by one thread keep their order. Each thread has a home queue; where responses
 * take long, a thread with nothing in flight uses an idle queue instead. Only a quarter of the
 * queues are home queues: with short round trips, fuller batches are worth more than more batches.
 */
final class ProposalQueues {
  private static final Duration TICK = Duration.ofMillis(10);
  private static final int CALLERS = 256;
  private static final int HOME = 4;

  /** Threads whose IDs map to the same slot. Guarded by itself. */
  private static final class Caller {
    private ProposalQueue queue;
    private int underWay;

    /** Whether an update has failed that the queue may still be sending. */
    private boolean uncertain;
  }

  private final RaftReplica replica;
  private final ThreadContext thread;
  final List<ProposalQueue> all;
  private final List<ProposalQueue> homes;
  private final Caller[] callers = new Caller[CALLERS];
  private final AtomicBoolean ticking = new AtomicBoolean();

  ProposalQueues(RaftReplica replica, ThreadContext thread, long incarnation) {
    this.replica = replica;
    this.thread = thread;
    all =
        IntStream.range(0, replica.settings.limits().queues())
            .mapToObj(i -> new ProposalQueue(i, incarnation, replica, thread, this::wakeLater))
            .toList();
    homes = all.subList(0, Math.max(1, all.size() / HOME));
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
    Caller caller = callers[Math.floorMod(number, CALLERS)];
    synchronized (caller) {
      if (caller.underWay++ == 0 && (!caller.uncertain || caller.queue.isIdle())) {
        caller.queue = choose(number);
        caller.uncertain = false;
      }
      caller.queue.offer(update, future);
    }
    var unused =
        future.whenComplete(
            (committed, error) -> {
              synchronized (caller) {
                caller.underWay--;
                caller.uncertain |= error != null;
              }
            });
  }

  private ProposalQueue choose(int number) {
    ProposalQueue home = homes.get(Math.floorMod(number, homes.size()));
    if (home.hasLowLatency() || home.isIdle()) {
      return home;
    }
    return all.stream().filter(ProposalQueue::isIdle).findFirst().orElse(home);
  }

  /** Opens the sessions that are needed first. */
  void prepare() {
    homes.forEach(ProposalQueue::prepare);
  }

  /** Ensures that the queues handle their deadlines soon. Thread-safe. */
  private void wakeLater() {
    if (ticking.compareAndSet(false, true)) {
      thread.schedule(TICK, this::tick);
    }
  }

  private void tick() {
    ticking.set(false);
    long now = System.nanoTime();
    boolean again = false;
    for (ProposalQueue queue : all) {
      again |= queue.tick(now);
    }
    if (again) {
      wakeLater();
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
    // If a session has expired nevertheless, its queue learns so from the answer to its next batch.
    var unused = replica.protocol().submit(new KeepAliveRequest(sessions, acknowledged, sessions));
  }
}
