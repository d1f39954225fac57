package io.vantage.northbound;

import io.vantage.cluster.Leadership;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkView;
import io.vantage.path.FloodTree;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Adds what only Vantage's own apps and helpers need. It is not part of the API for users, and may
 * change in any release.
 */
public interface InternalContext extends AppContext {
  /** Returns the whole of a context. The runtime gives every app an instance of this interface. */
  static InternalContext of(AppContext context) {
    return (InternalContext) context;
  }

  /** Returns the tree along which all apps flood frames. */
  FloodTree floodTree();

  /** Returns what this app has stored for the switches. */
  default OwnRules rules() {
    return rulesIn(network());
  }

  /** Returns this app's rules as an {@linkplain NetworkView#image image} shows them. */
  default OwnRules rulesIn(NetworkView image) {
    return new OwnRules(image, name());
  }

  /**
   * Returns the terms in which this replica leads partitions, and has caught up with them. An image
   * is fit for a decision only if this is the same before it was taken and at the decision.
   */
  List<Leadership> leaderships();

  @Override
  default void onPacketIn(PacketHandler handler) {
    requestUnmatchedPackets(dpid -> true);
    onPacketIn(PacketKind.ORDINARY, handler);
  }

  @Override
  default void onPacketIn(Match match, FailMode mode, PacketHandler handler) {
    var _ = requestPackets(match, dpid -> true);
    onPacketIn(
        PacketKind.ORDINARY,
        (packet, from) ->
            paths().isEntry(packet.receivedAt())
                && new PacketFields(packet).meets(match)
                && handler.handle(packet, from));
    if (mode == FailMode.CLOSED) {
      failClosed(match);
    }
  }

  /** Drops the packets that meet a match whenever this app does not answer for them. */
  void failClosed(Match match);

  @Override
  default void watchPackets(Match match, Consumer<PacketIn> watcher) {
    boolean wantsLldp = match.fields().contains(MatchField.LLDP);
    onCopy(copy -> {
      if (new PacketFields(copy).meets(match)
          && (wantsLldp || PacketKind.of(copy) != PacketKind.LLDP)) {
        watcher.accept(copy);
      }
    });
    requestCopies(match, dpid -> true);
  }

  /**
   * Makes some switches copy the packets that meet a match for the listeners of {@link #onCopy}, at
   * the port where they enter the network. The request ends when the app stops.
   */
  void requestCopies(Match match, Predicate<DatapathId> switches);

  /** Registers a listener for the copies that any app has requested. */
  void onCopy(Consumer<PacketIn> listener);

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
   * Registers a listener that runs on the app's thread when the system partition has a new leader,
   * so that {@link #leadsCluster} may have changed.
   */
  void onClusterLeader(Runnable listener);

  /**
   * Registers an interceptor for the packet-ins and packet-outs of all apps on this replica.
   *
   * @throws IllegalStateException if the app is not built in, because a slow interceptor would
   *     delay all apps
   */
  void intercept(PacketInterceptor interceptor);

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
   * Returns whether this replica leads a switch and is its master. The result is also false in the
   * three cases of {@link #leadsCluster}.
   */
  boolean isMasterOf(DatapathId dpid);

  @Override
  InternalContext asLeader();

  /** Is like {@link #asLeader}, for changes that this replica decides as the master of a switch. */
  InternalContext asMasterOf(DatapathId dpid);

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

  /** Returns a rule as {@link #addFlows} would store it, with its owner and its table. */
  FlowRule asStored(FlowRule rule);

  /**
   * Waits until the switches have answered the latest changes of some rules, groups and meters.
   * Call it when the future of the change has completed, for example that of {@link #addFlows}.
   *
   * @return the entries that the switches have refused. After the timeout, the future fails with a
   *     {@link java.util.concurrent.TimeoutException}
   */
  CompletableFuture<List<DesiredEntry>> whenAnswered(DesiredRules entries, Duration timeout);

  @Override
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

  @Override
  default AppCounter counter(String name) {
    return counterOf(name(), name);
  }

  /** Returns a counter of another app. */
  AppCounter counterOf(String app, String name);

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
   * Delivers a packet-in again, to the apps on the replica that is the master of its switch now.
   * Call it for a packet that the app has kept while the master changed.
   */
  void redeliver(PacketIn packet);
}
