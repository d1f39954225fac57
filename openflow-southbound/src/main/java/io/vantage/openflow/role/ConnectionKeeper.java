package io.vantage.openflow.role;

import static java.util.Comparator.comparing;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.openflow.reachability.SwitchRelays;
import io.vantage.openflow.session.SwitchLoop;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this replica connected to the switches of the partitions that it leads. Confined to the
 * timer thread.
 *
 * <ul>
 *   <li>If a switch is not connected to this replica, this class opens a relay through the nearest
 *       replica that has a connection. The relay is closed when this replica no longer leads the
 *       partition.
 *   <li>If no replica has a connection, this class reports the switch as disconnected. It first
 *       waits one second after losing a connection, or three seconds after becoming leader, because
 *       the switch may be about to connect.
 *   <li>If a switch is relayed, and the leader of another partition has been directly connected to
 *       it for ten seconds, the switch is moved to that partition. Only a few switches move at a
 *       time.
 * </ul>
 *
 * <p>A sweep is one periodic check of the switches that need attention, which are normally none.
 * This class counts sweeps instead of reading a clock, so that a replica that was paused does not
 * report all switches as disconnected.
 */
public final class ConnectionKeeper {
  /** Time between two calls of {@link #sweep}. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionKeeper.class);

  private static final int SWEEPS_AFTER_LOSS = 2;
  private static final int SWEEPS_AFTER_ELECTION = 6;
  private static final int SWEEPS_FOR_HANDSHAKE = 10;
  private static final int MAX_SWEEPS_IN_QUEUE = 120;

  /**
   * The number of sweeps before a former leader closes its relay. By then, the new leader has
   * requested the connection if it needs it.
   */
  private static final int SWEEPS_BEFORE_RELEASE = 4;

  /**
   * The number of sweeps that a connection must last before the back-off is reset. It is also how
   * long another partition must be the better choice before the switch is moved there.
   */
  private static final int STABLE_SWEEPS = 20;

  /**
   * After this many consecutive failures, which take about three seconds, the switch counts as
   * disconnected.
   */
  private static final int MAX_FAILURES = 6;

  /** After this many sweeps, all switches are checked, in case an event was missed. */
  private static final int SWEEPS_PER_FULL_CHECK = 60;

  private static final int MAX_MOVES = 3;
  private static final Duration UNKNOWN_RTT = Duration.ofDays(1);

  private final Network network;
  private final Mastership mastership;
  private final Reachability reachability;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;
  private final Supplier<SwitchRelays> relays;
  private final SwitchLoop timers;

  /** The switches that need attention. */
  private final Map<DatapathId, SwitchState> states = new HashMap<>();

  private long sweeps;

  /** The state of one switch. It is replaced when this replica gains or loses leadership. */
  private static final class SwitchState {
    final boolean leads;

    /** The sweeps left until the switch is reported as disconnected, or its relay is closed. */
    int sweepsLeft;

    /**
     * The number of sweeps in which the switch was connected to another replica, but not this one.
     */
    int sweepsConnectedElsewhere;

    Attempts attempts = new Attempts();

    /** A partition whose leader is directly connected to the switch. */
    Optional<PartitionId> betterPartition = Optional.empty();

    int betterForSweeps;

    SwitchState(boolean leads) {
      this.leads = leads;
      this.sweepsLeft = leads ? SWEEPS_AFTER_ELECTION : SWEEPS_BEFORE_RELEASE;
    }
  }

