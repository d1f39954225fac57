package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Spelling;
import io.vantage.network.NetworkCommand;
import io.vantage.network.Receipt;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.elector.Strategies;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Explanation;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Leader placement. Every replica forwards requests to the elector. */
@Description("Leader placement.")
public record SeerResource(ApiContext backend) {
  private static final String SUBJECT = "rest/seer";
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  @Description("The strategy that places leaders in the whole cluster.")
  @Sent(examples = "{\"strategy\": \"native\"}")
  private record StrategySent(
      @Description("Name of a built-in or installed strategy; off for none.") String strategy) {}

  @Description("The new strategy and the position of its commit.")
  private record ChosenAnswer(
      @JsonUnwrapped Json.ReceiptAnswer commit,
      @Description("Name of the strategy.") String strategy) {}

  /** A measured value, rounded; null if unknown. */
  record Figure(double value) {
    Optional<Double> shown() {
      return Double.isFinite(value)
          ? Optional.of(Math.round(value * 1_000) / 1_000.0)
          : Optional.empty();
    }

    /** Converts values to figures with string keys, in the order of these. */
    static Map<String, Figure> all(Map<?, Double> values) {
      Map<String, Figure> figures = new TreeMap<>();
      values.forEach((key, value) -> figures.put(key.toString(), new Figure(value)));
      return figures;
    }
  }

  private enum Kind {
    MOVE,
    EXPLORE,
    STAY
  }

  @Description("A decision of the strategy.")
  private record DecisionAnswer(
      @Description("Whether to move the leader, to move it in order to explore, or to stay.")
          Kind kind,
      Optional<ReplicaId> from,
      Optional<ReplicaId> to,
      Optional<Figure> expectedGainMs,
      @Description("Reason, in words.") String reason) {
    static DecisionAnswer of(Decision decision) {
      String why = decision.reason();
      if (decision instanceof Decision.Move move) {
        Figure gain = new Figure(move.expectedGainMillis());
        return between(Kind.MOVE, move.from(), move.to(), Optional.of(gain), why);
      } else if (decision instanceof Decision.Explore explore) {
        return between(Kind.EXPLORE, explore.from(), explore.to(), Optional.empty(), why);
      }
      return new DecisionAnswer(
          Kind.STAY, Optional.empty(), Optional.empty(), Optional.empty(), why);
    }

    private static DecisionAnswer between(
        Kind kind, ReplicaId from, ReplicaId to, Optional<Figure> gain, String why) {
      return new DecisionAnswer(kind, Optional.of(from), Optional.of(to), gain, why);
    }
  }

  @Description("A partition and the latest decision about it.")
  private record SummaryAnswer(
      PartitionId id,
      @JsonInclude Optional<ReplicaId> leader,
      @JsonInclude @Description("Replica that would lead if SEER had moved nothing.")
          Optional<ReplicaId> stayed,
      DecisionAnswer decision,
      Figure decidedMsAgo,
      @Description("Measured commit delay.") Figure measuredMs,
      @Description("Predicted commit delay.") Figure predictedMs,
      @Description("Median error of the predictions.") Figure medianErrorPercent) {
    static SummaryAnswer of(Explanation explanation, double now) {
      return new SummaryAnswer(
          explanation.decision().partition(),
          explanation.leader(),
          explanation.stayed(),
          DecisionAnswer.of(explanation.decision()),
          new Figure(now - explanation.atMillis()),
          new Figure(explanation.measuredMillis()),
          new Figure(explanation.predictedMillis()),
          new Figure(explanation.medianErrorPercent()));
    }
  }

  @Description("A replica that could lead.")
  private record CandidateAnswer(
      ReplicaId replica,
      @Description("Predicted commit delay.") Figure scoreMs,
      @Description("Components of the score, by name.") Map<String, Figure> partsMs,
      @Description("Remark, for example why it is not a candidate.") String note) {
    static CandidateAnswer of(Candidate candidate) {
      return new CandidateAnswer(
          candidate.replica(),
          new Figure(candidate.score()),
          Maps.transformValues(candidate.parts(), Figure::new),
          candidate.note());
    }
  }

  @Description("A past leadership move.")
  private record ReviewAnswer(Figure msAgo, DecisionAnswer decision, Figure pauseMs) {}

