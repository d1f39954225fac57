package io.vantage.server.remote;

import com.google.common.base.Throwables;
import io.vantage.concurrent.Backoff;
import io.vantage.network.Masters;
import io.vantage.northbound.Switch;
import io.vantage.server.remote.RemoteCalls.Command;
import io.vantage.server.remote.SwitchCommand.ClearRules;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

/**
 * Delivers the commands of remote apps to the masters of their switches, each at most once. While a
 * switch has no master, its commands are retried for about three seconds. Thread-safe and
 * non-blocking.
 */
final class CommandRouter {
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(25);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(1600);
  private static final int MAX_RETRIES = 7;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Maximum size of all pending commands. Each counts as at least 2 KiB, so at most 4,096 are
   * pending.
   */
  private static final int MAX_PENDING_BYTES = 8 << 20;

  /** The outcome of a command. */
  enum Outcome {
    SENT,
    POSSIBLY_LOST,
    TRY_AGAIN
  }

  private final RemoteApps remoteApps;
  private final Masters masters;
  private final Semaphore capacity = new Semaphore(MAX_PENDING_BYTES);

  CommandRouter(RemoteApps remoteApps, Masters masters) {
    this.remoteApps = remoteApps;
    this.masters = masters;
  }

  /** Sends a command. The app gets a warning if the command may not have reached the switch. */
  void send(String app, SwitchCommand command) {
    route(new Command(app, command), new Backoff(FIRST_BACKOFF, MAX_BACKOFF));
  }

  /** Sends a command to its switch if this replica is the master. */
  Outcome execute(Command request) {
    SwitchCommand command = request.command();
    if (command instanceof ClearRules) {
      // An OpenFlow 1.0 switch can clear the rules of only one app at a time, so a failure is
      // retried.
      return remoteApps.apps.removeEphemeralRules(request.app(), command.dpid())
          ? Outcome.SENT
          : Outcome.TRY_AGAIN;
    }
    try {
      return remoteApps
          .switchOf(request.app(), command.dpid())
          .map(to -> send(command, to) ? Outcome.SENT : Outcome.POSSIBLY_LOST)
          .orElse(Outcome.TRY_AGAIN);
    } catch (UnsupportedOperationException | IllegalArgumentException unsupported) {
      return Outcome.POSSIBLY_LOST;
    }
  }

  private static boolean send(SwitchCommand command, Switch to) {
    if (command instanceof SwitchCommand.SendPacket packet) {
      return packet.sendTo(to);
    }
    return command instanceof SwitchCommand.RemoveRule removal
        ? removal.sendTo(to)
        : to.installEphemeral(((SwitchCommand.InstallRule) command).rule());
  }

  private void route(Command request, Backoff backoff) {
    Outcome outcome = execute(request);
    int cost = cost(request.command());
    if (outcome != Outcome.TRY_AGAIN
        || backoff.failures() == MAX_RETRIES
        || !capacity.tryAcquire(cost)) {
      finish(request, outcome);
      return;
    }
    Runnable retry =
        () -> {
          capacity.release(cost);
          route(request, backoff);
        };
    var _ =
        forward(request)
            .thenAccept(remoteOutcome -> {
              if (remoteOutcome == Outcome.TRY_AGAIN) {
                remoteApps.schedule(backoff.next(), retry);
              } else {
                capacity.release(cost);
                finish(request, remoteOutcome);
              }
            });
  }

  /**
   * Counts a lost command. A lost {@link ClearRules} does not count, because an unreachable switch
   * loses its ephemeral rules anyway.
   */
  private void finish(Command request, Outcome outcome) {
    if (outcome != Outcome.SENT && !(request.command() instanceof ClearRules)) {
      remoteApps.countLostCommand(request.app());
    }
  }

  private static int cost(SwitchCommand command) {
    int frame = command instanceof SwitchCommand.SendPacket out ? out.packet().data().length : 0;
    return Math.max(MAX_PENDING_BYTES / 4096, frame);
  }

  private CompletableFuture<Outcome> forward(Command request) {
    return masters
        .call(request.command().dpid(), RemoteCalls.EXECUTE, request, TIMEOUT)
        .exceptionally(error ->
            Throwables.getRootCause(error) instanceof TimeoutException
                ? Outcome.POSSIBLY_LOST
                : Outcome.TRY_AGAIN);
  }
}
