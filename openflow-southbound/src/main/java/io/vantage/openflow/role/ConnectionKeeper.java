package io.vantage.openflow.role;

import static java.util.Comparator.comparing;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.openflow.reachability.SwitchRelays;
import io.vantage.openflow.session.Backoff;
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
 * thread of the timers.
 *
 * <ul>
 *   <li>Where a switch is not connected to this replica, it borrows the connection of the nearest
 *       replica that has one, and gives it back when it no longer leads the partition.
 *   <li>If there is none, it reports the switch as disconnected: one second after a connection was
 *       lost here, three seconds after becoming leader (the switch may be about to connect).
 *   <li>A switch that is served through a borrowed connection moves to a partition whose leader has
 *       its own, once that has been possible for ten seconds; a few at a time.
 * </ul>
 *
 * <p>Counts sweeps instead of reading a clock, so that a stalled replica does not declare all
 * switches gone.
 */
public final class ConnectionKeeper {
  /** Time between two calls of {@link #sweep}. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionKeeper.class);

  // In sweeps.
  private static final int SWEEPS_AFTER_LOSS = 2;
  private static final int SWEEPS_AFTER_ELECTION = 6;
  private static final int SWEEPS_FOR_HANDSHAKE = 10;

  /** By then, the next leader has requested the connection if it needs it. */
  private static final int SWEEPS_BEFORE_RELEASE = 4;

  /** For so long, a connection must last to count as a success, and a better choice to hold. */
  private static final int STABLE_SWEEPS = 20;

  /** After this many consecutive failures, about three seconds, the switch counts as gone. */
  private static final int MAX_FAILURES = 6;

  private static final int MAX_MOVES = 3;
  private static final Duration UNKNOWN_RTT = Duration.ofDays(1);

  private final Network network;
  private final Mastership mastership;
  private final Reachability reachability;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;
  private final Supplier<SwitchRelays> relays;
  private final SwitchLoop timers;
  private final Map<DatapathId, Watch> watches = new HashMap<>();

  /** A switch while this replica leads its partition, or while it does not. */
  private static final class Watch {
    final boolean leads;

    /** Sweeps until the switch is reported as disconnected, or its connection given back. */
    int sweepsLeft;

    /** Sweeps in which another replica has had the switch and this one has not. */
    int missing;

    Attempts attempts = new Attempts();

    /** Where the switch would have a leader with its own connection, and for how many sweeps. */
    Optional<PartitionId> better = Optional.empty();

    int betterFor;

    Watch(boolean leads) {
      this.leads = leads;
      this.sweepsLeft = leads ? SWEEPS_AFTER_ELECTION : SWEEPS_BEFORE_RELEASE;
    }
  }

  /** Consecutive attempts to borrow a connection. */
  private static final class Attempts {
    final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));
    boolean waiting;
    int stableSweeps;
  }

  /**
   * @param channels the connections to this replica, including borrowed ones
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

  /** Checks all switches once. */
  public void sweep() {
    network.view().assignments().keySet().forEach(this::check);
  }

  /** Borrows the connection of a switch if it is needed and missing here; call it on any news. */
  public void ensureConnected(DatapathId id) {
    if (channels.apply(id).isEmpty() && mastership.own(id).isPresent()) {
      openRelay(id, watch(id, true));
    }
  }

  private Watch watch(DatapathId id, boolean leads) {
    return watches.compute(
        id, (same, watch) -> watch == null || watch.leads != leads ? new Watch(leads) : watch);
  }

  private void check(DatapathId id) {
    boolean leads = mastership.own(id).isPresent();
    Watch watch = watch(id, leads);
    Optional<SwitchChannel> channel = channels.apply(id);
    Optional<SwitchChannel> relayed = channel.filter(SwitchChannel::isRelayed);
    if (!leads) {
      watch.sweepsLeft = relayed.isPresent() ? watch.sweepsLeft - 1 : SWEEPS_BEFORE_RELEASE;
      if (watch.sweepsLeft == 0) {
        relayed.get().close("relay closed: this replica does not lead its partition");
      }
      return;
    }
    considerMove(id, watch, relayed.flatMap(any -> mastership.near(id)));
    watch.missing = channel.isPresent() || reachability.live(id).isEmpty() ? 0 : watch.missing + 1;
    if (channel.isPresent()) {
      watch.sweepsLeft = SWEEPS_AFTER_LOSS;
      if (++watch.attempts.stableSweeps == STABLE_SWEEPS) {
        watch.attempts.backoff.reset();
      }
    } else if (openRelay(id, watch) || !network.view().topology().connected().contains(id)) {
      watch.sweepsLeft = SWEEPS_AFTER_ELECTION;
    } else if (--watch.sweepsLeft == 0) {
      watch.sweepsLeft = SWEEPS_AFTER_ELECTION;
      List<ReplicaId> lost = reachability.lost(id);
      LOG.warn(
          "Switch {} is not connected to any replica{}",
          id,
          lost.isEmpty() ? "" : ". All replicas that it was connected to are down: " + lost);
      submit(new NetworkCommand.DisconnectSwitch(id));
    }
  }

  /**
   * Tries to borrow a connection.
   *
   * @return false if none is available
   */
  private boolean openRelay(DatapathId id, Watch watch) {
    Optional<ReplicaId> relay = nearest(id);
    if (relay.isEmpty()) {
      watch.attempts = new Attempts();
      return false;
    }
    if (watch.missing < SWEEPS_FOR_HANDSHAKE
        && relays.get().hasHandshakes()
        && !network.view().topology().connected().contains(id)) {
      return true; // it is probably connecting here too; a loan would double the work of a busy
      // replica
    }
    Attempts attempts = watch.attempts;
    if (!attempts.waiting) {
      attempts.stableSweeps = 0;
      attempts.waiting = true;
      Duration pause = attempts.backoff.next();
      relays
          .get()
          .open(id, relay.get())
          .whenComplete(
              (done, error) -> {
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

  /** Returns this replica itself if it has a connection, which it may have lent. */
  private Optional<ReplicaId> nearest(DatapathId id) {
    ReplicaId local = mastership.cluster().local();
    Map<ReplicaId, Duration> roundTrips = reachability.roundTrips(id);
    return reachability.live(id).stream()
        .min(
            comparing(
                from ->
                    from.equals(local)
                        ? Duration.ZERO
                        : roundTrips.getOrDefault(from, UNKNOWN_RTT)));
  }

  private void considerMove(DatapathId id, Watch watch, Optional<PartitionId> better) {
    watch.betterFor = better.equals(watch.better) ? watch.betterFor + 1 : 1;
    watch.better = better;
    if (better.isPresent()
        && watch.betterFor >= STABLE_SWEEPS
        && network.view().moves().size() < MAX_MOVES) {
      watch.better = Optional.empty();
      LOG.info(
          "Moving switch {} to partition {}, because it is directly connected to that leader",
          id,
          better.get());
      submit(new NetworkCommand.BeginMove(id, better.get()));
    }
  }

  private void submit(NetworkCommand command) {
    timers.whenDone(
        network.submit(command),
        receipt -> {},
        error -> LOG.warn("{} failed: {}", command, error.toString()));
  }
}
