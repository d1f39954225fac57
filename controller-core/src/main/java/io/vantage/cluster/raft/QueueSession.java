package io.vantage.cluster.raft;

import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.raft.engine.RaftReplica;
import io.vantage.cluster.raft.engine.ReplicatedService;
import io.vantage.cluster.raft.engine.ServiceType;
import java.util.concurrent.Executor;

/**
 * A queue's session with the state machine. Attempts to open one back off exponentially: a response
 * that comes too late has still opened a session, and every open session costs every replica time
 * with each command.
 *
 * <p>All methods run under the lock of the queue.
 */
final class QueueSession {
  private static final long SHORTEST_PAUSE_NANOS = 20_000_000;
  private static final long LONGEST_PAUSE_NANOS = 2_000_000_000;
  private static final long NONE = 0;

  /** A session, and the sequence number of its last command that was answered. */
  record Progress(long id, long acknowledged) {}

  private final RaftReplica replica;
  private final ClusterSettings.Timing timing;
  private final Executor locked;
  private final Runnable wakeLater;
  private final Runnable onOpen;

  /** The engine's ID of the session. */
  long id = NONE;

  /** Sequence number of the last command that was answered. */
  long acknowledged;

  private long sequence;

  /** Whether a session is being opened; false once there is one. */
  private boolean opening;

  private long againNanos;
  private long pauseNanos = SHORTEST_PAUSE_NANOS;

  /**
   * @param locked runs a task under the lock
   * @param wakeLater ensures that {@link #tick} is called soon
   * @param onOpen called when a session is open
   */
  QueueSession(RaftReplica replica, Executor locked, Runnable wakeLater, Runnable onOpen) {
    this.replica = replica;
    this.timing = replica.settings.timing();
    this.locked = locked;
    this.wakeLater = wakeLater;
    this.onOpen = onOpen;
  }

  boolean isOpen() {
    return id != NONE;
  }

  /** Returns a batch as the next command of the open session. */
  CommandRequest command(byte[] batch) {
    return new CommandRequest(
        id, ++sequence, PrimitiveOperation.operation(ReplicatedService.BATCH, batch));
  }

  /** Opens a session, unless one is open or being opened. */
  void prepare() {
    if (!isOpen() && !opening) {
      open();
    }
  }

  /** Discards the session. */
  void forget() {
    id = NONE;
    sequence = 0;
    acknowledged = 0;
  }

  /** Resets the back-off, since a new leader may answer sooner. */
  void leadershipChanged() {
    if (opening) {
      pauseNanos = SHORTEST_PAUSE_NANOS;
      againNanos = System.nanoTime() + pauseNanos;
    }
  }

  /** Retries if it is time to. Returns whether a session is still being opened. */
  boolean tick(long now) {
    if (opening && now - againNanos >= 0) {
      open();
    }
    return opening;
  }

  private void open() {
    opening = true;
    againNanos = System.nanoTime() + timing.command().multipliedBy(2).toNanos() + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    OpenSessionRequest request =
        new OpenSessionRequest(
            replica.settings.local().name(),
            ServiceType.NAME,
            ServiceType.NAME,
            ServiceType.SERIALIZER.encode(new ServiceConfig()),
            ReadConsistency.LINEARIZABLE,
            timing.session().toMillis(),
            timing.session().toMillis());
    wakeLater.run();
    replica
        .protocol()
        .submit(request)
        .whenComplete((response, error) -> locked.execute(() -> opened(response, error)));
  }

  private void opened(OpenSessionResponse response, Throwable error) {
    if (isOpen()) {
      return;
    }
    if (error != null || response.status() != RaftResponse.Status.OK) {
      againNanos = System.nanoTime() + pauseNanos;
      return;
    }
    opening = false;
    pauseNanos = SHORTEST_PAUSE_NANOS;
    id = response.session();
    onOpen.run();
  }
}
