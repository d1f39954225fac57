package io.vantage.cluster.raft.engine;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.session.RaftSession;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Notifies followers of a new commit index at once. The engine would wait for the next entry or
 * heartbeat. A notice is an ordinary heartbeat that is hidden from the engine, so notices delay no
 * entries, and their responses are ignored.
 *
 * <p>When commits are frequent, a notice is delayed briefly, because the next entry usually makes
 * it unnecessary. A notice to the proposer is never delayed, because the proposer may be waiting to
 * read its own update. All methods run on the Raft thread unless noted.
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

  private final Set<MemberId> proposers = ConcurrentHashMap.newKeySet();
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

  /** Records which replica proposed a command. Thread-safe. */
  void proposed(CommandRequest command) {
    RaftSession session = replica.getSessions().getSession(command.session());
    if (session != null) {
      proposers.add(session.memberId());
    }
  }

  /** Sends the notices, after the entries have been handed to the apply thread. */
  void committed() {
    long now = System.nanoTime();
    boolean frequent = now - committedNanos < FREQUENT_NANOS;
    committedNanos = now;
    ThreadContext raft = replica.getThreadContext();
    raft.execute(
        () -> raft.execute(() -> notifyFollowers(to -> proposers.remove(to) || !frequent)));
    if (frequent && !isDelayScheduled) {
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
      notifyFollowers(to -> true);
    }
  }

  private void notifyFollowers(Predicate<MemberId> isRecipient) {
    if (replica.getRole() == RaftServer.Role.LEADER && replica.knowsAllEarlierCommits()) {
      for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
        if (isRecipient.test(member.getMember().memberId())) {
          notifyFollower(member);
        }
      }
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
