package io.vantage.cluster.raft.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Notifies followers of a new commit index at once. The engine would wait for the next entry. A
 * notice is an empty append that is hidden from the engine, so notices delay no entries. It gets no
 * response, because the follower's next heartbeat shows whether it has arrived.
 *
 * <p>When commits are frequent, a notice is delayed briefly, because the next entry usually makes
 * it unnecessary. The proposer needs none, because the response to its batch has the index. All
 * methods run on the Raft thread.
 */
final class CommitNotices {
  /** Commits count as frequent if they are less than this far apart. */
  private static final long FREQUENT_NANOS = 20_000_000;

  /** How long a notice is delayed when commits are frequent. */
  private static final Duration LINGER = Duration.ofMillis(3);

  private final RaftReplica replica;
  private final BiConsumer<MemberId, AppendRequest> send;

  /** The commit index that each follower learns from the last append sent to it. */
  private final Map<MemberId, Long> announcedCommitIndex = new HashMap<>();

  private long committedNanos = System.nanoTime();
  private boolean isDelayScheduled;

  CommitNotices(RaftReplica replica, BiConsumer<MemberId, AppendRequest> send) {
    this.replica = replica;
    this.send = send;
  }

  /** Records an append, which may make a notice unnecessary. */
  void sent(MemberId to, AppendRequest append) {
    announcedCommitIndex.put(
        to, Math.min(append.commitIndex(), append.prevLogIndex() + append.entries().size()));
  }

  /** Sends the notices, after the entries have been handed to the apply thread. */
  void committed() {
    long now = System.nanoTime();
    boolean frequent = now - committedNanos < FREQUENT_NANOS;
    committedNanos = now;
    ThreadContext raft = replica.getThreadContext();
    if (!frequent) {
      raft.execute(this::notifyFollowers);
    } else if (!isDelayScheduled) {
      isDelayScheduled = true;
      raft.schedule(LINGER, () -> sendWhenCommitsPause(now));
    }
  }

  /**
   * Sends the delayed notices once commits have paused. Until then, each new entry carries the
   * commit index.
   */
  private void sendWhenCommitsPause(long seenNanos) {
    long newest = committedNanos;
    isDelayScheduled = newest != seenNanos;
    if (isDelayScheduled) {
      replica.getThreadContext().schedule(LINGER, () -> sendWhenCommitsPause(newest));
    } else {
      notifyFollowers();
    }
  }

  private void notifyFollowers() {
    if (replica.getRole() == RaftServer.Role.LEADER && replica.knowsAllEarlierCommits()) {
      replica.getCluster().getRemoteMemberStates().forEach(this::notifyFollower);
    }
  }

  private void notifyFollower(RaftMemberContext member) {
    RaftLogReader reader = member.getLogReader();
    if (member.getFailureCount() > 0 || reader == null || reader.hasNext()) {
      return; // its next append carries the commit index
    }
    MemberId to = member.getMember().memberId();
    Indexed<RaftLogEntry> last = reader.getCurrentEntry();
    long commit = replica.getCommitIndex();
    if (last != null && announcedCommitIndex.getOrDefault(to, 0L) < commit) {
      AppendRequest notice =
          new AppendRequest(
              replica.getTerm(),
              replica.localMemberId().id(),
              last.index(),
              last.entry().term(),
              new ArrayList<>(),
              commit);
      sent(to, notice);
      send.accept(to, notice);
    }
  }
}
