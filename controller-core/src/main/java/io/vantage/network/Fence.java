package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import java.util.List;

/**
 * A fencing token, which names the state on which a replica has made a decision. A replica may be
 * paused or cut off between the decision and its commit. So each partition remembers the highest
 * epoch of each subject, and refuses a {@link NetworkCommand.Decision} that has a lower one.
 *
 * @param subject what the decision depends on, such as the run of an app or the leadership of a
 *     partition
 * @param epoch grows whenever the subject changes
 */
public record Fence(String subject, long epoch) {

  /**
   * Returns the fence of a decision that holds until an app is started or stopped. The command that
   * does so raises the epoch in the system partition. Call this method before you read whether the
   * app runs, so that the fence is never newer than what you read.
   */
  public static Fence ofApp(NetworkView view, String app) {
    String subject = "the run of app " + app;
    return new Fence(subject, view.epoch(PartitionId.SYSTEM, subject));
  }

  /**
   * Returns the fence of a decision that holds until another copy of an app begins to work. That is
   * a script that a user starts, a standby that takes over, or a new version.
   */
  public static Fence ofCopy(NetworkView view, String app) {
    String subject = "the working copy of app " + app;
    return new Fence(subject, view.epoch(PartitionId.SYSTEM, subject));
  }

  /** Returns the fences for removing what an app has left. */
  public static List<Fence> ofRemoval(NetworkView view, String app) {
    return List.of(ofApp(view, app), ofCopy(view, app));
  }

  /**
   * Returns the fence of the subject's next epoch.
   *
   * @param nowMillis the time, which keeps apart the epochs that two replicas begin concurrently
   */
  public Fence next(long nowMillis) {
    return new Fence(subject, Math.max(epoch + 1, nowMillis));
  }

  /** Returns the fence of a decision that holds until a partition gets another leader. */
  public static Fence ofTerm(PartitionId partition, long term) {
    return new Fence("the leader of partition " + partition, term);
  }

  /**
   * Returns the fence of a decision that this replica makes now, as the leader of a partition. If
   * it does not lead, the decision will be refused.
   */
  public static Fence ofLeader(PartitionLog log) {
    long term = log.leadership().term();
    return log.leadsIn(term) ? ofTerm(log.id(), term) : ofNonLeader(log.id());
  }

  /** A partition counts an unknown subject as epoch 0, so it always refuses this fence. */
  static Fence ofNonLeader(PartitionId partition) {
    return ofTerm(partition, -1);
  }
}
