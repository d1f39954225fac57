package io.vantage.seer.elector;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.Reassignment;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.Waits;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets another process decide, such as a strategy in Python. That process reads the latest {@link
 * Round}, and submits moves, which the next round carries out. SEER never waits for it, so nothing
 * moves while it is slow or gone. Thread-safe.
 */
public final class RemoteStrategy implements Strategy {
  public static final String NAME = "remote";

  private static final int MAX_COMMITS = 2_000;

  /**
   * The input of one decision.
   *
   * @param timeMillis the time since 1970, which stays comparable when another replica becomes the
   *     elector
   * @param observations one for every replica. A replica that has never reported has an empty one.
   * @param pausesMillis how long the latest transfer of each partition has held up commands, or NaN
   * @param commits the latest measured commits, including those of earlier rounds
   */
  public record Round(
      long timeMillis,
      Situation situation,
      List<Observation> observations,
      List<ReplicaId> silent,
      Map<PartitionId, Double> pausesMillis,
      List<MeasuredCommit> commits) {}

  /** A commit, with the time of the first round that has it. */
  public record MeasuredCommit(long roundMillis, ReplicaId source, CommitReport report) {}

  private record LeaderMove(ReplicaId to, String reason) {}

  private final double staleMillis;
  private final Map<ReplicaId, Observation> observations = new LinkedHashMap<>();
  private final Map<PartitionId, Double> pausesMillis = new HashMap<>();
  private final Queue<Map.Entry<ReplicaId, CommitReport>> newReports =
      EvictingQueue.create(MAX_COMMITS);
  private final Queue<MeasuredCommit> commits = EvictingQueue.create(MAX_COMMITS);
  private final Map<PartitionId, LeaderMove> leaderMoves = new HashMap<>();
  private final Map<DatapathId, Reassignment> switchMoves = new LinkedHashMap<>();
  private List<Reassignment> switchMovesOfRound = List.of();
  private Optional<Round> latest = Optional.empty();
  private CompletableFuture<Round> next = new CompletableFuture<>();
  private Consumer<Round> listener = round -> {};

  RemoteStrategy(double staleMillis) {
    this.staleMillis = staleMillis;
  }

  /**
   * Forgets everything, because the strategy has just been selected or the replicas have changed.
   */
  synchronized RemoteStrategy restart(List<ReplicaId> replicas) {
    observations.clear();
    replicas.forEach(id ->
        observe(
            new Observation(
                id,
                Double.NEGATIVE_INFINITY,
                new Load(0, 0, 0),
                Waits.NONE,
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of())));
    commits.clear();
    latest = Optional.empty();
    return this;
  }

  /**
   * Sets code that runs in each round on SEER's thread, so that its moves count for that round. It
   * is meant for simulations.
   */
  public synchronized void listen(Consumer<Round> newListener) {
    listener = newListener;
  }

  /**
   * Returns the latest round, or the next one if the latest has the given time. It never completes
   * if this replica does not decide, so set a timeout.
   */
  public synchronized CompletableFuture<Round> roundAfter(long timeMillis) {
    return latest()
        .filter(round -> round.timeMillis != timeMillis)
        .map(CompletableFuture::completedFuture)
        .orElseGet(next::copy);
  }

  /**
   * Returns the latest round, or empty if this replica has not decided with this strategy lately.
   */
  private Optional<Round> latest() {
    return latest.filter(round -> Seer.nowMillis() - round.situation.nowMillis() <= staleMillis);
  }

  /** Proposes a leader in the next round. The usual limits may reject it. */
  public synchronized void moveLeader(PartitionId partition, ReplicaId to, String reason) {
    leaderMoves.put(partition, new LeaderMove(to, reason));
  }

  /** Proposes a move in the next round, which carries out the first one that is allowed. */
  public synchronized void moveSwitch(Reassignment move) {
    switchMoves.put(move.dpid(), move);
  }

  @Override
  public synchronized List<Decision> decide(Situation situation) {
    if (latest().isEmpty()) {
      // These moves are from an earlier time as the elector.
      leaderMoves.clear();
      switchMoves.clear();
    }
    long time = System.currentTimeMillis();
    newReports.forEach(
        each -> commits.add(new MeasuredCommit(time, each.getKey(), each.getValue())));
    newReports.clear();
    Set<ReplicaId> silent =
        Maps.filterValues(
                observations, each -> situation.nowMillis() - each.atMillis() > staleMillis)
            .keySet();
    latest =
        Optional.of(
            new Round(
                time,
                situation,
                List.copyOf(observations.values()),
                List.copyOf(silent),
                Map.copyOf(pausesMillis),
                List.copyOf(commits)));
    next.complete(latest.get());
    next = new CompletableFuture<>();
    listener.accept(latest.get());
    switchMovesOfRound = List.copyOf(switchMoves.values());
    switchMoves.clear();
    return situation.decideEach(this::decide);
  }

  private Decision decide(PartitionId partition, Situation.Partition state) {
    LeaderMove move = leaderMoves.remove(partition);
    return move == null || state.leader().isEmpty()
        ? new Decision.Stay(partition, "the remote strategy has asked for no move")
        : new Decision.Move(partition, state.leader().get(), move.to, Double.NaN, move.reason);
  }

  @Override
  public synchronized Optional<Reassignment> reassign(
      Situation situation, Predicate<DatapathId> mayMove) {
    return switchMovesOfRound.stream()
        .filter(move -> mayMove.test(move.dpid()) && situation.isChangedBy(move))
        .findFirst();
  }

  @Override
  public synchronized void observe(Observation observation) {
    observations.put(observation.replica(), observation);
  }

  @Override
  public synchronized void report(ReplicaId source, CommitReport report) {
    newReports.add(Map.entry(source, report));
  }

  @Override
  public synchronized void moved(
      PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {
    pausesMillis.put(partition, pauseMillis);
  }
}
