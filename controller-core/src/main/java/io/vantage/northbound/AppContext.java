package io.vantage.northbound;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.path.FloodTree;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Paths;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gives a running app access to the network and the cluster. All methods are thread-safe and
 * non-blocking.
 */
public interface AppContext {
  /** Returns the name of the app, which is the owner of its rules. */
  String name();

  /** Returns the replica on which this instance of the app runs. */
  ReplicaId replica();

  /** Returns the clock for the time of day, which may jump. */
  Clock clock();

  /** Returns the time of a monotonic clock in nanoseconds. Use it to measure durations. */
  long nanoTime();

  /** Returns the network's state as applied on this replica. */
  NetworkView network();

  /** Returns shortest paths over the current topology. */
  Paths paths();

  /** Returns the tree along which all apps flood frames. */
  FloodTree floodTree();

  /** Returns what this app has stored for the switches. */
  default OwnRules rules() {
    return new OwnRules(this);
  }

  /**
   * Registers a handler for the packet-ins of the switches that this replica leads. It also
   * {@linkplain #requestUnmatchedPackets requests} the packets that no rule forwards. Installed
   * apps get a packet first, ordered by name. Then built-in apps get it, in the order of their
   * start.
   */
  default void onPacketIn(PacketHandler handler) {
    requestUnmatchedPackets(dpid -> true);
    onPacketIn(PacketKind.ORDINARY, handler);
  }

  /**
   * Registers a handler for one kind of packet-in, for example for packets whose time to live has
   * expired. It requests no packets.
   */
  void onPacketIn(PacketKind kind, PacketHandler handler);

  /**
   * Asks for the packets that meet a match, even if a built-in app has rules that would forward
   * them. The handler gets each packet once, at the port where it enters the network. If no handler
   * claims the packet, it continues on its way. For example:
   *
   * <pre>{@code
   * context.onPacketIn(Match.of(MatchField.IPV4, MatchField.ICMP), (packet, from) -> {
   *   pings.increment();
   *   return false;
   * });
   * }</pre>
   */
  default void onPacketIn(Match match, PacketHandler handler) {
    var unused = requestPackets(match, dpid -> true);
    onPacketIn(
        PacketKind.ORDINARY,
        (packet, from) ->
            paths().isEntry(packet.receivedAt())
                && new PacketFields(packet).meets(match)
                && handler.handle(packet, from));
  }

  /**
   * Makes some switches send the packets that meet a match to the handlers of {@link
   * #onPacketIn(PacketHandler)}, from the port where they enter the network. The request takes
   * effect a moment later, and ends when it is closed or the app stops.
   *
   * <p>The policies come first, and so do rules above {@link
   * io.vantage.model.layout.TableLayout#REQUEST_PRIORITY}. So an app can take over a flow with a
   * rule of the default priority. Requested packets are lost while no replica runs.
   */
  NetworkView.Subscription requestPackets(Match match, Predicate<DatapathId> switches);

  /**
   * Requests the frames for unknown hosts until the app stops. The switches would otherwise flood
   * them, and they still do if no handler claims them.
   */
  void requestUnmatchedPackets(Predicate<DatapathId> switches);

  /**
   * Registers a listener that runs on the app's thread when this replica becomes a switch's master.
   */
  void onMastered(Consumer<DatapathId> listener);

  /**
   * Registers a listener that runs on the app's thread when the system partition has a new leader,
   * so that {@link #leadsCluster} may have changed.
   */
  void onClusterLeader(Runnable listener);

  /**
   * Registers a listener for the rules that expire or are deleted on the switches that this replica
   * leads, with their final counters. It gets the stored rules of all owners, and the ephemeral
   * rules of apps that have such a listener. An ephemeral rule has neither an owner nor actions. A
   * report can be lost when the switch gets a new master.
   */
  void onFlowRemoved(Consumer<FlowRemoved> listener);

  /**
   * Registers a listener for the errors with which switches refuse this app's rules, groups, meters
   * and packet-outs. It is called on the replica that leads the switch.
   */
  void onError(Consumer<Refusal> listener);

  /**
   * Registers an interceptor for the packet-ins and packet-outs of all apps on this replica.
   *
   * @throws IllegalStateException if the app is not built in, because a slow interceptor would
   *     delay all apps
   */
  void intercept(PacketInterceptor interceptor);

  /**
   * Registers the app's settings, which are the same on all replicas and can be changed while the
   * app runs. The settings are a record whose components are the keys. Its compact constructor
   * should validate the values and throw an {@link IllegalArgumentException} that says which value
   * is wrong, and why. Rejected settings are not applied. Call this at most once, in {@link
   * App#start}.
   *
   * @param defaults values that apply where nothing is set
   * @param onChange called immediately with the current settings, then on the app's own thread
   *     after each change
   */
  <C extends Record> void configure(C defaults, Consumer<C> onChange);

