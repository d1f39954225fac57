package io.vantage.server.remote;

import com.google.common.base.Throwables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkView;
import io.vantage.northbound.Switch;
import io.vantage.server.remote.RemoteMessage.Order;
import io.vantage.server.remote.SwitchCommand.ClearRules;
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
  private static final byte TRY_AGAIN = 2;

  private final RemoteApps all;
  private final Cluster cluster;
  private final NetworkView view;
  private final Semaphore room = new Semaphore(ROOM_BYTES);

  CommandRouter(RemoteApps all, Cluster cluster, NetworkView view) {
    this.all = all;
    this.cluster = cluster;
    this.view = view;
  }

  /** Sends a command; the app is told if it may not have reached the switch. */
  void send(String app, SwitchCommand command) {
    route(new Order(app, command), FIRST_PAUSE);
  }

  /** Sends a command if this replica is the master; returns the outcome. */
  byte execute(Order order) {
    Optional<Switch> to = all.switchOf(order.app(), order.command().dpid());
    if (to.isEmpty()) {
      return TRY_AGAIN;
    }
    try {
      boolean sent = order.command().sendTo(to.get(), order.app());
      // An OpenFlow 1.0 switch is cleared for one app at a time.
      return sent ? SENT : order.command() instanceof ClearRules ? TRY_AGAIN : LOST;
    } catch (UnsupportedOperationException | IllegalArgumentException inexpressible) {
      return LOST;
    }
  }

  private void route(Order order, Duration pause) {
    byte outcome = execute(order);
    int cost = cost(order.command());
    if (outcome != TRY_AGAIN || pause.compareTo(LAST_PAUSE) > 0 || !room.tryAcquire(cost)) {
      end(order, outcome);
      return;
    }
    Runnable again =
        () -> {
          room.release(cost);
          route(order, pause.multipliedBy(2));
        };
    var unused =
        forward(order)
            .thenAccept(
                there -> {
                  if (there == TRY_AGAIN) {
                    all.after(pause, again);
                  } else {
                    room.release(cost);
                    end(order, there);
                  }
                });
  }

  /** A switch that cannot be reached loses its ephemeral rules anyway. */
  private void end(Order order, byte outcome) {
    if (outcome != SENT && !(order.command() instanceof ClearRules)) {
      all.lost(order.app());
    }
  }

  private static int cost(SwitchCommand command) {
    int frame = command instanceof SwitchCommand.SendPacket out ? out.packet().data().length : 0;
    return Math.max(ROOM_BYTES / 4096, frame);
  }

  private CompletableFuture<Byte> forward(Order order) {
    Optional<ReplicaId> leader =
        view.partitionOf(order.command().dpid())
            .flatMap(id -> cluster.partition(id).leadership().leader())
            .filter(id -> !id.equals(cluster.local()));
    if (leader.isEmpty()) {
      return CompletableFuture.completedFuture(TRY_AGAIN);
    }
    return all.request(leader.get(), order, DEADLINE)
        .thenApply(answer -> answer[0])
        .exceptionally(
            error -> Throwables.getRootCause(error) instanceof TimeoutException ? LOST : TRY_AGAIN);
  }
}
