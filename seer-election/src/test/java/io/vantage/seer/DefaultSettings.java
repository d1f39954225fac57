package io.vantage.seer;

import static io.vantage.seer.elector.SeerSettings.DEFAULTS;

import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.placement.PlacementSettings;
import io.vantage.seer.placement.VantageSettings;

/** The settings of a cluster whose user has set nothing, except for the strategy. */
public final class DefaultSettings {
  public static final PlacementSettings LIMITS = DEFAULTS.limits();
  public static final VantageSettings VANTAGE = DEFAULTS.vantageStrategy();

  private DefaultSettings() {}

  public static SeerSettings of(String strategy) {
    return new SeerSettings(
        strategy, DEFAULTS.period(), DEFAULTS.transferTimeout(), LIMITS, VANTAGE);
  }
}
