package io.vantage.devtools.faults;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkView;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.Controller;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks the changes of the network state on all replicas against each other and the clients'
 * requests.
 */
final class InvariantChecker {
  /** The name of the app that owns the clients' counters. */
  static final String APP = "faults";

  /**
   * The longest time by which an update may be logged after newer ones. An update that has timed
   * out must not overwrite newer ones much later.
   *
   * <p>Up to four proposal timeouts may pass: one until its batch is sent, one until the wait for
   * that batch ends, and two more. A frozen replica reads its messages late, so the duration of the
   * longest freeze is added to this limit.
   */
  private static final Duration MAX_LATENESS = Duration.ofSeconds(9);

  /**
   * The time from which the replicas may forget addresses that no longer answer. That takes 30 s on
   * their own clocks, which a fault can make 5 % too fast.
   */
  private static final Duration FIRST_AGING = Duration.ofMillis(30_000 * 100 / 105);

  private record LogPosition(PartitionId partition, long index) {}

  private record Update(StateKey key, long value) {}

  private final long maxLatenessNanos;
  private final Simulation simulation;
  private final RunHistory history;
  private final Map<LogPosition, Integer> eventHashByPosition = new HashMap<>();
  private final Map<LogPosition, LogPosition> predecessors = new HashMap<>();
  private final Set<Update> applied = new HashSet<>();
  private final Map<Update, Long> requestedAt = new HashMap<>();
  private final Map<PartitionId, Long> newestRequestNanos = new HashMap<>();
  private final Map<StateKey, Long> acknowledged = new HashMap<>();
  private final Set<Update> answered = new HashSet<>();
  private final Map<Integer, Map<StateKey, Long>> acknowledgedBeforeStart = new HashMap<>();
  private boolean countersMustGrow = true;

  /**
   * Creates a checker for a run in which no message is held up for longer than {@code
   * longestDelay}.
   */
  InvariantChecker(Simulation simulation, RunHistory history, Duration longestDelay) {
    this.history = history;
    this.simulation = simulation;
    this.maxLatenessNanos = MAX_LATENESS.plus(longestDelay).toNanos();
  }

  private void violation(String what) {
    history.violation(what);
  }

  /** Starts to observe a replica. Call this before the replica starts. */
  void watch(SimulatedReplica replica) {
    acknowledgedBeforeStart.put(replica.process(), Map.copyOf(acknowledged));
    Controller controller = replica.controller();
    NetworkView view = controller.network().view();
    view.subscribe(new Log(replica.id(), partition -> counts(view, partition))::onEvent);
  }

  private static Map<StateKey, Long> counts(NetworkView view, PartitionId partition) {
    return view.states(APP, StateKey.ofMap(ApiClients.MAP)).values().stream()
        .filter(entry -> view.partitionOf(entry.key()).equals(partition))
        .collect(Collectors.toMap(StateEntry::key, ApiClients::number));
  }

  /** Records that a client is about to request an update. */
  void requested(StateKey key, long value) {
    requestedAt.put(new Update(key, value), simulation.now());
  }

  /** Checks that an update is not logged long after others that were requested later. */
  private void checkLateness(PartitionId partition, Update update) {
    Long at = requestedAt.get(update);
    if (at == null) {
      violation("no client has requested " + update);
      return;
    }
    long latenessNanos = newestRequestNanos.merge(partition, at, Math::max) - at;
    if (latenessNanos > maxLatenessNanos) {
      violation(update + " was logged " + latenessNanos / 1_000_000 + " ms after newer ones");
    }
  }

  /**
   * Checks a replica that reports to be ready. It must have every update that was acknowledged
   * before its start.
   */
  void ready(SimulatedReplica replica) {
    NetworkView view = replica.controller().network().view();
    acknowledgedBeforeStart
        .getOrDefault(replica.process(), Map.of())
        .forEach((key, value) -> {
          if (ApiClients.value(view, key) < value) {
            violation(replica.id() + " is ready, but without " + key + " = " + value);
          }
        });
    acknowledgedBeforeStart.remove(replica.process());
  }

  /** Allows counters to decrease from now on, because a backup is about to be restored. */
  void allowCountersToDecrease() {
    countersMustGrow = false;
  }

  /** Returns the latest acknowledged value of each entry. */
  Map<StateKey, Long> acknowledged() {
    return acknowledged;
  }

