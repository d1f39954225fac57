package io.vantage.server.admin;

import com.google.common.collect.Maps;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.seer.elector.ResponseTimeHistory;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Explanation;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.Reassignment;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.server.api.cluster.SeerApi.CandidateResponse;
import io.vantage.server.api.cluster.SeerApi.CommitDelay;
import io.vantage.server.api.cluster.SeerApi.DecisionKind;
import io.vantage.server.api.cluster.SeerApi.DecisionResponse;
import io.vantage.server.api.cluster.SeerApi.ExplanationResponse;
import io.vantage.server.api.cluster.SeerApi.HistoryResponse;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.PartitionInRound;
import io.vantage.server.api.cluster.SeerApi.PastMove;
import io.vantage.server.api.cluster.SeerApi.PlacementSummary;
import io.vantage.server.api.cluster.SeerApi.ReplicaMeasurements;
import io.vantage.server.api.cluster.SeerApi.ResponseTimeSample;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.server.api.cluster.SeerApi.TrackRecordResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Converts SEER's status to the responses of the API, and rounds its measurements. */
public final class SeerMapper {
  private SeerMapper() {}

  /** Converts a status, and adds the configured and the available strategies. */
  public static SeerResponse status(
      SeerStatus status, Optional<String> configured, List<String> strategies) {
    return new SeerResponse(
        status.strategy(),
        Optional.of(status.replica()).filter(replica -> status.deciding()),
        status.electorTerm(),
        status.replica(),
        status.observations().stream()
            .map(each -> measurements(each, status.silent(), status.sick(), status.nowMillis()))
            .toList(),
        status.partitions().values().stream()
            .map(each -> explanation(each, status.nowMillis()))
            .toList(),
        status.trackRecord().map(SeerMapper::trackRecord),
        status.vantageStrategy().sites().stream()
            .map(site -> site.stream().sorted().toList())
            .toList(),
        rounded(status.vantageStrategy().tailMillis()),
        status.counters(),
        configured,
        strategies);
  }

  static HistoryResponse history(List<ResponseTimeHistory.Sample> samples, double nowMillis) {
    return new HistoryResponse(
        samples.stream()
            .map(each ->
                new ResponseTimeSample(
                    Math.round(nowMillis - each.atMillis()),
                    rounded(each.measuredMillis()),
                    rounded(each.predictedMillis()),
                    rounded(each.baselineMillis())))
            .toList());
  }

  /** Converts a round, without the commits that the rounds up to the given time already had. */
  public static RoundResponse round(RemoteStrategy.Round round, long afterMillis) {
    List<PartitionInRound> partitions = new ArrayList<>();
    round
        .situation()
        .partitions()
        .forEach((id, state) ->
            partitions.add(
                new PartitionInRound(
                    id,
                    state.leader(),
                    state.targets(),
                    state.switches().stream().sorted().toList(),
                    rounded(round.pausesMillis().getOrDefault(id, Double.NaN)))));
    return new RoundResponse(
        round.timeMillis(),
        round.observations().stream()
            .map(each ->
                measurements(
                    each, round.silent(), round.situation().sick(), round.situation().nowMillis()))
            .toList(),
        partitions,
        round.commits().stream()
            .filter(each -> each.roundMillis() > afterMillis)
            .map(each ->
                new CommitDelay(
                    each.report().partition(),
                    each.source(),
                    each.report().leader(),
                    each.report().delayMillis()))
            .toList());
  }

  /** Passes the moves of a request to the strategy. */
  public static void submit(MovesRequest moves, RemoteStrategy strategy) {
    moves
        .leaders()
        .forEach(move -> strategy.moveLeader(move.partition(), move.to(), move.reason()));
    moves
        .switches()
        .forEach(
            move -> strategy.moveSwitch(new Reassignment(move.dpid(), move.to(), move.reason())));
  }

  private static ExplanationResponse explanation(Explanation explanation, double nowMillis) {
    return new ExplanationResponse(
        summary(explanation, nowMillis),
        explanation.candidates().stream().map(SeerMapper::candidate).toList(),
        explanation.moves().stream()
            .map(move ->
                new PastMove(
                    rounded(nowMillis - move.atMillis()),
                    decision(move.decision()),
                    rounded(move.pauseMillis())))
            .toList());
  }

  private static PlacementSummary summary(Explanation explanation, double nowMillis) {
    return new PlacementSummary(
        explanation.decision().partition(),
        explanation.leader(),
        explanation.baselineLeader(),
        decision(explanation.decision()),
        rounded(nowMillis - explanation.atMillis()),
        rounded(explanation.measuredMillis()),
        rounded(explanation.predictedMillis()),
        rounded(explanation.medianErrorPercent()));
  }

  private static DecisionResponse decision(Decision decision) {
    String reason = decision.reason();
    if (decision instanceof Decision.Move move) {
      return new DecisionResponse(
          DecisionKind.MOVE,
          Optional.of(move.from()),
          Optional.of(move.to()),
          rounded(move.expectedGainMillis()),
          reason);
    } else if (decision instanceof Decision.Explore explore) {
      return new DecisionResponse(
          DecisionKind.EXPLORE,
          Optional.of(explore.from()),
          Optional.of(explore.to()),
          Optional.empty(),
          reason);
    }
    return new DecisionResponse(
        DecisionKind.STAY, Optional.empty(), Optional.empty(), Optional.empty(), reason);
  }

  private static CandidateResponse candidate(Candidate candidate) {
    return new CandidateResponse(
        candidate.replica(),
        rounded(candidate.score()),
        Maps.transformValues(candidate.parts(), SeerMapper::rounded),
        candidate.note());
  }

  private static ReplicaMeasurements measurements(
      Observation observation, List<ReplicaId> silent, Set<ReplicaId> sick, double nowMillis) {
    return new ReplicaMeasurements(
        silent.contains(observation.replica()),
        sick.contains(observation.replica()),
        observation.replica(),
        rounded(nowMillis - observation.atMillis()),
        rounded(observation.load().cpu()),
        rounded(observation.load().ownCpu()),
        rounded(observation.load().cores()),
        rounded(observation.load().memory()),
        rounded(observation.waits().flushMillis()),
        byName(
            Maps.transformEntries(
                observation.replicaRtts(),
                (other, rtt) -> observation.reaches(other) ? rtt : Double.NaN)),
        byName(observation.switchRtts()),
        byName(observation.commandRates()),
        byName(observation.commitRates()),
        byName(observation.packetInRates()));
  }

  private static TrackRecordResponse trackRecord(TrackRecord record) {
    Optional<Double> error = rounded(record.savedPercentError());
    return new TrackRecordResponse(
        Math.round(record.ageMillis()),
        record.moves(),
        record.failedMoves(),
        error.flatMap(known -> rounded(record.savedPercent())),
        error);
  }

  private static Map<String, Optional<Double>> byName(Map<?, Double> values) {
    Map<String, Optional<Double>> sorted = new TreeMap<>();
    values.forEach((key, value) -> sorted.put(key.toString(), rounded(value)));
    return sorted;
  }

  private static Optional<Double> rounded(double value) {
    return Double.isFinite(value)
        ? Optional.of(Math.round(value * 1_000) / 1_000.0)
        : Optional.empty();
  }
}
