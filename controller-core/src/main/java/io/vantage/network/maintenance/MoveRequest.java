package io.vantage.network.maintenance;

import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.MoveChanged;
import io.vantage.network.NetworkEvent.MoveEnded;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.SwitchMove;
import io.vantage.network.SwitchMove.Phase;
import io.vantage.network.UnknownSwitchException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Requests the move of a switch from any replica, and waits for the result. A {@link
 * io.vantage.network.store.SwitchMoveCoordinator} carries the move out.
 */
public final class MoveRequest implements NetworkListener {
  private final Network network;
  private final DatapathId dpid;
  private final PartitionId to;
  private final CompletableFuture<MoveEnded> result = new CompletableFuture<>();

  /** Moves of the switch that have ended since this request, by log index. */
  private final ConcurrentSkipListMap<Long, MoveEnded> endedMovesByIndex =
      new ConcurrentSkipListMap<>();

  /** Index of the command that started the move, or found the same move in progress. */
  private volatile long beginIndex = Long.MAX_VALUE;

  /** The log index at which a move of the switch last began or was decided, or -1. */
  private volatile long lastChangeIndex = -1;

  public MoveRequest(Network network, DatapathId dpid, PartitionId to) {
    this.network = network;
    this.dpid = dpid;
    this.to = to;
  }

  /**
   * Moves the switch with all its state to the partition. Call it only once. Commands for the
   * switch wait during the move, and none is lost.
   *
   * <p>The future completes when the move has ended. If the switch is already there, the result is
   * a move from that partition to itself. It fails like {@link Network#submit}, or with {@link
   * java.util.concurrent.TimeoutException} at the timeout, in which case the move continues.
   */
  public CompletableFuture<MoveEnded> submit(Duration timeout) {
    if (network.view().assignments().get(dpid) == null) {
      return CompletableFuture.failedFuture(new UnknownSwitchException(dpid));
    }
    NetworkView.Subscription subscription = network.view().subscribe(this);
    network
        .submit(new NetworkCommand.BeginMove(dpid, to))
        .thenCompose(receipt -> {
          beginIndex = receipt.index();
          completeIfEnded();
          return network.await(receipt, timeout);
        })
        .whenComplete((applied, error) -> {
          if (error != null) {
            result.completeExceptionally(Async.unwrap(error));
          } else if (lastChangeIndex < beginIndex) {
            // The command changed nothing, or its event came before we knew its index.
            completeFromView();
          }
        });
    return result
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .whenComplete((done, error) -> subscription.close());
  }

  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    switch (event) {
      case MoveEnded ended when ended.move().dpid().equals(dpid) -> {
        endedMovesByIndex.put(index, ended);
        completeIfEnded();
      }
      case MoveChanged change when change.move().dpid().equals(dpid) -> lastChangeIndex = index;
      case NetworkEvent.PartitionRestored _ when partition.isSystem() -> {
        lastChangeIndex = -1;
        if (index >= beginIndex) {
          completeFromView();
        }
      }
      default -> {}
    }
  }

  private void completeIfEnded() {
    Map.Entry<Long, MoveEnded> next = endedMovesByIndex.higherEntry(beginIndex);
    if (next != null) {
      result.complete(next.getValue());
    }
  }

  /** Completes the request from the view, unless the move is still in progress. */
  private void completeFromView() {
    if (!network.view().moves().containsKey(dpid)) {
      PartitionId currentPartition = network.view().assignments().get(dpid);
      boolean arrived = currentPartition.equals(to);
      Phase phase = arrived ? Phase.COMMITTED : Phase.ABORTED;
      String reason = arrived ? "" : "the move is over and the switch did not arrive";
      result.complete(
          new MoveEnded(new SwitchMove(dpid, 0, currentPartition, to, phase, reason), 0));
    }
  }
}
