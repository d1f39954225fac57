package io.vantage.apps.traffic;

import io.vantage.apps.support.SettingLine;

/**
 * The settings that decide when the traffic between two hosts is moved to another path.
 *
 * @param pollSeconds the interval between requests to a switch
 * @param congestedPercent the utilisation from which a link counts as congested
 * @param gainPercent the minimum improvement for a move, in percentage points. Each link of the new
 *     path, with the moved traffic added, must be this much less loaded than the congested link
 * @param linkMbps the capacity of each link in each direction, or 0 to use the speed of its port
 */
public record TrafficSettings(
    int pollSeconds, int congestedPercent, int gainPercent, int linkMbps) {
  public static final TrafficSettings DEFAULT = new TrafficSettings(10, 80, 20, 0);

  public TrafficSettings {
    SettingLine.requireWithin("pollSeconds", pollSeconds, 1, 3600);
    SettingLine.requireWithin("congestedPercent", congestedPercent, 10, 100);
    SettingLine.requireWithin("gainPercent", gainPercent, 1, 100);
    SettingLine.requireWithin("linkMbps", linkMbps, 0, 1_000_000);
  }

  /** Returns the utilisation of a link, or 0 if its capacity is unknown. */
  double percent(long kbps, long speedKbps) {
    long capacity = linkMbps > 0 ? linkMbps * 1000L : speedKbps;
    return capacity <= 0 ? 0 : 100.0 * kbps / capacity;
  }
}
