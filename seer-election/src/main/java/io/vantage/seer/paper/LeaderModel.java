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
 * The performance model of one replica as a leader (PPM in the paper, section IV-B).
 *
 * <p>It does not extrapolate. Features are clamped to the range that the last fit has seen, which
 * the paper does not specify. Otherwise, a round-trip time that has only ever varied by its jitter
 * would be hundreds of standard deviations away as soon as its path is disturbed.
 */
final class LeaderModel {
  /**
   * The number of latest samples that are kept for the next fit. As many old ones are kept for
   * rehearsal.
   */
  static final int MAX_SAMPLES = 125;

  private final Predictor predictor;
  private final Rehearsal rehearsal;
  private final Deque<Sample> newest = new ArrayDeque<>();
  private int fresh;

  /** The range of each feature in the last fit. */
  private List<DoubleSummaryStatistics> seen = List.of();

  /**
   * Creates an unfitted model.
   *
   * @param rehearsal the memory for samples that are no longer among the latest
   */
  LeaderModel(Predictor predictor, Rehearsal rehearsal) {
    this.predictor = predictor;
    this.rehearsal = rehearsal;
  }

  /** Begins a new term of the replica. The samples of earlier terms now count as old. */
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

  /** Predicts the delay for each source, or returns empty before the first fit. */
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
