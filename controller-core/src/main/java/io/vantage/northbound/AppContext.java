package io.vantage.northbound;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.Meter;
import io.vantage.model.PortCounters;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.path.Paths;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** An app's access to the network. Thread-safe; never blocks. */
public interface AppContext {
  /** Returns the replica on which this instance of the app runs. */
  ReplicaId replica();

  /** Returns the clock for the time of day, which may jump. */
  Clock clock();

  /** Returns nanoseconds since an arbitrary origin, by a clock that never jumps: for durations. */
  long nanoTime();

  /** Returns the network's state as applied on this replica. */
  NetworkView network();

  /** Returns shortest paths and flood trees over the current topology. */
  Paths paths();

  /**
   * Registers a handler for packets of the switches that this replica leads. Installed apps get
   * them first, by name, then built-in ones in the order of their start.
   */
  void onPacketIn(PacketHandler handler);

  /**
   * Registers an interceptor for what passes between this replica and its switches, for any app.
   *
   * @throws IllegalStateException if the app was installed: it could hold up all others
   */
  void intercept(PacketInterceptor interceptor);

  /**
   * Registers settings that can be changed while the app runs and are the same on all replicas.
   * They are a record: its components are the keys, and its compact constructor checks the values
   * and throws {@link IllegalArgumentException} naming the rule; settings that it rejects are not
   * applied. Call it at most once, in {@link App#start}.
   *
   * @param defaults values that apply where nothing is set
   * @param onChange called immediately with the current settings, then on the app's own thread
   *     after each change
   */
  <C extends Record> void configure(C defaults, Consumer<C> onChange);

  /** Registers a listener for changes of the network's state on this replica. */
  void onEvent(NetworkListener listener);

  /**
   * Returns whether the port is up and discovery has settled on it without a link: a place for
   * hosts. Known only for the switches that this replica leads; false for all others.
   */
  boolean isEdge(ConnectPoint port);

  /**
   * Returns whether the port's links cross an unmanaged switch, which learns addresses by itself.
   * Known only for the switches that this replica leads; false for all others.
   */
  boolean isShared(ConnectPoint port);

  /**
   * Returns whether this replica leads the switch's partition; only the leader should act on it.
   * False until this replica has caught up in all partitions after its start: half a network
   * misleads.
   */
  boolean leads(DatapathId dpid);

  /**
   * Returns true on one replica of the cluster, the leader of the system partition: for work to be
   * done once, not by every instance of the app. False until that replica has caught up in all
   * partitions after its start, while the app's stored settings cannot be read, and once the
   * cluster has stopped the app. Ask again each time; leadership moves.
   */
  boolean leadsCluster();

  /**
   * Returns whether this replica has caught up after its start. Until then, its events tell of
   * earlier changes.
   */
  boolean isUpToDate();

  /** Returns the connected switch, if this replica leads it. */
  Optional<Switch> switchOf(DatapathId dpid);

  /**
   * Requests the port counters of a switch.
   *
   * @return fails if this replica does not lead the switch, or if the switch does not answer in
   *     time
   */
  CompletableFuture<List<PortCounters>> portCounters(DatapathId dpid);

  /** Requests the counters of a switch's rules, of all apps; fails like {@link #portCounters}. */
  CompletableFuture<List<FlowCounters>> flowCounters(DatapathId dpid);

  /**
   * Adds flow rules, for any switches. Completes when all are committed; only then are they sent to
   * the switches. There is one commit, with a receipt, for each switch, or several for many rules.
   * If this fails, which is logged, some of the rules may have been added all the same.
   */
  CompletableFuture<Collection<Receipt>> addFlows(Collection<FlowRule> rules);

  CompletableFuture<Collection<Receipt>> removeFlows(Collection<FlowKey> keys);

  /** Adds a group; completes and fails like {@link #addFlows}. Requires OpenFlow 1.3. */
  CompletableFuture<Receipt> putGroup(Group group);

  CompletableFuture<Receipt> removeGroup(DatapathId dpid, int id);

  /** Adds a meter; completes and fails like {@link #addFlows}. Requires OpenFlow 1.3. */
  CompletableFuture<Receipt> putMeter(Meter meter);

  CompletableFuture<Receipt> removeMeter(DatapathId dpid, int id);

  /**
   * Returns a persistent map that all instances of this app share; the same name is the same map.
   *
   * @param write converts a value to text
   * @param read converts such text back to the value
   */
  <V> AppMap<V> map(String name, Function<V, String> write, Function<String, V> read);

  /** Returns a counter that all instances of this app share. */
  AppCounter counter(String name);

  /**
   * Records where a host is attached; repeating known facts costs nothing. Does nothing while its
   * port is over its budget of changes.
   */
  void learn(Host host);

  /**
   * Probes whether a host is where it was seen and has this address; if so, records that too. Call
   * it before answering on behalf of a host: what was seen yesterday may be out of date.
   *
   * @return false also if the host has not answered within a tenth of a second; never fails
   */
  CompletableFuture<Boolean> confirm(Host host, InetAddress address);

  /** Removes a host from the network's state, unless it has since been seen elsewhere. */
  void forget(Host host);

  /**
   * Sends a frame out of a port anywhere in the network, through the leader of its switch. The
   * frame passes no flow table of that switch.
   */
  void send(ConnectPoint port, byte[] frame);

  /**
   * Sends a frame that the app has created, such as an ARP probe, directly out of edge ports. It
   * crosses no link and no flow table, so use {@link Switch#flood} for the frames of hosts.
   *
   * @param except the frame leaves by all other edge ports in the broadcast domain of this port.
   *     With {@link ConnectPoint#NOWHERE}, it leaves by the edge ports of all switches
   */
  void broadcast(byte[] frame, ConnectPoint except);

  /**
   * Runs a task on this app's own thread after a delay, unless the app is stopped first. Tasks of
   * an app never run concurrently.
   *
   * @throws io.vantage.cluster.OverloadedException if too many tasks are waiting
   */
  void schedule(Duration delay, Runnable task);

  /** Runs a task repeatedly, each time one period after it has finished; see {@link #schedule}. */
  void every(Duration period, Runnable task);

  /**
   * Registers a task that runs when this instance of the app stops. Use it to release resources,
   * such as sockets and threads, that the context does not manage.
   */
  void onStop(Runnable task);
}