  /** Registers a listener for changes of the network's state on this replica. */
  void onEvent(NetworkListener listener);

  /**
   * Returns whether hosts may be attached to the port: it is up, and has no link, not even a failed
   * one. Always false for switches that this replica does not lead.
   */
  boolean isEdge(ConnectPoint port);

  /**
   * Returns whether link discovery has decided what is attached to a port, which takes a second.
   * Always false for switches that this replica does not lead.
   */
  boolean isSettled(ConnectPoint port);

  /**
   * Registers a listener for the ports that have {@linkplain #isSettled settled}. It runs on the
   * event loop of the switch, and must not block.
   */
  void onSettled(Consumer<ConnectPoint> listener);

  /**
   * Returns whether this replica leads the switch's partition. Only the leader should act on a
   * switch. After a restart, this is false until the replica has caught up in all partitions,
   * because its topology may still be incomplete.
   */
  boolean leads(DatapathId dpid);

  /**
   * Returns whether this replica leads the system partition, which holds the state of the whole
   * cluster. Use it for work that only one instance of the app should do. Call it each time,
   * because the leader can change at any time.
   *
   * <p>The result is also false in three cases:
   *
   * <ul>
   *   <li>The replica has not caught up after its start.
   *   <li>The app's stored settings cannot be read, or have changed and not been delivered yet.
   *   <li>The app has been stopped in the cluster's configuration.
   * </ul>
   */
  boolean leadsCluster();

  /**
   * Returns whether this replica leads a switch and is its master. The result is also false in the
   * three cases of {@link #leadsCluster}.
   */
  boolean isMasterOf(DatapathId dpid);

  /**
   * Returns whether this replica has applied everything that was committed before its start. Until
   * then, the events that listeners receive describe earlier changes.
   */
  boolean hasCaughtUp();

  /**
   * Registers a test of whether the app has yet to adapt its rules to a change. While it is true,
   * the network has not converged, so Mininet's prompt waits, for example. The test runs on the
   * app's thread. A {@link RuleReconciler} reports its own work.
   */
  void reportPendingWork(BooleanSupplier hasPendingWork);

  /** Returns the connected switch, if this replica leads it. */
  Optional<Switch> switchOf(DatapathId dpid);

  /**
   * Reads the current port counters from a switch. The future fails if this replica does not lead
   * the switch, or if the switch does not answer in time. The same holds for the other counters.
   */
  CompletableFuture<Counters<PortCounters>> portCounters(DatapathId dpid);

  /** Reads the current counters and the age of all rules on a switch. */
  CompletableFuture<Counters<FlowCounters>> flowCounters(DatapathId dpid);

  /** Reads the current counters of a switch's flow tables. */
  CompletableFuture<Counters<TableCounters>> tableCounters(DatapathId dpid);

  /** Reads the current counters of a switch's groups. */
  CompletableFuture<Counters<EntryCounters>> groupCounters(DatapathId dpid);

  /** Reads the current counters of a switch's meters. */
  CompletableFuture<Counters<EntryCounters>> meterCounters(DatapathId dpid);

  /**
   * Adds flow rules to any switches. They get this app as their owner, and never replace a rule of
   * another one (see {@link io.vantage.network.RuleOwnership}). The future completes when all rules
   * are committed, and {@link #network} shows them. There is one commit and one receipt per switch,
   * or several for a switch with many rules. A failure is logged, and some of the rules may have
   * been added anyway.
   */
  CompletableFuture<Collection<Receipt>> addFlows(Collection<FlowRule> rules);

  /** Removes flow rules. The future behaves like that of {@link #addFlows}. */
  CompletableFuture<Collection<Receipt>> removeFlows(Collection<FlowKey> keys);

  /**
   * Adds or replaces a group, which requires OpenFlow 1.3. The future behaves like that of {@link
   * #addFlows}.
   */
  CompletableFuture<Receipt> putGroup(Group group);

  /** Removes a group. The future behaves like that of {@link #addFlows}. */
  CompletableFuture<Receipt> removeGroup(DatapathId dpid, int id);

  /**
   * Adds or replaces a meter, which requires OpenFlow 1.3. The future behaves like that of {@link
   * #addFlows}.
   */
  CompletableFuture<Receipt> putMeter(Meter meter);

  /** Removes a meter. The future behaves like that of {@link #addFlows}. */
  CompletableFuture<Receipt> removeMeter(DatapathId dpid, int id);

