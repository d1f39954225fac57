package io.vantage.seer.paper;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Detects whether a replica is in a state that its performance model has not seen (called SSD in
 * the SEER paper, section III-D). It drops the outliers from a new window of observation vectors,
 * and compares the rest with the state model (SSM), which is an earlier window. The state is novel
 * if more than 98.5 % of the rest deviate from the model.
 *
 * <p>A sample deviates if its {@link LocalOutlierFactor} exceeds 1.5, and fewer than k samples are
 * within half a unit of it. The second condition is not in the paper. It ignores the jitter of
 * nearly constant features, which the factor alone would count. A unit is one standard deviation,
 * as {@link Scaling} computes it. The window's own scaling is used to drop outliers, and the
 * model's scaling is used for the comparison.
 *
 * <p>Long windows are reduced to evenly spaced samples, which limits memory and time. Not
 * thread-safe.
 */
public final class NoveltyDetector {
  /** A window with fewer samples is not examined. */
  private static final int MIN_SAMPLES = 5;

  /** The number k of neighbours for the Local Outlier Factor. */
  private static final int NEIGHBOURS = 20;

  private static final double NOVEL_SHARE = 0.985;

  /** Local Outlier Factor above which a sample deviates, as in scikit-learn. */
  private static final double MAX_FACTOR = 1.5;

  /** Smallest distance to the k-th neighbour, in units, of a deviating sample. */
  private static final double MIN_REACH = 0.5;

  /**
   * A feature's unit is at least this share of its mean, so that its mere jitter does not count.
   */
  private static final double MIN_UNIT = 0.1;

  private static final int MAX_SAMPLES = 400;

  private Scaling scale;

  /** The state model (SSM), or null before the first window. */
  private LocalOutlierFactor model;

  /**
   * Examines a window, and makes it the new model if its state is novel. The first window with
   * enough samples is always novel. A window with fewer than five samples is ignored.
   *
   * @param window finite observation vectors of equal length
   * @return whether the state is novel
   */
  public boolean examine(List<double[]> window) {
    if (window.size() < MIN_SAMPLES) {
      return false;
    }
    double[][] inliers = withoutOutliers(subsample(window));
    long deviating =
        Arrays.stream(inliers)
            .filter(sample -> model == null || deviates(model.score(scale.apply(sample))))
            .count();
    boolean novel = (double) deviating / inliers.length > NOVEL_SHARE;
    if (novel) {
      scale = Scaling.of(inliers, MIN_UNIT);
      model = new LocalOutlierFactor(scale.apply(inliers), NEIGHBOURS);
    }
    return novel;
  }

  private static double[][] subsample(List<double[]> window) {
    int count = Math.min(window.size(), MAX_SAMPLES);
    return IntStream.range(0, count)
        .mapToObj(i -> window.get((int) ((long) i * window.size() / count)))
        .toArray(double[][]::new);
  }

  private static double[][] withoutOutliers(double[][] samples) {
    LocalOutlierFactor own =
        new LocalOutlierFactor(Scaling.of(samples, MIN_UNIT).apply(samples), NEIGHBOURS);
    return IntStream.range(0, samples.length)
        .filter(i -> !deviates(own.score(i)))
        .mapToObj(i -> samples[i])
        .toArray(double[][]::new);
  }

  private static boolean deviates(LocalOutlierFactor.Score score) {
    return score.factor() > MAX_FACTOR && score.reach() >= MIN_REACH;
  }
}