  @Description("Explains the placement of a partition's leader.")
  record ExplanationAnswer(
      @JsonUnwrapped SummaryAnswer summary,
      @Description("Replicas that could lead.") List<CandidateAnswer> candidates,
      @Description("The latest moves.") List<ReviewAnswer> moves) {
    static ExplanationAnswer of(Explanation explanation, double now) {
      return new ExplanationAnswer(
          SummaryAnswer.of(explanation, now),
          explanation.candidates().stream().map(CandidateAnswer::of).toList(),
          explanation.moves().stream()
              .map(
                  move ->
                      new ReviewAnswer(
                          new Figure(now - move.atMillis()),
                          DecisionAnswer.of(move.decision()),
                          new Figure(move.pauseMillis())))
              .toList());
    }
  }

  @Description("Measurements of a replica.")
  private record ObservationAnswer(
      @Description("Whether the replica has stopped reporting.") boolean silent,
      ReplicaId id,
      Figure ageMs,
      @Description("CPU load, 0 to 1.") Figure cpu,
      @Description("Memory use, 0 to 1.") Figure memory,
      @Description("Round-trip time to each other replica; null if it does not answer.")
          Map<String, Figure> replicaRttMs,
      Map<String, Figure> switchRttMs,
      Map<String, Figure> commandsPerSecond,
      Map<String, Figure> commitsPerSecond,
      Map<String, Figure> packetInsPerSecond) {
    static ObservationAnswer of(Observation observation, SeerStatus status) {
      Map<ReplicaId, Double> rtts = new HashMap<>(observation.replicaRtts());
      rtts.replaceAll((other, rtt) -> observation.reaches(other) ? rtt : Double.NaN);
      return new ObservationAnswer(
          status.silent().contains(observation.replica()),
          observation.replica(),
          new Figure(status.nowMillis() - observation.atMillis()),
          new Figure(observation.load().cpu()),
          new Figure(observation.load().memory()),
          Figure.all(rtts),
          Figure.all(observation.switchRtts()),
          Figure.all(observation.commandRates()),
          Figure.all(observation.commitRates()),
          Figure.all(observation.packetInRates()));
    }
  }

  @Description("Effect of moving leaders, compared with leaving each where it was elected.")
  private record TrackRecordAnswer(
      @Description("Age of the record.") Figure sinceMsAgo,
      @Description("Number of leadership moves.") long moves,
      @Description("Number of failed moves.") long failedMoves,
      @Description(
              "How much lower the predicted response time was than without the moves; null in the"
                  + " first five minutes with requests.")
          Figure savedPercent,
      @Description("Half-width of the 95 % confidence interval; null if savedPercent is.")
          Figure savedPercentError) {
    static TrackRecordAnswer of(TrackRecord record) {
      double error = record.savedPercentError();
      return new TrackRecordAnswer(
          new Figure(record.ageMillis()),
          record.moves(),
          record.failedMoves(),
          new Figure(Double.isNaN(error) ? Double.NaN : record.savedPercent()),
          new Figure(error));
    }
  }

  @Description("SEER's measurements and decisions.")
  record SeerStatusAnswer(
      @Description("Active strategy.") String strategy,
      @JsonInclude Optional<ReplicaId> elector,
      @Description("Term of the elector.") long term,
      ReplicaId answeredBy,
      @Description("Latest measurements.") List<ObservationAnswer> replicas,
      @Description("Latest decisions.") List<SummaryAnswer> partitions,
      @JsonInclude Optional<TrackRecordAnswer> trackRecord,
      @Description("Setting seer.sites, which strategy vantage follows.")
          List<List<ReplicaId>> sites,
      @Description("Setting seer.p99-bound, which strategy vantage follows; null for no bound.")
          Figure p99BoundMs,
      @Description("Counters since the elector started.") SeerStatus.Counters counters,
      @JsonInclude @Description("Strategy set for the cluster; null if none was set.")
          Optional<String> configured,
      @Description("Available strategies.") List<String> strategies) {
    static SeerStatusAnswer of(
        SeerStatus status, Optional<String> configured, List<String> choices) {
      double now = status.nowMillis();
      return new SeerStatusAnswer(
          status.strategy(),
          Optional.of(status.replica()).filter(replica -> status.deciding()),
          status.electorTerm(),
          status.replica(),
          status.observations().stream().map(each -> ObservationAnswer.of(each, status)).toList(),
          status.partitions().values().stream().map(each -> SummaryAnswer.of(each, now)).toList(),
          status.trackRecord().map(TrackRecordAnswer::of),
          status.vantage().sites().stream().map(site -> site.stream().sorted().toList()).toList(),
          new Figure(status.vantage().tailMillis()),
          status.counters(),
          configured,
          choices);
    }
  }

