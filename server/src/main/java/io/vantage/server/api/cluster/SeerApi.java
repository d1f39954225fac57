package io.vantage.server.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.server.api.Commit;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Shows and controls SEER, which places the leaders. Every replica forwards reads to the elector,
 * which is the replica that decides.
 */
@Description("Leader placement. Unknown measurements are null.")
public interface SeerApi {
  /** What a strategy can decide about a leader. */
  enum DecisionKind {
    MOVE,
    EXPLORE,
    STAY
  }

  @Description("The strategy that places leaders in the whole cluster.")
  @RequestBody(examples = "{\"strategy\": \"native\"}")
  record StrategyRequest(
      @Description("Name of a built-in or installed strategy, or 'off' for none.")
          String strategy) {}

  @Description("The new strategy and the position of its commit.")
  record StrategyResponse(
      @JsonUnwrapped Commit commit, @Description("Name of the strategy.") String strategy) {}

  @Description("A decision of the strategy.")
  record DecisionResponse(
      @Description(
              "'move' transfers the leader to a better replica. 'explore' transfers it in"
                  + " order to measure another replica. 'stay' keeps it.")
          DecisionKind kind,
      Optional<ReplicaId> from,
      Optional<ReplicaId> to,
      Optional<Double> expectedGainMs,
      @Description("The reason, in words.") String reason) {}

  @Description("A partition and the latest decision about it.")
  record PlacementSummary(
      PartitionId id,
      @JsonInclude Optional<ReplicaId> leader,
      @JsonInclude @Description("Replica that would lead if SEER had moved nothing.")
          Optional<ReplicaId> baselineLeader,
      DecisionResponse decision,
      @JsonInclude Optional<Double> decidedMsAgo,
      @JsonInclude @Description("Measured commit delay.") Optional<Double> measuredMs,
      @JsonInclude @Description("Predicted commit delay.") Optional<Double> predictedMs,
      @JsonInclude @Description("Median error of the predictions.")
          Optional<Double> medianErrorPercent) {}

  @Description("A replica that could lead.")
  record CandidateResponse(
      ReplicaId replica,
      @JsonInclude @Description("Predicted commit delay.") Optional<Double> scoreMs,
      @Description("Components of the score, by name.") Map<String, Optional<Double>> partsMs,
      @Description("A remark, for example why it is not a candidate.") String note) {}

  @Description("A past leader transfer.")
  record PastMove(
      @JsonInclude Optional<Double> msAgo,
      DecisionResponse decision,
      @JsonInclude Optional<Double> pauseMs) {}

  @Description("Explains the placement of a partition's leader.")
  record ExplanationResponse(
      @JsonUnwrapped PlacementSummary summary,
      @Description("Replicas that could lead.") List<CandidateResponse> candidates,
      @Description("The latest leader transfers.") List<PastMove> moves) {}

  @Description("Measurements of a replica.")
  record ReplicaMeasurements(
      @Description("Whether the replica has stopped reporting.") boolean silent,
      @Description("Whether a majority waits much longer for the replica than for each other.")
          boolean sick,
      ReplicaId id,
      @JsonInclude Optional<Double> ageMs,
      @JsonInclude @Description("CPU load, 0 to 1.") Optional<Double> cpu,
      @JsonInclude @Description("The part of the CPU load that the replica causes itself.")
          Optional<Double> ownCpu,
      @JsonInclude @Description("The CPU time that the replica may use, in cores.")
          Optional<Double> cores,
      @JsonInclude @Description("Memory use, 0 to 1.") Optional<Double> memory,
      @JsonInclude @Description("The time that its disk needs to flush a log.")
          Optional<Double> flushMs,
      @Description("Round-trip time to each other replica, or null if that is unreachable.")
          Map<String, Optional<Double>> replicaRttMs,
      Map<String, Optional<Double>> switchRttMs,
      Map<String, Optional<Double>> commandsPerSecond,
      Map<String, Optional<Double>> commitsPerSecond,
      Map<String, Optional<Double>> packetInsPerSecond) {}

  @Description("Effect of moving leaders, compared with leaving each where it was elected.")
  record TrackRecordResponse(
      @Description("Time since counting began, in milliseconds.") long sinceMsAgo,
      @Description("Number of leader transfers.") long moves,
      @Description("Number of failed transfers.") long failedMoves,
      @JsonInclude
          @Description(
              "How much the transfers have lowered the predicted response time. It is null in"
                  + " the first"
                  + " five minutes with requests.")
          Optional<Double> savedPercent,
      @JsonInclude @Description("Half-width of the 95 % confidence interval of savedPercent.")
          Optional<Double> savedPercentError) {}

