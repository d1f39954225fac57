package io.vantage.apps.statistics;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Port;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Counts how often ports have recently gone up or down. Thread-safe. */
final class FlapCounter {
  /**
   * The latest states of each port. The first one does not count as a change, because the state
   * before it is unknown.
   */
  private final Map<ConnectPoint, Deque<State>> ports = new HashMap<>();

  private record State(boolean up, long sinceMillis) {}

  synchronized void observe(Port port, long nowMillis) {
    Deque<State> states = ports.computeIfAbsent(port.connectPoint(), key -> new ArrayDeque<>());
    if (states.isEmpty() || states.getLast().up() != port.up()) {
      states.add(new State(port.up(), nowMillis));
      if (states.size() > StatisticsSettings.MAX_FLAPS + 1) {
        states.remove();
      }
    }
  }

  synchronized void forget(ConnectPoint port) {
    ports.remove(port);
  }

  /** Returns the number of changes since a moment. */
  synchronized int since(ConnectPoint port, long sinceMillis) {
    return (int)
        ports.getOrDefault(port, new ArrayDeque<>()).stream()
            .skip(1)
            .filter(state -> state.sinceMillis() >= sinceMillis)
            .count();
  }
}
