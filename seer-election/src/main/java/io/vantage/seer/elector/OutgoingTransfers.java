package io.vantage.seer.elector;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Decision.Move;
import io.vantage.seer.placement.Explanation.MoveReview;
import io.vantage.seer.placement.Placement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the leader transfers that SEER has decided. It reports their results and all other
 * changes of leader to the {@link Placement}. It also keeps a short history of these changes.
 * Confined to the elector thread.
 */
final class OutgoingTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(OutgoingTransfers.class);

  /** Number of changes remembered for each partition. */
  private static final int MAX_HISTORY = 20;

  private static final String BY_OTHERS = "not by SEER: an election, a drain or a transfer by hand";
  private static final String UNKNOWN = "not known: another replica was the elector";

  private final Cluster cluster;
  private final TransferRequestHandler transfers;
  private final SeerSettings settings;
  private final Placement placement;
  private final Executor elector;
  private final Map<PartitionId, Leadership> leaders = new HashMap<>();
  private final Map<PartitionId, List<MoveReview>> history = new HashMap<>();
  private final Map<PartitionId, Transfer> inFlight = new HashMap<>();

  /**
   * A requested leader transfer.
   *
   * @param from the leadership that it ends
   * @param review the history entry to record if it succeeds
   */
  private record Transfer(Leadership from, ReplicaId to, MoveReview review) {
    boolean explains(Leadership before, Leadership current) {
      return before.leader().equals(from.leader()) && current.isLedBy(to);
    }
  }

  OutgoingTransfers(
      Cluster cluster,
      TransferRequestHandler transfers,
      SeerSettings settings,
      Placement placement,
      Executor elector) {
    this.cluster = cluster;
    this.transfers = transfers;
    this.settings = settings;
    this.placement = placement;
    this.elector = elector;
  }

  /**
   * Records that a partition has a new leader.
   *
   * @param knowsAllTransfers whether this replica knows all transfers that SEER has requested,
   *     which is the case if it is the elector or SEER is off
   * @param sick the replicas from which others take over
   */
  void leadershipChanged(Leadership current, boolean knowsAllTransfers, Set<ReplicaId> sick) {
    PartitionId partition = current.partition();
    if (partition.isSystem() || current.leader().isEmpty()) {
      return;
    }
    Optional<Transfer> transfer = Optional.ofNullable(inFlight.get(partition));
    String reason =
        leaders
            .getOrDefault(partition, current)
            .leader()
            .filter(sick::contains)
            .map(Move::takeoverReason)
            .orElse(knowsAllTransfers ? BY_OTHERS : UNKNOWN);
    if (recordLeader(current, transfer, reason) && transfer.isEmpty()) {
      placement.moved(partition, current.leader().get(), Seer.nowMillis(), Double.NaN);
    }
  }

  /**
   * Records a leadership unless it is outdated, and returns whether the leader has changed.
   *
   * @param defaultReason the reason to record if the requested transfer does not explain the change
   */
  private boolean recordLeader(
      Leadership current, Optional<Transfer> transfer, String defaultReason) {
    PartitionId partition = current.partition();
    Leadership before = leaders.getOrDefault(partition, current);
    if (current.term() < before.term()) {
      return false;
    }
    leaders.put(partition, current);
    if (current.leader().equals(before.leader())) {
      return false;
    }
    ReplicaId from = before.leader().orElseThrow();
    ReplicaId to = current.leader().orElseThrow();
    List<MoveReview> all = history.computeIfAbsent(partition, id -> new ArrayList<>());
    all.add(
        0,
        transfer
            .filter(each -> each.explains(before, current))
            .map(Transfer::review)
            .orElseGet(() -> review(new Move(partition, from, to, Double.NaN, defaultReason))));
    if (all.size() > MAX_HISTORY) {
      all.remove(MAX_HISTORY);
    }
    return true;
  }

  private static MoveReview review(Decision decision) {
    return new MoveReview(Seer.nowMillis(), decision, Double.NaN);
  }

  /** Returns the changes of leader that this replica remembers, newest first. */
  List<MoveReview> latest(PartitionId partition) {
    return List.copyOf(history.getOrDefault(partition, List.of()));
  }

  /**
   * Asks the leader of a partition to transfer its leadership.
   *
   * @param term the elector's term
   */
  void request(long term, Decision decision, ReplicaId to) {
    PartitionId partition = decision.partition();
    Leadership current = cluster.partition(partition).leadership();
    if (current.leader().isEmpty() || inFlight.containsKey(partition)) {
      placement.failed(partition, to);
      return;
    }
    ReplicaId leader = current.leader().get();
    Transfer transfer = new Transfer(current, to, review(decision));
    inFlight.put(partition, transfer);
    LOG.info("SEER: {} from {} to {}: {}", partition, leader, to, decision.reason());
    long limit = settings.transferTimeout().toMillis();
    CompletableFuture<TransferOutcome> result;
    try {
      result = transfers.send(leader, new TransferRequest(term, partition, to, limit));
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    result.whenComplete((end, failure) ->
        elector.execute(() -> onTransferEnded(transfer, Optional.ofNullable(end))));
  }

  private void onTransferEnded(Transfer transfer, Optional<TransferOutcome> result) {
    PartitionId partition = transfer.from.partition();
    inFlight.remove(partition);
    Leadership expected = transfer.from;
    if (result.orElse(null) instanceof TransferOutcome.Moved moved) {
      double pause = moved.pauseNanos() / 1e6;
      // The response may arrive before this replica learns of the new leader, or even after the
      // next change of leader.
      expected = new Leadership(partition, transfer.from.term() + 1, Optional.of(transfer.to));
      recordLeader(expected, Optional.of(transfer), BY_OTHERS);
      MoveReview review = transfer.review;
      Collections.replaceAll(
          history.getOrDefault(partition, List.of()),
          review,
          new MoveReview(review.atMillis(), review.decision(), pause));
      placement.moved(partition, transfer.to, Seer.nowMillis(), pause);
    } else {
      LOG.info(
          "SEER: {} was not moved to {}: {}",
          partition,
          transfer.to,
          result.map(OutgoingTransfers::failureReason).orElse("its leader did not answer"));
      placement.failed(partition, transfer.to);
    }
    ReplicaId leader = leaders.getOrDefault(partition, expected).leader().orElseThrow();
    if (!expected.isLedBy(leader)) {
      placement.moved(partition, leader, Seer.nowMillis(), Double.NaN);
    }
  }

  private static String failureReason(TransferOutcome end) {
    return end instanceof TransferOutcome.Aborted aborted
        ? aborted.detail()
        : "it is already the leader";
  }
}
