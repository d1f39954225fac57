package io.vantage.server.remote;

import com.google.common.base.Throwables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkView;
import io.vantage.northbound.Switch;
import io.vantage.server.remote.RemoteMessage.Order;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

/**
 * Takes the commands of remote apps to the masters of their switches, each at most once. While a
 * switch has no master, they wait for about three seconds. Thread-safe; never blocks.
 */
final class CommandRouter {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
  private static final Duration LAST_PAUSE = Duration.ofMillis(1600);
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /** Bytes of commands that wait or are under way; each counts at least a 4,096th of that. */
  private static final int ROOM_BYTES = 8 << 20;

  private static final byte SENT = 0;
  private static final byte LOST = 1;
  private static final byte NOT_MASTER = 2;

  private final RemoteApps all;
  private final Cluster cluster;
  private final NetworkView view;
  private final Semaphore room = new Semaphore(ROOM_BYTES);

  CommandRouter(RemoteApps all, Cluster cluster, NetworkView view) {
    this.all = all;
    this.cluster = cluster;
    this.view = view;
  }

  /**
   * @param lost called if the command may not have reached the switch
   */
  void send(String app, SwitchCommand command, Runnable lost) {
    route(new Order(app, command), FIRST_PAUSE, lost);
  }

  /** Sends a command if this replica is the master; returns the outcome. */
  byte execute(Order order) {
    Optional<Switch> to = all.switchOf(order.app(), order.command().device());
    try {
      return to.isEmpty()
          ? NOT_MASTER
          : order.command().sendTo(to.get(), order.app()) ? SENT : LOST;
    } catch (UnsupportedOperationException | IllegalArgumentException inexpressible) {
      return LOST;
    }
  }

  private void route(Order order, Duration pause, Runnable lost) {
    byte outcome = execute(order);
    if (outcome == SENT) {
      return;
    }
    int cost = cost(order.command());
    if (outcome == LOST || pause.compareTo(LAST_PAUSE) > 0 || !room.tryAcquire(cost)) {
      lost.run();
      return;
    }
    var unused =
        forward(order)
            .thenAccept(
                there -> {
                  if (there == NOT_MASTER) {
                    all.after(
                        pause,
                        () -> {
                          room.release(cost);
                          route(order, pause.multipliedBy(2), lost);
                        });
                    return;
                  }
                  room.release(cost);
                  if (there == LOST) {
                    lost.run();
                  }
                });
  }

  private static int cost(SwitchCommand command) {
    int frame = command instanceof SwitchCommand.SendPacket out ? out.packet().data().length : 0;
    return Math.max(ROOM_BYTES / 4096, frame);
  }

  private CompletableFuture<Byte> forward(Order order) {
    Optional<ReplicaId> leader =
        view.partitionOf(order.command().device())
            .flatMap(id -> cluster.partition(id).leadership().leader())
            .filter(id -> !id.equals(cluster.local()));
    if (leader.isEmpty()) {
      return CompletableFuture.completedFuture(NOT_MASTER);
    }
    return all.request(leader.get(), order, DEADLINE)
        .thenApply(answer -> answer[0])
        .exceptionally(
            error ->
                Throwables.getRootCause(error) instanceof TimeoutException ? LOST : NOT_MASTER);
  }
}