  public SeerResource(ApiContext backend) {
    this.backend = backend;
    ClusterMessaging messaging = backend.cluster().messaging();
    messaging.handle(SUBJECT, (from, partition) -> here(new String(partition, UTF_8)));
  }

  /** Returns the elector's status; if it does not answer, this replica's own, without decisions. */
  @Route(
      value = "GET seer",
      notes = "Comes from the elector. Without one, elector is null and partitions is empty.",
      shows = SeerStatusAnswer.class)
  @Description("Returns SEER's measurements and decisions")
  JsonNode getSeer() {
    try {
      return ofElector("");
    } catch (Problem unreachable) {
      return json(here(""), PATIENCE, "SEER does not answer on this replica");
    }
  }

  @Route(value = "GET seer/partitions/{partition}", shows = ExplanationAnswer.class)
  @Description("Explains the placement of a partition's leader")
  JsonNode explainPartition(PartitionId partition) {
    if (partition.isSystem()) {
      throw Problem.notFound(
          "SEER does not place partition system: its leader decides about the others, and leaves"
              + " it only to a replica that reaches more of them");
    }
    JsonNode answer = ofElector(partition.name());
    if (answer.isEmpty()) {
      throw Problem.notFound(
          "SEER has no decision about %s yet; the strategy is %s"
              .formatted(partition, ofElector("").path("strategy").asText()));
    }
    return answer;
  }

  private JsonNode ofElector(String partition) {
    Cluster cluster = backend.cluster();
    Leadership leadership = cluster.partition(PartitionId.SYSTEM).leadership();
    if (leadership.leader().isEmpty()) {
      throw Problem.unavailable("partition system has no known leader");
    }
    ReplicaId elector = leadership.leader().get();
    CompletableFuture<byte[]> answer =
        cluster
            .messaging()
            .request(elector, SUBJECT, partition.getBytes(UTF_8), PATIENCE)
            .exceptionally(
                failure -> {
                  throw Problem.unavailable("the elector " + elector + " does not answer");
                });
    return json(answer, PATIENCE.plusSeconds(1), "the elector does not answer");
  }

  /** Returns this replica's whole status, or that of one partition; {@code {}} if unknown. */
  private CompletableFuture<byte[]> here(String partition) {
    CompletableFuture<SeerStatus> status = backend.seer().status();
    return status.thenApply(
        known -> Json.write(partition.isEmpty() ? whole(known) : explained(known, partition)));
  }

  private SeerStatusAnswer whole(SeerStatus status) {
    String chosen = backend.view().configuration().get(SeerSettings.STRATEGY_KEY);
    return SeerStatusAnswer.of(status, Optional.ofNullable(chosen), choices(backend));
  }

  private static List<String> choices(ApiContext backend) {
    return Stream.concat(Strategies.choices().stream(), backend.apps().strategies().stream())
        .toList();
  }

  /** Fails unless a field names a strategy that can be chosen, or a variant for experiments. */
  public static void requireStrategy(ApiContext backend, String field, String name) {
    List<String> choices = choices(backend);
    if (!choices.contains(name) && !Strategies.isKnown(name)) {
      throw Problem.badRequest(field, "unknown strategy" + Spelling.hint(name, choices));
    }
  }

  private static Object explained(SeerStatus status, String partition) {
    Explanation known = status.partitions().get(new PartitionId(partition));
    return known == null ? Map.of() : ExplanationAnswer.of(known, status.nowMillis());
  }

  private static JsonNode json(CompletableFuture<byte[]> answer, Duration deadline, String late) {
    return Json.read(ApiContext.await(answer, deadline, late), JsonNode.class);
  }

  @Route("PUT seer/strategy")
  @Description("Sets the strategy that places leaders")
  ChosenAnswer chooseStrategy(StrategySent body) {
    String name = body.strategy;
    requireStrategy(backend, "strategy", name);
    Receipt commit =
        backend.commit(new NetworkCommand.SetConfiguration(SeerSettings.STRATEGY_KEY, name));
    return new ChosenAnswer(Json.ReceiptAnswer.of(commit), name);
  }
}