  /**
   * Waits until the switches have answered the latest changes of some rules, groups and meters.
   * Call it when the future of the change has completed, for example that of {@link #addFlows}.
   *
   * @return the entries that the switches have refused. After the timeout, the future fails with a
   *     {@link java.util.concurrent.TimeoutException}
   */
  CompletableFuture<List<DesiredEntry>> whenAnswered(DesiredRules entries, Duration timeout);

  /**
   * Waits until rules are on their switches, even if they have not been requested yet, or until one
   * is refused. The future behaves like that of {@link #whenAnswered}.
   */
  CompletableFuture<List<DesiredEntry>> whenInstalled(Collection<FlowKey> keys, Duration timeout);

  /**
   * Returns the persistent map with this name, which all instances of the app share.
   *
   * @param write converts a value to text
   * @param read converts such text back to the value
   */
  default <V> AppMap<V> map(String name, Function<V, String> write, Function<String, V> read) {
    return mapOf(name(), name, write, read);
  }

  /** Returns a map of another app, which takes its orders that way. */
  <V> AppMap<V> mapOf(String app, String name, Function<V, String> write, Function<String, V> read);

  /**
   * Takes one step towards making these the facts of this app. A {@link FactPublisher} takes all
   * steps.
   *
   * @return whether the step has changed anything. The future behaves like that of {@link
   *     #addFlows}
   */
  CompletableFuture<Boolean> publish(Collection<? extends Record> facts);

  /** Returns a counter that all instances of this app share. */
  default AppCounter counter(String name) {
    return counterOf(name(), name);
  }

  /** Returns a counter of another app. */
  AppCounter counterOf(String app, String name);

  /**
   * Returns the metrics of all links, with loads that are at most two seconds old. After a pause of
   * 30 s, a call takes a quarter of a second.
   */
  CompletableFuture<LinkMetrics> linkMetrics();

  /**
   * Serves a REST operation at {@code /api/v1/apps/NAME/api/PATH}, on the app's thread of the
   * replica that gets the request. GET needs a viewer's token, and all other methods an operator's.
   *
   * @param path for example {@code blocked/{ip}}, whose last part becomes a parameter of the
   *     request
   * @param handler returns JSON. An {@link IllegalArgumentException} becomes the status 400, and a
   *     {@link java.util.NoSuchElementException} 404
   */
  void serve(String method, String path, Function<AppRequest, String> handler);

  /**
   * Records where a host is attached. Repeating what is already known is cheap. The call is ignored
   * while the host's port exceeds its rate limit for host updates.
   */
  void learn(Host host);

  /**
   * Probes whether a host is still at its location and has this address, and records the address if
   * so. Call this before answering on behalf of a host, because its entry may be out of date.
   *
   * @return whether the host has answered within about 100 ms. The future never fails
   */
  CompletableFuture<Boolean> confirm(Host host, InetAddress address);

  /**
   * Raises the alarm "blocked" at a port whose frames the app drops. It ends a minute after the
   * last call. The message should say what to do.
   */
  void reportBlocked(ConnectPoint port, String message);

  /** Removes a host from the network's state, unless it has since been seen elsewhere. */
  void forget(Host host);

  /**
   * Sends a frame out of a port anywhere in the network, through the leader of its switch. The
   * frame passes no flow table of that switch.
   */
  void send(ConnectPoint port, byte[] frame);

  /**
   * Delivers a packet-in again, to the apps on the replica that is the master of its switch now.
   * Call it for a packet that the app has kept while the master changed.
   */
  void redeliver(PacketIn packet);

  /**
   * Sends a frame that the app has created, such as an ARP probe, directly out of edge ports. It
   * crosses no link and no flow table, so use {@link Switch#flood} for the frames of hosts.
   *
   * @param except a port to leave out. The frame leaves by all other edge ports in the same
   *     broadcast domain. With {@link ConnectPoint#NOWHERE}, the frame leaves by the edge ports of
   *     all switches
   */
  void broadcast(byte[] frame, ConnectPoint except);

  /**
   * Runs a task on this app's own thread after a delay, unless the app is stopped first. Tasks of
   * an app never run concurrently.
   *
   * @throws io.vantage.cluster.OverloadedException if too many tasks are waiting
   */
  void schedule(Duration delay, Runnable task);

  /**
   * Runs a task repeatedly, with this delay between the end of one run and the start of the next.
   * See {@link #schedule}.
   */
  void every(Duration period, Runnable task);

  /**
   * Registers a task that runs when this instance of the app stops. Use it to release resources,
   * such as sockets and threads, that the context does not manage.
   */
  void onStop(Runnable task);
}
