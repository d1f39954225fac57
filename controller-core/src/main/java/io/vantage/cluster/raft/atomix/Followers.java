package io.vantage.cluster.raft.atomix;

import com.google.common.collect.Iterables;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.roles.LeaderRole;
import io.atomix.utils.concurrent.Scheduled;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.cluster.raft.atomix.storage.ReopeningLogReader;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Watches the followers of a leader, in place of the engine's timer for heartbeats. A follower gets
 * an append only if it lacks something, which its heartbeats show. A follower whose heartbeats have
 * ended gets nothing until they return. All methods run on the Raft thread unless noted.
 */
final class Followers {
  private static final EngineField ENGINE_TIMER = EngineField.of(LeaderRole.class, "appendTimer");
  private static final EngineField APPENDER = EngineField.of(LeaderRole.class, "appender");
  private static final Method APPEND = APPENDER.method("appendEntries", RaftMemberContext.class);
  private static final EngineField READER = EngineField.of(RaftMemberContext.class, "reader");

  /** After this many failures in a row, the engine ignores a follower for up to a minute. */
  private static final int BACK_OFF_FAILURES = 5;

  /** A heartbeat that shows the effect of an append arrives within this many intervals. */
  private static final int CONFIRMING_HEARTBEATS = 2;

  private static final long UNKNOWN = -1;

  /** What the leader knows about a follower. Any thread may use it. */
  private static final class Follower {
    /** When it last showed that it receives our messages. */
    volatile long heardNanos = System.nanoTime();

    /** When it last showed that it follows this leader. */
    volatile long followedNanos = heardNanos;

    /** The commit index in its last heartbeat, if it follows this leader and may vote. */
    volatile long committed = UNKNOWN;

    /** When it was last sent an append. */
    volatile long sentNanos = heardNanos;
  }

  private final RaftReplica replica;
  private final ClusterSettings.Timing timing;

  /** Empty unless this replica leads. */
  private final Map<ReplicaId, Follower> followers = new ConcurrentHashMap<>();

  /** Whether the engine may have work that heartbeats do not show, such as a failed append. */
  private volatile boolean isBusy;

  Followers(RaftReplica replica) {
    this.replica = replica;
    this.timing = replica.settings.timing();
  }

  /** Takes over from the engine's timer, right after this replica has become the leader. */
  void begin() {
    ((Scheduled) ENGINE_TIMER.get(replica.getRaftRole())).cancel();
    update();
  }

  /** Follows a change of the engine's members. */
  void update() {
    Set<ReplicaId> members = new HashSet<>();
    for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
      members.add(idOf(member));
      if (!(member.getLogReader() instanceof ReopeningLogReader)) {
        READER.set(
            member, new ReopeningLogReader(replica.getLog(), replica.disk, member.getLogReader()));
        // The engine sees no responses in an idle partition, and must not step down for that.
        member.setResponseTime(Long.MAX_VALUE);
        followers.put(idOf(member), new Follower());
      }
    }
    followers.keySet().retainAll(members);
    isBusy = true;
  }

  void end() {
    followers.clear();
    for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
      if (member.getLogReader() != null) {
        member.getLogReader().close();
      }
    }
  }

  private static ReplicaId idOf(RaftMemberContext member) {
    return EngineMembers.replicaOf(member.getMember().memberId());
  }

  // ---- signs of life

  /** Reads a heartbeat of a replica that receives our messages. Thread-safe. */
  void onHeartbeat(ReplicaId from, PartitionStatus status) {
    Follower follower = followers.get(from);
    if (follower == null) {
      return;
    }
    boolean follows =
        status.role() == PartitionStatus.Role.FOLLOWER
            && status.term() == replica.leadership().term();
    follower.committed = follows && status.admitted() ? status.log().committed() : UNKNOWN;
    follower.heardNanos = System.nanoTime();
    if (follows) {
      follower.followedNanos = follower.heardNanos;
    }
  }

  /** Records that an append has been sent. */
  void onSent(MemberId to) {
    find(to).ifPresent(follower -> follower.sentNanos = System.nanoTime());
    isBusy = true;
  }

  /** Records the response to an append, or to a chunk of a snapshot. */
  void onResponse(MemberId from) {
    find(from)
        .ifPresent(follower -> {
          follower.heardNanos = System.nanoTime();
          follower.followedNanos = follower.heardNanos;
        });
  }

  private Optional<Follower> find(MemberId member) {
    return Optional.ofNullable(followers.get(EngineMembers.replicaOf(member)));
  }

  /** Returns whether a replica has shown within some time that it follows this leader. */
  boolean hasFollowedWithin(ReplicaId id, Duration time) {
    Follower follower = followers.get(id);
    return follower != null && System.nanoTime() - follower.followedNanos < time.toNanos();
  }

  /**
   * Returns whether this leader and those that have followed it within some time are a majority.
   */
  boolean areMajorityWithin(Duration time) {
    List<ReplicaId> voters = replica.voters.ids();
    long others = voters.stream().filter(id -> hasFollowedWithin(id, time)).count();
    return 2 * (1 + others) > voters.size();
  }

  private boolean isSilent(Follower follower) {
    return System.nanoTime() - follower.heardNanos > timing.election().toNanos();
  }

  private boolean isUpToDate(Follower follower) {
    return follower.committed == replica.logOnDisk.committed();
  }

  // ---- appends

  /** Returns whether {@link #check} must run. Thread-safe. */
  boolean isDue() {
    return isBusy || Iterables.any(followers.values(), it -> isSilent(it) || !isUpToDate(it));
  }

  /** Sends an append to each follower that needs one. */
  void check() {
    isBusy = false;
    for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
      Follower follower = followers.get(idOf(member));
      boolean isOverdue =
          System.nanoTime() - follower.sentNanos
              > CONFIRMING_HEARTBEATS * timing.heartbeat().toNanos();
      boolean hasAll = member.getMatchIndex() >= replica.getLogWriter().getLastIndex();
      if (isSilent(follower)) {
        countAsFailed(member);
      } else if (needsAppend(member) || (isOverdue && !(hasAll && isUpToDate(follower)))) {
        append(member);
      }
      isBusy |= !hasAll || needsAppend(member);
    }
  }

  private boolean needsAppend(RaftMemberContext member) {
    return member.getFailureCount() > 0
        || member.getLogReader().hasNext()
        || member.getConfigTerm() < replica.getTerm()
        || member.getConfigIndex() < replica.getCluster().getConfiguration().index();
  }

  /** A missing heartbeat counts as a failed append, so that nothing waits for this follower. */
  private static void countAsFailed(RaftMemberContext member) {
    if (member.getFailureCount() < BACK_OFF_FAILURES) {
      member.incrementFailureCount();
    }
  }

  /** The follower's heartbeats arrive, so the engine has no reason to back off. */
  private void append(RaftMemberContext member) {
    if (member.getFailureCount() >= BACK_OFF_FAILURES) {
      member.resetFailureCount();
      member.incrementFailureCount();
    }
    APPENDER.call(replica.getRaftRole(), APPEND, member);
  }
}
