package io.vantage.server.cli.cluster;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Lists;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.CandidateResponse;
import io.vantage.server.api.cluster.SeerApi.DecisionResponse;
import io.vantage.server.api.cluster.SeerApi.ExplanationResponse;
import io.vantage.server.api.cluster.SeerApi.PastMove;
import io.vantage.server.api.cluster.SeerApi.PlacementSummary;
import io.vantage.server.api.cluster.SeerApi.ReplicaMeasurements;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.server.api.cluster.SeerApi.StrategyRequest;
import io.vantage.server.api.cluster.SeerApi.TrackRecordResponse;
import io.vantage.server.api.schema.Types;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import io.vantage.server.cli.strategy.SeerRunCommand;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for leader placement. */
@Command(
    name = "seer",
    description = {
      "Shows and controls where SEER places the leaders.",
      "Without COMMAND, it shows the decision for each partition."
    },
    footer = "  vantage seer --watch",
    subcommands = SeerRunCommand.class)
public final class SeerCommands implements Runnable {
  private static final String SCORE_LEGEND =
      """
        switches     path of packets from the switches
        sources      path of commands from other replicas
        majority     path to the follower that completes the majority
        load         wait for busy processors\
      """;

  @Mixin private ReadOptions api;

  @Override
  public void run() {
    explain(api, Optional.empty());
  }

  @Command(
      description = {
        "Explains why SEER has chosen the leader of a partition.",
        "Without PARTITION, it prints one line for each partition. SCORE is the"
            + " predicted commit delay if the candidate were the leader, so the lowest is"
            + " best. It is the sum of these parts:",
        SCORE_LEGEND
      },
      footer = "  vantage seer explain p1")
  static void explain(
      @Mixin ReadOptions api,
      @Parameters(
              arity = "0..1",
              paramLabel = "PARTITION",
              description = PartitionCommands.PARTITION)
          Optional<PartitionId> partition) {
    if (partition.isPresent()) {
      api.show(
          () -> api.of(SeerApi.class).explainPartition(partition.get()),
          explanation -> printExplanation(explanation, api.out()));
    } else {
      api.show(() -> api.of(SeerApi.class).getSeer(), status -> printDecisions(status, api.out()));
    }
  }

  @Command(
      description = {
        "Shows the measurements of each replica, and the latest decisions.",
        "RTT MS is the round-trip time to each other replica. MEASURED and PREDICTED are the mean commit delay"
            + " under the current leader. MEDIAN ERROR is how far predictions are usually off."
      },
      footer = "  vantage seer status")
  static void status(@Mixin ReadOptions api) {
    api.show(
        () -> api.of(SeerApi.class).getSeer(),
        status -> {
          printDecisions(status, api.out());
          api.out().println();
          measurementColumns().print(status.replicas(), api.out());
        });
  }

  @Command(
      description = {
        "Shows or sets the strategy that places leaders.",
        "Without NAME, it shows the active strategy and all available ones. A new strategy takes effect at once"
            + " in the whole cluster. 'off' stops all measurements and automatic leader transfers."
      },
      footer = "  vantage seer strategy rtt-only")
  static void strategy(
      @Mixin ApiOptions api,
      @Parameters(
              arity = "0..1",
              paramLabel = "NAME",
              description = "Name of the strategy, for example 'vantage'.")
          Optional<String> name) {
    SeerApi seer = api.of(SeerApi.class);
    if (name.isPresent()) {
      api.print(seer.chooseStrategy(new StrategyRequest(name.get())), "strategy " + name.get());
    } else {
      SeerResponse status = seer.getSeer();
      api.print(
          status,
          "strategy "
              + status.strategy()
              + " (available: "
              + Columns.text(status.strategies())
              + ")");
    }
  }

  private static void printExplanation(ExplanationResponse explanation, PrintWriter out) {
    PlacementSummary summary = explanation.summary();
    out.println(
        summary.id() + " is led by " + summary.leader().map(ReplicaId::name).orElse("no replica"));
    out.println("decision   " + decision(summary));
    out.printf(
        "commit     measured %s ms, predicted %s ms, median error %s %%%n%n",
        Columns.decimal(summary.measuredMs(), 2),
        Columns.decimal(summary.predictedMs(), 2),
        Columns.decimal(summary.medianErrorPercent(), 2));
    new Columns<CandidateResponse>()
        .add("CANDIDATE", CandidateResponse::replica)
        .add("SCORE MS", candidate -> Columns.decimal(candidate.scoreMs(), 2))
        .add("PARTS (MS)", candidate -> namedNumbers(candidate.partsMs(), " ", ", "))
        .add("NOTE", CandidateResponse::note)
        .print(explanation.candidates(), out);
    out.println();
    if (explanation.candidates().stream()
        .anyMatch(candidate -> candidate.partsMs().containsKey("majority"))) {
      out.println(SCORE_LEGEND + "\n"); // Other strategies name their parts after replicas.
    }
    new Columns<PastMove>()
        .add("SECONDS AGO", move -> Columns.decimal(move.msAgo().map(millis -> millis / 1e3), 1))
        .add(
            "MOVE",
            move ->
                Columns.text(move.decision().from()) + " to " + Columns.text(move.decision().to()))
        .add("PAUSE MS", move -> Columns.decimal(move.pauseMs(), 2))
        .add("REASON", move -> move.decision().reason())
        .print(explanation.moves(), out);
  }

