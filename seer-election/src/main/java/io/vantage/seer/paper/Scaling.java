package io.vantage.seer.paper;

import java.util.Arrays;

/**
 * Scales columns to mean 0 and (population) standard deviation 1. A constant column always becomes
 * 0, so that a model ignores a feature that never varied during training. Values further than
 * {@value #MAX_DEVIATIONS} deviations from the mean are clamped, which keeps all later sums finite.
 */
final class Scaling {
  private static final double MAX_DEVIATIONS = 1e6;

  /** A deviation below this share of the mean is a rounding error. */
  private static final double ROUNDING_ERROR_SHARE = 1e-10;

  private final double[] mean;
  private final double[] deviation;
  private final double[] inverse;

  private Scaling(double[] mean, double[] deviation) {
    this.mean = mean;
    this.deviation = deviation;
    this.inverse = new double[mean.length];
    for (int j = 0; j < mean.length; j++) {
      inverse[j] = deviation[j] == 0 ? 0 : 1 / deviation[j];
    }
  }

  /**
   * Computes the scaling of some rows.
   *
   * @param minShare the minimum of each deviation, as a share of the column's mean
   */
  static Scaling of(double[][] rows, double minShare) {
    int columns = rows[0].length;
    double[] mean = new double[columns];
    double[] deviation = new double[columns];
    for (double[] row : rows) {
      for (int j = 0; j < columns; j++) {
        mean[j] += row[j] / rows.length;
      }
    }
    for (double[] row : rows) {
      for (int j = 0; j < columns; j++) {
        double centred = row[j] - mean[j];
        deviation[j] += centred * centred / rows.length;
      }
    }
    for (int j = 0; j < columns; j++) {
      double found = Math.max(Math.sqrt(deviation[j]), minShare * Math.abs(mean[j]));
      deviation[j] =
          found <= ROUNDING_ERROR_SHARE * Math.abs(mean[j]) || found < 1e-100 ? 0 : found;
    }
    return new Scaling(mean, deviation);
  }

  double[] apply(double[] row) {
    double[] scaled = new double[mean.length];
    for (int j = 0; j < scaled.length; j++) {
      double z = (row[j] - mean[j]) * inverse[j];
      scaled[j] = Math.max(-MAX_DEVIATIONS, Math.min(MAX_DEVIATIONS, z));
    }
    return scaled;
  }

  double[][] apply(double[][] rows) {
    return Arrays.stream(rows).map(this::apply).toArray(double[][]::new);
  }

  /** Inverts {@link #apply(double[])}, without its clamping. */
  double[] restore(double[] scaled) {
    double[] row = new double[mean.length];
    for (int j = 0; j < row.length; j++) {
      row[j] = mean[j] + scaled[j] * deviation[j];
    }
    return row;
  }
}
