package io.vantage.server.admin;

import com.google.common.base.Joiner;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.TransferOutcome.AlreadyThere;
import io.vantage.cluster.TransferOutcome.Moved;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.SwitchMove;
import io.vantage.network.maintenance.Drain;
import io.vantage.network.maintenance.MoveRequest;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.MoveOutcome;
import io.vantage.server.api.cluster.PartitionApi.TransferResponse;
import io.vantage.server.api.network.SwitchApi.SwitchMoveResponse;
import io.vantage.server.api.schema.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Transfers leaders and moves switches when an operator asks for it.
 *
 * @param seerMovesLeaders whether the active strategy would otherwise move leaders
 * @param transferTimeout the time limit of a transfer whose request does not set one
 */
public record ManualMoves(
    ReplicatedState state,
    SwitchAccess switches,
    BooleanSupplier seerMovesLeaders,
    Duration transferTimeout) {

  /** How long a transfer waits for the system partition, which may have no leader. */
  private static final Duration SYSTEM_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Transfers the leadership of a partition, and keeps SEER from moving the new leader for a while.
   */
  public TransferResponse transfer(
      PartitionId partition, ReplicaId to, Optional<Duration> timeout) {
    state.requireKnown(to);
    Drain.catchUp(state.network())
        .exceptionally(error -> null)
        .completeOnTimeout(null, SYSTEM_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    if (state.view().drainState().drained().contains(to)) {
      throw ApiException.conflict(to + " is drained. Undrain it first");
    } else if (!Drain.mayLead(state.cluster(), state.view()).contains(to)) {
      throw ApiException.conflict(
          to
              + " may not lead while "
              + Joiner.on(" and ").join(state.cluster().connectivity().cuts()));
    }
    Duration limit = timeout.orElse(transferTimeout);
    TransferOutcome outcome =
        Await.result(
            state.cluster().partition(partition).transfer(to, limit),
            limit.plusSeconds(10),
            "the result of the transfer is not known yet");
    if (outcome instanceof TransferOutcome.Aborted aborted) {
      String text = Types.jsonName(aborted.reason()) + ": " + aborted.detail();
      throw aborted.reason() == TransferOutcome.Reason.TIMEOUT
          ? ApiException.timeout(text)
          : ApiException.conflict(text);
    }
    Optional<Moved> moved =
        Optional.of(outcome).filter(Moved.class::isInstance).map(Moved.class::cast);
    long term = moved.map(Moved::term).orElseGet(() -> ((AlreadyThere) outcome).term());
    return new TransferResponse(
        moved.isPresent() ? MoveOutcome.MOVED : MoveOutcome.ALREADY_THERE,
        partition,
        moved.map(Moved::from),
        to,
        term,
        moved.map(move -> move.pauseNanos() / 1e6),
        switches.relayedSwitches(partition, to),
        pin(partition, term).toSeconds());
  }

  /**
   * Records that an operator has chosen this leader. SEER then leaves it in place, and a replica
   * that is undrained does not take the partition back. Returns for how long SEER leaves it. A
   * failure to record this is ignored, because the transfer itself has succeeded.
   */
  private Duration pin(PartitionId partition, long term) {
    NetworkCommand command = ManualTransfers.command(partition, term, Instant.now());
    try {
      Await.result(
          Drain.forgetFormerLeader(partition, state.network())
              .thenCompose(done -> state.network().submit(command)),
          SYSTEM_TIMEOUT,
          "");
    } catch (ApiException e) {
      return Duration.ZERO;
    }
    return !partition.isSystem() && seerMovesLeaders.getAsBoolean()
        ? ManualTransfers.PIN_DURATION
        : Duration.ZERO;
  }

  /** Moves a switch to another partition. The move continues after the timeout. */
  public SwitchMoveResponse moveSwitch(DatapathId dpid, PartitionId to, Duration timeout) {
    state.requireKnown(to);
    NetworkEvent.MoveEnded end =
        Await.result(
            new MoveRequest(state.network(), dpid, to).submit(timeout),
            timeout.plusSeconds(1),
            "the move is not finished yet and continues");
    SwitchMove move = end.move();
    if (move.phase() == SwitchMove.Phase.ABORTED) {
      throw ApiException.conflict(
          "switch %s stays in partition %s: %s".formatted(dpid, move.from(), move.reason()));
    }
    return move.from().equals(move.to())
        ? new SwitchMoveResponse(
            MoveOutcome.ALREADY_THERE, dpid, Optional.empty(), to, Optional.empty())
        : new SwitchMoveResponse(
            MoveOutcome.MOVED,
            dpid,
            Optional.of(move.from()),
            to,
            Optional.of(end.pauseNanos() / 1e6));
  }
}
