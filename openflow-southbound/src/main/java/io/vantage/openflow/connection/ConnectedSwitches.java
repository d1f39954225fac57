package io.vantage.openflow.connection;

import io.vantage.model.DatapathId;
import io.vantage.openflow.reachability.SwitchFingerprint;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps track of the one valid connection of each switch.
 *
 * <p>A switch may reconnect before its old connection has ended, for example after a restart. Then
 * the new connection replaces the old one. The listener hears of the new connection only after the
 * old one has ended.
 *
 * <p>If the old connection still answers, two switches have the same datapath ID. The new
 * connection then waits for the old one to end, and is closed if that does not happen. The wait
 * grows with each attempt.
 */
final class ConnectedSwitches {
  private static final long REPLY_TIMEOUT_SECONDS = 2;
  private static final long POLL_MILLIS = 100;

  private final ConcurrentMap<DatapathId, Connection> bySwitch = new ConcurrentHashMap<>();

  /**
   * Makes {@code next} the connection of its switch, unless it is relayed and the switch has a
   * direct connection to this replica. Call it on the event loop of {@code next}.
   *
   * @param activate runs on that event loop, after the listener has received the last event of all
   *     earlier connections
   */
  void claim(Connection next, Runnable activate) {
    if (!next.channel.isActive()) {
      // A closed connection would never be released.
      return;
    }
    Connection present = bySwitch.putIfAbsent(next.dpid(), next);
    if (present == null) {
      activate.run();
    } else if (next.isRelayed() && !present.isRelayed()) {
      next.close("the switch is connected to this replica itself");
    } else if (present.isRelayed() && !present.fingerprint.contradict(next.fingerprint)) {
      differInRules(present, next)
          .thenAcceptAsync(
              other -> {
                if (other) {
                  refuse(next, present, activate);
                } else if (next.channel.isActive()) {
                  replace(present, next, activate);
                }
              },
              next.eventLoop());
    } else {
      present
          .echo()
          .orTimeout(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .whenCompleteAsync(
              (roundTrip, timeout) -> {
                if (!next.channel.isActive()) {
                  return;
                }
                if (timeout == null) {
                  refuse(next, present, activate);
                } else {
                  replace(present, next, activate);
                }
              },
              next.eventLoop());
    }
  }

  /**
   * Returns whether the present switch has been served for a while and has rules, while the next
   * one has none. They are then different switches.
   */
  private static CompletableFuture<Boolean> differInRules(Connection present, Connection next) {
    if (System.nanoTime() - present.openedNanos < TimeUnit.SECONDS.toNanos(REPLY_TIMEOUT_SECONDS)) {
      return CompletableFuture.completedFuture(false);
    }
    return present
        .flowStatistics()
        .thenCompose(
            served ->
                SwitchFingerprint.hasRules(served)
                    ? next.flowStatistics().thenApply(listed -> !SwitchFingerprint.hasRules(listed))
                    : CompletableFuture.completedFuture(false))
        .orTimeout(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(unknown -> false);
  }

  private void replace(Connection present, Connection next, Runnable activate) {
    if (bySwitch.get(next.dpid()) == present) {
      present.warn("closing {}: replaced by {}", next);
      present.close("replaced by a newer connection");
    }
    present.gone.thenRunAsync(() -> claim(next, activate), next.eventLoop());
  }

  private void refuse(Connection duplicate, Connection present, Runnable activate) {
    Duration hold;
    synchronized (present.duplicateBackoff) {
      hold = present.duplicateBackoff.next();
    }
    duplicate.server.listener.duplicateRefused(present, duplicate.address(), duplicate.closed());
    await(duplicate, present, activate, hold.toMillis() / POLL_MILLIS);
  }

  /**
   * Waits for the present connection to end. It polls, because a callback would keep every refused
   * connection in memory for as long as the present one lasts.
   */
  private void await(Connection duplicate, Connection present, Runnable activate, long checksLeft) {
    duplicate
        .eventLoop()
        .schedule(
            () -> {
              if (!duplicate.channel.isActive()) {
                return;
              }
              if (bySwitch.get(duplicate.dpid()) != present) {
                claim(duplicate, activate);
              } else if (checksLeft == 0) {
                duplicate.close("another switch has its datapath id");
              } else {
                await(duplicate, present, activate, checksLeft - 1);
              }
            },
            POLL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  Optional<Connection> of(DatapathId dpid) {
    return Optional.ofNullable(bySwitch.get(dpid));
  }

  void close(String reason) {
    bySwitch.values().forEach(connection -> connection.close(reason));
  }

  void release(DatapathId dpid, Connection ended) {
    bySwitch.remove(dpid, ended);
  }
}
