package io.vantage.apps.traffic;

import io.vantage.model.Link;
import io.vantage.path.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Searches for the placement with the highest total throughput, by simulated annealing (Hedera,
 * section 4.4). A move or a longer path must pay for itself, so flows stay unless there is a clear
 * gain.
 */
final class Annealing implements FlowPlacement {
  // These are shares of the rate that a flow would have alone.
  private static final double COST_OF_MOVE = 0.1;
  private static final double COST_OF_LINK = 0.02;
  private static final double FIRST_TEMPERATURE = 0.2;
  private static final double LAST_TEMPERATURE = 0.01;

  private static final int STEPS_PER_FLOW = 400;

  /** Each step looks at all flows. This limit keeps a search within about 100 ms. */
  private static final int MAX_STEPS_TIMES_FLOWS = 100_000;

  /** A path for one flow. */
  private record Choice(Path path, int[] route, double cost) {}

  @Override
  public List<Path> place(List<Demand> flows, Map<Link, Double> capacities) {
    FairShares<Link> shares = new FairShares<>(capacities);
    double[] demands = flows.stream().mapToDouble(Demand::kbps).toArray();
    List<List<Choice>> choices =
        IntStream.range(0, flows.size())
            .mapToObj(i -> choices(flows.get(i), demands[i], shares))
            .toList();
    List<Path> first = greedy(flows, demands, capacities);
    Choice[] state = new Choice[flows.size()];
    Arrays.setAll(state, i -> choices.get(i).get(flows.get(i).paths().indexOf(first.get(i))));

    Random random = new Random(1);
    Choice[] best = state.clone();
    double score = score(state, demands, shares);
    double bestScore = score;
    int steps =
        Math.min(STEPS_PER_FLOW * state.length, MAX_STEPS_TIMES_FLOWS / Math.max(1, state.length));
    for (int step = 0; step < steps; step++) {
      int flow = random.nextInt(state.length);
      Choice before = state[flow];
      // Squaring prefers the shorter paths, which are more often the good ones.
      state[flow] =
          choices
              .get(flow)
              .get((int) (choices.get(flow).size() * Math.pow(random.nextDouble(), 2)));
      double temperature =
          demands[flow]
              * FIRST_TEMPERATURE
              * Math.pow(LAST_TEMPERATURE / FIRST_TEMPERATURE, (double) step / steps);
      double next = score(state, demands, shares);
      if (random.nextDouble() < Math.exp((next - score) / temperature)) {
        score = next;
      } else {
        state[flow] = before;
      }
      if (score > bestScore) {
        best = state.clone();
        bestScore = score;
      }
    }
    return Stream.of(best).map(Choice::path).toList();
  }

  private static List<Choice> choices(Demand flow, double kbps, FairShares<Link> shares) {
    List<Choice> choices = new ArrayList<>();
    for (Path path : flow.paths()) {
      double move = flow.current().orElse(path).equals(path) ? 0 : COST_OF_MOVE;
      choices.add(
          new Choice(
              path,
              shares.route(path.links()),
              kbps * (move + COST_OF_LINK * path.links().size())));
    }
    return choices;
  }

  /**
   * Gives each new flow the path whose length times its overload is smallest. The search starts
   * from there, because with a hundred flows it has too few steps to find a good placement alone.
   */
  private static List<Path> greedy(
      List<Demand> flows, double[] demands, Map<Link, Double> capacities) {
    Map<Link, Double> loads = new HashMap<>();
    Path[] paths = new Path[flows.size()];
    List<Integer> placedFirst =
        IntStream.range(0, paths.length)
            .boxed()
            .sorted(Comparator.comparing(i -> flows.get(i).current().isEmpty()))
            .toList();
    for (int i : placedFirst) {
      ToDoubleFunction<Path> overload =
          path ->
              path.links().size()
                  * path.links().stream()
                      .map(link ->
                          (loads.getOrDefault(link, 0.0) + demands[i]) / capacities.get(link))
                      .reduce(1.0, Math::max);
      paths[i] =
          flows
              .get(i)
              .current()
              .orElseGet(() ->
                  Collections.min(flows.get(i).paths(), Comparator.comparingDouble(overload)));
      paths[i].links().forEach(link -> loads.merge(link, demands[i], Double::sum));
    }
    return List.of(paths);
  }

  private static double score(Choice[] state, double[] demands, FairShares<Link> shares) {
    int[][] routes = new int[state.length][];
    Arrays.setAll(routes, i -> state[i].route);
    double[] rates = shares.rates(routes, demands);
    double score = 0;
    for (int i = 0; i < state.length; i++) {
      score += rates[i] - state[i].cost;
    }
    return score;
  }
}
