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
 * Predicts the commit delays that one replica would give as a leader. The SEER paper calls this
 * performance model PPM (section III-B).
 *
 * <p>It does not extrapolate. Features are clamped to the range that the last fit has seen, which
 * the paper does not specify. Otherwise, a change of the delay on a steady path would put its
 * round-trip time hundreds of standard deviations away from the training samples, and the
 * prediction would be meaningless.
 */
final class LeaderModel {
  /**
   * The number of latest samples that are kept for the next fit. The same number of older samples
   * is kept in the {@link Rehearsal} memory.
   */
  static final int MAX_SAMPLES = 125;

  private final Predictor predictor;
  private final Rehearsal rehearsal;
  private final Deque<Sample> newest = new ArrayDeque<>();
  private int samplesSinceFit;

  /** The range of each feature in the last fit. */
  private List<DoubleSummaryStatistics> featureRanges = List.of();

  /**
   * Creates an unfitted model.
   *
   * @param rehearsal the memory for samples that are no longer among the latest
   */
  LeaderModel(Predictor predictor, Rehearsal rehearsal) {
    this.predictor = predictor;
    this.rehearsal = rehearsal;
  }

  /**
   * Must be called when the replica becomes the leader. The samples from its earlier times as
   * leader now count as old.
   */
  void onBecameLeader() {
    fit();
    rehearsal.remember(List.copyOf(newest));
    newest.clear();
  }

  void add(Sample sample) {
    newest.addLast(sample);
    samplesSinceFit++;
    if (newest.size() > MAX_SAMPLES) {
      rehearsal.remember(List.of(newest.removeFirst()));
    }
  }

  /** Returns the number of samples since the last fit. */
  int samplesSinceFit() {
    return samplesSinceFit;
  }

  /**
   * Fits the model to the latest samples, mixed with the same number of old samples. Does nothing
   * if no sample was added since the last fit.
   */
  void fit() {
    if (samplesSinceFit == 0) {
      return;
    }
    List<Sample> samples = rehearsal.mix(List.copyOf(newest));
    predictor.fit(samples);
    featureRanges =
        IntStream.range(0, samples.get(0).x().length)
            .mapToObj(i -> samples.stream().mapToDouble(each -> each.x()[i]).summaryStatistics())
            .toList();
    samplesSinceFit = 0;
  }

  /** Predicts the delay for requests from each replica, or returns empty before the first fit. */
  Optional<double[]> predict(double[] x) {
    if (!predictor.isFitted()) {
      return Optional.empty();
    }
    double[] clamped = new double[x.length];
    Arrays.setAll(
        clamped,
        i ->
            Math.max(featureRanges.get(i).getMin(), Math.min(featureRanges.get(i).getMax(), x[i])));
    return Optional.of(predictor.predict(clamped));
  }
}
