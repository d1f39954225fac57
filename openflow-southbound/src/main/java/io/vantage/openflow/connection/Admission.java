package io.vantage.openflow.connection;

import io.netty.channel.Channel;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits how many new switches this replica sets up at once. A new switch costs a handshake,
 * several commits and dozens of probes. If thousands started together, all would miss their
 * deadlines and start again. So further connections wait in order, unread and without a deadline.
 * Their number is limited by {@link OpenFlowSettings#maxConnections}. Thread-safe.
 */
final class Admission {
  static final int AT_ONCE = 128;

  /**
   * After this time, the next connection starts anyway, so that silent peers cannot keep switches
   * out.
   */
  private static final Duration MAX_SETUP_TIME = Duration.ofSeconds(2);

  private record Waiting(Channel channel, Supplier<CompletableFuture<Void>> setUp) {}

  // Guarded by this.
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private int running;

  /**
   * Starts to serve a new connection as soon as there is room.
   *
   * @param setUp runs on the channel's event loop, and returns a future that completes when the
   *     switch is set up
   */
  synchronized void add(Channel channel, Supplier<CompletableFuture<Void>> setUp) {
    waiting.add(new Waiting(channel, setUp));
    startWaiting();
  }

  synchronized boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  private void startWaiting() {
    while (running < AT_ONCE && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
      running++;
      Async.tryExecute(next.channel.eventLoop(), () -> start(next));
    }
  }

  private void start(Waiting next) {
    CompletableFuture<Void> done = next.setUp.get();
    Deadline limit =
        new Deadline(next.channel.eventLoop(), MAX_SETUP_TIME, () -> done.complete(null));
    next.channel.closeFuture().addListener(closed -> done.complete(null));
    var _ =
        done.thenRun(() -> {
          limit.cancel();
          finished();
        });
  }

  private synchronized void finished() {
    running--;
    startWaiting();
  }
}
