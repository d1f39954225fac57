package io.vantage.network.store;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.DrainState;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.Selection;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchMove;
import io.vantage.network.topology.Topology;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Implements {@link NetworkView} on the state machines of all partitions on this replica. Create it
 * first, pass its {@link #stateMachine state machines} to the cluster, and then pass both to {@link
 * ReplicatedNetwork}.
 *
 * <p>A read of one switch with its ports and links, one host, or the rules, groups or meters of one
 * switch is atomic. Several such reads may see a command that is applied in between.
 */
public final class LocalView implements NetworkView {
  /**
   * Merges the topologies of all partitions, and knows which partition's copy of a switch to read
   * while the switch moves.
   */
  final SwitchCopies copies;

  private final Listeners listeners;
  private final SortedMap<PartitionId, NetworkStateMachine> machines;
  private final AtomicReference<Partitions> partitionInfo;
  private final NetworkStateMachine system;
  private final Function<NetworkListener, Subscription> subscriber;

  /**
   * The data partitions that this replica has opened.
   *
   * @param initialCount the number of partitions that the cluster started with. Only these
   *     partitions hold the state of apps
   * @param configuredCount the initial number of partitions according to this replica's settings
   * @param isConfirmed whether {@code initialCount} was confirmed by the cluster
   */
  private record Partitions(
      List<PartitionId> data, int initialCount, int configuredCount, boolean isConfirmed) {}

  /**
   * Creates an empty view.
   *
   * @param partitions the partitions of a new cluster, including {@link PartitionId#SYSTEM}
   */
  public LocalView(Collection<PartitionId> partitions) {
    listeners = new Listeners();
    copies = new SwitchCopies();
    machines = new ConcurrentSkipListMap<>();
    partitions.forEach(this::open);
    List<PartitionId> data = machines.keySet().stream().filter(id -> !id.isSystem()).toList();
    partitionInfo = new AtomicReference<>(new Partitions(data, data.size(), data.size(), false));
    system = stateMachine(PartitionId.SYSTEM);
    subscriber = listeners::add;
  }

  private LocalView(LocalView original, Function<NetworkListener, Subscription> subscriber) {
    this.listeners = original.listeners;
    this.machines = original.machines;
    this.partitionInfo = original.partitionInfo;
    this.system = original.system;
    this.copies = original.copies;
    this.subscriber = subscriber;
  }

  /** Returns the {@link #stateMachine} of a partition, and creates it if the partition is new. */
  public NetworkStateMachine open(PartitionId partition) {
    return machines.computeIfAbsent(
        partition, id -> new NetworkStateMachine(id, listeners, copies));
  }

  /** Sets the cluster's partitions, which must all be open. */
  void setPartitions(PartitionCount count) {
    partitionInfo.set(
        new Partitions(count.ids(), count.initial(), partitionInfo.get().configuredCount, true));
  }

  /**
   * Returns whether a command names the wrong partition. That happens if the command was built
   * before {@link #setPartitions} was called, when only the partition count in this replica's
   * settings was known.
   */
  boolean isMisaddressed(NetworkCommand.ForKey command) {
    Partitions current = partitionInfo.get();
    return current.initialCount != current.configuredCount
        && !partitionOf(command.key()).equals(command.partition());
  }

  /**
   * Returns the state machine to which the cluster applies the partition's log.
   *
   * @throws IllegalArgumentException if there is no such partition
   */
  public NetworkStateMachine stateMachine(PartitionId partition) {
    NetworkStateMachine machine = machines.get(partition);
    checkArgument(machine != null, "no partition %s. There are %s", partition, machines.keySet());
    return machine;
  }

  /**
   * Returns the desired state, with an atomic copy of each partition. Each switch appears once,
   * with all changes that this replica had applied before the call.
   *
   * @param data the {@link #dataPartitions} that the caller knows of
   * @return empty if a switch is between two partitions, or in a partition that the caller does not
   *     know. Try again when this replica has caught up.
   */
  public Optional<DesiredState> desired(List<PartitionId> data) {
    List<PartitionCopy> all =
        Stream.concat(Stream.of(PartitionId.SYSTEM), data.stream())
            .map(id -> stateMachine(id).copy())
            .toList();
    return data.containsAll(assignments().values()) ? PartitionCopy.join(all) : Optional.empty();
  }

  @Override
  public Topology topology() {
    return copies.topology(machines.values());
  }

