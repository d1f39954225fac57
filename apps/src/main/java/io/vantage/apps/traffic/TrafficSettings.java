package io.vantage.apps.traffic;

import io.vantage.apps.support.SettingLine;

/**
 * Decides when a pair of hosts is moved.
 *
 * @param pollSeconds interval between requests to a switch
 * @param congestedPercent utilisation from which a link is relieved
 * @param gainPercent percentage points by which all links of the new path, with the pair on them,
 *     must be used less than the congested link
 * @param linkMbps capacity of each link in each direction; 0 for the speed of its port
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

  /** Returns the utilisation of a link; 0 if its capacity is unknown. */
  double percent(long kbps, long speedKbps) {
    long capacity = linkMbps > 0 ? linkMbps * 1000L : speedKbps;
    return capacity <= 0 ? 0 : 100.0 * kbps / capacity;
  }
}
