package io.vantage.seer.elector;

import io.vantage.seer.placement.PlacementSettings;
import io.vantage.seer.placement.VantageSettings;
import java.time.Duration;
import java.util.List;

/**
 * The settings of SEER. They must be the same on every replica.
 *
 * @param strategy the strategy to use unless the cluster configuration names one
 * @param period the interval of measurements, telemetry messages and decisions ({@code T_M} in the
 *     paper)
 * @param transferTimeout the timeout of a leader transfer. New commands wait while a transfer is in
 *     progress
 */
public record SeerSettings(
    String strategy,
    Duration period,
    Duration transferTimeout,
    PlacementSettings limits,
    VantageSettings vantageStrategy) {
  /** The strategy name that turns SEER off, so that it neither measures nor decides. */
  public static final String OFF = "off";

  /** Key in the cluster configuration that names the strategy. */
  public static final String STRATEGY_KEY = "seer.strategy";

  /**
   * A copy of the defaults in the server's configuration file, for this module's tests. A test of
   * the server checks that both are equal.
   */
  public static final SeerSettings DEFAULTS =
      new SeerSettings(
          "vantage",
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          new PlacementSettings(30, 500, 2_000),
          new VantageSettings(0.5, 0.01, List.of(), 1, Double.POSITIVE_INFINITY));
}
