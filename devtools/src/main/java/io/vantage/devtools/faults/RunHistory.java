package io.vantage.devtools.faults;

import io.vantage.simulator.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Records the faults of a run and their consequences, in chronological order. */
final class RunHistory {
  private final Simulation simulation;
  private final List<String> lines = new ArrayList<>();
  private final Map<String, Integer> faults = new TreeMap<>();

  RunHistory(Simulation simulation) {
    this.simulation = simulation;
  }

  void add(String what) {
    lines.add(line(simulation, what));
  }

  /** Prefixes a text with the current simulated time. */
  static String line(Simulation simulation, String what) {
    return String.format(Locale.ROOT, "%9.3f s  %s", simulation.now() / 1e9, what);
  }

  void add(Fault.Kind kind, String what) {
    faults.merge(kind.text(), 1, Integer::sum);
    add(kind.text() + " " + what);
  }

  boolean has(Fault.Kind kind) {
    return faults.containsKey(kind.text());
  }

  List<String> lines() {
    return List.copyOf(lines);
  }

  /** Returns how often each kind of fault happened, by its name. */
  Map<String, Integer> faults() {
    return faults;
  }
}
