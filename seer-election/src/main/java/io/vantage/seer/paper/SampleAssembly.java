package io.vantage.seer.paper;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.paper.Predictor.Sample;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Observation;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds training samples from commit reports (paper, section III-C). A source is a replica at
 * which requests enter the cluster. A sample holds the mean commit delay of each source, and is
 * complete as soon as every source has reported. If a source has been silent for a while, the mean
 * of the other sources is used in its place.
 */
final class SampleAssembly {
  private static final double SILENT_MILLIS = 5_000;

  private final List<ReplicaId> replicas;
  private final Map<ReplicaId, Double> lastReportMillis = new HashMap<>();
  private final Map<ReplicaId, DoubleSummaryStatistics> delays = new HashMap<>();
  private Optional<ReplicaId> leader = Optional.empty();
  private List<ReplicaId> awaited;
  private double beganAt = Double.NaN;

  SampleAssembly(List<ReplicaId> replicas) {
    this.replicas = replicas;
    this.awaited = replicas;
  }

  /**
   * Waits only for the reports of these sources from now on, because the others have no clients.
   */
  void await(List<ReplicaId> sources) {
    awaited = sources;
  }

  /** Adds a report. Returns a sample for the report's leader if the report completes one. */
  Optional<Sample> add(ReplicaId source, CommitReport report, double[] leaderFeatures) {
    if (!replicas.contains(source)) {
      return Optional.empty();
    }
    if (!leader.equals(Optional.of(report.leader()))) {
      leader = Optional.of(report.leader());
      delays.clear();
    }
    if (Double.isNaN(beganAt)) {
      beganAt = report.atMillis();
    }
    lastReportMillis.put(source, report.atMillis());
    delays
        .computeIfAbsent(source, id -> new DoubleSummaryStatistics())
        .accept(report.delayMillis());
    for (ReplicaId each : awaited) {
      if (!delays.containsKey(each)
          && report.atMillis() - lastReportMillis.getOrDefault(each, beganAt) < SILENT_MILLIS) {
        return Optional.empty();
      }
    }
    Sample sample = new Sample(leaderFeatures, means());
    delays.clear();
    return Optional.of(sample);
  }

  private double[] means() {
    DoubleSummaryStatistics all = new DoubleSummaryStatistics();
    delays.values().forEach(each -> all.accept(each.getAverage()));
    return replicas.stream()
        .mapToDouble(source -> delays.getOrDefault(source, all).getAverage())
        .toArray();
  }

  /**
   * Returns the CPU load, the memory load and the round-trip time to every replica, or empty until
   * all are measured.
   */
  static Optional<double[]> features(List<ReplicaId> replicas, Observation leader) {
    double[] x = new double[replicas.size() + 2];
    x[0] = leader.load().cpu();
    x[1] = leader.load().memory();
    for (int i = 0; i < replicas.size(); i++) {
      ReplicaId source = replicas.get(i);
      x[i + 2] =
          source.equals(leader.replica())
              ? 0
              : leader.replicaRtts().getOrDefault(source, Double.NaN);
    }
    return Optional.of(x).filter(all -> Arrays.stream(all).noneMatch(Double::isNaN));
  }
}
