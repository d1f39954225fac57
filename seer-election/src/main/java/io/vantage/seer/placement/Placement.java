package io.vantage.seer.placement;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.Explanation.MoveReview;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Runs a {@link Strategy} that chooses the leaders of the partitions. It enforces limits that no
 * strategy can exceed, and records the reasons for the decisions.
 *
 * <p>Any measurement may be wrong or missing. So impossible values are dropped, replicas that have
 * not reported lately ("silent" ones) are not offered to the strategy as targets, and no strategy
 * can exceed the rate limit on transfers. This class uses no clock, thread or I/O, and is not
 * thread-safe.
 */
public final class Placement {
  private final PlacementSettings settings;
  private final SortedMap<ReplicaId, Observation> newest = new TreeMap<>();
  private final Map<PartitionId, PartitionRecord> records = new HashMap<>();

  /** Partitions with a decided transfer whose outcome is not known yet. */
  private final Set<PartitionId> moving = new HashSet<>();

  private Strategy strategy;
  private TransferRateLimiter rateLimiter;
  private Savings savings;
  private Situation lastSituation = new Situation(0, List.of(), Set.of(), new TreeMap<>());

  public Placement(Strategy strategy, PlacementSettings settings) {
    this.strategy = strategy;
    this.settings = settings;
    this.rateLimiter = new TransferRateLimiter(settings);
    this.savings = new Savings(settings.staleMillis());
  }

  /** Replaces the strategy. The limits, the observations and the {@link TrackRecord} stay. */
  public void use(Strategy other) {
    newest.values().forEach(other::observe);
    strategy = other;
    records.clear();
  }

  /** Forgets the observations of all replicas except these. */
  public void retain(List<ReplicaId> replicas) {
    newest.keySet().retainAll(replicas);
  }

  /** Forgets everything except the track record. Call it when SEER is turned off. */
  public void reset() {
    TrackRecord record = savings.record(0);
    savings = new Savings(settings.staleMillis());
    // The record holds an age, which is relative to the current time. Using 0 as the current time
    // in both calls avoids a rounding error.
    savings.restore(record, 0);
    rateLimiter = new TransferRateLimiter(settings);
    newest.clear();
  }

  /**
   * Adds an observation, unless it is invalid, or older than the latest observation of the same
   * replica.
   */
  public void observe(Observation observation) {
    Observation before = newest.get(observation.replica());
    if (observation.isValid() && (before == null || observation.atMillis() >= before.atMillis())) {
      newest.put(observation.replica(), observation);
      strategy.observe(observation);
    }
  }

  /** Adds the delay of a request that entered at a replica. */
  public void report(ReplicaId source, CommitReport report) {
    if (report.isValid()) {
      double predicted = strategy.commitDelay(report.partition(), source, report.leader());
      Optional.ofNullable(records.get(report.partition()))
          .ifPresent(record -> record.measured(report, predicted));
      strategy.report(source, report);
    }
  }

  /**
   * Returns whether replicas other than the elector (the replica that decides) must call {@link
   * #learnWithoutDeciding}.
   */
  public boolean learns() {
    return strategy.learns();
  }

  /**
   * Lets the strategy learn while another replica is the elector. The decisions of the strategy are
   * discarded.
   */
  public void learnWithoutDeciding(Situation situation) {
    strategy.decide(withAllowedTargetsOnly(situation));
  }

  /**
   * Decides for every partition of the situation. Every {@link Decision.Move} and {@link
   * Decision.Explore} returned counts towards the limit on transfers: carry it out, then call
   * {@link #moved} or {@link #failed}.
   */
  public List<Decision> decide(Situation situation) {
    List<Decision> allowed = new ArrayList<>();
    lastSituation = situation;
    for (Decision proposal : strategy.decide(withAllowedTargetsOnly(situation))) {
      Situation.Partition partitionState = situation.partitions().get(proposal.partition());
      if (partitionState == null) {
        continue;
      }
      String reasonToReject = reasonToReject(proposal, partitionState, situation);
      Decision decision =
          reasonToReject.isEmpty()
              ? proposal
              : new Decision.Stay(proposal.partition(), reasonToReject);
      if (targetOf(decision).isPresent()) {
        rateLimiter.acquire(proposal.partition(), situation.nowMillis());
        moving.add(proposal.partition());
      }
      records
          .computeIfAbsent(proposal.partition(), id -> new PartitionRecord())
          .decided(decision, partitionState.leader(), situation.nowMillis());
      allowed.add(decision);
    }
    savings.count(situation, strategy, observations());
    return allowed;
  }

  /**
   * Returns a switch that should move to another partition, if there is one. Call it after {@link
   * #decide}.
   *
   * @param stayedMillis returns how long a switch has been in its partition, or NaN if it must
   *     never move
   */
  public Optional<Reassignment> reassign(ToDoubleFunction<DatapathId> stayedMillis) {
    long minMillis = strategy.minSwitchStay().toMillis();
    Predicate<DatapathId> mayMove = dpid -> stayedMillis.applyAsDouble(dpid) >= minMillis;
    return strategy
        .reassign(withAllowedTargetsOnly(lastSituation), mayMove)
        .filter(move -> mayMove.test(move.dpid()) && lastSituation.isChangedBy(move));
  }

  /**
   * Removes the targets that would be refused, so that the strategy chooses the next best replica.
   */
  private Situation withAllowedTargetsOnly(Situation situation) {
    double now = situation.nowMillis();
    SortedMap<PartitionId, Situation.Partition> partitions = new TreeMap<>(situation.partitions());
    partitions.replaceAll((id, partitionState) ->
        new Situation.Partition(
            partitionState.leader(),
            partitionState.switches(),
            partitionState.targets().stream()
                .filter(to ->
                    !situation.sick().contains(to)
                        && !isSilent(to, now)
                        && !rateLimiter.isBackingOff(id, to, now))
                .toList()));
    return new Situation(now, situation.replicas(), situation.sick(), partitions);
  }