  @Description("SEER's measurements and decisions.")
  record SeerResponse(
      @Description("Active strategy.") String strategy,
      @JsonInclude Optional<ReplicaId> elector,
      @Description("Term of the elector.") long term,
      ReplicaId answeredBy,
      @Description("Latest measurements.") List<ReplicaMeasurements> replicas,
      @Description("Latest decisions.") List<ExplanationResponse> partitions,
      @JsonInclude Optional<TrackRecordResponse> trackRecord,
      @Description("The setting 'seer.sites', which the strategy 'vantage' uses.")
          List<List<ReplicaId>> sites,
      @JsonInclude
          @Description(
              "The setting 'seer.p99-bound', which the strategy 'vantage' uses. Null for no bound.")
          Optional<Double> p99BoundMs,
      @Description("Counters since the elector started.") SeerStatus.Counters counters,
      @JsonInclude @Description("Strategy set for the cluster, or null if none was set.")
          Optional<String> configured,
      @Description("Available strategies.") List<String> strategies) {}

  @Description("The cluster's mean response time in a period of two seconds.")
  record ResponseTimeSample(
      @Description("Time since the end of the period.") long msAgo,
      @JsonInclude @Description("Measured commit delay, or null if nothing was committed.")
          Optional<Double> measuredMs,
      @JsonInclude @Description("Prediction for the leaders of the partitions that have switches.")
          Optional<Double> predictedMs,
      @JsonInclude @Description("The same prediction if SEER had moved no leader.")
          Optional<Double> baselineMs) {}

  @Description("Recent response times.")
  record HistoryResponse(@Description("Oldest first.") List<ResponseTimeSample> samples) {}

  @Description("A partition, as a strategy sees it.")
  record PartitionInRound(
      PartitionId id,
      @JsonInclude Optional<ReplicaId> leader,
      @Description("Replicas that may lead now.") List<ReplicaId> targets,
      @Description("Its switches.") List<DatapathId> switches,
      @JsonInclude @Description("How long its latest leader transfer has held up commands.")
          Optional<Double> pauseMs) {}

  @Description("The delay of one command, measured at the replica where it entered the cluster.")
  record CommitDelay(
      PartitionId partition,
      ReplicaId source,
      ReplicaId leader,
      @Description("Time until the commit was known there.") double delayMs) {}

  @Description("Everything that a strategy sees for one decision.")
  record RoundResponse(
      @Description("Time of the round, in milliseconds since 1970.") long timeMs,
      @Description("Latest measurements.") List<ReplicaMeasurements> replicas,
      @Description("All partitions except 'system'.") List<PartitionInRound> partitions,
      @Description("A sample of the latest commands.") List<CommitDelay> commits) {}

  @Description("A new leader for a partition.")
  record LeaderMove(
      PartitionId partition,
      ReplicaId to,
      @Description("The reason, in words.") @Bounds(max = 1_000) String reason) {}

  @Description("A new partition for a switch.")
  record SwitchReassignment(
      DatapathId dpid,
      PartitionId to,
      @Description("The reason, in words.") @Bounds(max = 1_000) String reason) {}

  @Description("The moves that a strategy asks for.")
  @RequestBody(
      examples =
          "{\"leaders\": [{\"partition\": \"p1\", \"to\": \"r1\", \"reason\": \"it is idle\"}], \"switches\": []}")
  record MovesRequest(
      @Description("Moves of leaders.") List<LeaderMove> leaders,
      @Description("Moves of switches.") List<SwitchReassignment> switches) {
    public int count() {
      return leaders.size() + switches.size();
    }
  }

  @Description("Confirms that the elector has the moves.")
  record MovesResponse(@Description("Number of moves.") int received) {}

  @Route(
      value = "GET seer",
      diagnostic = true,
      notes =
          "The response comes from the elector. If there is no elector, the field"
              + " `elector` is null and `partitions` is empty.")
  @Description("Returns SEER's measurements and decisions")
  SeerResponse getSeer();

  @Route("GET seer/partitions/{partition}")
  @Description("Explains the placement of a partition's leader")
  ExplanationResponse explainPartition(PartitionId partition);

  @Route(
      value = "GET seer/history",
      notes =
          "A new elector has the earlier measurements, but not the predictions of its predecessor.")
  @Description("Returns the response times of the last ten minutes")
  HistoryResponse getSeerHistory();

  @Route("PUT seer/strategy")
  @Description("Sets the strategy that places leaders")
  StrategyResponse chooseStrategy(@Body StrategyRequest strategy);

  @Route(
      value = "GET seer/round",
      waits = true,
      errors = 409,
      notes =
          "The strategy must be 'remote'. There are about ten rounds a second, or two in an idle network.")
  @Description("Returns the input for a strategy in another process")
  RoundResponse getRound(
      @Description("The timeMs of your previous round. The request then waits for a new one.")
          Optional<Long> after);

  @Route(
      value = "POST seer/moves",
      errors = {404, 409},
      notes =
          "The strategy must be 'remote'. The limits on moves apply as for any strategy, so see the next rounds for the result.")
  @Description("Submits the moves of a strategy in another process")
  MovesResponse submitMoves(@Body MovesRequest moves);
}
