package io.vantage.openflow.connection;

import io.vantage.openflow.connection.OpenFlowSettings.Deadlines;
import io.vantage.openflow.protocol.MessageType;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Sends an echo request to a switch that has answered nothing for a while (OpenFlow 1.3, section
 * 6.3.3), and closes its connection if no reply arrives in time. Unsolicited messages do not count:
 * a switch that no longer reads may still send packet-ins, errors or old replies. While reading
 * from the switch is paused because it does not read, its progress in reading counts instead.
 * Confined to the event loop.
 */
final class Liveness {
  private final Connection connection;
  private final Deadlines deadlines;
  private Optional<Future<?>> timer = Optional.empty();
  private boolean answered;
  private boolean awaitingReply;
  private long drainedBytes;

  Liveness(Connection connection, Deadlines deadlines) {
    this.connection = connection;
    this.deadlines = deadlines;
  }

  void start() {
    awaitingReply = false;
    answered = false;
    after(deadlines.echoIdle(), this::checkIdle);
  }

  /** Must be called for every message that is an answer. */
  void answered() {
    answered = true;
    if (awaitingReply) { // a later echo request has a deadline of its own
      start();
    }
  }

  private void checkIdle() {
    if (answered) {
      start();
    } else {
      sendEcho();
    }
  }

  /** Sends an echo request at once, unless one waits for its reply. */
  void sendEcho() {
    if (awaitingReply) {
      return;
    }
    awaitingReply = true;
    drainedBytes = connection.queue.drainedBytes();
    connection.transactions.send(connection.header(MessageType.ECHO_REQUEST));
    after(deadlines.echoTimeout(), this::check);
  }

  private void check() {
    boolean drains = connection.queue.drainedBytes() != drainedBytes;
    if (!connection.channel.config().isAutoRead() && drains) {
      start();
    } else if (connection.channel.isActive()) {
      connection.reject(
          "does not answer an echo request within " + deadlines.echoTimeout().toMillis() + " ms");
    }
  }

  private void after(Duration delay, Runnable task) {
    end();
    timer =
        Optional.of(connection.eventLoop().schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** The connection has ended, or somebody else looks after it now. */
  void end() {
    timer.ifPresent(running -> running.cancel(false));
  }
}
