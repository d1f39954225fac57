package io.vantage.seer.measurement;

import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Selects the switches to report in a telemetry message. It takes the switches whose readings have
 * changed, and a few others in round-robin order. Reporting all switches every time would waste CPU
 * time on every replica. Not thread-safe.
 */
final class SwitchReportSelector {
  /** Keeps a telemetry message below about 12 KB. */
  static final int MAX_SWITCHES = 256;

  /**
   * Every switch is reported at least once in this many messages, unless there are too many
   * switches to fit.
   */
  static final int MESSAGES_PER_CYCLE = 10;

  /** Smaller changes, in milliseconds or packet-ins per second, are not reported. */
  private static final double MIN_CHANGE = 0.5;

  private static final double MIN_CHANGE_SHARE = 0.05;

  private final Map<DatapathId, SwitchReading> reported = new HashMap<>();
  private int nextSwitch;

  /**
   * Makes the next messages report all switches again. This is needed when another replica takes
   * over SEER's decisions.
   */
  void reportAllAgain() {
    reported.clear();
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
    reported.keySet().retainAll(ids);
    int roundRobinCount =
        Math.min(MAX_SWITCHES, (all.size() + MESSAGES_PER_CYCLE - 1) / MESSAGES_PER_CYCLE);
    List<SwitchReading> selected = new ArrayList<>();
    for (int i = 0; i < all.size() && selected.size() < MAX_SWITCHES; i++) {
      DatapathId dpid = all.get((nextSwitch + i) % all.size());
      SwitchReading current =
          new SwitchReading(
              dpid, rtts.getOrDefault(dpid, Double.NaN), packetIns.getOrDefault(dpid, 0.0));
      if (i < roundRobinCount || hasChanged(current, reported.get(dpid))) {
        selected.add(current);
        reported.put(dpid, current);
      }
    }
    nextSwitch = all.isEmpty() ? 0 : (nextSwitch + roundRobinCount) % all.size();
    return selected;
  }

  private static boolean hasChanged(SwitchReading current, SwitchReading before) {
    return before == null
        || differ(current.rttMillis(), before.rttMillis())
        || differ(current.packetInsPerSecond(), before.packetInsPerSecond());
  }

  private static boolean differ(double current, double before) {
    double tolerance = Math.max(MIN_CHANGE, MIN_CHANGE_SHARE * Math.abs(before));
    return Double.isNaN(current) != Double.isNaN(before) || Math.abs(current - before) > tolerance;
  }
}