  @Override
  public RuleIndex rules(DatapathId dpid) {
    return read(dpid, RuleIndex.EMPTY, state -> state.flows.of(dpid));
  }

  @Override
  public List<GroupEntry> groups(DatapathId dpid) {
    return read(dpid, List.of(), state -> state.groups.inOrder(dpid));
  }

  @Override
  public List<MeterEntry> meters(DatapathId dpid) {
    return read(dpid, List.of(), state -> state.meters.inOrder(dpid));
  }

  @Override
  public Optional<PartitionId> partitionOf(DatapathId dpid) {
    Optional<SwitchCopies.Holder> holder = copies.holder(dpid);
    if (holder.isPresent()) {
      return Optional.of(holder.get().partition());
    }
    PartitionId assigned = assignments().get(dpid);
    if (assigned != null && !dataPartitions().contains(assigned)) {
      // The partition was just added, and is not open on this replica yet.
      return partitionContaining(dpid);
    } else if (assigned != null && machines.get(assigned).state().topology.hasStateOf(dpid)) {
      return Optional.of(assigned);
    }
    return partitionContaining(dpid).or(() -> Optional.ofNullable(assigned));
  }

  @Override
  public boolean isReleased(DatapathId dpid) {
    return partitionOf(dpid)
        .map(partition -> stateMachine(partition).state().moves.of(dpid))
        .filter(moveState -> moveState instanceof MoveState.Gone)
        .isPresent();
  }

  /**
   * Returns the partition whose state contains the switch. This is needed because partitions are
   * applied independently, so the assignment may arrive earlier or later than the switch's state. A
   * caller that has awaited a command must see its effect in either case.
   */
  private Optional<PartitionId> partitionContaining(DatapathId dpid) {
    return machines.entrySet().stream()
        .filter(entry -> entry.getValue().state().topology.hasStateOf(dpid))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public Map<DatapathId, PartitionId> assignments() {
    return system.state().system.assignments();
  }

  @Override
  public long generationOffset(DatapathId dpid) {
    return read(dpid, 0L, state -> state.topology.generationOffsets.getOrDefault(dpid, 0L));
  }

  @Override
  public Map<DatapathId, SwitchMove> moves() {
    return system.state().system.moves();
  }

  @Override
  public DrainState drainState() {
    return system.state().system.drainState();
  }

  @Override
  public Map<String, String> configuration() {
    return system.state().system.configuration();
  }

  @Override
  public Optional<StateEntry> state(StateKey key) {
    return partitionInfo.get().isConfirmed
        ? stateMachine(partitionOf(key)).state().states.get(key)
        : machines.values().stream()
            .flatMap(machine -> machine.state().states.get(key).stream())
            .findFirst();
  }

  @Override
  public PartitionId partitionOf(StateKey key) {
    return key.partitionAmong(partitionInfo.get().initialCount);
  }

  @Override
  public Collection<StateEntry> entries(String app, String collection) {
    List<Collection<StateEntry>> parts =
        dataPartitions().stream()
            .map(id -> stateMachine(id).state().states.of(app, collection))
            .toList();
    return new Selection<>(
        Iterables.mergeSorted(parts, Comparator.comparing(entry -> entry.key().key())),
        parts.stream().mapToInt(Collection::size).sum());
  }

  @Override
  public long epoch(PartitionId partition, String subject) {
    return stateMachine(partition).state().fences.epochOf(subject);
  }

  @Override
  public List<PartitionId> dataPartitions() {
    return partitionInfo.get().data;
  }

  @Override
  public Subscription subscribe(NetworkListener listener) {
    return subscriber.apply(listener);
  }

  @Override
  public NetworkView withSubscriber(Function<NetworkListener, Subscription> newSubscriber) {
    return new LocalView(this, newSubscriber);
  }

  /**
   * Reads from the partition that has the switch on this replica. It retries if the switch is moved
   * during the read.
   */
  private <T> T read(DatapathId dpid, T valueIfUnknown, Function<PartitionState, T> reader) {
    while (true) {
      Optional<SwitchCopies.Holder> holder = copies.holder(dpid);
      T value =
          holder
              .flatMap(SwitchCopies.Holder::releasedCopy)
              .or(() -> partitionOf(dpid).map(partition -> machines.get(partition).state()))
              .map(reader)
              .orElse(valueIfUnknown);
      if (copies.holder(dpid).equals(holder)) {
        return value;
      }
    }
  }
}
