package io.vantage.devtools.faults;

import io.vantage.cluster.ReplicaId;
import io.vantage.simulator.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Records what happens in a run: the faults, the situations that they lead to, and violations. */
final class RunHistory {
  private static final int MAX_VIOLATIONS = 20;

  private final Simulation simulation;
  private final List<String> lines = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Map<String, Integer> faults = new TreeMap<>();
  private final Map<RareSituation, Integer> situations = new EnumMap<>(RareSituation.class);
  private final Map<RareSituation, Queue<Consumer<ReplicaId>>> waiting =
      new EnumMap<>(RareSituation.class);

  RunHistory(Simulation simulation) {
    this.simulation = simulation;
  }

  void add(String what) {
    lines.add(withTime(what));
  }

  void add(Fault.Kind kind, String what) {
    faults.merge(kind.text(), 1, Integer::sum);
    add(kind.text() + " " + what);
  }

  void violation(String what) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add(withTime(what));
    }
  }

  private String withTime(String what) {
    return String.format(Locale.ROOT, "%9.3f s  %s", simulation.now() / 1e9, what);
  }

  /** Counts a situation, and runs the action that has waited longest for it, if there is one. */
  void reached(RareSituation situation, ReplicaId replica) {
    situations.merge(situation, 1, Integer::sum);
    Queue<Consumer<ReplicaId>> actions = waiting.get(situation);
    if (actions != null && !actions.isEmpty()) {
      add(replica + " reaches the situation '" + situation.text() + "'");
      actions.remove().accept(replica);
    }
  }

  /** Runs an action once, with the next replica that reaches the situation. */
  void whenReached(RareSituation situation, Consumer<ReplicaId> action) {
    waiting.computeIfAbsent(situation, each -> new ArrayDeque<>()).add(action);
  }

  /** Drops the actions whose situations have not occurred. */
  void stopWaiting() {
    waiting.clear();
  }

  boolean has(Fault.Kind kind) {
    return faults.containsKey(kind.text());
  }

  boolean isClean() {
    return violations.isEmpty();
  }

  List<String> lines() {
    return List.copyOf(lines);
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  /** Returns how often each kind of fault happened, by its name. */
  Map<String, Integer> faults() {
    return faults;
  }

  Map<RareSituation, Integer> situations() {
    return situations;
  }
}
