package io.vantage.cluster.raft.atomix;

import io.atomix.protocols.raft.RaftServer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the periodic work of a leader: it watches the {@link Followers}, steps down when it is cut
 * off, and continues changes of the membership. {@link HeartbeatHandler} starts it, but only while
 * there is something to do. All methods run on the Raft thread unless noted.
 */
public final class LeaderMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderMaintenance.class);

  /**
   * A leader steps down only after this many checks in a row without a majority. After a pause of
   * the whole machine, the heartbeats return before that.
   */
  private static final int MIN_CHECKS_WITHOUT_MAJORITY = 3;

  final Followers followers;
  private final RaftReplica replica;

  private Reconfiguration reconfiguration;
  private volatile boolean leads;
  private int checksWithoutMajority;
  private long uncommittedIndex;
  private long uncommittedSinceNanos;

  LeaderMaintenance(RaftReplica replica) {
    this.replica = replica;
    this.followers = new Followers(replica);
  }

  /** Completes the construction. Must be called before the start. */
  void bind(Reconfiguration newReconfiguration) {
    reconfiguration = newReconfiguration;
  }

  void begin() {
    checksWithoutMajority = 0;
    followers.begin();
    leads = true;
  }

  void end() {
    leads = false;
    followers.end();
  }

  /** Returns whether {@link #check} must run. Thread-safe. */
  boolean isDue() {
    PartitionStatus.Log log = replica.logOnDisk;
    return leads
        && (followers.isDue() || log.committed() < log.lastIndex() || reconfiguration.isPending());
  }

  void check() {
    if (!leads || stepDownIfCutOff()) {
      return;
    }
    followers.check();
    // A new entry could make the target of a transfer lose its election.
    if (!replica.appender.isHeldForTransfer) {
      forceStalledCommit();
      reconfiguration.reconcile();
    }
  }

  /**
   * Steps down if no majority has followed for two election timeouts, and returns whether it did.
   */
  private boolean stepDownIfCutOff() {
    Duration timeout = replica.getElectionTimeout();
    checksWithoutMajority = followers.areMajorityWithin(timeout) ? 0 : checksWithoutMajority + 1;
    if (checksWithoutMajority < MIN_CHECKS_WITHOUT_MAJORITY
        || followers.areMajorityWithin(timeout.multipliedBy(2))) {
      return false;
    }
    LOG.warn("{}: stepping down, because no majority of the replicas follows", replica.partition);
    replica.setLeader(null);
    replica.transition(RaftServer.Role.FOLLOWER);
    return true;
  }

  /**
   * Appends an empty entry if a commit has gone unnoticed. The engine advances the commit index
   * only when a follower confirms an append with entries. If those confirmations are lost, the
   * commit waits for the next entry. At the start of a term no next entry comes, because all
   * requests wait for the first commit.
   */
  private void forceStalledCommit() {
    long last = replica.getLogWriter().getLastIndex();
    long commit = replica.getCommitIndex();
    if (commit >= last || commit + 1 != uncommittedIndex) {
      uncommittedIndex = commit < last ? commit + 1 : 0;
      uncommittedSinceNanos = System.nanoTime();
      return;
    }
    if (System.nanoTime() - uncommittedSinceNanos > replica.getElectionTimeout().toNanos() / 2) {
      uncommittedSinceNanos = System.nanoTime();
      replica.appender.appendEmpty();
    }
  }
}
