package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Committed;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.UpdateFailedException;
import io.vantage.cluster.raft.Proposals.Proposal;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.concurrent.Backoff;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Sends the proposals of one partition on this replica to its leader, in order and in batches (ADR
 * 59).
 *
 * <pre>{@code
 * offer --> waiting --> in flight --> answered
 *                        |     ^
 *                        +-----+ resend
 * }</pre>
 *
 * <p>Between distant replicas, many batches are in flight, so that no update waits for the round
 * trip of another one. Between near replicas, one is, because few large batches cost less CPU time.
 * After a failure, the unanswered batches are resent with the same numbers. Like TCP, the queue
 * then starts slowly, because a batch is wasted if the one before it is lost.
 *
 * <p>All methods run on the Raft thread unless noted. Futures never complete there, because their
 * callbacks could delay heartbeats.
 */
final class ProposalQueue {
  private static final int MAX_IN_FLIGHT = 32;

  /** More would fill a slow link, and delay the heartbeats of other partitions. */
  private static final int MAX_BYTES_IN_FLIGHT = 128 << 10;

  private static final Duration RESEND_CHECK_INTERVAL = Duration.ofMillis(20);

  /**
   * How long a batch is still resent after all its updates have timed out, as a multiple of the
   * proposal timeout.
   */
  private static final int ABANDON_AFTER_TIMEOUTS = 2;

  private static final class InFlightBatch {
    final long sequence;
    final List<Proposal> proposals;
    final int bytes;
    boolean isSent;
    boolean isAnswered;

    InFlightBatch(long sequence, List<Proposal> proposals) {
      this.sequence = sequence;
      this.proposals = proposals;
      this.bytes = proposals.stream().mapToInt(proposal -> proposal.update().length).sum();
    }
  }

  private final RaftReplica replica;
  private final ClusterSettings.Timing timing;
  private final ThreadContext raftThread;
  private final ThreadContext partitionThread;

  private final Proposals waiting;

  /** Whether {@link #send} will run anyway, so that a new update need not wake the Raft thread. */
  private final AtomicBoolean willSend = new AtomicBoolean();

  /** The oldest unanswered batch, and all later ones. */
  private final Deque<InFlightBatch> inFlight = new ArrayDeque<>();

  private long incarnation;
  private long batchSequence;
  private Leadership addressedLeadership;

  /** Counts the resends, so that the failures of earlier attempts can be ignored. */
  private int attempt;

  /** Whether a batch of this attempt has failed, so that a resend is due soon. */
  private boolean hasFailed;

  /** How many of the oldest batches may be sent. It grows with each response. */
  private int window;

  private long resendAtNanos;
  private final Backoff responseTimeout;
  private final Backoff pauseAfterFailure =
      new Backoff(Duration.ofMillis(5), Duration.ofMillis(100));
  private boolean willCheckForResend;

  /**
   * Creates an empty queue.
   *
   * @param incarnation a number that is larger than at any earlier start of this replica
   */
  ProposalQueue(RaftReplica replica, ThreadContext partitionThread, long incarnation) {
    this.replica = replica;
    this.timing = replica.settings.timing();
    this.responseTimeout = new Backoff(timing.command(), timing.maxResponseWait());
    this.raftThread = replica.getThreadContext();
    this.partitionThread = partitionThread;
    this.incarnation = incarnation;
    this.waiting =
        new Proposals(replica.partition, replica.settings, partitionThread, this::sendSoon);
  }

  /** Queues an update, see {@link Proposals#add}. Thread-safe. */
  void offer(byte[] update, boolean mayLinger, CompletableFuture<Committed> future) {
    waiting.add(update, mayLinger, future);
  }

  private void sendSoon() {
    if (willSend.compareAndSet(false, true)) {
      raftThread.execute(this::send);
    }
  }

  /** Sends everything to the new leader, if there is one. Thread-safe. */
  void leadershipChanged() {
    raftThread.execute(this::send);
  }

  /** Resends what is overdue, and then sends as many new batches as the window allows. */
  private void send() {
    willSend.set(false);
    Leadership leadership = replica.leadership();
    if (leadership.leader().isEmpty() || replica.isInactive()) {
      addressedLeadership = null;
      return;
    }
    abandonExpiredBatches();
    if (!leadership.equals(addressedLeadership)) {
      addressedLeadership = leadership;
      resetTimeouts();
      startOver(MAX_IN_FLIGHT);
    } else if (inFlight.isEmpty()) {
      resetTimeouts();
    } else if (System.nanoTime() - resendAtNanos >= 0) {
      // Back off, to avoid overloading a leader that responds slowly.
      responseTimeout.next();
      pauseAfterFailure.next();
      startOver(1);
    }
    while (hasRoom() && waiting.isAnyDue()) {
      addBatch(waiting.takeBatch());
    }
    transmitUnsent();
    if (!hasRoom()) {
      willSend.set(true);
    }
    checkForResendSoon();
  }

  private boolean hasRoom() {
    return inFlight.isEmpty()
        || (replica.messaging.distances.isAnyDistant()
            && inFlight.size() < window
            && inFlight.stream().mapToInt(batch -> batch.bytes).sum() < MAX_BYTES_IN_FLIGHT);
  }

  private void checkForResendSoon() {
    if (!inFlight.isEmpty() && !willCheckForResend) {
      willCheckForResend = true;
      raftThread.schedule(
          RESEND_CHECK_INTERVAL,
          () -> {
            willCheckForResend = false;
            send();
          });
    }
  }

