package io.vantage.server.remote;

import io.vantage.model.PacketIn;
import io.vantage.server.remote.RemoteMessage.Lease;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A remote app at its home, for as long as its connection lasts: the packets that it has not
 * answered yet. The masters bound their number. Thread-safe; never blocks.
 */
public final class Subscriber {
  /** The way to the app. Its methods are called on any thread, and must not block. */
  public interface Outlet {
    void subscribed();

    /** Sends a packet to the app; returns false if there is no room for it. */
    boolean packet(long id, PacketIn packet);

    /** Shows that this replica is alive; called twice a second. */
    void heartbeat();

    void warn(String message);

    /** Closes the connection for a reason that reconnecting would not cure. */
    void end(String reason);

    /** Closes the connection so that the app tries another replica. */
    void leave(String reason);
  }

  private record Pending(CompletableFuture<Verdict> verdict, long deadlineNanos) {}

  final Lease lease;
  final Outlet outlet;
  private final RemoteApps all;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicLong missed = new AtomicLong();

  /** Whether a deadline has passed since the last answer. Then it gets one packet at a time. */
  private volatile boolean stalled;

  private volatile boolean closed;

  Subscriber(RemoteApps all, Lease lease, Outlet outlet) {
    this.all = all;
    this.lease = lease;
    this.outlet = outlet;
  }

  /** Offers a packet; fails if the connection ends first. */
  CompletableFuture<Verdict> offer(PacketIn packet, long patienceNanos) {
    if (stalled && !pending.isEmpty()) {
      missed.incrementAndGet();
      return CompletableFuture.completedFuture(Verdict.LATE);
    }
    long id = lastId.incrementAndGet();
    CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    pending.put(id, new Pending(verdict, System.nanoTime() + patienceNanos));
    boolean sent = outlet.packet(id, packet);
    if (closed) { // asked last, so that either this or close() ends it
      failAll();
    } else if (!sent) {
      giveUp(id);
    }
    return verdict;
  }

  /** Settles a packet, unless it has gone on without the app. */
  public void answer(long id, Verdict verdict) {
    stalled = false;
    Pending answered = pending.remove(id);
    if (answered != null) {
      answered.verdict.complete(verdict);
    }
  }

  /** Sends a command to a switch, through its master; the app is warned if it is lost. */
  public void send(SwitchCommand command) {
    all.commands.send(lease.app(), command);
  }

  /** Records an exception of the app, for its users to see. */
  public void failed(String during, String error) {
    all.apps.failed(lease.app(), during, error);
  }

  /** Lets the packets go on whose deadline has passed. */
  void expire(long nowNanos) {
    pending.forEach(
        (id, each) -> {
          if (nowNanos - each.deadlineNanos >= 0) {
            giveUp(id);
          }
        });
  }

  private void giveUp(long id) {
    Pending late = pending.remove(id);
    if (late != null) {
      stalled = true;
      missed.incrementAndGet();
      late.verdict.complete(Verdict.LATE);
    }
  }

  /** Sends a heartbeat, and tells what has gone wrong since the last one. */
  void beat() {
    outlet.heartbeat();
    long packets = missed.getAndSet(0);
    if (packets > 0) {
      outlet.warn(
          "packets that went on to the next app because this one did not answer within %d ms: %d"
              .formatted(lease.subscription().deadlineMillis(), packets));
    }
  }

  void lost(long commands) {
    outlet.warn(
        "packets and ephemeral rules lost because their switch is not connected, is overloaded, or"
            + " lacks one of their actions: "
            + commands);
  }

  /** Ends the subscription. */
  public void close() {
    closed = true;
    all.unsubscribe(this);
    failAll();
  }

  private void failAll() {
    pending.forEach(
        (id, each) -> {
          pending.remove(id);
          each.verdict.completeExceptionally(new IllegalStateException("the app has gone"));
        });
  }
}
