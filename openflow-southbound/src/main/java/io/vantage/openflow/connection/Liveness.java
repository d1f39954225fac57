package io.vantage.openflow.connection;

import com.google.common.collect.Comparators;
import io.vantage.openflow.connection.OpenFlowSettings.Timeouts;
import io.vantage.openflow.protocol.MessageType;
import java.time.Duration;
import java.util.Optional;

/**
 * Detects a dead switch (OpenFlow 1.3, section 6.3.3). If the switch has not answered anything for
 * a while, it is sent an echo request. If no reply arrives in time, the connection is closed.
 *
 * <p>Unsolicited messages do not count as answers, because a switch that has stopped reading may
 * still send packet-ins, errors or old replies. If the {@link OutboundQueue} is long, reading from
 * the switch is paused, so no reply can arrive. The switch then counts as alive as long as it takes
 * data from that queue. Confined to the event loop.
 */
final class Liveness {
  /** Limits the echo requests to all switches together. */
  private static final int MAX_ECHOES_PER_SECOND = 200;

  private final Connection connection;
  private final Timeouts timeouts;
  private Optional<Deadline> timer = Optional.empty();
  private boolean answered;
  private boolean awaitingReply;
  private long drainedBytes;

  Liveness(Connection connection, Timeouts timeouts) {
    this.connection = connection;
    this.timeouts = timeouts;
  }

  void start() {
    awaitingReply = false;
    answered = false;
    Duration rateLimited =
        Duration.ofSeconds(connection.server.openConnections.get() / MAX_ECHOES_PER_SECOND);
    after(Comparators.max(timeouts.echoIdle(), rateLimited), this::checkIdle);
  }

  /** Records that the switch has answered a request. Call it for every reply. */
  void answered() {
    answered = true;
    if (awaitingReply) {
      // A later echo request gets its own timeout.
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

  /** Sends an echo request now, unless one is already waiting for its reply. */
  void sendEcho() {
    if (awaitingReply) {
      return;
    }
    awaitingReply = true;
    drainedBytes = connection.queue.drainedBytes();
    connection.transactions.send(connection.header(MessageType.ECHO_REQUEST));
    after(timeouts.echoTimeout(), this::check);
  }

  private void check() {
    boolean isDraining = connection.queue.drainedBytes() != drainedBytes;
    if (!connection.channel.config().isAutoRead() && isDraining) {
      start();
    } else if (connection.channel.isActive()) {
      connection.reject(
          "does not answer an echo request within " + timeouts.echoTimeout().toMillis() + " ms");
    }
  }

  private void after(Duration delay, Runnable task) {
    end();
    timer = Optional.of(new Deadline(connection.eventLoop(), delay, task));
  }

  /** Stops the timer, because the connection has ended or is now relayed. */
  void end() {
    timer.ifPresent(Deadline::cancel);
  }
}