  private void resetTimeouts() {
    responseTimeout.reset();
    pauseAfterFailure.reset();
    resendAtNanos = System.nanoTime() + responseTimeout.peek().toNanos();
    hasFailed = false;
  }

  private void startOver(int newWindow) {
    attempt++;
    hasFailed = false;
    window = newWindow;
    resendAtNanos = System.nanoTime() + responseTimeout.peek().toNanos();
    inFlight.forEach(batch -> batch.isSent = false);
  }

  private void transmitUnsent() {
    long previous = Batch.NONE;
    for (InFlightBatch batch : Iterables.limit(inFlight, window)) {
      if (!batch.isSent && !batch.isAnswered) {
        batch.isSent = true;
        transmit(batch, previous);
      }
      previous = batch.sequence;
    }
  }

  /**
   * Stops resending the batches whose updates timed out long ago. A copy could still be on its way,
   * and would overwrite later updates. So another batch must follow, even an empty one. Once that
   * is applied, the state machine refuses the old ones.
   */
  private void abandonExpiredBatches() {
    long longAgo = System.nanoTime() - ABANDON_AFTER_TIMEOUTS * timing.proposal().toNanos();
    Predicate<InFlightBatch> isAbandoned =
        batch ->
            !batch.proposals.isEmpty() && Iterables.getLast(batch.proposals).isExpired(longAgo);
    if (Iterables.any(inFlight, isAbandoned::test)) {
      while (Iterables.any(inFlight, isAbandoned::test)) {
        inFlight.remove();
      }
      removeAnswered();
      if (inFlight.isEmpty()) {
        addBatch(waiting.takeBatch());
      }
      resendAtNanos = System.nanoTime();
    }
  }

  /**
   * Numbers a new batch. The number is at least the current time in microseconds. So a virtual
   * machine that is reverted to a memory snapshot does not reuse a number for different updates.
   */
  private void addBatch(List<Proposal> proposals) {
    batchSequence =
        Math.max(batchSequence + 1, ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
    inFlight.add(new InFlightBatch(batchSequence, proposals));
  }

  private void transmit(InFlightBatch sent, long previous) {
    int sentInAttempt = attempt;
    Batch batch =
        new Batch(
            replica.settings.local().name(),
            incarnation,
            sent.sequence,
            previous,
            inFlight.getFirst().sequence,
            Lists.transform(sent.proposals, Proposal::update));
    var _ =
        replica
            .appender
            .submit(batch)
            .whenComplete((response, error) -> {
              if (response instanceof Batch.Response.Applied applied) {
                Executor thread = replica.isOnApplyThread() ? Runnable::run : partitionThread;
                thread.execute(() -> complete(sent.proposals, applied));
              }
              raftThread.execute(() ->
                  onResponse(
                      sent, sentInAttempt, error == null ? response : new Batch.Response.Retry()));
            });
  }

  private void onResponse(InFlightBatch sent, int sentInAttempt, Batch.Response response) {
    if (sent.isAnswered || !inFlight.contains(sent)) {
      return;
    }
    if (response instanceof Batch.Response.Applied) {
      sent.isAnswered = true;
      window = Math.min(window + 1, MAX_IN_FLIGHT);
      if (sent == inFlight.getFirst() && !hasFailed) {
        resetTimeouts();
      }
      removeAnswered();
      send();
    } else if (response instanceof Batch.Response.Stale stale && sent == inFlight.getFirst()) {
      renumber(stale.incarnation());
    } else if (sentInAttempt == attempt && !hasFailed) {
      hasFailed = true;
      resendAtNanos = System.nanoTime() + pauseAfterFailure.peek().toNanos();
    }
  }

  private void removeAnswered() {
    while (!inFlight.isEmpty() && inFlight.getFirst().isAnswered) {
      inFlight.remove();
    }
  }

  /**
   * Starts a new incarnation, because an earlier process of this replica has used larger numbers.
   * Since then, its disk was lost or its virtual machine was reverted. No batch in flight has been
   * applied, because each needs the one before it.
   */
  private void renumber(long usedIncarnation) {
    incarnation = Math.max(incarnation, usedIncarnation) + 1;
    List<InFlightBatch> stale = List.copyOf(inFlight);
    inFlight.clear();
    stale.forEach(batch -> addBatch(batch.proposals));
    resendAtNanos = System.nanoTime();
    send();
  }

  // ---- futures, on the partition thread or the apply thread

  private void complete(List<Proposal> proposals, Batch.Response.Applied applied) {
    // Two leaders may have judged an update differently. The results then fit no position, and the
    // updates time out.
    checkState(applied.results().size() == proposals.size(), "a response lacks some results");
    for (int i = 0; i < proposals.size(); i++) {
      Batch.Response.Result result = applied.results().get(i);
      CompletableFuture<Committed> future = proposals.get(i).future();
      if (result.ok()) {
        future.complete(new Committed(replica.partition, applied.index(), result.bytes()));
      } else {
        future.completeExceptionally(
            new UpdateFailedException(new String(result.bytes(), StandardCharsets.UTF_8)));
      }
    }
  }

  /** Fails all pending updates, because the partition has stopped. */
  void fail(RuntimeException cause) {
    waiting.fail(cause);
  }
}
