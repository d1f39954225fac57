package io.vantage.cluster.raft.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts an early election when the leader's process has ended, without waiting for the election
 * timeout. This is as safe as a normal election (Raft, section 5.2), because a candidate still
 * needs a majority and an up-to-date log.
 *
 * <p>To avoid split votes, the surviving replicas become candidates one after the other, each in
 * its own time slot. Preferred replicas go first. The order of the others differs between
 * partitions, which spreads the leaders. If no candidate wins, another round follows with slots
 * that are twice as long:
 *
 * <pre>{@code
 * leader lost
 * |   r2   |   r3   |       r2        |       r3        |
 * +---- round 1 ----+------------- round 2 -------------+ ...
 * }</pre>
 *
 * <p>A replica that has voted for another replica starts no early election. A replica with many
 * entries left to apply skips the first round, because it could not serve requests at once. After
 * the election timeout, only the engine's normal elections continue.
 *
 * <p>All methods run on the Raft thread unless noted.
 */
public final class FailoverElection {
  private final RaftReplica replica;
  private final ClusterSettings settings;

  /** The replicas that should take over if the leader fails, best first. */
  public volatile List<ReplicaId> preferred = List.of();

  public FailoverElection(RaftReplica replica) {
    this.replica = replica;
    this.settings = replica.settings;
    replica.messaging.onProcessEnded(
        lostLeader -> replica.getThreadContext().execute(() -> onProcessEnded(lostLeader)));
  }

  /** Sets the preferred successors, best first. Thread-safe. */
  public void prefer(List<ReplicaId> replicas) {
    preferred = replicas.stream().filter(replica.voters.ids()::contains).toList();
  }

  private void onProcessEnded(ReplicaId lostLeader) {
    Leadership last = replica.leadership();
    if (last.isLedBy(lostLeader) && replica.voters.ids().contains(settings.local())) {
      List<ReplicaId> survivors = new ArrayList<>(replica.voters.ids());
      Collections.sort(survivors);
      survivors.remove(lostLeader);
      Collections.rotate(survivors, -replica.partition.number());
      List<ReplicaId> order =
          Stream.of(preferred, survivors)
              .flatMap(List::stream)
              .distinct()
              .filter(survivors::contains)
              .toList();
      scheduleRound(
          new LeaderlessPeriod(last, order.indexOf(settings.local()), order.size()),
          settings.timing().heartbeat().multipliedBy(2),
          Duration.ZERO);
    }
  }

  /**
   * A period without a leader.
   *
   * @param last the leadership that has ended
   * @param rank the slot of this replica, counted from 0
   * @param survivors the number of slots in a round
   */
  private record LeaderlessPeriod(Leadership last, int rank, int survivors) {}

  /**
   * Schedules this replica's candidacy in one round, and the start of the next round.
   *
   * @param slot the length of a slot in this round
   * @param roundStart start of the round, measured from the loss of the leader
   */
  private void scheduleRound(LeaderlessPeriod period, Duration slot, Duration roundStart) {
    if (isOver(period) || roundStart.compareTo(settings.timing().election()) >= 0) {
      return;
    }
    ThreadContext thread = replica.getThreadContext();
    Duration roundLength = slot.multipliedBy(period.survivors);
    if (!roundStart.isZero() || !replica.hasLargeBacklog()) {
      thread.schedule(slot.multipliedBy(period.rank), () -> startElection(period));
    }
    thread.schedule(
        roundLength,
        () -> scheduleRound(period, slot.multipliedBy(2), roundStart.plus(roundLength)));
  }

  private void startElection(LeaderlessPeriod period) {
    if (isOver(period) || !replica.mayLead()) {
      return;
    }
    if (replica.getRole() == RaftServer.Role.CANDIDATE) {
      replica.transition(RaftServer.Role.FOLLOWER);
    }
    if (replica.getRole() == RaftServer.Role.FOLLOWER) {
      replica.transition(RaftServer.Role.CANDIDATE);
    }
  }

  private boolean isOver(LeaderlessPeriod period) {
    MemberId vote = replica.getLastVotedFor();
    boolean votedForAnother =
        replica.getTerm() > period.last.term()
            && vote != null
            && !vote.equals(EngineMembers.idOf(settings.local()));
    Leadership current = replica.leadership();
    return replica.isClosed()
        || votedForAnother
        || (current.leader().isPresent() && !current.equals(period.last));
  }
}
