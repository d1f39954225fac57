package io.vantage.seer.elector;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/**
 * A request from the elector to the leader of a partition to transfer its leadership.
 *
 * @param electorTerm term in which the sender leads the system partition; requests from an elector
 *     that has been replaced are refused
 * @param limitMillis longest time for which commands may be held
 */
record TransferRequest(long electorTerm, PartitionId partition, ReplicaId to, long limitMillis) {

  /**
   * The outcome of a request.
   *
   * @param pauseMillis how long commands were held; NaN unless moved
   * @param detail explanation for people
   */
  record Result(Kind kind, double pauseMillis, String detail) {
    enum Kind {
      MOVED,
      ALREADY_THERE,
      ABORTED,
      /**
       * Not attempted, for example because the request was stale or the receiver is not the leader.
       */
      REFUSED
    }
  }
}
