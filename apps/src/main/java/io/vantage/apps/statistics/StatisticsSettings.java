package io.vantage.apps.statistics;

import io.vantage.apps.support.SettingLine;

/**
 * The thresholds for alarms. A threshold of 0 disables that kind of alarm.
 *
 * @param pollSeconds interval between requests to a switch
 * @param utilisationPercent share of a port's speed, in its busier direction
 * @param errorsPerMinute frames with errors and frames dropped, in both directions
 * @param flaps changes between up and down within {@code flapSeconds}
 */
public record StatisticsSettings(
    int pollSeconds, int utilisationPercent, int errorsPerMinute, int flaps, int flapSeconds) {
  public static final StatisticsSettings DEFAULT = new StatisticsSettings(10, 90, 60, 6, 60);

  /** Number of changes remembered per port. */
  static final int MAX_FLAPS = 100;

  public StatisticsSettings {
    SettingLine.requireWithin("pollSeconds", pollSeconds, 1, 3600);
    SettingLine.requireWithin("utilisationPercent", utilisationPercent, 0, 100);
    SettingLine.requireWithin("errorsPerMinute", errorsPerMinute, 0, 1_000_000_000);
    SettingLine.requireWithin("flaps", flaps, 0, MAX_FLAPS);
    SettingLine.requireWithin("flapSeconds", flapSeconds, 1, 3600);
  }
}
