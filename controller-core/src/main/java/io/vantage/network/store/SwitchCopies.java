package io.vantage.network.store;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.network.KnownLinks;
import io.vantage.network.StateKey;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.network.topology.TopologyDraft;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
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

  /** Counts how often a {@link Holder} has changed. */
  private final AtomicLong holderChanges = new AtomicLong();

  private final Set<DatapathId> changedSwitches = new ConcurrentSkipListSet<>();
  private final Set<HostKey> changedHosts = new ConcurrentSkipListSet<>();
  private final Set<Link> changedKnownLinks = new ConcurrentSkipListSet<>();
  private final AtomicBoolean allChanged = new AtomicBoolean();
  private final ConcurrentHashMap<DatapathId, Holder> holders = new ConcurrentHashMap<>();

  // Guarded by this.
  private final TopologyDraft draft = new TopologyDraft();
  private long holderChangesApplied;
  private Map<DatapathId, Holder> appliedHolders = Map.of();
  private List<PartitionState> releasedCopies = List.of();

  /**
   * The latest topology. Its version is a value of {@link #changes}, and it includes at least that
   * many changes.
   */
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

  /** Marks a link as changed, after its record in {@link KnownLinks} was added or removed. */
  void changed(Link link) {
    changedKnownLinks.add(link);
    changes.incrementAndGet();
  }

  /**
   * Marks all switches and hosts as changed. Call it when a partition was restored from a snapshot.
   */
  void changedAll() {
    allChanged.set(true);
    changedHolders();
  }

  /** Call this when readers must use another copy of a switch. */
  private void changedHolders() {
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
    Set<Link> knownLinks = drain(changedKnownLinks);
    long holderChangeCount = holderChanges.get();
    if (holderChangeCount != holderChangesApplied) {
      holderChangesApplied = holderChangeCount;
      Map<DatapathId, Holder> before = appliedHolders;
      appliedHolders = Map.copyOf(holders);
      releasedCopies =
          appliedHolders.values().stream()
              .flatMap(holder -> holder.releasedCopy().stream())
              .toList();
      for (DatapathId id : appliedHolders.keySet()) {
        if (!appliedHolders.get(id).equals(before.get(id))) {
          switches.add(id);
          hosts.addAll(draft.hostsAt(id));
          visible(machines, store -> store.hostsAt(id), SwitchCopies::switchOf)
              .forEach(host -> hosts.add(HostKey.of(host)));
        }
      }
    }
    if (allChanged.getAndSet(false)) {
      hosts.addAll(draft.hosts());
      visible(machines, TopologyStore::hosts, SwitchCopies::switchOf)
          .forEach(host -> hosts.add(HostKey.of(host)));
      switches.addAll(draft.switches());
      visible(machines, store -> store.switches.keySet(), id -> id).forEach(switches::add);
      knownLinks.addAll(draft.knownLinks());
      machines.stream()
          .flatMap(each -> each.state().states.of(StateKey.CORE, KnownLinks.COLLECTION).stream())
          .forEach(entry -> knownLinks.add(KnownLinks.linkOf(entry.key())));
    }
    for (Link link : knownLinks) {
      StateKey key = KnownLinks.keyOf(link);
      draft.setKnown(
          link, machines.stream().anyMatch(each -> each.state().states.get(key).isPresent()));
    }
    for (HostKey key : hosts) {
      draft.set(
          key,
          visible(machines, store -> store.host(key), SwitchCopies::switchOf)
              .sorted(HostKey.BY_SIGHTING.reversed())
              .toList());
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
        Holder holder = appliedHolders.get(dpid.apply(record));
        if (holder == null || holder.isAt(machine.partition)) {
          visible.add(record);
        }
      }
    }
    releasedCopies.forEach(copy -> records.apply(copy.topology).forEach(visible));
    return visible.build();
  }

  // ---- copies of moved switches

  /**
   * The partition whose copy of a switch is shown.
   *
   * @param moveId the ID of the move that brought the switch to this partition, or is taking it
   *     away
   * @param acceptsCommands whether the partition accepts commands for the switch
   * @param releasedCopy the copy to read if the partition has released the switch
   */
  record Holder(
      PartitionId partition,
      long moveId,
      boolean acceptsCommands,
      Optional<PartitionState> releasedCopy) {
    boolean isAt(PartitionId id) {
      return partition.equals(id) && releasedCopy.isEmpty();
    }

    boolean isNewerThan(Holder other) {
      return moveId > other.moveId
          || moveId == other.moveId && acceptsCommands && !other.acceptsCommands;
    }
  }

  /** Returns the holder of a switch, or empty if the switch has never been moved. */
  Optional<Holder> holder(DatapathId dpid) {
    return holders.isEmpty() ? Optional.empty() : Optional.ofNullable(holders.get(dpid));
  }

  /**
   * Records that a switch's move state has changed in a partition. Readers see the copy of the
   * partition with the newest state.
   */
  void onMoveStateChanged(PartitionId partition, MoveState state) {
    boolean acceptsCommands = state instanceof MoveState.Owned;
    if (acceptsCommands && state.moveId() > 0 || state instanceof MoveState.Frozen) {
      Holder next = new Holder(partition, state.moveId(), acceptsCommands, Optional.empty());
      holders.merge(state.dpid(), next, (old, given) -> given.isNewerThan(old) ? given : old);
      changedHolders();
    }
  }

  /**
   * Saves a copy of a switch that the partition is about to drop, unless another partition already
   * has a newer copy.
   */
  void keepReleasedCopy(DatapathId dpid, PartitionId partition, PartitionState stateBeforeRelease) {
    long moveId = stateBeforeRelease.moves.of(dpid).moveId();
    holders.compute(
        dpid,
        (id, old) ->
            old == null || old.isAt(partition)
                ? new Holder(partition, moveId, false, Optional.of(stateBeforeRelease.copyOf(dpid)))
                : old);
    changedHolders();
  }
}
