package io.vantage.cluster.raft;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Committed;
import io.vantage.cluster.UpdateFailedException;
import io.vantage.cluster.raft.engine.Batch;
import io.vantage.cluster.raft.engine.RaftReplica;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends proposals to the log, in order and in batches. Only one batch is in flight at a time,
 * because the engine stalls when a session has several. Updates that arrive in the meantime form
 * the next batch.
 *
 * <p>A batch is resent until it is answered. The sequence number stays the same, so that the batch
 * is applied only once. When latency is high, a new batch waits briefly for more updates, which
 * would otherwise have to wait a whole round trip.
 *
 * <pre>{@code
 *              +------- next batch -------+
 *              v                          |
 * offer --> waiting --> in flight --> answered --> futures complete
 *                        |     ^
 *                        +-----+ resend
 * }</pre>
 *
 * <p>This class is thread-safe. To avoid thread switches, several threads work under its lock. The
 * Raft thread sends a batch, and on a leader the apply thread completes its futures. The partition
 * thread handles all other responses and the timeouts, because the Raft thread may be stuck in a
 * flush. Proposers never take the lock.
 */
final class ProposalQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ProposalQueue.class);
  private static final long MIN_BACKOFF_NANOS = 5_000_000;
  private static final long MAX_BACKOFF_NANOS = 100_000_000;
  private static final int MAX_PROTOCOL_ERRORS = 3;
  private static final long HIGH_LATENCY_NANOS = 5_000_000;

  /** How long a new batch waits for more updates when latency is high. */
  private static final Duration LINGER = Duration.ofMillis(1);

  /** Each measured response time enters the average with the weight {@code 1 / SMOOTHING}. */
  private static final int SMOOTHING = 4;

  /** The maximum number of updates in one log entry. */
  private static final int MAX_BATCH_UPDATES = 512;

  /**
   * How long a batch is still resent after all its updates have timed out, as a multiple of the
   * proposal timeout. The batch is then abandoned.
   */
  private static final int ABANDON_AFTER_TIMEOUTS = 2;

  private record Proposal(byte[] update, long deadlineNanos, CompletableFuture<Committed> future) {
    boolean isExpired(long now) {
      return now - deadlineNanos >= 0;
    }
  }

  /** A batch in flight. */
  private static final class InFlightBatch {
    final byte[] batch;
    final List<Proposal> proposals;
    CommandRequest request;
    int attempt;
    long sentNanos;
    long resendAtNanos;
    long timeoutNanos;
    long backoffNanos = MIN_BACKOFF_NANOS;
    int protocolErrors;

    InFlightBatch(byte[] batch, List<Proposal> proposals) {
      this.batch = batch;
      this.proposals = proposals;
    }
  }

  private final String name;
  private final QueueSession session;
  private final ClusterSettings.Timing timing;
  private final RaftReplica replica;
  private final ThreadContext thread;
  private final Runnable scheduleTick;

  /**
   * Whether a batch is in flight or about to be sent. If so, a new update does not have to schedule
   * a send.
   */
  private final AtomicBoolean busy = new AtomicBoolean();

  /** The updates that are not in a batch yet, in order. Any thread may add to them. */
  private final Queue<Proposal> waiting = new ConcurrentLinkedQueue<>();

  private long incarnation;
  private long batchSequence;
  private InFlightBatch inFlight;

  /** The smoothed response time. Any thread may read it. */
  private volatile long responseNanos;

  /**
   * Creates an empty queue.
   *
   * @param incarnation a number that is larger than at any earlier start of this replica
   * @param scheduleTick ensures that {@link #tick} is called soon
   */
  ProposalQueue(
      int number,
      long incarnation,
      RaftReplica replica,
      ThreadContext thread,
      Runnable scheduleTick) {
    this.name = replica.settings.local() + "/" + number;
    this.incarnation = incarnation;
    this.timing = replica.settings.timing();
    this.replica = replica;
    this.thread = thread;
    this.scheduleTick = scheduleTick;
    this.session =
        new QueueSession(
            replica,
            task -> thread.execute(() -> runUnderLock(task)),
            scheduleTick,
            this::sessionOpened);
  }

  private synchronized void runUnderLock(Runnable task) {
    task.run();
  }

  /** Opens the session ahead of the first update. */
  synchronized void prepare() {
    session.prepare();
  }

  /** Returns the data for a keep-alive request, if a session is open. */
  synchronized Optional<QueueSession.Progress> progress() {
    return session.isOpen()
        ? Optional.of(new QueueSession.Progress(session.id, session.acknowledged))
        : Optional.empty();
  }

  /** Queues an update. */
  void offer(byte[] update, CompletableFuture<Committed> future) {
    waiting.add(new Proposal(update, System.nanoTime() + timing.proposal().toNanos(), future));
    scheduleSend();
  }

  private void scheduleSend() {
    if (busy.compareAndSet(false, true)) {
      if (hasLowLatency()) {
        replica.getThreadContext().execute(this::sendNextBatch);
      } else {
        replica.getThreadContext().schedule(LINGER, this::sendNextBatch);
      }
      scheduleTick.run();
    }
  }

  /** Returns whether responses arrive quickly, so that waiting for one costs little. */
  boolean hasLowLatency() {
    return responseNanos < HIGH_LATENCY_NANOS;
  }

  /** Returns whether the queue has nothing to do. The result may be out of date at once. */
  boolean isIdle() {
    return !busy.get();
  }

  private synchronized void sendNextBatch() {
    if (inFlight != null) {
      return;
    }
    if (!waiting.isEmpty()) {
      inFlight = newBatch(takeBatch());
      scheduleTick.run();
      dispatch();
      return;
    }
    busy.set(false);
    if (!waiting.isEmpty()) {
      // An update arrived just now, and saw the queue as busy.
      scheduleSend();
    }
  }

  /**
   * Returns a new batch. Its sequence number is at least the current time in microseconds. So a
   * virtual machine that is reverted to a memory snapshot does not reuse a number for different
   * updates.
   */
  private InFlightBatch newBatch(List<Proposal> proposals) {
    List<byte[]> updates = proposals.stream().map(Proposal::update).toList();
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    batchSequence = Math.max(batchSequence + 1, micros);
    byte[] batch = new Batch(name, incarnation, batchSequence, updates).encode();
    return new InFlightBatch(batch, proposals);
  }

  /** Returns as many waiting updates as fit into an entry. */
  private List<Proposal> takeBatch() {
    List<Proposal> taken = new ArrayList<>();
    int freeBytes = replica.settings.limits().updateBytes();
    while (!waiting.isEmpty() && taken.size() < MAX_BATCH_UPDATES) {
      int bytes = waiting.peek().update.length + Batch.UPDATE_OVERHEAD;
      if (!taken.isEmpty() && bytes > freeBytes) {
        break;
      }
      freeBytes -= bytes;
      taken.add(waiting.poll());
    }
    return taken;
  }

  /** Sends the batch in flight as the session's next command, or opens a session first. */
  private void dispatch() {
    if (!session.isOpen()) {
      session.prepare();
      return;
    }
    if (inFlight.request == null) {
      inFlight.request = session.command(inFlight.batch);
    }
    InFlightBatch sent = inFlight;
    CommandRequest request = sent.request;
    int attempt = ++sent.attempt;
    sent.sentNanos = System.nanoTime();
    // Back off, to avoid overloading a leader that responds slowly.
    sent.timeoutNanos =
        Math.min(
            Math.max(2 * sent.timeoutNanos, timing.command().toNanos()),
            timing.maxResponseWait().toNanos());
    sent.resendAtNanos = sent.sentNanos + sent.timeoutNanos;
    replica
        .protocol()
        .submit(request)
        .whenComplete(
            (response, error) ->
                dispatchResponse(() -> onResponse(sent, request, attempt, response, error)));
  }

  /**
   * Handles a response away from the Raft thread, because callbacks may be slow and must not delay
   * heartbeats.
   */
  private void dispatchResponse(Runnable task) {
    if (!replica.isOnApplyThread()) {
      thread.execute(task);
      return;
    }
    try {
      task.run();
    } catch (RuntimeException e) { // the future would swallow it
      LOG.error("{} queue {}: cannot handle a response", replica.partition, name, e);
    }
  }

  private synchronized void onResponse(
      InFlightBatch sent,
      CommandRequest request,
      int attempt,
      CommandResponse response,
      Throwable error) {
    if (sent != inFlight) {
      return;
    }
    boolean isLatestRequest = sent.request == request;
    if (error == null && response.status() == RaftResponse.Status.OK) {
      if (isLatestRequest) {
        session.acknowledged = request.sequenceNumber();
        responseNanos += (System.nanoTime() - sent.sentNanos - responseNanos) / SMOOTHING;
      } else {
        // The new session may have received the batch too, so its next number is unknown.
        reopenSession();
      }
      complete(Batch.Response.decode(response.result()));
    } else if (isLatestRequest && attempt == sent.attempt) {
      retry(error == null ? response : null);
    }
  }

  private void retry(CommandResponse response) {
    RaftError.Type type =
        response != null && response.error() != null ? response.error().type() : null;
    boolean isSessionLost =
        type == RaftError.Type.UNKNOWN_SESSION
            || type == RaftError.Type.CLOSED_SESSION
            || type == RaftError.Type.UNKNOWN_CLIENT;
    boolean protocolError = type == RaftError.Type.PROTOCOL_ERROR;
    if (isSessionLost || (protocolError && ++inFlight.protocolErrors >= MAX_PROTOCOL_ERRORS)) {
      LOG.info("{} queue {}: session {} lost ({})", replica.partition, name, session.id, type);
      reopenSession();
      return;
    }
    inFlight.resendAtNanos = System.nanoTime() + inFlight.backoffNanos;
    inFlight.backoffNanos = Math.min(2 * inFlight.backoffNanos, MAX_BACKOFF_NANOS);
  }

  /** Opens a new session, through which the batch in flight is sent again. */
  synchronized void reopenSession() {
    session.forget();
    if (inFlight != null) {
      inFlight.request = null;
      inFlight.protocolErrors = 0;
    }
    session.prepare();
  }

  private void sessionOpened() {
    if (inFlight != null) {
      dispatch();
    }
  }

  private void complete(Batch.Response outcome) {
    if (!(outcome instanceof Batch.Response.Applied applied)) {
      // An earlier process of this replica used larger numbers. Since then, its disk was lost or
      // its virtual machine was reverted to a snapshot.
      long newestIncarnation =
          outcome instanceof Batch.Response.Stale stale ? stale.incarnation() : 0;
      incarnation = Math.max(incarnation, newestIncarnation) + 1;
      inFlight = newBatch(inFlight.proposals);
      dispatch();
      return;
    }
    List<Proposal> proposals = inFlight.proposals;
    inFlight = null;
    // Complete the futures first, so that proposals from their callbacks join the next batch.
    try {
      for (int i = 0; i < proposals.size(); i++) {
        complete(proposals.get(i), applied.index(), applied.results().get(i));
      }
    } finally {
      sendNextBatch(); // no other thread will, because the queue is marked as busy
    }
  }

  private void complete(Proposal proposal, long index, Batch.Response.Result result) {
    if (result.ok()) {
      proposal.future.complete(new Committed(replica.partition, index, result.bytes()));
    } else {
      proposal.future.completeExceptionally(
          new UpdateFailedException(new String(result.bytes(), StandardCharsets.UTF_8)));
    }
  }

  /** Resends the batch in flight, because a new leader is known or has become up to date. */
  synchronized void leadershipChanged() {
    session.leadershipChanged();
    if (inFlight != null && session.isOpen()) {
      inFlight.backoffNanos = MIN_BACKOFF_NANOS;
      inFlight.timeoutNanos = 0;
      dispatch();
    }
  }

  /**
   * Fails the updates that have timed out, and resends the batch in flight if that is due.
   *
   * @return whether there is anything left to handle
   */
  synchronized boolean tick(long now) {
    while (!waiting.isEmpty() && waiting.peek().isExpired(now)) {
      expire(waiting.poll());
    }
    if (inFlight != null && !inFlight.proposals.isEmpty()) {
      inFlight.proposals.stream().filter(p -> p.isExpired(now)).forEach(this::expire);
      long earlier = now - ABANDON_AFTER_TIMEOUTS * timing.proposal().toNanos();
      if (inFlight.proposals.stream().allMatch(p -> p.isExpired(earlier))) {
        abandonBatch();
      }
    }
    boolean opening = session.tick(now);
    if (isOverdue(now)) {
      dispatch();
    }
    return inFlight != null || opening || !waiting.isEmpty();
  }

  /**
   * Abandons the batch in flight, whose updates timed out long ago. The batch could still take
   * effect once there is a leader again, and would then overwrite later updates. So a new batch
   * replaces it, even if the new batch is empty. Once the new batch is applied, the state machine
   * refuses the old one.
   */
  private void abandonBatch() {
    inFlight = newBatch(takeBatch());
    reopenSession();
  }

  private boolean isOverdue(long now) {
    return inFlight != null
        && session.isOpen()
        && now - inFlight.resendAtNanos >= 0
        && !replica.waitQueue.mustWait();
  }

  private void expire(Proposal proposal) {
    if (!proposal.future.isDone()) {
      proposal.future.completeExceptionally(
          new TimeoutException(
              replica.partition + ": no answer within " + timing.proposal().toMillis() + " ms"));
    }
  }

  /** Fails all pending updates. */
  synchronized void fail(RuntimeException cause) {
    List<Proposal> pending = new ArrayList<>(inFlight == null ? List.of() : inFlight.proposals);
    inFlight = null;
    for (Proposal next = waiting.poll(); next != null; next = waiting.poll()) {
      pending.add(next);
    }
    pending.forEach(proposal -> proposal.future.completeExceptionally(cause));
  }
}
