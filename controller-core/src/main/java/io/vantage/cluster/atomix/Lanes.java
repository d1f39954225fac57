package io.vantage.cluster.atomix;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.Committed;
import io.vantage.cluster.atomix.engine.RaftReplica;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * The lanes of a partition on this replica. Assigns proposals to lanes, enforces their deadlines
 * and keeps their sessions alive. All methods run on the partition thread unless noted.
 *
 * <p>Updates proposed by one thread keep their order. Each thread has a home lane; where responses
 * take long, a thread with nothing in flight uses an idle lane instead. Only a quarter of the lanes
 * are home lanes: with short round trips, fuller batches are worth more than more batches.
 */
final class Lanes {
  private static final Duration TICK = Duration.ofMillis(10);
  private static final int CALLERS = 256;
  private static final int HOME = 4;

  /** Threads whose IDs map to the same slot. Guarded by itself. */
  private static final class Caller {
    private ProposalLane lane;
    private int underWay;

    /** Whether an update has failed that the lane may still be sending. */
    private boolean uncertain;
  }

  private final RaftReplica replica;
  private final ThreadContext thread;
  final List<ProposalLane> all;
  private final List<ProposalLane> homes;
  private final Caller[] callers = new Caller[CALLERS];
  private final AtomicBoolean ticking = new AtomicBoolean();

  Lanes(RaftReplica replica, ThreadContext thread, long incarnation) {
    this.replica = replica;
    this.thread = thread;
    all =
        IntStream.range(0, replica.settings.limits().lanes())
            .mapToObj(i -> new ProposalLane(i, incarnation, replica, thread, this::wakeLater))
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

  /** Queues an update; its future completes on the partition thread. Thread-safe. */
  void offer(byte[] update, CompletableFuture<Committed> future) {
    int number = Long.hashCode(Thread.currentThread().getId());
    Caller caller = callers[Math.floorMod(number, CALLERS)];
    synchronized (caller) {
      if (caller.underWay++ == 0 && (!caller.uncertain || caller.lane.isIdle())) {
        caller.lane = choose(number);
        caller.uncertain = false;
      }
      caller.lane.offer(update, future);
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

  private ProposalLane choose(int number) {
    ProposalLane home = homes.get(Math.floorMod(number, homes.size()));
    if (home.hasLowLatency() || home.isIdle()) {
      return home;
    }
    return all.stream().filter(ProposalLane::isIdle).findFirst().orElse(home);
  }

  /** Opens the sessions that are needed first. */
  void prepare() {
    homes.forEach(lane -> lane.session.prepare());
  }

  /** Ensures that the lanes handle their deadlines soon. Thread-safe. */
  private void wakeLater() {
    if (ticking.compareAndSet(false, true)) {
      thread.schedule(TICK, this::tick);
    }
  }

  private void tick() {
    ticking.set(false);
    long now = System.nanoTime();
    boolean again = false;
    for (ProposalLane lane : all) {
      again |= lane.tick(now);
    }
    if (again) {
      wakeLater();
    }
  }

  private void keepAlive() {
    List<ProposalLane> open = all.stream().filter(lane -> lane.session.isOpen()).toList();
    if (open.isEmpty() || replica.getRole() == RaftServer.Role.INACTIVE) {
      return;
    }
    long[] sessions = open.stream().mapToLong(lane -> lane.session.id).toArray();
    long[] acknowledged = open.stream().mapToLong(lane -> lane.session.acknowledged).toArray();
    // If a session has expired nevertheless, its lane learns so from the answer to its next batch.
    var unused = replica.protocol().submit(new KeepAliveRequest(sessions, acknowledged, sessions));
  }
}
