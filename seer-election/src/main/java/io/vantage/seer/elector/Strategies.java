package io.vantage.seer.elector;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.VantageSettings;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** The strategies, by the names used in commands and scripts. */
public final class Strategies {
  private static final Strategy NATIVE =
      situation ->
          situation.decideEach(
              (id, led) -> new Decision.Stay(id, "leaders stay where they were elected"));

  private static final Map<String, Strategy.Factory> ALL = new LinkedHashMap<>();

  static {
    ALL.put("native", (replicas, settings, seed) -> NATIVE);
    ServiceLoader.load(Strategy.Provider.class).stream()
        .map(provider -> provider.get().factories())
        .sorted(Comparator.comparing(factories -> Collections.min(factories.keySet())))
        .forEach(ALL::putAll);
  }

  private Strategies() {}

  /** Returns the names of the strategies meant for running a cluster, {@code native} first. */
  public static List<String> names() {
    return ALL.keySet().stream().filter(name -> !variants().contains(name)).toList();
  }

  /** Returns what a cluster may be set to: these names and {@link SeerSettings#OFF}. */
  public static List<String> choices() {
    return Stream.concat(names().stream(), Stream.of(SeerSettings.OFF)).toList();
  }

  /**
   * Returns the names of the paper's strategies with a part left out, which are for experiments.
   */
  public static List<String> variants() {
    return ALL.keySet().stream().filter(name -> name.matches(".*-[ph]0")).toList();
  }

  /** Returns whether {@link #named} knows the name. */
  public static boolean isKnown(String name) {
    return ALL.containsKey(name);
  }

  /** Returns whether an installed strategy cannot have this name. */
  public static boolean isReserved(String name) {
    return isKnown(name) || name.equals(SeerSettings.OFF);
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
    checkArgument(
        isKnown(name),
        "no strategy is called '%s'; there are %s",
        name,
        String.join(", ", names()));
    return ALL.get(name).create(replicas, settings, seed);
  }
}
