package io.vantage.seer.elector;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.paper.ElasticNet;
import io.vantage.seer.paper.NeuralNetwork;
import io.vantage.seer.paper.OrdinaryLeastSquares;
import io.vantage.seer.paper.SeerStrategy;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.RttOnlyStrategy;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.VantageSettings;
import io.vantage.seer.placement.VantageStrategy;
import java.util.List;
import java.util.stream.Stream;

/** The strategies, by the names used in commands and scripts. */
public final class Strategies {
  private static final List<String> NAMES =
      List.of("native", "rtt-only", "seer-ols", "seer-en", "seer-ann", "vantage");

  private Strategies() {}

  /** Returns the names of the strategies meant for running a cluster, simplest first. */
  public static List<String> names() {
    return NAMES;
  }

  /** Returns what a cluster may be set to: these names and {@link SeerSettings#OFF}. */
  public static List<String> choices() {
    return Stream.concat(NAMES.stream(), Stream.of(SeerSettings.OFF)).toList();
  }

  /**
   * Returns the names of the paper's strategies without intermediate predictions (P = 0), without
   * rehearsal (H = 0), and without both (figure 7).
   */
  public static List<String> variants() {
    return NAMES.stream()
        .filter(name -> name.startsWith("seer-"))
        .flatMap(name -> Stream.of("-p0", "-h0", "-p0-h0").map(name::concat))
        .toList();
  }

  /** Returns whether {@link #named} knows the name. */
  public static boolean isKnown(String name) {
    return names().contains(name) || variants().contains(name);
  }

  /**
   * Creates a strategy.
   *
   * @param replicas all members
   * @param settings settings of {@code vantage}
   * @param seed seed of the strategy's random numbers
   * @throws IllegalArgumentException if no strategy has that name
   */
  public static Strategy named(
      String name, List<ReplicaId> replicas, VantageSettings settings, long seed) {
    if (!isKnown(name)) {
      throw new IllegalArgumentException(
          "no strategy is called '" + name + "'; there are " + String.join(", ", names()));
    }
    SeerStrategy.Parts parts = new SeerStrategy.Parts(!name.contains("-p0"), !name.contains("-h0"));
    return switch (name.replaceAll("-p0|-h0", "")) {
      case "native" ->
          situation ->
              situation.decideEach(
                  (id, led) -> new Decision.Stay(id, "leaders stay where they were elected"));
      case "rtt-only" -> new RttOnlyStrategy(replicas);
      case "vantage" -> new VantageStrategy(replicas, settings);
      case "seer-ols" ->
          new SeerStrategy(replicas, parts, random -> new OrdinaryLeastSquares(), seed);
      case "seer-en" -> new SeerStrategy(replicas, parts, random -> new ElasticNet(), seed);
      default ->
          new SeerStrategy(
              replicas,
              parts,
              random -> new NeuralNetwork(NeuralNetwork.Settings.paper(), random),
              seed);
    };
  }
}