  static void printDecisions(SeerResponse status, PrintWriter out) {
    out.printf(
        "strategy %s, elector %s (term %d)%s%n",
        status.strategy(),
        status.elector().map(ReplicaId::name).orElse("none"),
        status.term(),
        status.trackRecord().map(SeerCommands::trackRecordText).orElse(""));
    if (!status.sites().isEmpty()) {
      out.println("seer.sites = " + status.sites().toString().replace(" ", ""));
    }
    status.p99BoundMs().ifPresent(bound -> out.println("seer.p99-bound = " + bound + "ms"));
    out.println();
    List<PlacementSummary> partitions =
        Lists.transform(status.partitions(), ExplanationResponse::summary);
    new Columns<PlacementSummary>()
        .add("PARTITION", PlacementSummary::id)
        .add("LEADER", PlacementSummary::leader)
        .add("MEASURED MS", partition -> Columns.decimal(partition.measuredMs(), 2))
        .add("PREDICTED MS", partition -> Columns.decimal(partition.predictedMs(), 2))
        .add("MEDIAN ERROR %", partition -> Columns.decimal(partition.medianErrorPercent(), 2))
        .add("DECISION", SeerCommands::decision)
        .print(partitions, out);
    if (partitions.stream().anyMatch(SeerCommands::isFarSlowerThanPredicted)) {
      out.println(
          "Some commits take far longer than predicted, as on a busy machine. If that slows all replicas alike, the"
              + " best leader is still the same.");
    }
  }

  private static String decision(PlacementSummary partition) {
    DecisionResponse decision = partition.decision();
    return Types.jsonName(decision.kind())
        + decision.to().map(to -> " to " + to).orElse("")
        + ": "
        + decision.reason();
  }

  private static boolean isFarSlowerThanPredicted(PlacementSummary partition) {
    return partition.medianErrorPercent().orElse(0.0) > 50
        && partition.measuredMs().orElse(0.0) > partition.predictedMs().orElse(0.0);
  }

  private static String trackRecordText(TrackRecordResponse record) {
    Duration age = Duration.ofMillis(record.sinceMsAgo());
    String period =
        age.toHours() >= 48
            ? age.toDays() + " days"
            : age.toMinutes() >= 120 ? age.toHours() + " h" : age.toMinutes() + " min";
    String moves =
        ", %d moves in %s, %d failed".formatted(record.moves(), period, record.failedMoves());
    if (record.moves() == 0) {
      return moves;
    } else if (record.savedPercent().isEmpty()) {
      return moves + ". What they save is not known yet";
    }
    return "%s. Predicted response time %s ± %s %% %s than without them"
        .formatted(
            moves,
            Columns.decimal(record.savedPercent().map(Math::abs), 1),
            Columns.decimal(record.savedPercentError(), 1),
            record.savedPercent().get() < 0 ? "higher" : "lower");
  }

  private static Columns<ReplicaMeasurements> measurementColumns() {
    return new Columns<ReplicaMeasurements>()
        .add(
            "REPLICA",
            replica ->
                replica.id() + (replica.silent() ? " (silent)" : replica.sick() ? " (sick)" : ""))
        .add(
            "CPU %",
            unlessSilent(replica -> Columns.decimal(replica.cpu().map(share -> 100 * share), 0)))
        .add(
            "MEMORY %",
            unlessSilent(replica -> Columns.decimal(replica.memory().map(share -> 100 * share), 0)))
        .add("DISK MS", unlessSilent(replica -> Columns.decimal(replica.flushMs(), 1)))
        .add("RTT MS", unlessSilent(replica -> namedNumbers(replica.replicaRttMs(), "=", " ")))
        .add("COMMANDS/S", unlessSilent(replica -> sum(replica.commandsPerSecond())))
        .add("COMMITS/S", unlessSilent(replica -> sum(replica.commitsPerSecond())))
        .add("PACKETS/S", unlessSilent(replica -> sum(replica.packetInsPerSecond())));
  }

  /** Hides the measurements of a silent replica, because they are outdated. */
  private static Function<ReplicaMeasurements, String> unlessSilent(
      Function<ReplicaMeasurements, String> cell) {
    return replica -> replica.silent() ? "-" : cell.apply(replica);
  }

  private static String namedNumbers(
      Map<String, Optional<Double>> numbers, String equals, String separator) {
    return numbers.entrySet().stream()
        .map(each -> each.getKey() + equals + Columns.decimal(each.getValue(), 2))
        .collect(joining(separator));
  }

  private static String sum(Map<String, Optional<Double>> rates) {
    return Columns.decimal(
        Optional.of(rates.values().stream().mapToDouble(rate -> rate.orElse(0.0)).sum()), 1);
  }
}
