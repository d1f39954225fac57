package io.vantage.network;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.topology.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The network's state as this replica has applied it, across all partitions. Reads are local and
 * never block. All returned values and collections are immutable snapshots. Thread-safe.
 */
@PublicApi
public interface NetworkView {
  /**
   * Returns the state at this moment, as a view that never changes. Use it if several reads must
   * agree with each other. It costs no copy.
   */
  NetworkView image();

  /**
   * Returns a number that grows with every image on this replica.
   *
   * @hidden
   */
  long version();

  /**
   * Returns {@link NetworkEvent.PartitionRestored}, and then an event for each record of a
   * partition that differs from an older {@link #image}.
   *
   * @hidden
   */
  List<NetworkEvent> changesSince(NetworkView older, PartitionId partition);

  /**
   * Returns the links that have ever worked, by the direction that starts at the smaller port.
   *
   * @hidden
   */
  Map<Link, KnownLink> knownLinks();

  /**
   * Returns the switches, ports, links and hosts. It is the same instance until one of them
   * changes.
   */
  Topology topology();

  /**
   * Returns the desired rules of a switch by table, highest priority first. The list is empty for
   * an unknown switch.
   */
  default List<FlowEntry> flows(DatapathId dpid) {
    return flows(dpid, any -> true);
  }

  /** Returns the rules that pass a filter, in the same order. */
  default List<FlowEntry> flows(DatapathId dpid, Predicate<FlowEntry> filter) {
    return rules(dpid).all().stream().filter(filter).toList();
  }

  /** Returns the number of {@link #flows}, in constant time. */
  default int flowCount(DatapathId dpid) {
    return rules(dpid).size();
  }

  default Optional<FlowEntry> flow(FlowKey key) {
    return rules(key.dpid()).get(key);
  }

  /**
   * Returns the desired rules of a switch with their indexes, in constant time.
   *
   * @hidden
   */
  RuleIndex rules(DatapathId dpid);

  List<GroupEntry> groups(DatapathId dpid);

  List<MeterEntry> meters(DatapathId dpid);

  /**
   * Returns the partition that owns a switch, or empty if it is not assigned yet. During a move, it
   * is the partition whose copy of the switch this view shows.
   */
  Optional<PartitionId> partitionOf(DatapathId dpid);

  /**
   * Returns whether a moving switch is between two partitions on this replica: the old partition
   * has released the switch, and the new partition has not activated it yet.
   *
   * @hidden
   */
  boolean isReleased(DatapathId dpid);

  /**
   * Is for Vantage itself.
   *
   * @hidden
   */
  Map<DatapathId, PartitionId> assignments();

  /**
   * Returns the ongoing moves of switches to another partition.
   *
   * @hidden
   */
  Map<DatapathId, SwitchMove> moves();

  /**
   * Returns the offset that is added to the Raft term to form the generation ID in OpenFlow role
   * requests to the switch. The offset is raised if the switch reports a greater ID than the
   * cluster would send, for example after the cluster's data was wiped.
   *
   * @hidden
   */
  long generationOffset(DatapathId dpid);

  /**
   * Is for Vantage itself.
   *
   * @hidden
   */
  Map<String, String> configuration();

  /**
   * Is for Vantage itself.
   *
   * @hidden
   */
  DrainState drainState();

  /**
   * Returns an entry of an app's state.
   *
   * @hidden
   */
  Optional<StateEntry> state(StateKey key);

  /**
   * Returns all entries of one collection of an app, by key.
   *
   * @hidden
   */
  default SortedMap<String, StateEntry> states(String app, String collection) {
    SortedMap<String, StateEntry> all = new TreeMap<>();
    entries(app, collection).forEach(entry -> all.put(entry.key().key(), entry));
    return all;
  }

  /**
   * Returns the same entries in the order of their keys, without copying them.
   *
   * @hidden
   */
  Collection<StateEntry> entries(String app, String collection);

  /**
   * Returns the partition that owns an entry of an app's state, which never changes. Keys are
   * spread by hash over the partitions that the cluster began with.
   */
  PartitionId partitionOf(StateKey key);

  /**
   * Returns the data partitions, in order. Partitions may be added later.
   *
   * @hidden
   */
  List<PartitionId> dataPartitions();

  /**
   * Returns the highest epoch that a partition has seen for the subject of a {@link Fence}, or 0.
   *
   * @hidden
   */
  long epoch(PartitionId partition, String subject);

  /** Registers a listener. Closing the returned handle ends the subscription. */
  Subscription subscribe(NetworkListener listener);

  /**
   * Returns this view with another implementation of {@link #subscribe}, for example one that calls
   * listeners on an app's thread.
   *
   * @hidden
   */
  NetworkView withSubscriber(Function<NetworkListener, Subscription> subscriber);

  /** The handle of a subscription. */
  @FunctionalInterface
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
