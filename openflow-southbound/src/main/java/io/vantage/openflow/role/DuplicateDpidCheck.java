package io.vantage.openflow.role;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.FlowCounters;
import io.vantage.openflow.reachability.DuplicateDpids;
import io.vantage.openflow.reachability.DuplicateDpids.ServedSwitch;
import io.vantage.openflow.reachability.SwitchFingerprint;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks whether a switch that is connected to this replica is the same one that the master
 * controls, or another switch with the same datapath ID. A difference must be found twice in a row.
 * Confined to the switch's event loop.
 *
 * <p>If the only difference is that this switch has none of the flow rules that the master's switch
 * has, the alarm is raised, but the switch is not refused. The reason is that some switch
 * simulators keep a separate flow table for each connection.
 */
public final class DuplicateDpidCheck {
  /**
   * The time between two checks. After a switch reconnects, its dead relayed connection ends within
   * two intervals.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  /**
   * The maximum number of checks without a result. Several may be needed, because the master reads
   * the rules of its switch only every five seconds.
   */
  private static final int MAX_CHECKS = 8;

  /** The number of checks of a relayed connection during the first interval. */
  private static final int QUICK_CHECKS = 10;

  /** Rules are not compared if the switch has more than this many. */
  private static final int MAX_RULES = 1000;

  private enum Verdict {
    SAME,
    UNKNOWN,
    SUSPECT,
    DIFFERENT
  }

  private final SwitchContext context;
  private final SwitchChannel channel;
  private final Mastership mastership;
  private final DuplicateDpids duplicates;
  private final Supplier<SwitchFingerprint> fingerprint;
  private int checksLeft;
  private boolean hasRules;
  private Optional<String> suspected = Optional.empty();

  /** Completing this future ends the alarm about a switch that is not refused. */
  private CompletableFuture<?> alarmEnded = new CompletableFuture<>();

  private boolean alarmed;

  public DuplicateDpidCheck(
      SwitchContext context,
      Mastership mastership,
      DuplicateDpids duplicates,
      Supplier<SwitchFingerprint> fingerprint) {
    this.context = context;
    this.channel = context.channel();
    this.mastership = mastership;
    this.duplicates = duplicates;
    this.fingerprint = fingerprint;
  }

  /** Starts the checks. Call it when the switch has connected to this or another replica. */
  public void start() {
    if (checksLeft == 0 && !channel.isRelayed()) {
      context.after(CHECK_INTERVAL, this::check);
      refuseIfRelayedOneAnswers(QUICK_CHECKS);
    }
    checksLeft = MAX_CHECKS;
  }

  /**
   * Refuses this connection if this replica also relays a live connection with the same datapath
   * ID. A switch has only one connection to each replica, so they must be two switches. The check
   * is repeated, because the leader cannot answer while it is taking over the relay.
   */
  private void refuseIfRelayedOneAnswers(int attempts) {
    Optional<String> relayed = duplicates.relayedAddress(channel.dpid());
    Optional<ReplicaId> leader = leader();
    if (attempts == 0 || relayed.isEmpty() || leader.isEmpty()) {
      // The regular checks decide.
      return;
    }
    Runnable again =
        () ->
            context.after(
                CHECK_INTERVAL.dividedBy(QUICK_CHECKS),
                () -> refuseIfRelayedOneAnswers(attempts - 1));
    context.whenDone(
        duplicates.describe(channel.dpid(), leader.get()),
        served -> {
          if (served.address().equals(relayed.get()) && !relayed.get().equals(channel.address())) {
            refuse(relayed.get());
          } else {
            again.run();
          }
        },
        error -> again.run());
  }

  private Optional<ReplicaId> leader() {
    return mastership.leadership(channel.dpid()).flatMap(Leadership::leader);
  }

  private void refuse(String served) {
    DatapathId dpid = channel.dpid();
    String address = channel.address();
    Duration holdTime = duplicates.nextHold(dpid);
    duplicates.raise(
        dpid, served, address, channel.refuse("another switch has its datapath id", holdTime));
  }

  /** Ends the alarm. Call it when the connection ends. */
  public void end() {
    alarmEnded.complete(null);
  }

  /**
   * Describes the switch for other replicas, after an echo has shown that it is alive.
   *
   * @param listed the rules that were last read from the switch
   */
  public CompletableFuture<ServedSwitch> describeConnection(Optional<List<FlowCounters>> listed) {
    Optional<Boolean> rules = listed.map(SwitchFingerprint::hasRules);
    return channel
        .echo()
        .thenCompose(alive -> duplicates.address(channel))
        .thenApplyAsync(
            address -> new ServedSwitch(address, fingerprint.get(), rules), channel.eventLoop());
  }

  private void check() {
    Optional<String> relayed = duplicates.relayedAddress(channel.dpid());
    Optional<ReplicaId> leader = leader();
    if (relayed.isPresent()) {
      conclude(Verdict.DIFFERENT, relayed.get());
    } else if (context.isMaster()) {
      conclude(Verdict.SAME, "");
    } else if (leader.isEmpty() || leader.get().equals(mastership.cluster().local())) {
      conclude(Verdict.UNKNOWN, "");
    } else {
      context.whenDone(
          duplicates.describe(channel.dpid(), leader.get()),
          this::compare,
          error -> conclude(Verdict.UNKNOWN, ""));
    }
  }

  private void compare(ServedSwitch served) {
    if (fingerprint.get().contradicts(served.fingerprint())) {
      conclude(Verdict.DIFFERENT, served.address());
    } else if (hasRules || mastership.view().flowCount(channel.dpid()) > MAX_RULES) {
      conclude(Verdict.SAME, "");
    } else if (!mastership.cluster().isOperational()) {
      // This replica's view is behind, so the switch may have too many rules to read.
      context.after(CHECK_INTERVAL, this::check);
    } else if (!served.hasRules().orElse(false)) {
      conclude(Verdict.UNKNOWN, "");
    } else {
      context.whenDone(
          channel.flowStatistics(),
          listed -> {
            hasRules = SwitchFingerprint.hasRules(listed);
            conclude(hasRules ? Verdict.SAME : verdictIfRulesAreMissing(served), served.address());
          },
          error -> conclude(Verdict.UNKNOWN, ""));
    }
  }

  private Verdict verdictIfRulesAreMissing(ServedSwitch served) {
    boolean looksIdentical =
        fingerprint.get().equals(served.fingerprint())
            && host(served.address()).equals(host(channel.address()));
    return looksIdentical ? Verdict.SUSPECT : Verdict.DIFFERENT;
  }

  private static String host(String address) {
    return address.replaceFirst(":\\d+$", "");
  }

  private void conclude(Verdict verdict, String served) {
    boolean differs = verdict == Verdict.SUSPECT || verdict == Verdict.DIFFERENT;
    boolean foundTwice = differs && suspected.equals(Optional.of(served));
    suspected = differs ? Optional.of(served) : Optional.empty();
    DatapathId dpid = channel.dpid();
    if (foundTwice && verdict == Verdict.DIFFERENT) {
      refuse(served);
      return;
    }
    if (foundTwice && !alarmed) {
      duplicates.raise(dpid, served, channel.address(), alarmEnded);
    } else if (!foundTwice && alarmed) {
      end();
      alarmEnded = new CompletableFuture<>();
    }
    alarmed = foundTwice;
    checksLeft = differs ? MAX_CHECKS : verdict == Verdict.SAME ? 0 : checksLeft - 1;
    if (checksLeft > 0) {
      context.after(alarmed ? CHECK_INTERVAL.multipliedBy(5) : CHECK_INTERVAL, this::check);
    }
  }
}
