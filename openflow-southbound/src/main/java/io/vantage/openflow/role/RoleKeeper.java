package io.vantage.openflow.role;

import io.vantage.cluster.Leadership;
import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this replica's OpenFlow role on one switch in line with the leadership of the switch's
 * partition (OpenFlow 1.3, section 6.3.4). Confined to the switch's event loop.
 *
 * <pre>{@code
 * leader                       switch               other replicas
 *   |------- NO_CHANGE -------->|<------ NO_CHANGE -------|
 *   |<------ last ID seen ------|------ last ID seen ---->|
 *   |-- MASTER, offset + term ->|<-- SLAVE, last ID seen -|
 * }</pre>
 *
 * <p>Only the leader requests MASTER, and only once it has applied all updates of earlier leaders.
 * It skips NO_CHANGE if this connection has already shown it an ID. Its generation ID is the Raft
 * term plus an offset, which is a number that the replicated state stores for each switch. The
 * switch may have seen a higher ID, for example because the cluster's data was wiped. The leader
 * then commits a command that raises the offset. It continues only if it still leads in the same
 * term after that commit. So a leader that has been replaced never uses the higher ID.
 *
 * <p>All other replicas request SLAVE with the ID that the switch reports, so a slave never makes
 * the master's ID stale. A former master delays this request a little, so that packets still reach
 * a replica until the new master arrives. At most one role request is in flight.
 *
 * <p>OpenFlow 1.0 has no roles, and some switches refuse or ignore role requests. The leader then
 * acts as the master without a confirmation.
 */
