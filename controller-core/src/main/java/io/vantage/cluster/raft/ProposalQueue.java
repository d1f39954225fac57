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
 * A stream of proposals into the log. It has one batch in flight at a time, because the engine
 * stalls when a session has several; updates proposed meanwhile form the next batch. A batch is
 * resent until it is answered, always with the same sequence number, so that it is applied only
 * once. Where responses take long, a batch waits a moment for its caller's next updates, which
 * would otherwise have to wait for the response.
 *
 * <pre>{@code
 *              +------- next batch -------+
 *              v                          |
 * offer --> waiting --> in flight --> answered --> futures complete
 *                        |     ^
 *                        +-----+ resend
 * }</pre>
 *
 * <p>Thread-safe. To spare an update hand-overs, several threads work under this queue's lock: the
 * Raft thread sends a batch, and a leader's apply thread completes its futures. Proposers never
 * take the lock. The partition thread handles other answers, and deadlines, since the Raft thread
 * may hang in a flush.
 */
final class ProposalQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ProposalQueue.class);
  private static final long SHORTEST_PAUSE_NANOS = 5_000_000;
  private static final long LONGEST_PAUSE_NANOS = 100_000_000;
  private static final int STRANGE_ANSWERS = 3;
  private static final long FAR_NANOS = 5_000_000;
  private static final Duration LINGER = Duration.ofMillis(1);
  private static final int SMOOTHING = 4;

  /** Updates per log entry. */
  private static final int MOST_UPDATES = 512;

  /** Further proposal deadlines after which a batch that nobody waits for is given up. */
  private static final int MORE_DEADLINES = 2;

  private record Proposal(byte[] update, long deadlineNanos, CompletableFuture<Committed> future) {
    boolean isLate(long now) {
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
    long againNanos;
    long patienceNanos;
    long pauseNanos = SHORTEST_PAUSE_NANOS;
    int strange;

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
  private final Runnable wakeLater;

  /** Whether a batch is in flight or about to be, so that a new update needs to wake nobody. */
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Updates that are in no batch yet, in order; any thread adds to them. */
  private final Queue<Proposal> waiting = new ConcurrentLinkedQueue<>();

  private long incarnation;
  private long batchSequence;
  private InFlightBatch flight;

  /** Smoothed response time; read by any thread. */
  private volatile long answerNanos;

  /**
   * @param incarnation larger than at any earlier start of this replica
   * @param wakeLater ensures that {@link #tick} is called soon
   */
  ProposalQueue(
      int number, long incarnation, RaftReplica replica, ThreadContext thread, Runnable wakeLater) {
    this.name = replica.settings.local() + "/" + number;
    this.incarnation = incarnation;
    this.timing = replica.settings.timing();
    this.replica = replica;
    this.thread = thread;
    this.wakeLater = wakeLater;
    this.session =
        new QueueSession(
            replica, task -> thread.execute(() -> locked(task)), wakeLater, this::sessionOpened);
  }

  private synchronized void locked(Runnable task) {
    task.run();
  }

  /** Opens the session ahead of the first update. */
  synchronized void prepare() {
    session.prepare();
  }

  /** Returns what keeps the session alive, if there is one. */
  synchronized Optional<QueueSession.Progress> progress() {
    return session.isOpen()
        ? Optional.of(new QueueSession.Progress(session.id, session.acknowledged))
        : Optional.empty();
  }

  /** Queues an update. */
  void offer(byte[] update, CompletableFuture<Committed> future) {
    waiting.add(new Proposal(update, System.nanoTime() + timing.proposal().toNanos(), future));
    wake();
  }

  private void wake() {
    if (busy.compareAndSet(false, true)) {
      if (hasLowLatency()) {
        replica.getThreadContext().execute(this::pump);
      } else {
        replica.getThreadContext().schedule(LINGER, this::pump);
      }
      wakeLater.run();
    }
  }

  /** Returns whether responses come soon, so that waiting for one costs little. */
  boolean hasLowLatency() {
    return answerNanos < FAR_NANOS;
  }

  /** Returns whether the queue has nothing to do; the result is soon out of date. */
  boolean isIdle() {
    return !busy.get();
  }

  private synchronized void pump() {
    if (flight != null) {
      return;
    }
    if (!waiting.isEmpty()) {
      flight = nextFlight(takeBatch());
      wakeLater.run();
      dispatch();
      return;
    }
    busy.set(false);
    if (!waiting.isEmpty()) { // it came in between, and has woken nobody
      wake();
    }
  }

  /**
   * Returns a new batch. Its number is the time in microseconds, or larger: after a virtual machine
   * was set back with its memory, no number is used again for other updates.
   */
  private InFlightBatch nextFlight(List<Proposal> proposals) {
    List<byte[]> updates = proposals.stream().map(Proposal::update).toList();
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    batchSequence = Math.max(batchSequence + 1, micros);
    byte[] batch = new Batch(name, incarnation, batchSequence, updates).encode();
    return new InFlightBatch(batch, proposals);
  }

  /** Returns as many waiting updates as fit into an entry. */
  private List<Proposal> takeBatch() {
    List<Proposal> taken = new ArrayList<>();
    int room = replica.settings.limits().updateBytes();
    while (!waiting.isEmpty() && taken.size() < MOST_UPDATES) {
      int bytes = waiting.peek().update.length + Batch.PER_UPDATE;
      if (!taken.isEmpty() && bytes > room) {
        break;
      }
      room -= bytes;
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
    if (flight.request == null) {
      flight.request = session.command(flight.batch);
    }
    InFlightBatch sent = flight;
    CommandRequest request = sent.request;
    int attempt = ++sent.attempt;
    sent.sentNanos = System.nanoTime();
    // Back off, so as not to overload a leader that is slow to answer.
    sent.patienceNanos =
        Math.min(
            Math.max(2 * sent.patienceNanos, timing.command().toNanos()),
            timing.longestAnswer().toNanos());
    sent.againNanos = sent.sentNanos + sent.patienceNanos;
    replica
        .protocol()
        .submit(request)
        .whenComplete(
            (response, error) -> onAnswer(() -> answered(sent, request, attempt, response, error)));
  }

  /** What depends on a future may take a while: heartbeats must not wait for it. */
  private void onAnswer(Runnable task) {
    if (!replica.isOnApplyThread()) {
      thread.execute(task);
      return;
    }
    try {
      task.run();
    } catch (RuntimeException e) { // nobody else would see it
      LOG.error("{} queue {}: cannot handle an answer", replica.partition, name, e);
    }
  }

  private synchronized void answered(
      InFlightBatch sent,
      CommandRequest request,
      int attempt,
      CommandResponse response,
      Throwable error) {
    if (sent != flight) {
      return;
    }
    boolean current = sent.request == request;
    if (error == null && response.status() == RaftResponse.Status.OK) {
      if (current) {
        session.acknowledged = request.sequenceNumber();
        answerNanos += (System.nanoTime() - sent.sentNanos - answerNanos) / SMOOTHING;
      } else {
        // The new session may have received the batch too, so its next number is unknown.
        loseSession();
      }
      complete(Batch.Answer.decode(response.result()));
    } else if (current && attempt == sent.attempt) {
      retry(error == null ? response : null);
    }
  }

  private void retry(CommandResponse response) {
    RaftError.Type type =
        response != null && response.error() != null ? response.error().type() : null;
    boolean lost =
        type == RaftError.Type.UNKNOWN_SESSION
            || type == RaftError.Type.CLOSED_SESSION
            || type == RaftError.Type.UNKNOWN_CLIENT;
    boolean strange = type == RaftError.Type.PROTOCOL_ERROR;
    if (lost || (strange && ++flight.strange >= STRANGE_ANSWERS)) {
      LOG.info("{} queue {}: session {} lost ({})", replica.partition, name, session.id, type);
      loseSession();
      return;
    }
    flight.againNanos = System.nanoTime() + flight.pauseNanos;
    flight.pauseNanos = Math.min(2 * flight.pauseNanos, LONGEST_PAUSE_NANOS);
  }

  /** Opens a new session, through which the batch in flight is sent again. */
  synchronized void loseSession() {
    session.forget();
    if (flight != null) {
      flight.request = null;
      flight.strange = 0;
    }
    session.prepare();
  }

  private void sessionOpened() {
    if (flight != null) {
      dispatch();
    }
  }

  private void complete(Batch.Answer answer) {
    if (!(answer instanceof Batch.Answer.Applied applied)) {
      // An earlier life of this replica used larger numbers: its disk has been lost since, or its
      // virtual machine was set back to a snapshot.
      long known = answer instanceof Batch.Answer.Stale stale ? stale.incarnation() : 0;
      incarnation = Math.max(incarnation, known) + 1;
      flight = nextFlight(flight.proposals);
      dispatch();
      return;
    }
    List<Proposal> proposals = flight.proposals;
    flight = null;
    // First complete those who wait: their next proposals make the following batch fuller.
    try {
      for (int i = 0; i < proposals.size(); i++) {
        complete(proposals.get(i), applied.index(), applied.results().get(i));
      }
    } finally {
      pump(); // nobody else would, as the queue counts as busy
    }
  }

  private void complete(Proposal proposal, long index, Batch.Answer.Result result) {
    if (result.ok()) {
      proposal.future.complete(new Committed(replica.partition, index, result.bytes()));
    } else {
      proposal.future.completeExceptionally(
          new UpdateFailedException(new String(result.bytes(), StandardCharsets.UTF_8)));
    }
  }

  /** Resends the batch in flight, since a new leader is known or has settled. */
  synchronized void leadershipChanged() {
    session.leadershipChanged();
    if (flight != null && session.isOpen()) {
      flight.pauseNanos = SHORTEST_PAUSE_NANOS;
      flight.patienceNanos = 0;
      dispatch();
    }
  }

  /**
   * Handles deadlines and resends.
   *
   * @return whether there is anything left to handle
   */
  synchronized boolean tick(long now) {
    while (!waiting.isEmpty() && waiting.peek().isLate(now)) {
      expire(waiting.poll());
    }
    if (flight != null && !flight.proposals.isEmpty()) {
      flight.proposals.stream().filter(p -> p.isLate(now)).forEach(this::expire);
      long earlier = now - MORE_DEADLINES * timing.proposal().toNanos();
      if (flight.proposals.stream().allMatch(p -> p.isLate(earlier))) {
        supersede();
      }
    }
    boolean opening = session.tick(now);
    if (isOverdue(now)) {
      dispatch();
    }
    return flight != null || opening || !waiting.isEmpty();
  }

  /**
   * Replaces the batch in flight, which nobody has waited for in a long time. It must not take
   * effect once there is a leader again, perhaps after later decisions. The next batch, even an
   * empty one, takes its place; once that is applied, the state machine refuses the old one.
   */
  private void supersede() {
    flight = nextFlight(takeBatch());
    loseSession();
  }

  private boolean isOverdue(long now) {
    return flight != null
        && session.isOpen()
        && now - flight.againNanos >= 0
        && !replica.waitQueue.holds();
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
    List<Proposal> pending = new ArrayList<>(flight == null ? List.of() : flight.proposals);
    flight = null;
    for (Proposal next = waiting.poll(); next != null; next = waiting.poll()) {
      pending.add(next);
    }
    pending.forEach(proposal -> proposal.future.completeExceptionally(cause));
  }
}
