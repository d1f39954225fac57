package io.vantage.cluster.raft.atomix;

import com.google.common.collect.Comparators;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.roles.FollowerRole;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Random;

/**
 * Lets heartbeats postpone a follower's election. The engine has a timer of its own, which only
 * appends restart. That timer {@linkplain #holdBack is held back} if it expires while heartbeats
 * vouch for the leader, and then stays off until the next append. If the heartbeats end, this class
 * starts the election at the time at which the engine would have done so.
 *
 * <p>All methods run on the Raft thread unless noted.
 */
final class ElectionTimer {
  private static final EngineField ENGINE_TIMER =
      EngineField.of(FollowerRole.class, "heartbeatTimer");
  private static final Method START_PRE_VOTE =
      EngineField.method(FollowerRole.class, "sendPollRequests");
  private static final Method RESTART_ENGINE_TIMER =
      EngineField.method(FollowerRole.class, "resetHeartbeatTimeout");

  private final RaftReplica replica;
  private final Random random = new Random();

  /** When this replica last heard from a leader that is not outdated. */
  private volatile long contactNanos = System.nanoTime();

  /** The contact from which the timeout is being counted. */
  private volatile long timedContactNanos = contactNanos;

  /** The longest timeout with which a running timer may have been started. */
  private volatile long longestTimeoutNanos;

  ElectionTimer(RaftReplica replica) {
    this.replica = replica;
  }

  /** Records a sign of life of the leader. Thread-safe. */
  void restart() {
    contactNanos = System.nanoTime();
  }

  /** Returns the time since the last sign of life of a leader. Thread-safe. */
  long nanosSinceContact() {
    return System.nanoTime() - contactNanos;
  }

  /** Returns whether a leader was heard from within the shortest election timeout. Thread-safe. */
  boolean hearsLeader() {
    return replica.leadership().leader().isPresent()
        && nanosSinceContact() < replica.getElectionTimeout().toNanos();
  }

  /** Returns whether the engine, whose timer has expired, must not start an election. */
  boolean holdBack() {
    timedContactNanos = contactNanos - 1; // The timeout may have grown, so count it again.
    return hearsLeader();
  }

  /** Returns whether {@link #check} must run. One thread must call this once per heartbeat. */
  boolean isDue() {
    longestTimeoutNanos = Math.max(longestTimeoutNanos, replica.getElectionTimeout().toNanos());
    return hasTimeoutShrunk() || areHeartbeatsMissing();
  }

  private boolean hasTimeoutShrunk() {
    return replica.getElectionTimeout().toNanos() < longestTimeoutNanos / 2;
  }

  private boolean areHeartbeatsMissing() {
    long contact = contactNanos;
    return contact != timedContactNanos
        && System.nanoTime() - contact > replica.settings.timing().election().toNanos() / 2;
  }

  /** Schedules the election for a random time between one and two timeouts after the contact. */
  void check() {
    if (hasTimeoutShrunk()) {
      restartEngineTimer();
    }
    if (!areHeartbeatsMissing()) {
      return;
    }
    long contact = contactNanos;
    timedContactNanos = contact;
    long timeout = replica.getElectionTimeout().toNanos();
    Duration left =
        Duration.ofNanos(contact + random.nextLong(timeout, 2 * timeout) - System.nanoTime());
    // If the whole machine was paused, the leader needs a moment to send its next heartbeat.
    Duration delay = Comparators.max(left, replica.getHeartbeatInterval());
    replica.getThreadContext().schedule(delay, () -> expire(contact));
  }

  /** After slow disks have recovered, an old timer could put off the election for half a minute. */
  private void restartEngineTimer() {
    longestTimeoutNanos = 0;
    if (replica.getRaftRole() instanceof FollowerRole follower) {
      EngineField.invoke(follower, RESTART_ENGINE_TIMER);
    } else if (replica.getRole() == RaftServer.Role.CANDIDATE) {
      replica.transition(RaftServer.Role.FOLLOWER);
    }
  }

  private void expire(long contact) {
    if (contact == contactNanos
        && replica.getRaftRole() instanceof FollowerRole follower
        && ENGINE_TIMER.get(follower) == null) {
      replica.setLeader(null);
      EngineField.invoke(follower, START_PRE_VOTE);
    }
  }
}
