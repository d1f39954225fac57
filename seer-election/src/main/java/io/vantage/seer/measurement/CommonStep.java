package io.vantage.seer.measurement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Detects a sudden change (a step) in the round-trip times from this replica to most other
 * replicas. Such a step means that this replica's own network connection has changed, so it is
 * accepted after one sample instead of several.
 *
 * <p>A stall of this machine also delays the responses on all paths. But after a stall the
 * responses arrive together, so the round-trip times are similar on all paths. After a real step,
 * the increases are similar instead. In a data centre, where all paths are equally short, the two
 * cases look the same, so an increase needs its usual samples.
 */
final class CommonStep {
  /** Samples at most this far apart may show the same step. */
  private static final double WINDOW_MILLIS = 300;

  /**
   * Two changes are similar if they differ by at most this, or by {@link #SIMILAR_SHARE} of the
   * mean change.
   */
  private static final double SIMILAR_MILLIS = 1;

  private static final double SIMILAR_SHARE = 0.1;

  /** The spread of the samples must exceed the spread of their deviations by this factor. */
  private static final double MIN_SPREAD_FACTOR = 3;

  private CommonStep() {}

  /**
   * Applies a common step, if there is one, to the paths that show it and to those not sampled
   * since.
   */
  static void apply(Collection<PathRtt> paths, double nowMillis) {
    int required = Math.max(2, (paths.size() + 1) / 2);
    if (paths.size() < required) {
      return;
    }
    List<PathRtt> deviating = new ArrayList<>();
    double sum = 0;
    for (PathRtt path : paths) {
      if (path.shift() != 0 && path.sampledAt() >= nowMillis - WINDOW_MILLIS) {
        deviating.add(path);
        sum += path.shift();
      }
    }
    double mean = sum / deviating.size();
    double limit = Math.max(SIMILAR_MILLIS, SIMILAR_SHARE * Math.abs(mean));
    deviating.removeIf(path -> Math.abs(path.shift() - mean) > limit);
    if (deviating.size() >= required
        && (mean < 0 || differsFromStall(deviating))
        && !isContradicted(paths, deviating)) {
      double first = deviating.stream().mapToDouble(PathRtt::sampledAt).min().orElseThrow();
      deviating.forEach(PathRtt::step);
      paths.stream()
          .filter(path -> path.sampledAt() < first)
          .forEach(path -> path.assumeShift(mean));
    }
  }

  /** Returns whether some path shows no step, although it was probed as recently as the others. */
  private static boolean isContradicted(Collection<PathRtt> paths, List<PathRtt> deviating) {
    double first =
        deviating.stream().mapToDouble(CommonStep::probedAt).min().orElse(Double.POSITIVE_INFINITY);
    return paths.stream().anyMatch(path -> path.shift() == 0 && probedAt(path) >= first - 1);
  }

  private static double probedAt(PathRtt path) {
    return path.sampledAt() - path.newestSample();
  }

  private static boolean differsFromStall(List<PathRtt> paths) {
    double[] shifts = paths.stream().mapToDouble(PathRtt::shift).sorted().toArray();
    double[] samples = paths.stream().mapToDouble(PathRtt::newestSample).sorted().toArray();
    int last = shifts.length - 1;
    return samples[last] - samples[0]
        > Math.max(SIMILAR_MILLIS, MIN_SPREAD_FACTOR * (shifts[last] - shifts[0]));
  }
}
