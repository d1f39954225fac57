package io.vantage.seer.measurement;

import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Selects the switches to report in a telemetry message. It takes those whose readings have
 * changed, and a few others in turn. Reporting all switches every time would waste CPU time on
 * every replica. Not thread-safe.
 */
final class SwitchReportSelector {
  /** Keeps a telemetry message below about 12 KB. */
  static final int MAX_SWITCHES = 256;

  /** Every switch is reported at least once in this many messages, if they have room for all. */
  static final int MESSAGES_PER_CYCLE = 10;

  /** Smaller changes, in milliseconds or packet-ins per second, are not reported. */
  private static final double MIN_CHANGE = 0.5;

  private static final double MIN_CHANGE_SHARE = 0.05;

  private final Map<DatapathId, SwitchReading> reported = new HashMap<>();
  private int nextSwitch;

  /** Reports all switches again, for a new elector that knows none. */
  void repeat() {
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
    int inTurn = Math.min(MAX_SWITCHES, (all.size() + MESSAGES_PER_CYCLE - 1) / MESSAGES_PER_CYCLE);
    List<SwitchReading> some = new ArrayList<>();
    for (int i = 0; i < all.size() && some.size() < MAX_SWITCHES; i++) {
      DatapathId dpid = all.get((nextSwitch + i) % all.size());
      SwitchReading now =
          new SwitchReading(
              dpid, rtts.getOrDefault(dpid, Double.NaN), packetIns.getOrDefault(dpid, 0.0));
      if (i < inTurn || hasChanged(now, reported.get(dpid))) {
        some.add(now);
        reported.put(dpid, now);
      }
    }
    nextSwitch = all.isEmpty() ? 0 : (nextSwitch + inTurn) % all.size();
    return some;
  }

  private static boolean hasChanged(SwitchReading now, SwitchReading before) {
    return before == null
        || differ(now.rttMillis(), before.rttMillis())
        || differ(now.packetInsPerSecond(), before.packetInsPerSecond());
  }

  private static boolean differ(double now, double before) {
    double tolerance = Math.max(MIN_CHANGE, MIN_CHANGE_SHARE * Math.abs(before));
    return Double.isNaN(now) != Double.isNaN(before) || Math.abs(now - before) > tolerance;
  }
}
