package io.vantage.seer.measurement;

import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Selects the switches to report in a telemetry message: a few in turn, and those whose readings
 * have changed. Reporting all of them every time would make every replica write and read far more
 * than there is to say. Not thread-safe.
 */
final class SwitchReportSelector {
  /** Keeps a telemetry message below about 12 KB. */
  static final int MOST = 256;

  /** Every switch is reported at least once in this many messages, if they have room for all. */
  static final int TURNS = 10;

  /** Smaller changes, in milliseconds or packet-ins per second, are not reported. */
  private static final double LEAST_NEWS = 0.5;

  private static final double NEWS_SHARE = 0.05;

  private final Map<DatapathId, SwitchReading> told = new HashMap<>();
  private int nextSwitch;

  /** Reports all switches again, for a reader who knows none. */
  void repeat() {
    told.clear();
  }

  /**
   * Returns the switch readings for the next telemetry message.
   *
   * @param rtts round-trip times to all connected switches, in milliseconds
   * @param packetIns packet-ins per second, by switch whose master is this replica
   */
  List<SwitchReading> of(Map<DatapathId, Double> rtts, Map<DatapathId, Double> packetIns) {
    TreeSet<DatapathId> ids = new TreeSet<>(rtts.keySet());
    ids.addAll(packetIns.keySet());
    List<DatapathId> all = List.copyOf(ids);
    told.keySet().retainAll(ids);
    int inTurn = Math.min(MOST, (all.size() + TURNS - 1) / TURNS);
    List<SwitchReading> some = new ArrayList<>();
    for (int i = 0; i < all.size() && some.size() < MOST; i++) {
      DatapathId dpid = all.get((nextSwitch + i) % all.size());
      SwitchReading now =
          new SwitchReading(
              dpid, rtts.getOrDefault(dpid, Double.NaN), packetIns.getOrDefault(dpid, 0.0));
      if (i < inTurn || isNews(now, told.get(dpid))) {
        some.add(now);
        told.put(dpid, now);
      }
    }
    nextSwitch = all.isEmpty() ? 0 : (nextSwitch + inTurn) % all.size();
    return some;
  }

  private static boolean isNews(SwitchReading now, SwitchReading before) {
    return before == null
        || differ(now.rttMillis(), before.rttMillis())
        || differ(now.packetInsPerSecond(), before.packetInsPerSecond());
  }

  private static boolean differ(double now, double before) {
    double tolerance = Math.max(LEAST_NEWS, NEWS_SHARE * Math.abs(before));
    return Double.isNaN(now) != Double.isNaN(before) || Math.abs(now - before) > tolerance;
  }
}
