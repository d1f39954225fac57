package io.vantage.network.store;

import com.google.common.collect.Iterables;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.DrainState;
import io.vantage.network.KnownLink;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.Selection;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchMove;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.pcollections.TreePMap;

/**
 * The network at one moment: an image of each partition, and what is derived from all of them. It
 * never changes, so all reads agree with each other.
 */
final class NetworkImage implements NetworkView {
  final TreePMap<PartitionId, PartitionImage> partitions;
  final ShownCopies copies;
  final Layout layout;
  private final long version;
  private final Topology topology;
  private final Map<Link, KnownLink> knownLinks;
  private final SystemStore.Tables system;

  /**
   * The data partitions that this replica has opened.
   *
   * @param initialCount the number of partitions that the cluster started with. Only these hold the
   *     state of apps
   * @param isConfirmed whether that number comes from the cluster, and not from the settings
   */
  record Layout(List<PartitionId> data, int initialCount, boolean isConfirmed) {}

  NetworkImage(
      long version,
      Layout layout,
      TreePMap<PartitionId, PartitionImage> partitions,
      ShownCopies copies,
      Topology topology,
      Map<Link, KnownLink> knownLinks) {
    this.version = version;
    this.layout = layout;
    this.partitions = partitions;
    this.copies = copies;
    this.topology = topology;
    this.knownLinks = knownLinks;
    this.system = partitions.get(PartitionId.SYSTEM).system();
  }

  @Override
  public NetworkView image() {
    return this;
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public List<NetworkEvent> changesSince(NetworkView older, PartitionId partition) {
    return ImageComparison.events((NetworkImage) older, this, partition);
  }

  @Override
  public Topology topology() {
    return topology;
  }

  @Override
  public Map<Link, KnownLink> knownLinks() {
    return knownLinks;
  }

  /** Returns the image that has the shown copy of a switch, or one without that switch. */
  PartitionImage sourceOf(DatapathId dpid) {
    PartitionImage released = copies.released().get(dpid);
    return released != null
        ? released
        : partitions.get(partitionOf(dpid).orElse(PartitionId.SYSTEM));
  }

  /** Returns the shown entries of a host, the latest first. */
  List<Host> entriesOf(HostKey key) {
    List<Host> entries = new ArrayList<>();
    for (PartitionImage each : partitions.values()) {
      for (Host host : each.topology().host(key)) {
        if (copies.shows(each.partition(), host.location().dpid())) {
          entries.add(host);
        }
      }
    }
    copies
        .released()
        .forEach((dpid, last) -> last.topology().hostAt(dpid, key).ifPresent(entries::add));
    entries.sort(HostKey.BY_SIGHTING.reversed());
    return entries;
  }

  @Override
  public RuleIndex rules(DatapathId dpid) {
    return sourceOf(dpid).flowsOf(dpid);
  }

  @Override
  public List<GroupEntry> groups(DatapathId dpid) {
    return List.copyOf(sourceOf(dpid).groupsOf(dpid).all());
  }

  @Override
  public List<MeterEntry> meters(DatapathId dpid) {
    return List.copyOf(sourceOf(dpid).metersOf(dpid).all());
  }

  @Override
  public long generationOffset(DatapathId dpid) {
    return sourceOf(dpid).topology().generationOffset(dpid);
  }

  /**
   * The assignment of a switch may arrive earlier or later than its state. A caller that has
   * awaited a command must see its effect in either case.
   */
  @Override
  public Optional<PartitionId> partitionOf(DatapathId dpid) {
    Optional<ShownCopies.Holder> holder = copies.holder(dpid);
    if (holder.isPresent()) {
      return Optional.of(holder.get().partition());
    }
    // A partition that was just added may not be open on this replica yet.
    PartitionId assigned = assignments().get(dpid);
    boolean isOpen = assigned != null && layout.data.contains(assigned);
    if (isOpen && partitions.get(assigned).topology().hasStateOf(dpid)) {
      return Optional.of(assigned);
    }
    for (PartitionImage each : partitions.values()) {
      if (each.topology().hasStateOf(dpid)) {
        return Optional.of(each.partition());
      }
    }
    return isOpen ? Optional.of(assigned) : Optional.empty();
  }

  @Override
  public boolean isReleased(DatapathId dpid) {
    return partitionOf(dpid)
        .filter(partition -> partitions.get(partition).moveStateOf(dpid) instanceof MoveState.Gone)
        .isPresent();
  }

  @Override
  public Map<DatapathId, PartitionId> assignments() {
    return system.assignments();
  }

  @Override
  public Map<DatapathId, SwitchMove> moves() {
    return system.moves();
  }

  @Override
  public DrainState drainState() {
    return system.drainState();
  }

  @Override
  public Map<String, String> configuration() {
    return system.configuration();
  }

  @Override
  public Optional<StateEntry> state(StateKey key) {
    return layout.isConfirmed
        ? partitions.get(partitionOf(key)).states().get(key)
        : partitions.values().stream().flatMap(each -> each.states().get(key).stream()).findFirst();
  }

  @Override
  public PartitionId partitionOf(StateKey key) {
    return key.partitionAmong(layout.initialCount);
  }

  @Override
  public Collection<StateEntry> entries(String app, String collection) {
    List<Collection<StateEntry>> parts =
        layout.data.stream().map(id -> partitions.get(id).states().of(app, collection)).toList();
    return new Selection<>(
        Iterables.mergeSorted(parts, Comparator.comparing(entry -> entry.key().key())),
        parts.stream().mapToInt(Collection::size).sum());
  }

  @Override
  public long epoch(PartitionId partition, String subject) {
    return partitions.get(partition).epochs().getOrDefault(subject, 0L);
  }

  @Override
  public List<PartitionId> dataPartitions() {
    return layout.data;
  }

  /** Does nothing, because an image has no events. */
  @Override
  public Subscription subscribe(NetworkListener listener) {
    return () -> {};
  }

  @Override
  public NetworkView withSubscriber(Function<NetworkListener, Subscription> subscriber) {
    return this;
  }
}
