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
 * What this replica shows of the switches of all partitions: which copy of each, and the topology.
 *
 * <p>Partitions are applied independently, so when a switch is moved, the old one may release it
 * here before the new one has it: the released copy is kept until then. When the topology is read
 * after a change, the switches and hosts that have changed are brought up to date. Written by the
 * apply threads of all partitions, which never wait; read by any thread, and only such a read takes
 * a lock.
 */
final class SwitchCopies {
  private final AtomicLong changes = new AtomicLong();

  /** Changes that may concern any switch or host. */
  private final AtomicLong holderChanges = new AtomicLong();

  private final Set<DatapathId> changedSwitches = new ConcurrentSkipListSet<>();
  private final Set<HostKey> changedHosts = new ConcurrentSkipListSet<>();
  private final ConcurrentHashMap<DatapathId, Holder> holders = new ConcurrentHashMap<>();

  // Guarded by this.
  private final TopologyDraft draft = new TopologyDraft();
  private long holderChangesApplied;
  private Map<DatapathId, Holder> moved = Map.of();
  private List<PartitionState> kept = List.of();

  /** Shows at least as many changes as its version says. */
  private volatile Topology newest = draft.build(0);

  /** Must be called after the switch, its ports or the links from it have changed. */
  void changed(DatapathId dpid) {
    changedSwitches.add(dpid);
    changes.incrementAndGet();
  }

  void changed(HostKey host) {
    changedHosts.add(host);
    changes.incrementAndGet();
  }

  /** Must be called after another copy of a switch or a partition has become the one to read. */
  void changedHolders() {
    holderChanges.incrementAndGet();
    changes.incrementAndGet();
  }

  /**
   * @param machines those of all partitions
   */
  Topology topology(Collection<NetworkStateMachine> machines) {
    long minVersion = changes.get();
    Topology known = newest;
    return known.version() >= minVersion ? known : update(machines, minVersion);
  }

  private synchronized Topology update(Collection<NetworkStateMachine> machines, long minVersion) {
    if (newest.version() < minVersion) {
      // Counted before the state is read: a change in between is shown now and looked at again.
      long version = changes.get();
      do {
        update(machines);
      } while (holderChanges.get() != holderChangesApplied); // a switch may be missing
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

  /** Removes what it returns, so that a later change is noted anew. */
  private static <T> Set<T> drain(Set<T> changed) {
    Set<T> taken = new HashSet<>(changed);
    taken.forEach(changed::remove);
    return taken;
  }

  private static DatapathId switchOf(Host host) {
    return host.location().dpid();
  }

  /** Returns the records of all partitions; of two copies of a moved switch, only one. */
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
   * A copy of a switch.
   *
   * @param move the move by which the partition got the switch, or is losing it
   * @param held whether the partition accepts commands for it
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

  /** Returns where a switch is that has ever been moved. */
  Optional<Holder> holder(DatapathId dpid) {
    return holders.isEmpty() ? Optional.empty() : Optional.ofNullable(holders.get(dpid));
  }

  /**
   * Records a partition's new migration state of a switch; the copy with the newest one is the copy
   * to read.
   */
  void offer(PartitionId partition, MigrationState now) {
    boolean held = now instanceof MigrationState.Held;
    if (held && now.move() > 0 || now instanceof MigrationState.Frozen) {
      Holder next = new Holder(partition, now.move(), held, Optional.empty());
      holders.merge(now.dpid(), next, (old, given) -> given.isNewerThan(old) ? given : old);
      changedHolders();
    }
  }

  /** Keeps the copy of a switch that the partition is about to drop, if it is the newest. */
  void keep(DatapathId dpid, PartitionId partition, PartitionState last) {
    long move = last.migration.of(dpid).move();
    holders.compute(
        dpid,
        (id, old) ->
            old == null || old.isAt(partition)
                ? new Holder(partition, move, false, Optional.of(last.copyOf(dpid)))
                : old);
    changedHolders();
  }
}