  /** The consecutive attempts to open a relay. */
  private static final class Attempts {
    final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));
    boolean waiting;
    int stableSweeps;

    /** The replica of the latest attempt. */
    Optional<ReplicaId> via = Optional.empty();
  }

  /**
   * Creates the keeper. Call {@link #sweep} periodically.
   *
   * @param channels returns a switch's connection to this replica, direct or relayed
   */
  public ConnectionKeeper(
      Network network,
      Mastership mastership,
      Function<DatapathId, Optional<SwitchChannel>> channels,
      Supplier<SwitchRelays> relays,
      SwitchLoop timers) {
    this.network = network;
    this.mastership = mastership;
    this.reachability = mastership.reachability();
    this.channels = channels;
    this.relays = relays;
    this.timers = timers;
  }

  /** Checks the switches that need attention, and forgets those that no longer do. */
  public void sweep() {
    if (sweeps++ % SWEEPS_PER_FULL_CHECK == 0) {
      watchAll();
    }
    for (DatapathId id : List.copyOf(states.keySet())) {
      if (needsAttention(id)) {
        check(id);
      } else {
        states.remove(id);
      }
    }
  }

  /**
   * Returns whether a switch is relayed to this replica, or lacks a connection that it should have.
   */
  private boolean needsAttention(DatapathId id) {
    return channels
        .apply(id)
        .map(SwitchChannel::isRelayed)
        .orElseGet(() ->
            mastership.ownLeadership(id).isPresent()
                && (network.view().topology().connected().contains(id)
                    || !reachability.live(id).isEmpty()));
  }

  /** Makes the next sweep check a switch. */
  public void watch(DatapathId id) {
    var _ = stateOf(id, mastership.ownLeadership(id).isPresent());
  }

  /** Makes the next sweep check all switches. */
  public void watchAll() {
    network.view().assignments().keySet().forEach(this::watch);
  }

  /** Call this when a switch's connection to this replica has ended. */
  public void connectionLost(DatapathId id) {
    if (mastership.ownLeadership(id).isPresent()) {
      stateOf(id, true).sweepsLeft = SWEEPS_AFTER_LOSS;
    }
  }

  /**
   * Opens a relay if this replica must be the switch's master but has no connection. Call it
   * whenever leadership or reachability changes.
   */
  public void ensureConnected(DatapathId id) {
    if (channels.apply(id).isEmpty() && mastership.ownLeadership(id).isPresent()) {
      openRelay(id, stateOf(id, true));
    }
  }

  private SwitchState stateOf(DatapathId id, boolean leads) {
    return states.compute(
        id,
        (same, state) -> state == null || state.leads != leads ? new SwitchState(leads) : state);
  }

  private void check(DatapathId id) {
    boolean leads = mastership.ownLeadership(id).isPresent();
    SwitchState state = stateOf(id, leads);
    Optional<SwitchChannel> channel = channels.apply(id);
    Optional<SwitchChannel> relayed = channel.filter(SwitchChannel::isRelayed);
    if (!leads) {
      state.sweepsLeft = relayed.isPresent() ? state.sweepsLeft - 1 : SWEEPS_BEFORE_RELEASE;
      if (state.sweepsLeft == 0) {
        relayed.get().close("relay closed: this replica does not lead its partition");
      }
      return;
    }
    considerMove(id, state, relayed.flatMap(any -> mastership.partitionWithConnectedLeader(id)));
    state.sweepsConnectedElsewhere =
        channel.isPresent() || reachability.live(id).isEmpty()
            ? 0
            : state.sweepsConnectedElsewhere + 1;
    if (channel.isPresent()) {
      state.sweepsLeft = SWEEPS_AFTER_LOSS;
      if (++state.attempts.stableSweeps == STABLE_SWEEPS) {
        state.attempts.backoff.reset();
      }
    } else if (openRelay(id, state) || !network.view().topology().connected().contains(id)) {
      state.sweepsLeft = SWEEPS_AFTER_ELECTION;
    } else if (--state.sweepsLeft == 0) {
      state.sweepsLeft = SWEEPS_AFTER_ELECTION;
      List<ReplicaId> lost = reachability.lost(id);
      LOG.warn(
          "Switch {} is not connected to any replica{}",
          id,
          lost.isEmpty() ? "" : ". All replicas that it was connected to are down: " + lost);
      submit(id, new NetworkCommand.DisconnectSwitch(id));
    }
  }

  /**
   * Tries to open a relay.
   *
   * @return false if no replica can relay the switch
   */
  private boolean openRelay(DatapathId id, SwitchState state) {
    Optional<ReplicaId> relay = nearest(id, state.attempts.via);
    if (relay.isEmpty()) {
      state.attempts = new Attempts();
      return false;
    }
    boolean mayBeConnecting =
        relays.get().hasWaitingConnections()
            || (state.sweepsConnectedElsewhere < SWEEPS_FOR_HANDSHAKE
                && relays.get().hasHandshakes());
    if (mayBeConnecting
        && state.sweepsConnectedElsewhere < MAX_SWEEPS_IN_QUEUE
        && !network.view().topology().connected().contains(id)) {
      // The switch is probably connecting to this replica too, and a relay would double the work of
      // a busy replica.
      return true;
    }
    Attempts attempts = state.attempts;
    if (!attempts.waiting) {
      attempts.stableSweeps = 0;
      attempts.waiting = true;
      attempts.via = relay;
      Duration pause = attempts.backoff.next();
      relays
          .get()
          .open(id, relay.get())
          .whenComplete((done, error) -> {
            LOG.debug("Relay of switch {} through {} ended: {}", id, relay.get(), error);
            timers.after(
                pause,
                () -> {
                  attempts.waiting = false;
                  ensureConnected(id);
                });
          });
    }
    return attempts.backoff.failures() <= MAX_FAILURES;
  }

  /**
   * Returns the nearest replica that is connected to the switch. That may be this replica, if it
   * relays its connection to another one.
   *
   * @param previous the replica whose relay has just ended or failed. It comes last, because it may
   *     be frozen, and would then let the next attempt time out.
   */
  private Optional<ReplicaId> nearest(DatapathId id, Optional<ReplicaId> previous) {
    ReplicaId local = mastership.cluster().local();
    Map<ReplicaId, Duration> roundTrips = reachability.roundTrips(id);
    return reachability.live(id).stream()
        .min(
            comparing((ReplicaId from) -> !from.equals(local) && previous.equals(Optional.of(from)))
                .thenComparing(from ->
                    from.equals(local)
                        ? Duration.ZERO
                        : roundTrips.getOrDefault(from, UNKNOWN_RTT)));
  }

  private void considerMove(
      DatapathId id, SwitchState state, Optional<PartitionId> betterPartition) {
    state.betterForSweeps =
        betterPartition.equals(state.betterPartition) ? state.betterForSweeps + 1 : 1;
    state.betterPartition = betterPartition;
    if (betterPartition.isPresent()
        && state.betterForSweeps >= STABLE_SWEEPS
        && network.view().moves().size() < MAX_MOVES) {
      state.betterPartition = Optional.empty();
      LOG.info(
          "Moving switch {} to partition {}, because it is directly connected to that leader",
          id,
          betterPartition.get());
      submit(id, new NetworkCommand.BeginMove(id, betterPartition.get()));
    }
  }

  private void submit(DatapathId id, NetworkCommand command) {
    timers.whenDone(
        network.submit(command.fencedBy(List.of(mastership.masters().fenceOf(id)))),
        receipt -> {},
        error -> LOG.warn("{} failed: {}", command, error.toString()));
  }
}
