package io.vantage.cluster.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.RoundTrips;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.codec.WireFormat;
import io.vantage.cluster.raft.atomix.PartitionStatus;
import io.vantage.cluster.raft.atomix.ReplicaMessaging;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.WarningLimiter;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one {@link Heartbeat} to each other replica in each interval, and hands the parts of those
 * that arrive to the partitions, the {@link ConnectivityMonitor} and the handlers of attachments
 * (ADR 66). The rate is constant, whatever the number of partitions and the load.
 *
 * <p>A heartbeat normally gets no response. But a replica whose own heartbeats show no echo may be
 * starting, may be unable to connect to this one, or may refuse it. So the next heartbeat to it
 * asks for one in response. Only one such question is open at a time.
 *
 * <p>Everything runs on the network thread, so that no other work can delay a heartbeat.
 * Thread-safe.
 */
final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

  /** This call is sent one way, so that its response does not travel. */
  private static final Rpc<Heartbeat, Rpc.Empty> HEARTBEAT = Rpc.of("heartbeat", Heartbeat.class);

  private static final Rpc<Heartbeat, Heartbeat> QUESTION =
      Rpc.of("heartbeat-question", Heartbeat.class, Heartbeat.class);

  /** A replica is asked after this many intervals without an echo. */
  private static final int MAX_MISSED_ECHOES = 3;

  /** Even on an idle machine, a round of heartbeats may leave this much later than it is due. */
  private static final long TIMER_SLACK_NANOS = 3_000_000;

  /** A heartbeat that has travelled for longer says too little about the sender's clock. */
  private static final long MAX_CLOCK_ERROR_NANOS = 1_000_000_000;

  /** The state of the heartbeats between this replica and another one. */
  private final class Peer {
    final Echoes echoes = new Echoes(incarnation, timing.heartbeat());
    final WireFormat<ConnectivityMonitor.Report> receivedReport = Heartbeat.CONNECTIVITY.caching();
    final AtomicBoolean isBeingAsked = new AtomicBoolean();

    /** The number of our heartbeats since one of its own had a new echo. */
    final AtomicLong missedEchoes = new AtomicLong(MAX_MISSED_ECHOES);

    volatile Heartbeat.Stamp lastEchoed = new Heartbeat.Stamp(0, 0);
    volatile long clockOffsetMillis;
    volatile long flushMillis;
  }

  final ConnectivityMonitor connectivity;
  private final AtomixCluster cluster;
  private final ReplicaMessaging messaging;
  private final ClusterSettings.Timing timing;
  private final long incarnation;
  private final Map<ReplicaId, Peer> peers = new ConcurrentHashMap<>();
  private final WireFormat<ConnectivityMonitor.Report> sentReport =
      Heartbeat.CONNECTIVITY.caching();
  private final WarningLimiter warnings = new WarningLimiter(LOG, 5, Duration.ofMinutes(1));
  private volatile long nextRoundNanos = System.nanoTime();
  private volatile long flushMillis;

  /**
   * Starts to handle the heartbeats of others.
   *
   * @param incarnation a number that is larger than at any earlier start of this replica
   */
  Heartbeats(AtomixCluster cluster, ClusterSettings.Timing timing, long incarnation) {
    this.cluster = cluster;
    this.messaging = cluster.messaging;
    this.timing = timing;
    this.incarnation = incarnation;
    this.connectivity = new ConnectivityMonitor(cluster, timing.heartbeat());
    HEARTBEAT.serve(
        messaging.raft,
        (from, heartbeat) -> {
          onHeartbeat(from, heartbeat);
          return Rpc.acknowledge();
        });
    QUESTION.serve(
        messaging.raft,
        (from, question) -> {
          onHeartbeat(from, question);
          long now = System.nanoTime();
          // A response is not echoed, because it does not show that our own connection works.
          return completedFuture(heartbeatFor(from, new Heartbeat.Stamp(incarnation, now), now));
        });
  }

  private Peer peer(ReplicaId id) {
    return peers.computeIfAbsent(id, first -> new Peer());
  }

  // ---- sending

  /** Sends heartbeats until the thread is shut down. */
  void start(ScheduledExecutorService networkThread) {
    scheduleRound(networkThread, System.nanoTime());
  }

  private void scheduleRound(ScheduledExecutorService thread, long dueNanos) {
    nextRoundNanos = dueNanos;
    Runnable round =
        () -> {
          // After a pause, skip the rounds that were missed.
          long interval = timing.heartbeat().toNanos();
          long missed = Math.max(0, System.nanoTime() - dueNanos) / interval;
          scheduleRound(thread, dueNanos + (missed + 1) * interval);
          try {
            runRound(dueNanos);
          } catch (RuntimeException e) {
            warnings.warn("{}: cannot send the heartbeats", cluster.local(), e);
          }
        };
    Async.tryExecute(
        task -> thread.schedule(task, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS), round);
  }

  private void runRound(long dueNanos) {
    flushMillis = cluster.flushTime().toMillis();
    messaging.slowDisks.record(cluster.local(), flushMillis);
    cluster.others().forEach(this::updateSlowDisk);
    connectivity.tick();
    cluster.partitions.values().forEach(partition -> partition.replica.heartbeats.tick());
    if (messaging.peers.wasRemoved()) {
      return; // the others would refuse every heartbeat
    }
    // The stored members may all have been replaced while this replica was away.
    boolean isStarting = cluster.raft(PartitionId.SYSTEM).rejoin.needsStatuses();
    for (Replica each : isStarting ? messaging.peers.addresses() : cluster.members()) {
      if (!each.id().equals(cluster.local())) {
        send(each.id(), dueNanos);
      }
    }
  }

  private void send(ReplicaId to, long dueNanos) {
    Peer peer = peer(to);
    Heartbeat heartbeat = heartbeatFor(to, peer.echoes.nextStamp(), dueNanos);
    if (peer.missedEchoes.incrementAndGet() > MAX_MISSED_ECHOES
        && peer.isBeingAsked.compareAndSet(false, true)) {
      var _ = ask(to, heartbeat).whenComplete((done, error) -> peer.isBeingAsked.set(false));
    } else {
      messaging.sendOneWay(to, HEARTBEAT.subject(), HEARTBEAT.requestFormat().encode(heartbeat));
    }
  }

  /**
   * Asks for a heartbeat. If the other replica refuses, the two disagree about who is a member. An
   * exchange of the voter lists settles that, because it is the one call that anybody may make.
   */
  private CompletableFuture<Void> ask(ReplicaId other, Heartbeat question) {
    return QUESTION
        .call(messaging.raft, other, question, timing.election())
        .thenAccept(response -> read(other, response))
        .exceptionallyCompose(error ->
            isUnreachable(Async.unwrap(error))
                ? completedFuture(null)
                : cluster.raft(PartitionId.SYSTEM).voters.exchangeInTurn(other));
  }

  private static boolean isUnreachable(Throwable error) {
    return error instanceof TimeoutException || error instanceof ConnectException;
  }

  private Heartbeat heartbeatFor(ReplicaId to, Heartbeat.Stamp stamp, long dueNanos) {
    Peer peer = peer(to);
    List<PartitionStatus> statuses = new ArrayList<>();
    for (AtomixPartition partition : cluster.partitions.values()) {
      statuses.add(partition.replica.heartbeats.statusFor(to));
    }
    return new Heartbeat(
        stamp,
        peer.echoes.nextEcho(dueNanos + TIMER_SLACK_NANOS),
        System.currentTimeMillis(),
        flushMillis,
        statuses,
        sentReport.encode(connectivity.report),
        messaging.takeAttachments(to));
  }

  // ---- receiving

  private void onHeartbeat(ReplicaId from, Heartbeat heartbeat) {
    Peer peer = peer(from);
    peer.echoes.hold(heartbeat.stamp());
    // Compare only with its own heartbeats, because a response may have brought the echo earlier.
    Heartbeat.Stamp echoed = heartbeat.echo().map(Heartbeat.Echo::stamp).orElse(peer.lastEchoed);
    if (echoed.incarnation() == incarnation && echoed.nanos() != peer.lastEchoed.nanos()) {
      peer.lastEchoed = echoed;
      peer.missedEchoes.set(0);
    }
    read(from, heartbeat);
  }

  /** Hands out the parts of a heartbeat. */
  private void read(ReplicaId from, Heartbeat heartbeat) {
    Peer peer = peer(from);
    OptionalLong roundTrip = heartbeat.echo().map(peer.echoes::onEcho).orElse(OptionalLong.empty());
    roundTrip.ifPresent(nanos -> messaging.distances.record(from, nanos));
    if (roundTrip.orElse(Long.MAX_VALUE) < MAX_CLOCK_ERROR_NANOS) {
      peer.clockOffsetMillis = heartbeat.epochMillis() - System.currentTimeMillis();
    }
    peer.flushMillis = heartbeat.flushMillis();
    updateSlowDisk(from);
    connectivity.receive(from, peer.receivedReport.decode(heartbeat.connectivity()));
    Iterator<PartitionStatus> statuses = heartbeat.partitions().iterator();
    for (AtomixPartition partition : cluster.partitions.values()) {
      if (statuses.hasNext()) {
        partition.replica.heartbeats.receive(from, statuses.next(), roundTrip.isPresent());
      }
    }
    heartbeat.attachments().forEach(attachment -> messaging.deliver(from, attachment));
  }

  /** A slow disk does not stop heartbeats, so it is no reason to wait for a silent replica. */
  private void updateSlowDisk(ReplicaId other) {
    messaging.slowDisks.record(other, reaches(other) ? peer(other).flushMillis : 0);
  }

  // ---- queries

  /** See {@link Cluster#clockOffset}. */
  Duration clockOffset(ReplicaId other) {
    return Duration.ofMillis(reaches(other) ? peer(other).clockOffsetMillis : 0);
  }

  /** See {@link Cluster#reaches}. */
  boolean reaches(ReplicaId other) {
    return peer(other).echoes.hasEchoWithin(connectivity.validity);
  }

  /** See {@link Cluster#alignWithHeartbeat}. It leaves a tenth of an interval for the task. */
  Duration align(Duration delay) {
    long interval = timing.heartbeat().toNanos();
    long earliest = Math.max(delay.toNanos(), interval) - interval / 2;
    long target = nextRoundNanos - interval / 10;
    return Duration.ofNanos(
        earliest + Math.floorMod(target - (System.nanoTime() + earliest), interval));
  }

  /** See {@link Cluster#takeRoundTrips}. */
  Map<ReplicaId, RoundTrips> takeRoundTrips() {
    return Maps.toMap(cluster.others(), id -> peer(id).echoes.take());
  }
}
