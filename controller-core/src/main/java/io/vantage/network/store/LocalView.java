package io.vantage.network.store;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.DrainState;
import io.vantage.network.KnownLink;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchMove;
import io.vantage.network.topology.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Implements {@link NetworkView} on the state machines of all partitions on this replica. Create it
 * first, pass its {@link #stateMachine state machines} to the cluster, and then pass both to {@link
 * ReplicatedNetwork}.
 *
 * <p>Each read uses the latest {@link NetworkImage}.
 */
public final class LocalView implements NetworkView {
  private final ImagePublisher publisher;
  private final SortedMap<PartitionId, NetworkStateMachine> machines;
  private final Function<NetworkListener, Subscription> subscriber;

  /** The initial number of data partitions according to this replica's settings. */
  private final int configuredCount;

  /**
   * Creates an empty view.
   *
   * @param partitions the partitions of a new cluster, including {@link PartitionId#SYSTEM}
   */
  public LocalView(Collection<PartitionId> partitions) {
    List<PartitionId> data = partitions.stream().filter(id -> !id.isSystem()).sorted().toList();
    configuredCount = data.size();
    publisher = new ImagePublisher(new NetworkImage.Layout(data, configuredCount, false));
    machines = new ConcurrentSkipListMap<>();
    partitions.forEach(this::open);
    subscriber = publisher.listeners::add;
  }

  private LocalView(LocalView original, Function<NetworkListener, Subscription> subscriber) {
    this.publisher = original.publisher;
    this.machines = original.machines;
    this.configuredCount = original.configuredCount;
    this.subscriber = subscriber;
  }

  /** Returns the {@link #stateMachine} of a partition, and creates it if the partition is new. */
  public NetworkStateMachine open(PartitionId partition) {
    return machines.computeIfAbsent(partition, id -> new NetworkStateMachine(id, publisher));
  }

  /** Sets the cluster's partitions, which must all be open. */
  void setPartitions(PartitionCount count) {
    publisher.setLayout(new NetworkImage.Layout(count.ids(), count.initial(), true));
  }

  /**
   * Returns whether a command names the wrong partition. That happens if the command was built
   * before {@link #setPartitions} was called, when only the partition count in this replica's
   * settings was known.
   */
  boolean isMisaddressed(NetworkCommand.ForKey command) {
    return latest().layout.initialCount() != configuredCount
        && !partitionOf(command.key()).equals(command.partition());
  }

  NetworkImage latest() {
    return publisher.latest();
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
   * Returns the desired state, as one image shows it. Each switch appears once, with all changes
   * that this replica had applied before the call.
   *
   * @param data the {@link #dataPartitions} that the caller knows of
   * @return empty if a switch is between two partitions, or in a partition that the caller does not
   *     know. Try again when this replica has caught up.
   */
  public Optional<DesiredState> desired(List<PartitionId> data) {
    NetworkImage image = latest();
    List<PartitionCopy> all =
        Stream.concat(Stream.of(PartitionId.SYSTEM), data.stream())
            .map(id -> PartitionCopy.of(image.partitions.get(id)))
            .toList();
    return data.containsAll(image.assignments().values())
        ? PartitionCopy.join(all)
        : Optional.empty();
  }

  @Override
  public NetworkView image() {
    return latest();
  }

  @Override
  public long version() {
    return latest().version();
  }

  @Override
  public List<NetworkEvent> changesSince(NetworkView older, PartitionId partition) {
    return latest().changesSince(older, partition);
  }

  @Override
  public Topology topology() {
    return latest().topology();
  }

  @Override
  public Map<Link, KnownLink> knownLinks() {
    return latest().knownLinks();
  }

  @Override
  public RuleIndex rules(DatapathId dpid) {
    return latest().rules(dpid);
  }

  @Override
  public List<GroupEntry> groups(DatapathId dpid) {
    return latest().groups(dpid);
  }

  @Override
  public List<MeterEntry> meters(DatapathId dpid) {
    return latest().meters(dpid);
  }

  @Override
  public Optional<PartitionId> partitionOf(DatapathId dpid) {
    return latest().partitionOf(dpid);
  }

  @Override
  public PartitionId partitionOf(StateKey key) {
    return latest().partitionOf(key);
  }

  @Override
  public boolean isReleased(DatapathId dpid) {
    return latest().isReleased(dpid);
  }

  @Override
  public Map<DatapathId, PartitionId> assignments() {
    return latest().assignments();
  }

  @Override
  public long generationOffset(DatapathId dpid) {
    return latest().generationOffset(dpid);
  }

  @Override
  public Map<DatapathId, SwitchMove> moves() {
    return latest().moves();
  }

  @Override
  public DrainState drainState() {
    return latest().drainState();
  }

  @Override
  public Map<String, String> configuration() {
    return latest().configuration();
  }

  @Override
  public Optional<StateEntry> state(StateKey key) {
    return latest().state(key);
  }

  @Override
  public Collection<StateEntry> entries(String app, String collection) {
    return latest().entries(app, collection);
  }

  @Override
  public long epoch(PartitionId partition, String subject) {
    return latest().epoch(partition, subject);
  }

  @Override
  public List<PartitionId> dataPartitions() {
    return latest().dataPartitions();
  }

  @Override
  public Subscription subscribe(NetworkListener listener) {
    return subscriber.apply(listener);
  }

  @Override
  public NetworkView withSubscriber(Function<NetworkListener, Subscription> newSubscriber) {
    return new LocalView(this, newSubscriber);
  }
}
