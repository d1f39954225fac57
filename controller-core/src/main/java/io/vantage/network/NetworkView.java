package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.GroupEntry;
import io.vantage.model.MeterEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The network's state as applied on this replica, across all partitions. Reads never leave the
 * process and never block; values and collections are immutable snapshots. Thread-safe.
 */
public interface NetworkView {
  /** Returns switches, ports, links and hosts; the same instance until one of them changes. */
  Topology topology();

  /** Returns the desired rules of a switch by table, highest priority first; empty if unknown. */
  default List<FlowEntry> flows(DatapathId dpid) {
    return flows(dpid, any -> true);
  }

  /** Returns some of the rules, in the same order; much faster than sorting all of them first. */
  List<FlowEntry> flows(DatapathId dpid, Predicate<FlowEntry> filter);

  /** Returns the number of {@link #flows}, in constant time. */
  int flowCount(DatapathId dpid);

  Optional<FlowEntry> flow(FlowKey key);

  List<GroupEntry> groups(DatapathId dpid);

  List<MeterEntry> meters(DatapathId dpid);

  /**
   * Returns the partition that owns a switch, once assigned. During a move, it is the one whose
   * copy of the switch this view shows.
   */
  Optional<PartitionId> partitionOf(DatapathId dpid);

  /**
   * Returns whether that partition has released the switch to another, which lags behind in this
   * view.
   */
  boolean isReleased(DatapathId dpid);

  Map<DatapathId, PartitionId> assignments();

  /** Returns the ongoing moves of switches to another partition. */
  Map<DatapathId, SwitchMove> moves();

  /**
   * Returns the offset added to the Raft term to form the switch's generation ID; raised when the
   * switch reports a greater ID than the cluster would send, as after the cluster was wiped.
   */
  long generationBase(DatapathId dpid);

  Map<String, String> configuration();

  DrainState drainState();

  /** Returns an entry of an app's state. */
  Optional<StateEntry> state(StateKey key);

  /** Returns all entries of one collection of an app, by key. */
  SortedMap<String, StateEntry> states(String app, String collection);

  /**
   * Returns the partition that owns an entry of an app's state, which never changes. Keys are
   * spread by hash over the partitions that the cluster began with.
   */
  PartitionId partitionOf(StateKey key);

  /** Returns the data partitions, in order; more may be added. */
  List<PartitionId> dataPartitions();

  /** Registers a listener; closing the returned handle ends the subscription. */
  Subscription subscribe(NetworkListener listener);

  /** Returns this view with another way to subscribe, such as one with a thread of its own. */
  NetworkView subscribingBy(Function<NetworkListener, Subscription> subscriber);

  /** The handle of a subscription. */
  @FunctionalInterface
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
