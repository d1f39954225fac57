package io.vantage.seer.paper;

/**
 * Minimises the Elastic Net objective of scikit-learn, {@code 1/(2n) |y - Xw|^2 + alpha r |w|_1 +
 * alpha (1 - r)/2 |w|^2}, by coordinate descent with covariance updates (Friedman, Hastie and
 * Tibshirani 2010).
 *
 * <p>It stops when no optimality condition is violated by more than a tolerance. The distance to
 * the minimum is then at most {@code tolerance sqrt(p) / (alpha (1 - r))}. A limit on the number of
 * sweeps bounds the time.
 */
final class LeastSquares {
  private static final int MAX_SWEEPS = 5000;

  private final double[] meanX;
  private final double[] meanY;
  private final double[][] gram;
  private final double[][] correlations;

  /**
   * Prepares a problem.
   *
   * @param x the regressors, with one row per sample
   * @param y the targets, with one row per sample
   * @param intercept whether to fit an intercept
   */
  LeastSquares(double[][] x, double[][] y, boolean intercept) {
    this.meanX = new double[x[0].length];
    this.meanY = new double[y[0].length];
    for (int row = 0; intercept && row < x.length; row++) {
      addScaled(meanX, 1.0 / x.length, x[row]);
      addScaled(meanY, 1.0 / x.length, y[row]);
    }
    this.gram = new double[meanX.length][meanX.length];
    this.correlations = new double[meanY.length][meanX.length];
    for (int row = 0; row < x.length; row++) {
      double[] centred = x[row].clone();
      addScaled(centred, -1, meanX);
      for (int i = 0; i < centred.length; i++) {
        addScaled(gram[i], centred[i] / x.length, centred);
      }
      for (int k = 0; k < meanY.length; k++) {
        addScaled(correlations[k], (y[row][k] - meanY[k]) / x.length, centred);
      }
    }
  }

  private static void addScaled(double[] sum, double factor, double[] source) {
    for (int j = 0; j < sum.length; j++) {
      sum[j] += factor * source[j];
    }
  }

  /**
   * Solves the problem for one target.
   *
   * @param w the initial coefficients, which are overwritten with the solution
   * @return the intercept
   */
  double solve(int target, double alpha, double l1Ratio, double tolerance, double[] w) {
    double l1 = alpha * l1Ratio;
    double l2 = alpha * (1 - l1Ratio);
    // The negative gradient of the squared error, which every step keeps up to date.
    double[] gradient = correlations[target].clone();
    for (int j = 0; j < w.length; j++) {
      addScaled(gradient, -w[j], gram[j]);
    }
    int sweeps = 0;
    do {
      for (int j = 0; j < w.length; j++) {
        double square = gram[j][j];
        double rho = gradient[j] + square * w[j];
        double size = Math.abs(rho) - l1;
        double updated = size <= 0 || square <= 0 ? 0 : Math.copySign(size, rho) / (square + l2);
        if (updated != w[j]) {
          addScaled(gradient, w[j] - updated, gram[j]);
          w[j] = updated;
        }
      }
    } while (violation(gradient, l1, l2, w) > tolerance && ++sweeps < MAX_SWEEPS);
    return meanY[target] - dot(w, meanX);
  }

  static double dot(double[] a, double[] b) {
    double sum = 0;
    for (int j = 0; j < a.length; j++) {
      sum += a[j] * b[j];
    }
    return sum;
  }

  /** Returns the largest distance between zero and the subgradient over all coordinates. */
  private double violation(double[] gradient, double l1, double l2, double[] w) {
    double largest = 0;
    for (int j = 0; j < w.length; j++) {
      double slope = gradient[j] - l2 * w[j];
      double violation =
          w[j] == 0 ? Math.abs(slope) - l1 : Math.abs(slope - Math.copySign(l1, w[j]));
      if (gram[j][j] > 0 && violation > largest) {
        largest = violation;
      }
    }
    return largest;
  }
}
