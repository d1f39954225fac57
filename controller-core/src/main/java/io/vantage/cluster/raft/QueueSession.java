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
 * A proposal queue's session with the state machine. Attempts to open a session back off
 * exponentially, because an attempt that times out may still open a session, and every open session
 * slows down each command on every replica.
 *
 * <p>All methods run under the lock of the queue.
 */
final class QueueSession {
  private static final long MIN_BACKOFF_NANOS = 20_000_000;
  private static final long MAX_BACKOFF_NANOS = 2_000_000_000;
  private static final long NONE = 0;

  /** A session's ID, and the sequence number of its last answered command. */
  record Progress(long id, long acknowledged) {}

  private final RaftReplica replica;
  private final ClusterSettings.Timing timing;
  private final Executor lockedExecutor;
  private final Runnable scheduleTick;
  private final Runnable onOpen;

  /** The engine's ID of the session. */
  long id = NONE;

  /** The sequence number of the last answered command. */
  long acknowledged;

  private long sequence;

  /** Whether a session is being opened. It is false once the session is open. */
  private boolean opening;

  private long retryAtNanos;
  private long backoffNanos = MIN_BACKOFF_NANOS;

  /**
   * Creates a session that is not open yet.
   *
   * @param lockedExecutor runs a task under the queue's lock
   * @param scheduleTick ensures that {@link #tick} is called soon
   * @param onOpen called when a session is open
   */
  QueueSession(
      RaftReplica replica, Executor lockedExecutor, Runnable scheduleTick, Runnable onOpen) {
    this.replica = replica;
    this.timing = replica.settings.timing();
    this.lockedExecutor = lockedExecutor;
    this.scheduleTick = scheduleTick;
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

  /** Resets the back-off, because a new leader may respond sooner. */
  void leadershipChanged() {
    if (opening) {
      backoffNanos = MIN_BACKOFF_NANOS;
      retryAtNanos = System.nanoTime() + backoffNanos;
    }
  }

  /**
   * Tries again to open the session if a retry is due. Returns whether it is still being opened.
   */
  boolean tick(long now) {
    if (opening && now - retryAtNanos >= 0) {
      open();
    }
    return opening;
  }

  private void open() {
    opening = true;
    retryAtNanos = System.nanoTime() + timing.command().multipliedBy(2).toNanos() + backoffNanos;
    backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    OpenSessionRequest request =
        new OpenSessionRequest(
            replica.settings.local().name(),
            ServiceType.NAME,
            ServiceType.NAME,
            ServiceType.SERIALIZER.encode(new ServiceConfig()),
            ReadConsistency.LINEARIZABLE,
            timing.session().toMillis(),
            timing.session().toMillis());
    scheduleTick.run();
    replica
        .protocol()
        .submit(request)
        .whenComplete((response, error) -> lockedExecutor.execute(() -> opened(response, error)));
  }

  private void opened(OpenSessionResponse response, Throwable error) {
    if (isOpen()) {
      return;
    }
    if (error != null || response.status() != RaftResponse.Status.OK) {
      retryAtNanos = System.nanoTime() + backoffNanos;
      return;
    }
    opening = false;
    backoffNanos = MIN_BACKOFF_NANOS;
    id = response.session();
    onOpen.run();
  }
}
