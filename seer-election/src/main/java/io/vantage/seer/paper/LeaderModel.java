package io.vantage.seer.paper;

import io.vantage.seer.paper.Predictor.Sample;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The performance model of one replica as a leader (PPM; paper, section IV-B). It does not
 * extrapolate: features outside the range seen by the last fit are clamped to it. The paper leaves
 * this open. Without it, a round-trip time that only ever varied by its jitter while the replica
 * led would, once standardised, be hundreds of deviations away as soon as its path is disturbed.
 */
final class LeaderModel {
  /** Latest samples that are kept for the next fit, and as many old ones. */
  static final int MAX_SAMPLES = 125;

  private final Predictor predictor;
  private final Rehearsal rehearsal;
  private final Deque<Sample> newest = new ArrayDeque<>();
  private int fresh;

  /** What the last fit has seen of each feature. */
  private List<DoubleSummaryStatistics> seen = List.of();

  /**
   * @param rehearsal memory for samples that are no longer among the latest
   */
  LeaderModel(Predictor predictor, Rehearsal rehearsal) {
    this.predictor = predictor;
    this.rehearsal = rehearsal;
  }

  /** Begins a new term of the replica: samples of earlier ones are old. */
  void begin() {
    fit();
    rehearsal.remember(List.copyOf(newest));
    newest.clear();
  }

  void add(Sample sample) {
    newest.addLast(sample);
    fresh++;
    if (newest.size() > MAX_SAMPLES) {
      rehearsal.remember(List.of(newest.removeFirst()));
    }
  }

  /** Returns the number of samples since the last fit. */
  int fresh() {
    return fresh;
  }

  /**
   * Fits the model to the latest samples, mixed with as many old ones, unless there are no new
   * ones.
   */
  void fit() {
    if (fresh == 0) {
      return;
    }
    List<Sample> samples = rehearsal.mix(List.copyOf(newest));
    predictor.fit(samples);
    seen =
        IntStream.range(0, samples.get(0).x().length)
            .mapToObj(i -> samples.stream().mapToDouble(each -> each.x()[i]).summaryStatistics())
            .toList();
    fresh = 0;
  }

  /** Predicts the delay per source; empty before the first fit. */
  Optional<double[]> predict(double[] x) {
    if (!predictor.isFitted()) {
      return Optional.empty();
    }
    double[] within = new double[x.length];
    Arrays.setAll(
        within, i -> Math.max(seen.get(i).getMin(), Math.min(seen.get(i).getMax(), x[i])));
    return Optional.of(predictor.predict(within));
  }
}
