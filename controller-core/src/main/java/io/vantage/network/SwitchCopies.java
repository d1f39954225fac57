package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the {@link Topology} from all partitions, and decides which copy of a moved switch this
 * replica shows.
 *
 * <p>Partitions are applied independently. So during a move, the old partition may release a switch
 * on this replica before the new partition has it. The released copy is kept until then.
 *
 * <p>The apply threads only mark switches and hosts as changed, and never wait. The next read of
 * the topology takes a lock and updates the changed parts.
 */
final class SwitchCopies {
  private final AtomicLong changes = new AtomicLong();

  /** Counts the changes that may affect any switch or host. */
  private final AtomicLong holderChanges = new AtomicLong();

  private final Set<DatapathId> changedSwitches = new ConcurrentSkipListSet<>();
  private final Set<HostKey> changedHosts = new ConcurrentSkipListSet<>();
  private final ConcurrentHashMap<DatapathId, Holder> holders = new ConcurrentHashMap<>();

  // Guarded by this.
  private final TopologyDraft draft = new TopologyDraft();
  private long holderChangesApplied;
  private Map<DatapathId, Holder> moved = Map.of();
  private List<PartitionState> kept = List.of();

  /** The latest topology. It includes at least the changes that its version counts. */
  private volatile Topology newest = draft.build(0);

  /**
   * Marks a switch as changed. Call it after the switch, its ports or its outgoing links have
   * changed.
   */
  void changed(DatapathId dpid) {
    changedSwitches.add(dpid);
    changes.incrementAndGet();
  }

  void changed(HostKey host) {
    changedHosts.add(host);
    changes.incrementAndGet();
  }

  /**
   * Marks everything as changed. Call it after another copy of a switch or partition has become the
   * one to read.
   */
  void changedHolders() {
    holderChanges.incrementAndGet();
    changes.incrementAndGet();
  }

  /**
   * Returns the current topology.
   *
   * @param machines the state machines of all partitions
   */
  Topology topology(Collection<NetworkStateMachine> machines) {
    long minVersion = changes.get();
    Topology known = newest;
    return known.version() >= minVersion ? known : update(machines, minVersion);
  }

  private synchronized Topology update(Collection<NetworkStateMachine> machines, long minVersion) {
    if (newest.version() < minVersion) {
      // Read the count before the state. A change in between is then included now, and checked
      // again by the next read.
      long version = changes.get();
      do {
        update(machines);
        // A switch that moved meanwhile may be missing.
      } while (holderChanges.get() != holderChangesApplied);
      newest = draft.build(version);
    }
    return newest;
  }

  private void update(Collection<NetworkStateMachine> machines) {
    Set<HostKey> hosts = drain(changedHosts);
    Set<DatapathId> switches = drain(changedSwitches);
    long moves = holderChanges.get();
    if (moves != holderChangesApplied) {
      holderChangesApplied = moves;
      moved = Map.copyOf(holders);
      kept = moved.values().stream().flatMap(holder -> holder.kept().stream()).toList();
      hosts.addAll(draft.hosts());
      visible(machines, TopologyStore::hosts, SwitchCopies::switchOf)
          .forEach(host -> hosts.add(HostKey.of(host)));
      switches.addAll(draft.switches());
      visible(machines, store -> store.switches.keySet(), id -> id).forEach(switches::add);
    }
    for (HostKey key : hosts) {
      draft.set(
          key,
          visible(machines, store -> store.host(key), SwitchCopies::switchOf)
              .max(HostKey.BY_SIGHTING));
    }
    for (DatapathId id : switches) {
      draft.set(
          id, visible(machines, store -> store.switchStates(id), state -> id).reduce((a, b) -> b));
    }
  }

  /** Removes and returns the changed keys, so that a later change marks its key again. */
  private static <T> Set<T> drain(Set<T> changed) {
    Set<T> taken = new HashSet<>(changed);
    taken.forEach(changed::remove);
    return taken;
  }

  private static DatapathId switchOf(Host host) {
    return host.location().dpid();
  }

  /**
   * Returns the records of all partitions. If a moved switch has two copies, only one is included.
   */
  private <T> Stream<T> visible(
      Collection<NetworkStateMachine> machines,
      Function<TopologyStore, Collection<T>> records,
      Function<T, DatapathId> dpid) {
    Stream.Builder<T> visible = Stream.builder();
    for (NetworkStateMachine machine : machines) {
      for (T record : records.apply(machine.state().topology)) {
        Holder holder = moved.get(dpid.apply(record));
        if (holder == null || holder.isAt(machine.partition)) {
          visible.add(record);
        }
      }
    }
    kept.forEach(copy -> records.apply(copy.topology).forEach(visible));
    return visible.build();
  }

  // ---- copies of moved switches

  /**
   * The partition whose copy of a switch is shown.
   *
   * @param move the move by which the partition got the switch, or is losing it
   * @param held whether the partition accepts commands for the switch
   * @param kept the copy to read if the partition has released the switch
   */
  record Holder(PartitionId partition, long move, boolean held, Optional<PartitionState> kept) {
    boolean isAt(PartitionId id) {
      return partition.equals(id) && kept.isEmpty();
    }

    boolean isNewerThan(Holder other) {
      return move > other.move || move == other.move && held && !other.held;
    }
  }

  /** Returns the holder of a switch, or empty if the switch has never been moved. */
  Optional<Holder> holder(DatapathId dpid) {
    return holders.isEmpty() ? Optional.empty() : Optional.ofNullable(holders.get(dpid));
  }

  /** Records a partition's new move state of a switch. The copy with the newest state is shown. */
  void offer(PartitionId partition, MoveState now) {
    boolean held = now instanceof MoveState.Held;
    if (held && now.move() > 0 || now instanceof MoveState.Frozen) {
      Holder next = new Holder(partition, now.move(), held, Optional.empty());
      holders.merge(now.dpid(), next, (old, given) -> given.isNewerThan(old) ? given : old);
      changedHolders();
    }
  }

  /** Keeps the copy of a switch that the partition is about to drop, if it is the newest. */
  void keep(DatapathId dpid, PartitionId partition, PartitionState last) {
    long move = last.moves.of(dpid).move();
    holders.compute(
        dpid,
        (id, old) ->
            old == null || old.isAt(partition)
                ? new Holder(partition, move, false, Optional.of(last.copyOf(dpid)))
                : old);
    changedHolders();
  }
}
