package io.vantage.openflow.role;

import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.openflow.session.SwitchContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns a new switch to a partition. If the choice depends on round-trip times, this class first
 * measures the round-trip time from this replica, and then waits briefly for the measurements of
 * the other replicas. Confined to the switch's event loop.
 */
final class SwitchAssigner {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchAssigner.class);

  /** After this time, the switch is assigned with the measurements that are known. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  /**
   * The minimum time to wait for the measurements of other replicas. By then, every replica that is
   * at least as near to the switch as this one has connected and measured. A more distant replica
   * would not change the choice.
   */
  private static final Duration MIN_WAIT = Duration.ofMillis(300);

  private static final int WAIT_IN_ROUND_TRIPS = 20;

  private static final int ECHOES = 5;

  private final SwitchContext context;
  private final DatapathId dpid;
  private final Mastership mastership;
  private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

  /** Selects the replicas whose round-trip times are still awaited. */
  private Predicate<ReplicaId> awaited = any -> true;

  private boolean measuring;
  private boolean proposed;

  SwitchAssigner(SwitchContext context, Mastership mastership) {
    this.context = context;
    this.dpid = context.dpid();
    this.mastership = mastership;
  }

  /**
   * Proposes an assignment, unless the switch has one. The first committed proposal wins. A failed
   * proposal is retried with a back-off.
   */
  void assign() {
    if (proposed || context.network().view().partitionOf(dpid).isPresent()) {
      return;
    }
    if (mastership.assignment().isRegional(dpid) && !isMeasured()) {
      measure();
      return;
    }
    proposed = true;
    NetworkCommand choice = new NetworkCommand.AssignSwitch(dpid, mastership.choose(dpid));
    context.whenDone(
        context.network().submit(choice),
        receipt -> proposed = false, // the view shows the assignment now or soon
        error -> {
          LOG.warn("Switch {} could not be assigned: {}", dpid, error.toString());
          context.after(
              backoff.next(),
              () -> {
                proposed = false;
                assign();
              });
        });
  }

  /** Returns whether every replica has measured the switch or is no longer waited for. */
  private boolean isMeasured() {
    Reachability reachability = mastership.reachability();
    Set<ReplicaId> measured = reachability.roundTrips(dpid).keySet();
    return mastership.cluster().ids().stream()
        .filter(awaited)
        .allMatch(id -> measured.contains(id) || reachability.isSilent(id));
  }

  private void measure() {
    if (!measuring) {
      measuring = true;
      context.after(MAX_WAIT, () -> waitOnlyFor(any -> false));
      echo(ECHOES, Duration.ofDays(1));
    }
  }

  /**
   * Measures the shortest of several round trips, because the switch is still busy with its
   * handshake.
   */
  private void echo(int left, Duration shortest) {
    if (left > 0) {
      context.whenDone(
          context.channel().echo(),
          rtt -> echo(left - 1, Collections.min(List.of(rtt, shortest))),
          failed ->
              LOG.debug("Switch {} did not answer an echo request: {}", dpid, failed.toString()));
      return;
    }
    context.after(
        Collections.max(List.of(shortest.multipliedBy(WAIT_IN_ROUND_TRIPS), MIN_WAIT)),
        () -> waitOnlyFor(id -> mastership.reachability().of(dpid).contains(id)));
    mastership.reachability().measured(dpid, shortest);
  }

  /** Keeps waiting only for the given replicas. */
  private void waitOnlyFor(Predicate<ReplicaId> left) {
    awaited = awaited.and(left);
    assign();
  }
}
