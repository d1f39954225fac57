package io.vantage.seer.elector;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.paper.ElasticNet;
import io.vantage.seer.paper.NeuralNetwork;
import io.vantage.seer.paper.OrdinaryLeastSquares;
import io.vantage.seer.paper.Predictor;
import io.vantage.seer.paper.SeerStrategy;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.RttOnlyStrategy;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.VantageSettings;
import io.vantage.seer.placement.VantageStrategy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Lists the built-in strategies for leader placement by the names that commands and settings use.
 */
public final class Strategies {
  private static final Strategy NATIVE =
      situation ->
          situation.decideEach((id, partitionState) ->
              new Decision.Stay(id, "leaders stay where they were elected"));

  private static final Map<String, Factory> ALL = new LinkedHashMap<>();
  private static final List<String> VARIANTS = new ArrayList<>();

  static {
    ALL.put("native", (replicas, settings, seed) -> NATIVE);
    ALL.put("rtt-only", (replicas, settings, seed) -> new RttOnlyStrategy(replicas));
    addPaperStrategy("seer-ols", random -> new OrdinaryLeastSquares());
    addPaperStrategy("seer-en", random -> new ElasticNet());
    addPaperStrategy(
        "seer-ann", random -> new NeuralNetwork(NeuralNetwork.Settings.paper(), random));
    ALL.put(
        VantageStrategy.NAME,
        (replicas, settings, seed) -> new VantageStrategy(replicas, settings));
  }

  private interface Factory {
    Strategy create(List<ReplicaId> replicas, VantageSettings settings, long seed);
  }

  private Strategies() {}

  /**
   * Adds the paper's strategy with one predictor, and its variants without periodic predictions (P
   * = 0) and without {@code rehearsal} of old training samples (H = 0). See figure 7 of the paper.
   */
  private static void addPaperStrategy(
      String name, Function<RandomGenerator, Predictor> predictor) {
    for (boolean rehearsal : List.of(true, false)) {
      for (boolean predictions : List.of(true, false)) {
        String variant = name + (predictions ? "" : "-p0") + (rehearsal ? "" : "-h0");
        SeerStrategy.Parts parts = new SeerStrategy.Parts(predictions, rehearsal);
        ALL.put(
            variant,
            (replicas, settings, seed) -> new SeerStrategy(replicas, parts, predictor, seed));
        if (!variant.equals(name)) {
          VARIANTS.add(variant);
        }
      }
    }
  }

  /** Returns the names of the strategies meant for running a cluster, "native" first. */
  public static List<String> names() {
    return ALL.keySet().stream().filter(name -> !variants().contains(name)).toList();
  }

  /**
   * Returns the valid values of the strategy setting: {@link #names} and {@link SeerSettings#OFF}.
   */
  public static List<String> choices() {
    return Stream.concat(names().stream(), Stream.of(SeerSettings.OFF)).toList();
  }

  /**
   * Returns the names of the variants of the paper's strategies, which leave out a part for
   * experiments.
   */
  public static List<String> variants() {
    return List.copyOf(VARIANTS);
  }

  /** Returns whether {@link #named} knows the name. */
  public static boolean isKnown(String name) {
    return ALL.containsKey(name);
  }

  /** Returns whether a name is taken, so that an installed strategy cannot use it. */
  public static boolean isReserved(String name) {
    return isKnown(name) || name.equals(SeerSettings.OFF) || name.equals(RemoteStrategy.NAME);
  }

  /**
   * Creates a strategy.
   *
   * @param replicas all replicas of the cluster
   * @param settings the settings of the strategy "vantage"
   * @param seed seed of the strategy's random numbers
   * @throws IllegalArgumentException if no strategy has that name
   */
  public static Strategy named(
      String name, List<ReplicaId> replicas, VantageSettings settings, long seed) {
    checkArgument(
        isKnown(name),
        "no strategy is called '%s'. There are %s",
        name,
        String.join(", ", names()));
    return ALL.get(name).create(replicas, settings, seed);
  }
}
