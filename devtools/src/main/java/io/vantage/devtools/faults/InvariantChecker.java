package io.vantage.devtools.faults;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkView;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.Controller;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Observes all replicas, and records violations. */
final class InvariantChecker {
  /** Name of the app whose entries each count up. */
  static final String APP = "hunt";

  private static final int MAX_VIOLATIONS = 20;

  /**
   * A change that was given up must not undo newer ones much later. Up to four deadlines may pass:
   * one until its batch is sent, one until the wait for that ends, and two more. Messages that a
   * frozen replica has not read arrive later by the length of the freeze.
   */
  private static final Duration LATEST = Duration.ofSeconds(9);

  private record Term(PartitionId partition, long term) {}

  private record Place(PartitionId partition, long index) {}

  private record Step(StateKey key, long value) {}

  private final long latestNanos;
  private final Simulation simulation;
  private final List<String> violations = new ArrayList<>();
  private final Map<Term, ReplicaId> leaders = new HashMap<>();
  private final Map<Place, Integer> agreed = new HashMap<>();
  private final Map<Place, Place> predecessors = new HashMap<>();
  private final Set<Step> applied = new HashSet<>();
  private final Map<Step, Long> askedAt = new HashMap<>();
  private final Map<PartitionId, Long> newest = new HashMap<>();
  private final Map<StateKey, Long> acknowledged = new HashMap<>();
  private final Set<Step> answered = new HashSet<>();
  private final Map<Integer, Map<StateKey, Long>> beforeStart = new HashMap<>();
  private int restores;
  private boolean counting = true;

  /**
   * @param longestFreeze longest freeze of a process
   */
  InvariantChecker(Simulation simulation, Duration longestFreeze) {
    this.simulation = simulation;
    this.latestNanos = LATEST.plus(longestFreeze).toNanos();
  }

  void violation(String what) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add(Story.line(simulation, what));
    }
  }

  List<String> violations() {
    return violations;
  }

  int leaderships() {
    return leaders.size();
  }

  /** Returns how often replicas have restored their state from a snapshot. */
  int restores() {
    return restores;
  }

  /** Starts to observe a replica that does not act yet. */
  void watch(SimulatedReplica replica) {
    beforeStart.put(replica.process(), Map.copyOf(acknowledged));
    Controller controller = replica.controller();
    NetworkView view = controller.network().view();
    view.subscribe(new Log(replica.id(), partition -> counts(view, partition))::onEvent);
    controller.cluster().onLeadership(this::leads);
  }

  private static Map<StateKey, Long> counts(NetworkView view, PartitionId partition) {
    return view.states(APP, StateKey.ofMap(ApiClients.MAP)).values().stream()
        .filter(entry -> view.partitionOf(entry.key()).equals(partition))
        .collect(Collectors.toMap(StateEntry::key, ApiClients::number));
  }

  private void leads(Leadership now) {
    now.leader()
        .ifPresent(
            leader -> {
              ReplicaId other = leaders.putIfAbsent(new Term(now.partition(), now.term()), leader);
              if (other != null && !other.equals(leader)) {
                violation("two leaders in a term: " + now + " and " + other);
              }
            });
  }

  /** Records that a caller is about to request an update. */
  void asked(StateKey key, long value) {
    askedAt.put(new Step(key, value), simulation.now());
  }

  /** Checks that an update is not logged long after others that were requested later. */
  private void logged(PartitionId partition, Step step) {
    Long at = askedAt.get(step);
    if (at == null) {
      violation("nobody has asked for " + step);
      return;
    }
    long late = newest.merge(partition, at, Math::max) - at;
    if (late > latestNanos) {
      violation(step + " comes " + late / 1_000_000 + " ms after newer ones");
    }
  }

  /**
   * Checks that a replica that reports to be ready shows everything acknowledged before its start.
   */
  void ready(SimulatedReplica replica) {
    NetworkView view = replica.controller().network().view();
    beforeStart
        .getOrDefault(replica.process(), Map.of())
        .forEach(
            (key, value) -> {
              if (ApiClients.value(view, key) < value) {
                violation(replica.id() + " is ready, but without " + key + " = " + value);
              }
            });
    beforeStart.remove(replica.process());
  }

  /** Lets entries go back from now on, as the restore of a backup makes them. */
  void stopCounting() {
    counting = false;
  }

  /** Returns the latest acknowledged value of each entry. */
  Map<StateKey, Long> acknowledged() {
    return acknowledged;
  }

  /** Records an acknowledged update, which must have been applied somewhere by now. */
  void acknowledged(StateKey key, long value) {
    acknowledged.merge(key, value, Math::max);
    answered.add(new Step(key, value));
    if (!applied.contains(new Step(key, value))) {
      violation("acknowledged but not applied: " + key + " = " + value);
    }
  }

  /** The updates that one replica applies. */
  final class Log {
    private final ReplicaId replica;
    private final Map<PartitionId, Place> places = new HashMap<>();
    private final Map<PartitionId, Integer> hashes = new HashMap<>();
    private final Map<PartitionId, Map<StateKey, Long>> values = new HashMap<>();
    private final Function<PartitionId, Map<StateKey, Long>> shown;

    /**
     * @param shown returns the values that the replica shows of a partition
     */
    Log(ReplicaId replica, Function<PartitionId, Map<StateKey, Long>> shown) {
      this.replica = replica;
      this.shown = shown;
    }

    void onEvent(PartitionId partition, long index, NetworkEvent event) {
      if (event instanceof NetworkEvent.PartitionRestored) {
        restores++;
        places.remove(partition);
        values.put(partition, new HashMap<>(shown.apply(partition)));
        return;
      }
      Place place = new Place(partition, index);
      Place before = places.put(partition, place);
      if (!place.equals(before)) {
        if (before != null) {
          compare(before, hashes.get(partition));
          Place other = predecessors.putIfAbsent(place, before);
          if (other != null && !other.equals(before)) {
            violation(replica + " has applied " + place + " after " + before + ", not " + other);
          }
        }
        hashes.put(partition, 0);
      }
      hashes.merge(partition, event.hashCode(), (hash, next) -> 31 * hash + next);
      if (counting
          && event instanceof NetworkEvent.StateChanged state
          && state.change() == Change.PUT
          && state.entry().key().app().equals(APP)) {
        counted(partition, state.entry().key(), ApiClients.number(state.entry()));
      }
    }

    private void compare(Place place, int hash) {
      Integer other = agreed.putIfAbsent(place, hash);
      if (other != null && other != hash) {
        violation(replica + " has applied something else than others at " + place);
      }
    }

    private void counted(PartitionId partition, StateKey key, long value) {
      Step step = new Step(key, value);
      if (applied.add(step)) {
        logged(partition, step);
      }
      Long before = values.computeIfAbsent(partition, each -> new HashMap<>()).put(key, value);
      if (before == null) {
        return;
      }
      if (before >= value) {
        violation(replica + " has applied " + key + " = " + value + " after " + before);
      }
      // At the end, newer updates of the caller would hide the loss.
      for (long skipped = before + 1; skipped < value; skipped++) {
        if (answered.contains(new Step(key, skipped))) {
          violation(replica + " has applied " + key + " = " + value + ", but not " + skipped);
        }
      }
    }
  }
}
