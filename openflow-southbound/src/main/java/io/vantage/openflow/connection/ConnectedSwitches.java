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
 * the new connection replaces the old one. The listener is notified of the new connection only
 * after the old one has ended.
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
   * Makes {@code newcomer} the connection of its switch. A relayed connection never replaces a
   * direct one. Call it on the event loop of {@code newcomer}.
   *
   * @param activate runs on that event loop, after the listener has received the last event of all
   *     earlier connections
   */
  void claim(Connection newcomer, Runnable activate) {
    if (!newcomer.channel.isActive()) {
      // A closed connection would never be released.
      return;
    }
    Connection existing = bySwitch.putIfAbsent(newcomer.dpid(), newcomer);
    if (existing == null) {
      activate.run();
    } else if (newcomer.isRelayed() && !existing.isRelayed()) {
      newcomer.close("the switch is connected to this replica itself");
    } else if (existing.isRelayed() && !existing.fingerprint.contradicts(newcomer.fingerprint)) {
      differInRules(existing, newcomer)
          .thenAcceptAsync(
              isAnotherSwitch -> {
                if (isAnotherSwitch) {
                  refuse(newcomer, existing, activate);
                } else if (newcomer.channel.isActive()) {
                  replace(existing, newcomer, activate);
                }
              },
              newcomer.eventLoop());
    } else {
      existing
          .echo()
          .orTimeout(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .whenCompleteAsync(
              (roundTrip, timeout) -> {
                if (!newcomer.channel.isActive()) {
                  return;
                }
                if (timeout == null) {
                  refuse(newcomer, existing, activate);
                } else {
                  replace(existing, newcomer, activate);
                }
              },
              newcomer.eventLoop());
    }
  }

  /**
   * Returns whether the switch on the existing connection has been connected for a while and has
   * rules, while the switch on the new connection has none. If so, they are different switches.
   */
  private static CompletableFuture<Boolean> differInRules(
      Connection existing, Connection newcomer) {
    if (System.nanoTime() - existing.openedNanos
        < TimeUnit.SECONDS.toNanos(REPLY_TIMEOUT_SECONDS)) {
      return CompletableFuture.completedFuture(false);
    }
    return existing
        .flowStatistics()
        .thenCompose(served ->
            SwitchFingerprint.hasRules(served)
                ? newcomer.flowStatistics().thenApply(listed -> !SwitchFingerprint.hasRules(listed))
                : CompletableFuture.completedFuture(false))
        .orTimeout(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(unknown -> false);
  }

  private void replace(Connection existing, Connection newcomer, Runnable activate) {
    if (bySwitch.get(newcomer.dpid()) == existing) {
      existing.warn("closing {}: replaced by {}", newcomer);
      existing.close("replaced by a newer connection");
    }
    existing.gone.thenRunAsync(() -> claim(newcomer, activate), newcomer.eventLoop());
  }

  private void refuse(Connection duplicate, Connection existing, Runnable activate) {
    Duration holdTime;
    synchronized (existing.duplicateBackoff) {
      holdTime = existing.duplicateBackoff.next();
    }
    duplicate.server.listener.duplicateRefused(existing, duplicate.address(), duplicate.closed());
    awaitEnd(duplicate, existing, activate, holdTime.toMillis() / POLL_MILLIS);
  }

  /**
   * Waits for the existing connection to end. This method polls, because a callback would keep
   * every refused connection in memory until the existing connection ends.
   */
  private void awaitEnd(
      Connection duplicate, Connection existing, Runnable activate, long checksLeft) {
    duplicate
        .eventLoop()
        .schedule(
            () -> {
              if (!duplicate.channel.isActive()) {
                return;
              }
              if (bySwitch.get(duplicate.dpid()) != existing) {
                claim(duplicate, activate);
              } else if (checksLeft == 0) {
                duplicate.close("another switch has its datapath id");
              } else {
                awaitEnd(duplicate, existing, activate, checksLeft - 1);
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