  /** Records an acknowledged update, and checks that some replica has applied it. */
  void acknowledged(StateKey key, long value) {
    acknowledged.merge(key, value, Math::max);
    answered.add(new Update(key, value));
    if (!applied.contains(new Update(key, value))) {
      violation("acknowledged but not applied: " + key + " = " + value);
    }
  }

  /** Checks the updates that one replica applies against those of the other replicas. */
  final class Log {
    private final ReplicaId replica;
    private final Map<PartitionId, LogPosition> positions = new HashMap<>();
    private final Map<PartitionId, Long> snapshots = new HashMap<>();
    private final Map<PartitionId, Integer> hashes = new HashMap<>();
    private final Table<PartitionId, MacAddress, Host> hosts = HashBasedTable.create();
    private final Map<PartitionId, Map<StateKey, Long>> values = new HashMap<>();
    private final Function<PartitionId, Map<StateKey, Long>> currentCounters;

    /**
     * Creates the checker of a replica.
     *
     * @param currentCounters returns the replica's current counters in a partition
     */
    Log(ReplicaId replica, Function<PartitionId, Map<StateKey, Long>> currentCounters) {
      this.replica = replica;
      this.currentCounters = currentCounters;
    }

    /** Checks that a host which stays at its port keeps the addresses that nobody else claims. */
    private void checkAddresses(PartitionId partition, NetworkEvent.HostChanged event) {
      Host host = event.host();
      Host before = hosts.remove(partition, host.mac());
      if (event.change() != NetworkEvent.Change.REMOVED) {
        hosts.put(partition, host.mac(), host);
        if (before != null
            && before.location().equals(host.location())
            && before.sinceMillis() == host.sinceMillis()) {
          before.addresses().stream()
              .filter(it -> SimulatedHosts.isTemporary(it) && !host.addresses().contains(it))
              .forEach(lost -> violation(replica + " has forgotten " + lost + " of " + host));
        }
      }
    }

    void onEvent(PartitionId partition, long index, NetworkEvent event) {
      if (event instanceof NetworkEvent.PartitionRestored) {
        positions.remove(partition);
        snapshots.put(partition, index);
        hosts.clear();
        values.put(partition, new HashMap<>(currentCounters.apply(partition)));
      }
      if (snapshots.getOrDefault(partition, -1L) == index) {
        return;
      }
      if (event instanceof NetworkEvent.HostChanged changed
          && simulation.now() < FIRST_AGING.toNanos()) {
        checkAddresses(partition, changed);
      }
      LogPosition position = new LogPosition(partition, index);
      LogPosition before = positions.put(partition, position);
      if (!position.equals(before)) {
        if (before != null) {
          compare(before, hashes.get(partition));
          LogPosition other = predecessors.putIfAbsent(position, before);
          if (other != null && !other.equals(before)) {
            violation(replica + " has applied " + position + " after " + before + ", not " + other);
          }
        }
        hashes.put(partition, 0);
      }
      hashes.merge(partition, event.hashCode(), (hash, next) -> 31 * hash + next);
      if (countersMustGrow
          && event instanceof NetworkEvent.StateChanged state
          && state.change() == Change.PUT
          && state.entry().key().app().equals(APP)) {
        checkCounter(partition, state.entry().key(), ApiClients.number(state.entry()));
      }
    }

    private void compare(LogPosition position, int hash) {
      Integer other = eventHashByPosition.putIfAbsent(position, hash);
      if (other != null && other != hash) {
        violation(replica + " has applied a different update than the others at " + position);
      }
    }

    private void checkCounter(PartitionId partition, StateKey key, long value) {
      Update update = new Update(key, value);
      if (applied.add(update)) {
        checkLateness(partition, update);
      }
      Long before = values.computeIfAbsent(partition, each -> new HashMap<>()).put(key, value);
      if (before == null) {
        return;
      }
      if (before >= value) {
        violation(replica + " has applied " + key + " = " + value + " after " + before);
      }
      // Check at once whether an acknowledged value was skipped, because newer updates of the
      // client would hide that loss later.
      for (long skipped = before + 1; skipped < value; skipped++) {
        if (answered.contains(new Update(key, skipped))) {
          violation(replica + " has applied " + key + " = " + value + ", but not " + skipped);
        }
      }
    }
  }
}
