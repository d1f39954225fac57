package io.vantage.seer.paper;

import com.google.common.collect.Comparators;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes the Local Outlier Factor (Breunig et al. 2000, and section III-D of the paper). The
 * factor says how much sparser a point's surroundings are than those of its neighbours. It is near
 * 1 inside a cluster, and larger outside. Immutable.
 *
 * <p>It uses exact Euclidean distances, so scale the points first. The results match scikit-learn's
 * LocalOutlierFactor, with the opposite sign. With {@code n} points of {@code d} values,
 * construction takes {@code n^2 d} steps, and scoring a new point takes {@code n d}.
 */
final class LocalOutlierFactor {
  /** Keeps the density of many equal points finite, as in scikit-learn. */
  private static final double MIN_REACH = 1e-10;

  private final double[][] points;
  private final int neighbours;
  private final List<List<Neighbour>> neighboursByPoint;
  private final double[] density;

  /**
   * Builds the model.
   *
   * @param points at least 2 points of equal length, which are not copied
   * @param neighbours the number k of neighbours. It is reduced if there are too few points.
   */
  LocalOutlierFactor(double[][] points, int neighbours) {
    this.points = points;
    this.neighbours = Math.min(neighbours, points.length - 1);
    this.neighboursByPoint =
        IntStream.range(0, points.length).mapToObj(i -> nearestNeighbours(points[i], i)).toList();
    this.density = neighboursByPoint.stream().mapToDouble(this::densityIn).toArray();
  }

  /** A point of the set, seen from another point. */
  private record Neighbour(int index, double distance) {
    /** Of equally near points, the first one wins. */
    static final Comparator<Neighbour> NEAREST_FIRST =
        Comparator.comparingDouble(Neighbour::distance).thenComparingInt(Neighbour::index);
  }

  /** Scores a point of the set among the others, which reveals the outliers of the set itself. */
  Score score(int point) {
    return score(neighboursByPoint.get(point), density[point]);
  }

  /** Scores a new point without adding it to the set. */
  Score score(double[] point) {
    List<Neighbour> around = nearestNeighbours(point, -1);
    return score(around, densityIn(around));
  }

  /**
   * The score of a point.
   *
   * @param factor near 1 inside a cluster, larger outside
   * @param reach distance to the furthest of its neighbours
   */
  record Score(double factor, double reach) {}

  private Score score(List<Neighbour> around, double ownDensity) {
    double mean = around.stream().mapToDouble(each -> density[each.index]).average().orElseThrow();
    return new Score(mean / ownDensity, reach(around));
  }

  /** Returns the distance to the furthest neighbour. */
  private static double reach(List<Neighbour> around) {
    return around.getLast().distance;
  }

  private double densityIn(List<Neighbour> around) {
    double mean =
        around.stream()
            .mapToDouble(each -> Math.max(each.distance, reach(neighboursByPoint.get(each.index))))
            .average()
            .orElseThrow();
    return 1 / (mean + MIN_REACH);
  }

  /** Returns the neighbours of a point, nearest first. */
  private List<Neighbour> nearestNeighbours(double[] point, int except) {
    return IntStream.range(0, points.length)
        .filter(i -> i != except)
        .mapToObj(i -> new Neighbour(i, distance(point, points[i])))
        .collect(Comparators.least(neighbours, Neighbour.NEAREST_FIRST));
  }

  private static double distance(double[] a, double[] b) {
    double sum = 0;
    for (int j = 0; j < a.length; j++) {
      double difference = a[j] - b[j];
      sum += difference * difference;
    }
    return Math.sqrt(sum);
  }
}
