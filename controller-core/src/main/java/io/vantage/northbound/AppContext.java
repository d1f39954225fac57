package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Paths;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gives a running app access to the network and the cluster. All methods are thread-safe and
 * non-blocking.
 */
@PublicApi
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

  /**
   * Registers a handler for the packets that no rule forwards, and for those that the app's rules
   * send to the controller. It gets the packets of the switches that this replica leads.
   */
  void onPacketIn(PacketHandler handler);

  /**
   * Registers a handler for one kind of packet-in, for example for packets whose time to live has
   * expired. It requests no packets.
   */
  void onPacketIn(PacketKind kind, PacketHandler handler);

  /**
   * Registers a handler that decides on the packets which meet a match, even if a built-in app has
   * rules that would forward them. Each packet waits for the handler at the port where it enters
   * the network. If no handler claims the packet, it continues on its way. The request has the
   * priority 90 among the app's own rules, so the app can take over a flow with a rule of the
   * default priority. For example, this handler drops the pings that arrive at port 3:
   *
   * <pre>{@code
   * Match pings = Match.of(MatchField.IPV4, MatchField.ICMP);
   * context.onPacketIn(pings, (packet, from) -> packet.inPort() == 3);
   * }</pre>
   *
   * <p>The handler {@linkplain FailMode#CLOSED fails closed}, until the app is stopped on purpose.
   * To only look at packets, use {@link #watchPackets}.
   */
  default void onPacketIn(Match match, PacketHandler handler) {
    onPacketIn(match, FailMode.CLOSED, handler);
  }

  /** Registers a handler like {@link #onPacketIn(Match, PacketHandler)}, which may fail open. */
  void onPacketIn(Match match, FailMode mode, PacketHandler handler);

  /**
   * Registers a watcher, which gets a copy of each packet that meets a match. The packet itself
   * goes on at once, so the watcher can neither delay nor change it. The copy is made once, where
   * the packet enters the network, unless a policy or the rule of an operator has dropped the
   * packet. Copies are lost if the watcher is too slow. For example:
   *
   * <pre>{@code
   * context.watchPackets(Match.of(MatchField.IPV4, MatchField.ICMP), copy -> pings.increment());
   * }</pre>
   */
  void watchPackets(Match match, Consumer<PacketIn> watcher);

  /**
   * Registers a listener that runs on the app's thread when this replica becomes a switch's master.
   */
  void onMastered(Consumer<DatapathId> listener);

  /**
   * Registers a listener for the rules that expire or are deleted on the switches that this replica
   * leads, with their final counters. It gets the stored rules of all owners, and the ephemeral
   * rules of apps that have such a listener. An ephemeral rule has no actions. A report can be lost
   * when the switch gets a new master.
   */
  void onFlowRemoved(Consumer<FlowRemoved> listener);

  /**
   * Registers a listener for the errors with which switches refuse this app's rules, groups, meters
   * and packet-outs. It is called on the replica that leads the switch.
   */
  void onError(Consumer<Refusal> listener);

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
   * Returns a context for the changes that this replica decides now, because it {@linkplain
   * #leadsCluster leads the cluster}. They fail with an {@link
   * io.vantage.network.OutdatedDecisionException} once another replica has taken over. So a replica
   * that was paused cannot undo the work of its successor. Call this method for each decision.
   */
  AppContext asLeader();

  /** Returns the connected switch, if this replica leads it. */
  Optional<Switch> switchOf(DatapathId dpid);

  /**
   * Reads the current port counters from a switch. The future fails if this replica does not lead
   * the switch, or if the switch does not answer in time. The same holds for the other counters.
   */
  CompletableFuture<Counters<PortCounters>> portCounters(DatapathId dpid);

  /** Reads the current counters and the age of all rules on a switch. */
  CompletableFuture<Counters<FlowCounters>> flowCounters(DatapathId dpid);

  /**
   * Reads the counters of the rules in the app's own table, which costs much less than reading all.
   * They are empty for a switch that gives apps no tables of their own.
   */
  CompletableFuture<Counters<FlowCounters>> ownFlowCounters(DatapathId dpid);

  /** Reads the current counters of a switch's flow tables. */
  CompletableFuture<Counters<TableCounters>> tableCounters(DatapathId dpid);

  /** Reads the current counters of a switch's groups. */
  CompletableFuture<Counters<EntryCounters>> groupCounters(DatapathId dpid);

  /** Reads the current counters of a switch's meters. */
  CompletableFuture<Counters<EntryCounters>> meterCounters(DatapathId dpid);

  /**
   * Adds flow rules to any switches. They get this app as their owner, and go into its own table
   * unless they name another one. The future completes when all rules are committed, and {@link
   * #network} shows them. There is one commit and one receipt per switch, or several for a switch
   * with many rules. A failure is logged, and some of the rules may have been added anyway.
   */
  CompletableFuture<Collection<Receipt>> addFlows(Collection<FlowRule> rules);

  /** Returns the rules that this app has added to a switch, each with its state. */
  default List<FlowEntry> ownFlows(DatapathId dpid) {
    return List.copyOf(network().rules(dpid).ownedBy(name()));
  }

  /**
   * Returns a test for whether an operator, an intent or another app may drop or forward some of
   * the packets of a match on a switch. An app that {@linkplain App#yieldsToOthers yields} would
   * not get these packets. The test knows the stored rules of this moment, but no packet handlers,
   * no ephemeral rules, and none from ovs-ofctl.
   */
  default Predicate<Match> decidedByOthers(DatapathId dpid) {
    return RulesOfOthers.on(network(), dpid);
  }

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
   * Waits until rules are on their switches, even if they have not been requested yet, or until one
   * is refused. Call it when the future of {@link #addFlows} has completed.
   *
   * @return the rules that the switches have refused. After the timeout, the future fails with a
   *     {@link java.util.concurrent.TimeoutException}
   */
  CompletableFuture<List<DesiredEntry>> whenInstalled(Collection<FlowKey> keys, Duration timeout);

  /**
   * Returns the persistent map with this name, which all instances of the app share.
   *
   * @param write converts a value to text
   * @param read converts such text back to the value
   */
  <V> AppMap<V> map(String name, Function<V, String> write, Function<String, V> read);

  /** Returns a counter that all instances of this app share. */
  AppCounter counter(String name);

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
   * @param handler returns an object that is sent as JSON, such as a record, a list or a map. To
   *     choose the status, it returns an {@link AppResponse}. An {@link IllegalArgumentException}
   *     becomes the status 400, and a {@link java.util.NoSuchElementException} 404
   */
  void serve(String method, String path, Function<AppRequest, ?> handler);

  /**
   * Sends a frame out of a port anywhere in the network, through the leader of its switch. The
   * frame passes no flow table of that switch.
   */
  void send(ConnectPoint port, byte[] frame);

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
