package io.vantage.apps.traffic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Predicts the rates of flows that share links. It assumes max-min fairness, which TCP comes close
 * to. Immutable.
 *
 * @param <L> identifies a link
 */
final class FairShares<L> {
  private final Map<L, Integer> numbers = new HashMap<>();
  private final double[] capacities;

  FairShares(Map<L, Double> capacities) {
    capacities.keySet().forEach(link -> numbers.put(link, numbers.size()));
    this.capacities = capacities.values().stream().mapToDouble(each -> each).toArray();
  }

  /** Returns links in the form that {@link #rates} needs. */
  int[] route(List<L> links) {
    return links.stream().mapToInt(numbers::get).toArray();
  }

  /**
   * Raises all rates together, and freezes each at its demand, or when one of its links is full.
   */
  double[] rates(int[][] routes, double[] demands) {
    double[] left = capacities.clone();
    int[] users = new int[left.length];
    for (int[] route : routes) {
      for (int link : route) {
        users[link]++;
      }
    }
    double[] rates = new double[routes.length];
    boolean[] isFrozen = new boolean[routes.length];
    for (int rising = routes.length; rising > 0; ) {
      double lowest = Double.POSITIVE_INFINITY;
      for (int flow = 0; flow < routes.length; flow++) {
        if (!isFrozen[flow]) {
          rates[flow] = demands[flow];
          for (int link : routes[flow]) {
            rates[flow] = Math.min(rates[flow], Math.max(0, left[link]) / users[link]);
          }
          lowest = Math.min(lowest, rates[flow]);
        }
      }
      for (int flow = 0; flow < routes.length; flow++) {
        if (!isFrozen[flow] && rates[flow] <= 1.000_001 * lowest) {
          isFrozen[flow] = true;
          rising--;
          for (int link : routes[flow]) {
            left[link] -= rates[flow];
            users[link]--;
          }
        }
      }
    }
    return rates;
  }
}