public final class RoleKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(RoleKeeper.class);

  /** The generation ID that a switch reports if it has not seen any yet. */
  private static final long UNDEFINED = -1;

  private static final int MAX_FAILURES = 8;
  private static final int MAX_RAISES = 3;
  private static final Duration VERIFICATION_INTERVAL = Duration.ofSeconds(5);

  /**
   * How long a former master waits for the next one before it requests SLAVE. A busy replica needs
   * seconds to take over a hundred switches, and a switch with only slaves drops its packet-ins.
   */
  private static final Duration DEMOTION_DELAY = Duration.ofSeconds(4);

  /**
   * The back-off in {@link #reclaimBackoff} is reset after this many successful verifications,
   * which take two minutes.
   */
  private static final int STABLE_VERIFICATIONS = 24;

  private final SwitchContext context;
  private final DatapathId dpid;
  private final Mastership mastership;
  private final SwitchAssigner assigner;
  private final Consumer<Leadership> onMastershipStarted;
  private final Runnable onMastershipEnded;
  private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));

  /**
   * The back-off for when another controller, such as another cluster, keeps taking the master
   * role.
   */
  private final Backoff reclaimBackoff = new Backoff(Duration.ofMillis(50), Duration.ofMinutes(1));

  /** The leadership in which the switch has confirmed this replica as its master. */
  private Optional<Leadership> confirmedMastership = Optional.empty();

  /**
   * The leadership in which this replica must be the master. It is empty if this replica must be a
   * slave.
   */
  private Optional<Leadership> desiredMastership = Optional.empty();

  /** The generation ID in the switch's latest reply, unless a request has failed since. */
  private OptionalLong lastSeenGeneration = OptionalLong.empty();

  private Role currentRole = Role.EQUAL;
  private int successfulVerifications;
  private boolean answersRoles;
  private boolean lacksRoles;
  private boolean ignoresSlaveRequests;
  private boolean requestInFlight;
  private boolean demotionScheduled;
  private boolean backingOff;
  private int lastPauseNumber;

  /** How often in a row this replica has raised the generation offset. */
  private int consecutiveRaises;

  /**
   * Creates the role keeper of one switch.
   *
   * @param onMastershipStarted receives the leadership for which the switch has confirmed this
   *     replica as master
   * @param onMastershipEnded called when mastership ends, also if this replica becomes master again
   *     in a new term
   */
  public RoleKeeper(
      SwitchContext context,
      Mastership mastership,
      Consumer<Leadership> onMastershipStarted,
      Runnable onMastershipEnded) {
    this.context = context;
    this.dpid = context.dpid();
    this.mastership = mastership;
    this.assigner = new SwitchAssigner(context, mastership);
    this.onMastershipStarted = onMastershipStarted;
    this.onMastershipEnded = onMastershipEnded;
    this.lacksRoles = context.channel().version() == OpenFlowVersion.OF_1_0;
    context.paced(VERIFICATION_INTERVAL, this::verify);
  }

  /**
   * Updates the role. Call it after connecting, and whenever leadership or assignment has changed.
   */
  public void reconsider() {
    Optional<Leadership> current = mastership.ownLeadership(dpid);
    if (!current.equals(confirmedMastership)) {
      end();
    }
    if (requestInFlight || (backingOff && current.equals(desiredMastership))) {
      return;
    }
    if (!current.equals(desiredMastership)) {
      desiredMastership = current;
      backingOff = false;
      consecutiveRaises = 0;
      backoff.reset();
    }
    if (context.network().view().partitionOf(dpid).isEmpty()) {
      assigner.assign();
    } else if (current.isEmpty()) {
      ensureSlave();
    } else if (confirmedMastership.isEmpty()) {
      ensureMaster(current.get());
    }
  }

  /**
   * Requests the role again, since the switch has treated this replica as a slave. Backs off if
   * that happens repeatedly.
   */
  public void reclaimMasterRole() {
    if (currentRole == Role.MASTER && !requestInFlight) {
      currentRole = Role.EQUAL;
      lastSeenGeneration = OptionalLong.empty();
      end();
      Duration pause = reclaimBackoff.next();
      LOG.info("Switch {} has another master. Requesting the role again in {}", dpid, pause);
      pause(pause);
    }
  }

  /**
   * Checks the role, because a switch does not notify a master when another controller takes over.
   */
  private void verify() {
    if (confirmedMastership.isPresent() && !lacksRoles && !requestInFlight) {
      context.whenDone(
          context.channel().requestRole(Role.NO_CHANGE, 0),
          reply -> {
            if (reply.role() == Role.SLAVE) {
              reclaimMasterRole();
            } else if (++successfulVerifications == STABLE_VERIFICATIONS) {
              reclaimBackoff.reset();
            }
          },
          error -> LOG.debug("Role of switch {} not verified: {}", dpid, error.toString()));
    }
  }

  /** Returns whether the switch lacks the slave role, and so sends its packets to all replicas. */
  public boolean lacksSlaveRole() {
    return lacksRoles || ignoresSlaveRequests;
  }

  /** Returns whether the switch sends its packets to this replica alone, as its master. */
  public boolean isSoleReceiver() {
    return confirmedMastership.isPresent() && !lacksSlaveRole();
  }

  /** Ends the mastership, if there is one. Call it when the connection ends. */
  public void end() {
    if (confirmedMastership.isPresent()) {
      confirmedMastership = Optional.empty();
      onMastershipEnded.run();
    }
  }

  private void request(Role role, long generation, Consumer<RoleReply> then) {
    requestInFlight = true;
    CompletableFuture<RoleReply> reply = context.channel().requestRole(role, generation);
    context.whenDone(
        reply,
        answer -> {
          answersRoles = true;
          lastSeenGeneration = OptionalLong.of(answer.generation());
        },
        error -> {});
    if (answersRoles || backoff.failures() == 0) {
      context.whenDone(reply, then, this::failed);
      return;
    }
    // Find out whether the switch ignores role requests. Such a switch answers a later barrier, but
    // not the role request. A slow switch answers neither.
    CompletableFuture<?> barrier = context.channel().sendAndConfirm(List.of());
    CompletableFuture<Boolean> ignored =
        reply.handle((any, error) ->
            error instanceof TimeoutException
                && barrier.isDone()
                && !barrier.isCompletedExceptionally());
    context.whenDone(
        ignored,
        isIgnored -> {
          if (isIgnored) {
            continueWithoutRoles();
          } else {
            context.whenDone(reply, then, this::failed);
          }
        },
        this::failed);
  }

  private void continueWithoutRoles() {
    LOG.info("Switch {} does not support roles, so only the leader will send to it", dpid);
    lacksRoles = true;
    done();
  }

  private void ensureMaster(Leadership ownLeadership) {
    if (lacksRoles) {
      becomeMaster(ownLeadership);
    } else if (lastSeenGeneration.isPresent()) {
      // Skip a round trip. If the switch has seen a higher ID since, it refuses, and the retry asks
      // for that ID.
      claim(ownLeadership, lastSeenGeneration.getAsLong());
    } else {
      request(Role.NO_CHANGE, 0, reply -> claim(ownLeadership, reply.generation()));
    }
  }

  private void claim(Leadership ownLeadership, long reported) {
    long generation = generation(ownLeadership);
    if (!isCurrent(ownLeadership)) {
      done();
    } else if (reported != UNDEFINED && reported - generation > 0) {
      // The signed difference allows the IDs to wrap around.
      raiseGenerationOffset(reported);
    } else {
      request(Role.MASTER, generation, reply -> onMasterReply(ownLeadership, reply));
    }
  }

  private void onMasterReply(Leadership ownLeadership, RoleReply reply) {
    if (reply.role() != Role.MASTER) {
      failed(new IllegalStateException("asked for MASTER, the switch answered " + reply.role()));
      return;
    }
    currentRole = Role.MASTER;
    requestInFlight = false;
    if (isCurrent(ownLeadership)) {
      becomeMaster(ownLeadership);
    } else {
      reconsider();
    }
  }

  /**
   * Raises the generation offset, so that this leader's generation ID exceeds the one that the
   * switch has reported. This needs a commit by a majority. So a leader that has been replaced
   * finds that out before it uses the new ID.
   */
  private void raiseGenerationOffset(long reported) {
    requestInFlight = true;
    String id = Long.toUnsignedString(reported);
    if (++consecutiveRaises > MAX_RAISES) {
      consecutiveRaises = 0;
      failed(new IllegalStateException("generation id " + id));
      return;
    }
    LOG.info("Switch {} has seen generation ID {}, so ours is raised above it", dpid, id);
    context.whenDone(
        context.commit(new NetworkCommand.RaiseGeneration(dpid, reported)),
        applied -> done(),
        this::failed);
  }

  private void ensureSlave() {
    if (lacksRoles || currentRole == Role.SLAVE) {
      return;
    }
    if (currentRole != Role.MASTER) {
      requestSlave();
    } else if (!demotionScheduled) {
      demotionScheduled = true;
      context.after(DEMOTION_DELAY, this::demote);
    }
  }

  private void demote() {
    demotionScheduled = false;
    if (currentRole == Role.MASTER
        && !requestInFlight
        && mastership.ownLeadership(dpid).isEmpty()) {
      requestSlave();
    }
  }

  private void requestSlave() {
    request(Role.NO_CHANGE, 0, reply -> stepDown(reply.generation()));
  }

  private void stepDown(long reported) {
    Optional<Leadership> leadership = mastership.leadership(dpid);
    if (leadership.isEmpty() || mastership.ownLeadership(dpid).isPresent()) {
      done();
      return;
    }
    request(
        Role.SLAVE,
        reported == UNDEFINED ? generation(leadership.get()) : reported,
        reply -> {
          // Record SLAVE even if the switch lacks that role and answers with another one, so that
          // the request is not repeated.
          currentRole = Role.SLAVE;
          ignoresSlaveRequests = reply.role() != Role.SLAVE;
          backoff.reset();
          done();
        });
  }

  private void becomeMaster(Leadership ownLeadership) {
    LOG.info(
        "Master of switch {} ({}, term {})", dpid, ownLeadership.partition(), ownLeadership.term());
    confirmedMastership = Optional.of(ownLeadership);
    successfulVerifications = 0;
    consecutiveRaises = 0;
    backoff.reset();
    onMastershipStarted.accept(ownLeadership);
  }

  /**
   * Returns the generation ID for a term. The offset is added so that the ID is higher than any
   * that the switch has seen before.
   */
  private long generation(Leadership leadership) {
    return context.network().view().generationOffset(dpid) + leadership.term();
  }

  private boolean isCurrent(Leadership ownLeadership) {
    return mastership.ownLeadership(dpid).equals(Optional.of(ownLeadership));
  }

  private void done() {
    requestInFlight = false;
    reconsider();
  }

  private void failed(Throwable error) {
    requestInFlight = false;
    lastSeenGeneration = OptionalLong.empty();
    if (error instanceof SwitchGoneException) {
      return;
    }
    boolean refused = error instanceof SwitchRefusedException;
    if (refused && ((SwitchRefusedException) error).error().kind() != Kind.STALE_GENERATION) {
      continueWithoutRoles();
      return;
    }
    Duration pause = backoff.next();
    if (refused && backoff.failures() == 1) {
      // Another replica has changed the generation ID first.
      reconsider();
    } else if (backoff.failures() > MAX_FAILURES) {
      context.channel().close("no role after " + MAX_FAILURES + " attempts: " + error.getMessage());
    } else {
      LOG.debug("Role request to switch {} did not succeed: {}", dpid, error.toString());
      pause(pause);
    }
  }

  private void pause(Duration pause) {
    backingOff = true;
    int number = ++lastPauseNumber;
    context.after(
        pause,
        () -> {
          if (number == lastPauseNumber) {
            // A newer pause has not replaced this one.
            backingOff = false;
            reconsider();
          }
        });
  }
}
