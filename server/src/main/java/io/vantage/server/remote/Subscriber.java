package io.vantage.server.remote;

import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.Refusal;
import io.vantage.runtime.apps.PacketFilter;
import io.vantage.runtime.composition.Conflicts;
import io.vantage.server.remote.RemoteCalls.Lease;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Represents the connection of a remote app at its home, which is the replica that the app is
 * connected to. It tracks the packets that the app has not answered yet. Their number needs no
 * limit here, because the masters that send them limit it. Thread-safe and non-blocking.
 */
public final class Subscriber {
  /** Sends messages to the app. Its methods may be called on any thread, and must not block. */
  public interface Outlet {
    void subscribed();

    /** Tells a standby that it has been accepted, and must wait. */
    void standingBy();

    /** Returns whether the app has yet to report that its rules follow its settings. */
    boolean isBusy();

    CompletableFuture<AppRequest.Response> request(AppRequest request);

    /** Sends a packet to the app. Returns false if the send buffer is full. */
    boolean packet(long id, PacketIn packet);

    /** Sends the copy of a packet to the app. Returns false if the send buffer is too full. */
    boolean copy(PacketIn packet);

    void flowRemoved(FlowRemoved removed);

    void refused(Refusal refusal);

    /** Shows the app that this replica is alive. It is called twice a second. */
    void heartbeat(boolean hasStandby);

    void warn(String message);

    /** Closes the connection, and tells the app not to reconnect. */
    void end(String reason);

    /** Closes the connection so that the app tries another replica. */
    void leave(String reason);
  }

  private record Pending(CompletableFuture<Verdict> verdict, long deadlineNanos) {}

  volatile Lease lease;
  final Outlet outlet;
  private final RemoteApps remoteApps;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final Set<Conflicts.Conflict> reportedConflicts = ConcurrentHashMap.newKeySet();
  private final AtomicLong missed = new AtomicLong();
  private final AtomicLong missedCopies = new AtomicLong();

  /**
   * Whether a packet has timed out, and the app has not caught up since. The app then gets only one
   * packet at a time, because further ones would be late too.
   */
  private volatile boolean stalled;

  private volatile boolean closed;

  Subscriber(RemoteApps remoteApps, Lease lease, Outlet outlet) {
    this.remoteApps = remoteApps;
    this.lease = lease;
    this.outlet = outlet;
  }

  /** Offers a packet to the app. The future fails if the connection ends first. */
  CompletableFuture<Verdict> offer(PacketIn packet, long timeoutNanos) {
    if (stalled && !pending.isEmpty()) {
      missed.incrementAndGet();
      return CompletableFuture.completedFuture(Verdict.LATE);
    }
    long id = lastId.incrementAndGet();
    CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    pending.put(id, new Pending(verdict, System.nanoTime() + timeoutNanos));
    boolean sent = outlet.packet(id, packet);
    if (closed) { // checked last, so that either this method or close() fails the future
      failAll();
    } else if (!sent) {
      timeOut(id);
    }
    return verdict;
  }

  /** Passes on the copy of a packet, which needs no answer. */
  void copy(PacketIn packet) {
    if (!outlet.copy(packet)) {
      missCopies(1);
    }
  }

  void missCopies(long count) {
    missedCopies.addAndGet(count);
  }

  /** Applies the app's verdict for a packet, unless the packet has already timed out. */
  public void answer(long id, Verdict verdict) {
    Pending answered = pending.remove(id);
    if (answered != null || id == lastId.get()) {
      stalled = false;
    }
    if (answered != null) {
      answered.verdict.complete(verdict);
    }
  }

  /**
   * Sends a command to a switch through its master. The app gets a warning if the command is lost.
   */
  public void send(SwitchCommand command) {
    remoteApps.commands.send(lease.app(), command);
  }

  /** Records an exception of the app, for its users to see. */
  public void failed(String during, String error) {
    remoteApps.apps.failed(lease.app(), during, error);
  }

  /** Passes the packets whose deadline has expired to the next app. */
  void expire(long nowNanos) {
    pending.forEach((id, each) -> {
      if (nowNanos - each.deadlineNanos >= 0) {
        timeOut(id);
      }
    });
  }

  private void timeOut(long id) {
    Pending late = pending.remove(id);
    if (late != null) {
      stalled = true;
      missed.incrementAndGet();
      late.verdict.complete(Verdict.LATE);
    }
  }

  /** Sends a heartbeat, and a warning if packets have timed out since the last one. */
  void heartbeat() {
    outlet.heartbeat(remoteApps.copies.hasStandby(lease.app()));
    remoteApps.apps.composer.conflicts.all().stream()
        .filter(conflict -> conflict.involves(lease.app()) && reportedConflicts.add(conflict))
        .forEach(conflict -> outlet.warn(conflict.message()));
    long packets = missed.getAndSet(0);
    if (packets > 0) {
      boolean failsClosed =
          lease.subscription().filters().stream().anyMatch(PacketFilter::failsClosed);
      outlet.warn(
          (failsClosed
                  ? "packets that were dropped or skipped this app"
                  : "packets that skipped this app")
              + " because it missed its deadline: "
              + packets);
    }
    long copies = missedCopies.getAndSet(0);
    if (copies > 0) {
      outlet.warn("copies of packets that were lost because this app is too slow: " + copies);
    }
  }

  void lost(long commands) {
    outlet.warn(
        "packets and ephemeral rules lost because their switch is not connected or is overloaded: "
            + commands);
  }

  /** Ends the subscription of an app that has stopped on purpose. */
  public void finish() {
    if (!closed) {
      remoteApps.finished(this);
    }
    close();
  }

  /** Ends the subscription. */
  public void close() {
    closed = true;
    remoteApps.unsubscribe(this);
    failAll();
  }

  private void failAll() {
    pending.forEach((id, each) -> {
      pending.remove(id);
      each.verdict.completeExceptionally(new IllegalStateException("the app has gone"));
    });
  }
}
