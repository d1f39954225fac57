package io.vantage.seer.paper;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Linear regression on all terms of degree 1 and 2 with the Elastic Net penalty (paper, section
 * III-C). Features and outputs are standardised, terms are formed from the standardised features,
 * and each output is fitted separately with the objective of scikit-learn's ElasticNet.
 *
 * <p>All outputs share the same strength, L1 ratio and use of an intercept, selected by
 * cross-validation over a {@link Grid}. As the selection barely changes from fit to fit, it is
 * repeated only every n-th fit. The problem is convex, so starting from the last coefficients saves
 * time without changing the result. Not thread-safe.
 */
public final class ElasticNet extends Predictor {
  /** The tolerance for the final coefficients. Outputs have a standard deviation of 1. */
  private static final double TOLERANCE = 1e-7;

  /** The tolerance during cross-validation, which only needs to rank the points of the grid. */
  private static final double RANKING_TOLERANCE = 1e-3;

  private final Grid grid;
  private int fitsUntilChoice;
  Choice choice;
  double[][] coefficients = {};
  private double[] intercepts;

  /**
   * The hyperparameters that cross-validation chooses from.
   *
   * @param alphas the strengths of the penalty, for outputs with a standard deviation of 1. They
   *     must be above 0. The strongest comes first, because each solution is a good starting point
   *     for the next.
   * @param l1Ratios the shares of the L1 penalty, above 0 and up to 1
   * @param intercepts whether to fit an intercept
   * @param folds the number of contiguous blocks of samples that are held out in turn, at least 2
   * @param choiceEvery the number of fits from one selection to the next
   */
  public record Grid(
      List<Double> alphas,
      List<Double> l1Ratios,
      List<Boolean> intercepts,
      int folds,
      int choiceEvery) {
    /**
     * Returns a grid with the paper's L1 ratios and intercepts. The paper does not give the
     * strengths, so ours span two orders of magnitude.
     */
    public static Grid paper() {
      return new Grid(
          List.of(0.3, 0.1, 0.03, 0.01, 0.003),
          List.of(0.1, 0.5, 0.9),
          List.of(true, false),
          3,
          20);
    }

    /**
     * Returns a point in the middle of the grid, for when there are too few samples to choose one.
     */
    private Choice middle() {
      return new Choice(
          alphas.get(alphas.size() / 2), l1Ratios.get(l1Ratios.size() / 2), intercepts.get(0));
    }
  }

  /** A point of the grid. */
  public record Choice(double alpha, double l1Ratio, boolean intercept) {}

  public ElasticNet() {
    this(Grid.paper());
  }

  public ElasticNet(Grid grid) {
    this.grid = grid;
  }

  @Override
  void learn(double[][] x, double[][] y) {
    double[][] terms = Arrays.stream(x).map(ElasticNet::terms).toArray(double[][]::new);
    if (terms.length < 2 * grid.folds()) {
      choice = grid.middle();
    } else if (fitsUntilChoice > 0) {
      fitsUntilChoice--;
    } else {
      choice = choose(terms, y);
      fitsUntilChoice = grid.choiceEvery() - 1;
    }
    int outputCount = y[0].length;
    if (coefficients.length != outputCount || coefficients[0].length != terms[0].length) {
      coefficients = new double[outputCount][terms[0].length];
    }
    LeastSquares problem = new LeastSquares(terms, y, choice.intercept());
    intercepts = new double[outputCount];
    for (int k = 0; k < outputCount; k++) {
      intercepts[k] =
          problem.solve(k, choice.alpha(), choice.l1Ratio(), TOLERANCE, coefficients[k]);
    }
  }

  /**
   * Returns all terms of degree 1 and 2 without the constant, in the order of scikit-learn's
   * PolynomialFeatures: the features, then the products {@code x_i x_j} for {@code i <= j}.
   */
  private static double[] terms(double[] x) {
    double[] terms = Arrays.copyOf(x, x.length + x.length * (x.length + 1) / 2);
    int next = x.length;
    for (int i = 0; i < x.length; i++) {
      for (int j = i; j < x.length; j++) {
        terms[next++] = x[i] * x[j];
      }
    }
    return terms;
  }

  /**
   * Returns the point of the grid with the smallest mean squared error over all targets and
   * contiguous held-out folds, like scikit-learn's KFold without shuffling. In a tie, the first
   * wins.
   */
  private Choice choose(double[][] terms, double[][] targets) {
    Map<Choice, Double> errors = new LinkedHashMap<>();
    int from = 0;
    for (int fold = 0; fold < grid.folds(); fold++) {
      int to = from + (terms.length + grid.folds() - 1 - fold) / grid.folds();
      double[][] heldOut = Arrays.copyOfRange(terms, from, to);
      double[][] expected = Arrays.copyOfRange(targets, from, to);
      for (boolean intercept : grid.intercepts()) {
        LeastSquares training =
            new LeastSquares(without(terms, from, to), without(targets, from, to), intercept);
        for (double l1Ratio : grid.l1Ratios()) {
          for (int k = 0; k < targets[0].length; k++) {
            double[] w = new double[terms[0].length];
            for (double alpha : grid.alphas()) {
              double constant = training.solve(k, alpha, l1Ratio, RANKING_TOLERANCE, w);
              double sum = 0;
              for (int row = 0; row < heldOut.length; row++) {
                sum += Math.pow(LeastSquares.dot(w, heldOut[row]) + constant - expected[row][k], 2);
              }
              errors.merge(
                  new Choice(alpha, l1Ratio, intercept), sum / heldOut.length, Double::sum);
            }
          }
        }
      }
      from = to;
    }
    return Collections.min(errors.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  private static double[][] without(double[][] rows, int from, int to) {
    return Stream.concat(Arrays.stream(rows, 0, from), Arrays.stream(rows, to, rows.length))
        .toArray(double[][]::new);
  }

  @Override
  double[] evaluate(double[] x) {
    double[] terms = terms(x);
    double[] y = intercepts.clone();
    for (int k = 0; k < y.length; k++) {
      y[k] += LeastSquares.dot(coefficients[k], terms);
    }
    return y;
  }
}
