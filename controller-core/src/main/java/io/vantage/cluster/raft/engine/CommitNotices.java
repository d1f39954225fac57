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
 * Tells followers of a commit, which the engine would leave to the next entry or heartbeat. A
 * notice is an ordinary heartbeat that the engine does not know of: it holds up no entry, and
 * nothing depends on its answer.
 *
 * <p>While commits follow each other closely, a notice waits a moment for the next entry, which
 * makes it unnecessary; but not one to the proposer, who may be waiting to read its update. All
 * methods run on the Raft thread unless noted.
 */
final class CommitNotices {
  private static final long CLOSELY_NANOS = 20_000_000;
  private static final Duration LINGER = Duration.ofMillis(3);

  private final RaftReplica replica;
  private final BiConsumer<MemberId, AppendRequest> send;

  /** The commit index that each follower learns from the last append sent to it. */
  private final Map<MemberId, Long> told = new HashMap<>();

  private final Set<MemberId> proposers = ConcurrentHashMap.newKeySet();
  private long committedNanos = System.nanoTime();
  private boolean lingering;

  CommitNotices(RaftReplica replica, BiConsumer<MemberId, AppendRequest> send) {
    this.replica = replica;
    this.send = send;
  }

  /** Notes an append, which may make a notice unnecessary. */
  void sent(MemberId to, AppendRequest append) {
    told.put(to, Math.min(append.commitIndex(), append.prevLogIndex() + append.entries().size()));
  }

  /** Notes a command of another replica. Thread-safe. */
  void proposed(CommandRequest command) {
    RaftSession session = replica.getSessions().getSession(command.session());
    if (session != null) {
      proposers.add(session.memberId());
    }
  }

  /** Sends the notices, after the entries have been handed to the apply thread. */
  void committed() {
    long now = System.nanoTime();
    boolean closely = now - committedNanos < CLOSELY_NANOS;
    committedNanos = now;
    ThreadContext raft = replica.getThreadContext();
    raft.execute(() -> raft.execute(() -> tellAll(to -> proposers.remove(to) || !closely)));
    if (closely && !lingering) {
      lingering = true;
      raft.schedule(LINGER, () -> linger(now));
    }
  }

  /** Waits until no commit has followed for a moment: entries carry all commits before them. */
  private void linger(long seenNanos) {
    long newest = committedNanos;
    lingering = newest != seenNanos;
    if (lingering) {
      replica.getThreadContext().schedule(LINGER, () -> linger(newest));
    } else {
      tellAll(to -> true);
    }
  }

  private void tellAll(Predicate<MemberId> chosen) {
    if (replica.getRole() == RaftServer.Role.LEADER && replica.knowsCommitted()) {
      for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
        if (chosen.test(member.getMember().memberId())) {
          tell(member);
        }
      }
    }
  }

  private void tell(RaftMemberContext member) {
    RaftLogReader reader = member.getLogReader();
    if (member.getFailureCount() > 0 || reader == null || reader.hasNext()) {
      return; // it learns with its next entries
    }
    MemberId to = member.getMember().memberId();
    Indexed<RaftLogEntry> last = reader.getCurrentEntry();
    long commit = replica.getCommitIndex();
    if (last != null && told.getOrDefault(to, 0L) < commit) {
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
