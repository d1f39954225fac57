package io.vantage.cluster.raft.atomix;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.PartitionStatus.Role;
import io.vantage.cluster.raft.atomix.storage.TaskWatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Speaks for one partition in the heartbeats between replicas, and reads what the others say about
 * it (ADR 66). It runs on the network thread, and wakes the Raft thread only if something differs
 * from what is expected. So an idle partition needs no timer, and its thread sleeps. Thread-safe.
 */
public final class HeartbeatHandler {
  private static final Duration MAX_STALL = Duration.ofSeconds(3);

  private final RaftReplica replica;
  private final TaskWatch raftTasks;
  private final long intervalNanos;

  /** The latest status of each replica that has told something that the Raft thread must read. */
  private final Map<ReplicaId, PartitionStatus> unread = new ConcurrentSkipListMap<>();

  private final AtomicBoolean willCheck = new AtomicBoolean();

  /** Heartbeats are counted instead of time, so that a pause of the whole process is no stall. */
  private volatile long stalledHeartbeats;

  /** When a majority has last been known to follow this replica. */
  private volatile long followedNanos = System.nanoTime();

  HeartbeatHandler(RaftReplica replica, TaskWatch raftTasks) {
    this.replica = replica;
    this.raftTasks = raftTasks;
    this.intervalNanos = replica.settings.timing().heartbeat().toNanos();
  }

  /** Returns what the next heartbeat to a replica says about this partition. */
  public PartitionStatus statusFor(ReplicaId receiver) {
    // Read this first, so that the term is at least the one in which this replica was admitted.
    boolean admitted = replica.rejoin.done.isDone();
    Leadership leadership = replica.leadership();
    return new PartitionStatus(
        roleTowards(receiver, leadership),
        leadership.term(),
        replica.logOnDisk,
        replica.rejoin.committedOnDiskOf(receiver),
        admitted,
        replica.messaging.peers.hasHistory,
        replica.voters.current().asVersion(),
        replica.voters.standingTowards(receiver));
  }

  /** A stuck partition claims no role, so that the others treat it as if it were silent. */
  private Role roleTowards(ReplicaId receiver, Leadership leadership) {
    if (busyNanos() > intervalNanos / 2 || replica.isRetired()) {
      return Role.NONE;
    } else if (leadership.isLedBy(replica.settings.local())) {
      return Role.LEADER;
    }
    return leadership.isLedBy(receiver) ? Role.FOLLOWER : Role.NONE;
  }

  private long busyNanos() {
    return Math.max(raftTasks.busyNanos(), replica.disk.fileChecks.busyNanos());
  }

  /** Returns whether the Raft thread has been stuck for seconds, which a hung disk causes. */
  public boolean hangs() {
    return stalledHeartbeats * intervalNanos > MAX_STALL.toNanos();
  }

  /** See {@link PartitionLog#age}. */
  public Duration age() {
    return Duration.ofNanos(
        Math.min(replica.electionTimer.nanosSinceContact(), System.nanoTime() - followedNanos));
  }

  /**
   * Reads what another replica says about this partition.
   *
   * @param hearsUs whether the heartbeat has a new echo. The sender then receives our messages, and
   *     the status is younger than this process
   */
  public void receive(ReplicaId from, PartitionStatus status, boolean hearsUs) {
    if (hearsUs && (replica.rejoin.needsStatuses() || !replica.voters.knows(from, status))) {
      unread.put(from, status);
    }
    if (replica.voters.isOutsider(from, status)) {
      return;
    }
    replica.rejoin.recordCommittedOnDisk(from, status.log().committed());
    Leadership leadership = replica.leadership();
    if (status.role() == Role.LEADER
        && status.term() == leadership.term()
        && leadership.isLedBy(from)) {
      replica.recordLeaderContact(status.term(), status.log().committed() - PartitionLog.MAX_LAG);
    }
    if (hearsUs) {
      replica.maintenance.followers.onHeartbeat(from, status);
    }
  }

  /** Wakes the Raft thread if it has work to do. One thread must call this once per heartbeat. */
  public void tick() {
    stalledHeartbeats = busyNanos() > intervalNanos ? stalledHeartbeats + 1 : 0;
    if (replica.leadership().isLedBy(replica.settings.local())
        && replica.maintenance.followers.areMajorityWithin(replica.settings.timing().election())) {
      followedNanos = System.nanoTime();
    }
    boolean isDue =
        replica.electionTimer.isDue() || !unread.isEmpty() || replica.maintenance.isDue();
    if (isDue && willCheck.compareAndSet(false, true)) {
      replica.getThreadContext().execute(this::check);
    }
  }

  /** Runs on the Raft thread. */
  private void check() {
    willCheck.set(false);
    if (replica.isClosed()) {
      return;
    }
    for (ReplicaId from : List.copyOf(unread.keySet())) {
      PartitionStatus status = unread.remove(from);
      if (replica.voters.agreesWith(from, status)) {
        replica.rejoin.onStatus(from, status);
      }
    }
    replica.electionTimer.check();
    replica.maintenance.check();
  }
}