  /** Returns why a decision must not be carried out, or an empty string if it may. */
  private String reasonToReject(
      Decision proposal, Situation.Partition partitionState, Situation situation) {
    PartitionId partition = proposal.partition();
    double now = situation.nowMillis();
    if (partitionState.targets().isEmpty()) {
      return situation.replicas().isEmpty()
          ? "all replicas are drained"
          : "moved here manually less than 10 minutes ago";
    }

    if (targetOf(proposal).isEmpty()) {
      return "";
    }
    ReplicaId target = targetOf(proposal).get();
    if (moving.contains(partition)) {
      return "a move is in progress";
    }
    if (partitionState.leader().isEmpty() || partitionState.leader().get().equals(target)) {
      return partitionState.leader().isEmpty()
          ? "no leader is known"
          : "the best replica is already the leader";
    }
    if (!partitionState.targets().contains(target)) {
      return target + " is drained";
    }
    if (isSilent(target, now)) {
      return target + " would be better but has sent no recent measurements";
    }
    if (situation.sick().contains(target)) {
      return target + " is sick";
    }
    if (!rateLimiter.allows(partition, now) || rateLimiter.isBackingOff(partition, target, now)) {
      return ("%s would be better, but the limit of %d transfers a minute is reached, the leader's"
              + " minimum term is not over, or a transfer has just failed")
          .formatted(target, settings.transfersPerMinute());
    }
    return "";
  }

  /** Returns the replica to which a decision transfers leadership, if any. */
  public static Optional<ReplicaId> targetOf(Decision decision) {
    if (decision instanceof Decision.Move move) {
      return Optional.of(move.to());
    }
    return decision instanceof Decision.Explore explore
        ? Optional.of(explore.to())
        : Optional.empty();
  }

  /** Returns whether a replica has not sent a valid observation lately. */
  public boolean isSilent(ReplicaId replica, double nowMillis) {
    Observation latest = newest.get(replica);
    return latest == null || nowMillis - latest.atMillis() > settings.staleMillis();
  }

  /**
   * Records that a partition has a new leader. A change that this placement did not decide also
   * counts towards the rate limit, because a previous elector may have decided it.
   */
  public void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {
    if (moving.remove(partition)) {
      savings.moved(partition, pauseMillis);
    } else {
      savings.leaderChosenExternally(partition, to, nowMillis);
      rateLimiter.acquire(partition, nowMillis);
    }
    rateLimiter.succeeded(partition, to, nowMillis);
    strategy.moved(partition, to, nowMillis, pauseMillis);
  }

  /** Records that a decided transfer has failed. */
  public void failed(PartitionId partition, ReplicaId to) {
    savings.failed();
    rateLimiter.failed(partition, to, lastSituation.nowMillis());
    moving.remove(partition);
  }

  /**
   * Returns the latest decisions with their reasons, by partition.
   *
   * @param moves returns the latest changes of a partition's leader, newest first
   */
  public TreeMap<PartitionId, Explanation> explain(Function<PartitionId, List<MoveReview>> moves) {
    return new TreeMap<>(
        Maps.transformEntries(
            records,
            (id, record) ->
                record.explain(
                    withEligibilityNote(id, Optional.empty()),
                    savings.baselineLeader(id),
                    moves.apply(id))));
  }

  private List<Candidate> withEligibilityNote(PartitionId partition, Optional<ReplicaId> gone) {
    return strategy.candidates(partition, gone).stream().map(this::withEligibilityNote).toList();
  }

  /**
   * Adds a note to a candidate that may not lead because it is silent, sick or drained. The
   * strategy does not know these conditions.
   */
  private Candidate withEligibilityNote(Candidate candidate) {
    ReplicaId replica = candidate.replica();
    if (isSilent(replica, lastSituation.nowMillis())) {
      return new Candidate(replica, Double.NaN, Map.of(), "has sent no recent measurements");
    }
    if (lastSituation.sick().contains(replica)) {
      return new Candidate(replica, candidate.score(), candidate.parts(), "sick: it may not lead");
    }
    return lastSituation.replicas().contains(replica)
        ? candidate
        : new Candidate(
            replica, candidate.score(), candidate.parts(), "drained or cut off: it may not lead");
  }

  /**
   * Returns the preferred successors for each partition: the replicas that should take over from
   * its leader, best first. Replicas without a score are left out.
   *
   * @param reader the replica that receives the result. It is assumed to keep running, and any
   *     other leader is assumed to be down.
   */
  public Map<PartitionId, List<ReplicaId>> successors(ReplicaId reader) {
    return ImmutableMap.copyOf(
        Maps.transformEntries(
            lastSituation.partitions(),
            (id, partitionState) ->
                withEligibilityNote(
                        id, partitionState.leader().filter(leader -> !leader.equals(reader)))
                    .stream()
                    .filter(each -> !Double.isNaN(each.score()) && each.note().isEmpty())
                    .map(Candidate::replica)
                    .toList()));
  }

  /** Returns the latest valid observation of every replica heard from. */
  public List<Observation> observations() {
    return List.copyOf(newest.values());
  }

  /** Returns what the transfers have saved so far. */
  public TrackRecord trackRecord(double nowMillis) {
    return savings.record(nowMillis);
  }

  /** Continues the track record of another elector, which was taken at the given time. */
  public void continueRecord(TrackRecord before, double atMillis) {
    savings.restore(before, atMillis);
  }
}
