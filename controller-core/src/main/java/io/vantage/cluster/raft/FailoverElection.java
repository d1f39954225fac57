package io.vantage.cluster.raft;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.engine.EngineMembers;
import io.vantage.cluster.raft.engine.RaftReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * An early election that replaces a leader whose process has ended, without waiting for the
 * election timeout. It is as safe as a late one (Raft, section 5.2): a candidate wins only with a
 * majority and an up-to-date log.
 *
 * <p>To avoid split votes, the survivors stand in turn: preferred replicas first, then the others
 * in an order that differs between partitions and so spreads leadership. If no candidate wins,
 * another round follows with turns twice as long:
 *
 * <pre>{@code
 * leader lost
 * |   r2   |   r3   |       r2        |       r3        |
 * +---- round 1 ----+------------- round 2 -------------+ ...
 * }</pre>
 *
 * <p>A replica that has voted for another one leaves the election to the engine. One with a long
 * backlog sits out the first round, because it could not serve at once. After the election timeout,
 * the engine continues alone.
 *
 * <p>All methods run on the Raft thread unless noted.
 */
final class FailoverElection {
  private final RaftReplica replica;
  private final ClusterSettings settings;

  /** The preferred successors, best first. */
  volatile List<ReplicaId> preferred = List.of();

  FailoverElection(RaftReplica replica) {
    this.replica = replica;
    this.settings = replica.settings;
    replica.messaging.onEnded(gone -> replica.getThreadContext().execute(() -> ended(gone)));
  }

  /** Sets the preferred successors, best first. Thread-safe. */
  void prefer(List<ReplicaId> replicas) {
    preferred = replicas.stream().filter(replica.voters.ids()::contains).toList();
  }

  private void ended(ReplicaId gone) {
    Leadership last = replica.leadership();
    if (last.isLedBy(gone) && replica.voters.ids().contains(settings.local())) {
      List<ReplicaId> survivors = new ArrayList<>(replica.voters.ids());
      Collections.sort(survivors);
      survivors.remove(gone);
      Collections.rotate(survivors, -replica.partition.number());
      List<ReplicaId> turns =
          Stream.of(preferred, survivors)
              .flatMap(List::stream)
              .distinct()
              .filter(survivors::contains)
              .toList();
      round(
          new Vacancy(last, turns.indexOf(settings.local()), turns.size()),
          settings.timing().heartbeat().multipliedBy(2),
          Duration.ZERO);
    }
  }

  /**
   * A time without a leader.
   *
   * @param last the leadership that has ended
   * @param rank the turn of this replica, from 0
   * @param survivors number of turns
   */
  private record Vacancy(Leadership last, int rank, int survivors) {}

  /**
   * @param slot length of a turn in this round
   * @param begin start of the round, measured from the loss of the leader
   */
  private void round(Vacancy vacancy, Duration slot, Duration begin) {
    if (isOver(vacancy) || begin.compareTo(settings.timing().election()) >= 0) {
      return;
    }
    ThreadContext thread = replica.getThreadContext();
    Duration all = slot.multipliedBy(vacancy.survivors);
    if (!begin.isZero() || !replica.hasMuchToApply()) {
      thread.schedule(slot.multipliedBy(vacancy.rank), () -> stand(vacancy));
    }
    thread.schedule(all, () -> round(vacancy, slot.multipliedBy(2), begin.plus(all)));
  }

  private void stand(Vacancy vacancy) {
    if (isOver(vacancy) || !replica.mayLead()) {
      return;
    }
    if (replica.getRole() == RaftServer.Role.CANDIDATE) {
      replica.transition(RaftServer.Role.FOLLOWER);
    }
    if (replica.getRole() == RaftServer.Role.FOLLOWER) {
      replica.transition(RaftServer.Role.CANDIDATE);
    }
  }

  private boolean isOver(Vacancy vacancy) {
    MemberId vote = replica.getLastVotedFor();
    boolean votedForAnother =
        replica.getTerm() > vacancy.last.term()
            && vote != null
            && !vote.equals(EngineMembers.idOf(settings.local()));
    Leadership now = replica.leadership();
    return replica.isClosed()
        || votedForAnother
        || (now.leader().isPresent() && !now.equals(vacancy.last));
  }
}
