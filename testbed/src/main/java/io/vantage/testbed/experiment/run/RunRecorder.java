package io.vantage.testbed.experiment.run;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.cluster.SeerApi.ExplanationResponse;
import io.vantage.server.api.cluster.SeerApi.PastMove;
import io.vantage.server.api.cluster.SeerApi.ReplicaMeasurements;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.testbed.experiment.run.Run.LeaderPeriod;
import io.vantage.testbed.topology.Sites;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Turns samples of SEER's status into the rows of the {@link DataTable}s. Times count from the end
 * of the warm-up. Thread-safe.
 */
final class RunRecorder {
  /** A new leader is seen within this time after the decision that has caused it. */
  private static final double MAX_TRANSFER_SECONDS = 3;

  private final Map<String, String> switchNames = new HashMap<>();
  private final StringBuilder measurements = new StringBuilder();
  private final StringBuilder predictions = new StringBuilder();
  private final ListMultimap<Double, String> moves =
      MultimapBuilder.treeKeys().arrayListValues().build();
  private final Map<Long, Integer> assignments = new HashMap<>();

  /** The decisions by their partition and new leader, and then by time. */
  private final Map<List<String>, NavigableMap<Double, PastMove>> decisions = new HashMap<>();

  RunRecorder(Sites sites) {
    sites
        .topology()
        .switches()
        .forEach(
            node -> switchNames.put(new DatapathId(node.datapathId()).toString(), node.name()));
  }

  synchronized void status(double seconds, SeerResponse status) {
    status.replicas().stream()
        .filter(each -> !each.silent())
        .forEach(each -> measured(seconds, each));
    for (ExplanationResponse each : status.partitions()) {
      PartitionId partition = each.summary().id();
      each.candidates()
          .forEach(candidate ->
              predictions.append(
                  DataTable.row(
                      seconds,
                      partition,
                      candidate.replica(),
                      each.summary().leader().equals(Optional.of(candidate.replica())),
                      candidate.scoreMs())));
      each.moves()
          .forEach(move ->
              decisionsFor(partition.name(), move.decision().to().orElseThrow().name())
                  .put(seconds - move.msAgo().orElseThrow() / 1e3, move));
    }
  }

  private NavigableMap<Double, PastMove> decisionsFor(String partition, String leader) {
    return decisions.computeIfAbsent(List.of(partition, leader), key -> new TreeMap<>());
  }

  private void measured(double seconds, ReplicaMeasurements replica) {
    ImmutableMap.of(
            "cpu",
            Map.of("", replica.cpu()),
            "own_cpu",
            Map.of("", replica.ownCpu()),
            "cores",
            Map.of("", replica.cores()),
            "replica_rtt_ms",
            replica.replicaRttMs(),
            "switch_rtt_ms",
            replica.switchRttMs(),
            "packet_ins_per_s",
            replica.packetInsPerSecond(),
            "commands_per_s",
            replica.commandsPerSecond(),
            "commits_per_s",
            replica.commitsPerSecond())
        .forEach((metric, values) ->
            values.forEach((target, value) ->
                measurements.append(
                    DataTable.row(
                        seconds,
                        replica.id(),
                        metric,
                        switchNames.getOrDefault(target, target),
                        value))));
  }

  /** Records the switches whose partition has changed since the last call. */
  synchronized void assignments(double seconds, Map<Long, Integer> current) {
    current.forEach((dpid, partition) -> {
      Integer before = assignments.put(dpid, partition);
      if (before != null && !before.equals(partition)) {
        moves.put(
            seconds,
            DataTable.row(
                seconds,
                "switch",
                switchNames.get(new DatapathId(dpid).toString()),
                "p" + (before + 1),
                "p" + (partition + 1),
                "",
                ""));
      }
    });
  }

  /** Adds the changes of leaders, and returns all rows. Call it once, at the end. */
  synchronized Map<DataTable, String> finish(List<LeaderPeriod> leaderPeriods) {
    Map<String, String> leaders = new HashMap<>();
    for (LeaderPeriod period : leaderPeriods) {
      String partition = "p" + (period.partition() + 1);
      String leader = "r" + (period.replica() + 1);
      String before = leaders.put(partition, leader);
      if (before != null) {
        // Later electors report the same move, but only the one that made it knows its pause.
        Optional<PastMove> cause =
            decisionsFor(partition, leader)
                .subMap(period.seconds() - MAX_TRANSFER_SECONDS, false, period.seconds(), true)
                .descendingMap()
                .values()
                .stream()
                .max(Comparator.comparing(move -> move.pauseMs().isPresent()));
        moves.put(
            period.seconds(),
            DataTable.row(
                period.seconds(),
                "leader",
                partition,
                before,
                leader,
                cause.flatMap(PastMove::pauseMs),
                cause.map(move -> move.decision().reason())));
      }
    }
    return Map.of(
        DataTable.MEASUREMENTS,
        measurements.toString(),
        DataTable.PREDICTIONS,
        predictions.toString(),
        DataTable.MOVES,
        String.join("", moves.values()));
  }
}
