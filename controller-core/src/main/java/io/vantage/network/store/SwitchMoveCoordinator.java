package io.vantage.network.store;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Repeater;
import io.vantage.model.DatapathId;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.StageSwitch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.SwitchImage;
import io.vantage.network.SwitchMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves switches between partitions. It runs on the leader of the system partition, which records
 * the moves. Every step is an idempotent command, and the next step depends only on committed
 * state. So a new leader can resume a move, and two coordinators at once do no harm.
 *
 * <pre>{@code
 * old partition       system partition         new partition
 *       |                    |--- StageSwitch 0 ---->|  checks that the new partition is available
 *       |<-- FreezeSwitch ---|                       |  commands for the switch now wait
 *       |                    |--- StageSwitch 1.. -->|  copies the state in parts
 *       |                DecideMove                  |  commits the move, or aborts it at a timeout
 *       |                    |--- ActivateSwitch --->|  if aborted: UnstageSwitch
 *       |<-- ReleaseSwitch --|                       |  if aborted: UnfreezeSwitch
 *       |                 EndMove                    |  forgets the move
 * }</pre>
 *
 * <p>Thread-safe, and never blocks.
 */
public final class SwitchMoveCoordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchMoveCoordinator.class);

  /** A move that cannot be prepared within this time is aborted. */
  public static final Duration PREPARE_TIMEOUT = Duration.ofSeconds(5);

  /** Time between two attempts at a failed step. */
  static final Duration INTERVAL = Duration.ofMillis(200);

  /**
   * The ID of a copy attempt is the Raft term of the system partition multiplied by this value,
   * plus a counter. So the attempts of a later leader have higher IDs, and replace those of an
   * earlier leader.
   */
  private static final long ATTEMPTS_PER_TERM = 1 << 24;

  /**
   * How far the OpenFlow generation IDs of the new partition start above those of the old one. A
   * generation ID grows with the Raft term, and the old partition may still elect leaders during
   * the move. The gap is larger than any realistic number of such elections. So once the new master
   * has taken over, the switch rejects every leader of the old partition as stale.
   */
  private static final long GENERATION_GAP = 1 << 24;

  private final Cluster cluster;
  private final LocalView view;
  private final ScheduledExecutorService timers;
  private final LongSupplier nanoTime;
  private final PartitionLog system;
  private final NetworkView.Subscription subscription;
  private final Repeater retries;
  private final AtomicLong attempts = new AtomicLong();
  private final Set<DatapathId> switchesWithRunningPhase = ConcurrentHashMap.newKeySet();
  private final Map<Long, Long> startNanosByMove = new ConcurrentHashMap<>();
  private final Map<Long, Long> freezeNanosByMove = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * Creates a coordinator, which starts at once and acts whenever this replica leads the system
   * partition.
   *
   * @param nanoTime returns nanoseconds since an arbitrary origin
   */
  public SwitchMoveCoordinator(
      Cluster cluster, LocalView view, ScheduledExecutorService timers, LongSupplier nanoTime) {
    this.cluster = cluster;
    this.view = view;
    this.timers = timers;
    this.nanoTime = nanoTime;
    this.system = cluster.partition(PartitionId.SYSTEM);
    this.retries = new Repeater(timers, INTERVAL, this::resumeMoves);
    this.subscription = view.subscribe(this::onEvent);
    system.onLeadership(leadership -> retries.wake());
  }

  /** Stops this coordinator. The next leader resumes the moves in progress. */
  @Override
  public void close() {
    closed = true;
    subscription.close();
  }

  private void onEvent(PartitionId partition, long index, NetworkEvent event) {
    if (event instanceof NetworkEvent.MoveChanged) {
      resumeMoves();
      retries.wake();
    }
  }

  /** Starts the phases that are not running, and returns whether this replica has any moves. */
  private boolean resumeMoves() {
    if (closed || !system.isUpToDateLeader()) {
      return false;
    }
    for (SwitchMove move : view.moves().values()) {
      if (switchesWithRunningPhase.add(move.dpid())) {
        runPhase(move);
      }
    }
    return !view.moves().isEmpty();
  }

  private void runPhase(SwitchMove move) {
    CompletableFuture<?> phase;
    try {
      phase =
          switch (move.phase()) {
            case PREPARING -> prepare(move);
            case COMMITTED -> complete(move);
            case ABORTED -> rollBack(move);
          };
    } catch (RuntimeException e) {
      phase = CompletableFuture.failedFuture(e);
    }
    phase.whenComplete((done, error) -> {
      switchesWithRunningPhase.remove(move.dpid());
      if (error == null) {
        resumeMoves();
      } else {
        LOG.info(
            "Move of switch {} failed in phase {} and will be retried: {}",
            move.dpid(),
            move.phase(),
            Async.unwrap(error).toString());
      }
    });
  }

  private CompletableFuture<?> prepare(SwitchMove move) {
    long now = nanoTime.getAsLong();
    Duration remaining =
        PREPARE_TIMEOUT.minusNanos(now - startNanosByMove.computeIfAbsent(move.id(), id -> now));
    if (remaining.isNegative()) {
      return decide(
          move, false, "it could not be prepared within " + PREPARE_TIMEOUT.toSeconds() + " s");
    }
    CompletableFuture<?> prepared = stage(move).thenCompose(staged -> decide(move, true, ""));
    ScheduledFuture<?> timeout =
        timers.schedule(
            () -> prepared.completeExceptionally(new TimeoutException("no answer in time")),
            remaining.toNanos(),
            TimeUnit.NANOSECONDS);
    return prepared.whenComplete((done, error) -> timeout.cancel(false));
  }

  /**
   * Freezes the switch, so that its state no longer changes, and copies that state to the new
   * partition.
   */
  private CompletableFuture<?> stage(SwitchMove move) {
    Leadership leadership = system.leadership();
    long attempt = leadership.term() * ATTEMPTS_PER_TERM + attempts.incrementAndGet();
    return propose(move.to(), part(move, attempt, 0, false, SwitchImage.EMPTY))
        .thenCompose(ready -> freeze(move))
        .thenCompose(frozenState -> copy(move, attempt));
  }

  private CompletableFuture<?> freeze(SwitchMove move) {
    freezeNanosByMove.putIfAbsent(move.id(), nanoTime.getAsLong());
    return proposeAndAwait(move.from(), new NetworkCommand.FreezeSwitch(move.dpid(), move.id()));
  }

  private CompletableFuture<?> copy(SwitchMove move, long attempt) {
    List<StageSwitch> parts = new ArrayList<>();
    NetworkCommands.split(
        view.stateMachine(move.from()).image().items(move.dpid()),
        items -> part(move, attempt, 1, false, SwitchImage.of(items)),
        parts);
    CompletableFuture<?>[] copied = new CompletableFuture<?>[parts.size()];
    for (int i = 0; i < copied.length; i++) {
      boolean last = i == copied.length - 1;
      copied[i] = propose(move.to(), part(move, attempt, 1 + i, last, parts.get(i).image()));
    }
    return CompletableFuture.allOf(copied);
  }

  private static StageSwitch part(
      SwitchMove move, long attempt, int number, boolean last, SwitchImage image) {
    return new StageSwitch(move.dpid(), move.id(), attempt, number, last, image);
  }

  private CompletableFuture<?> decide(SwitchMove move, boolean commit, String reason) {
    return proposeAndAwait(
        PartitionId.SYSTEM, new NetworkCommand.DecideMove(move.dpid(), move.id(), commit, reason));
  }

  private CompletableFuture<?> complete(SwitchMove move) {
    return activate(move)
        .thenCompose(active -> {
          long frozenNanos = frozenNanos(move);
          return propose(move.from(), new NetworkCommand.ReleaseSwitch(move.dpid(), move.id()))
              .thenCompose(released -> end(move, frozenNanos));
        });
  }

  /**
   * Activates the switch in the new partition. The old partition keeps its state until this
   * succeeds, so the state can be copied again if necessary.
   */
  private CompletableFuture<?> activate(SwitchMove move) {
    MoveState stateInOldPartition = view.stateMachine(move.from()).image().moveStateOf(move.dpid());
    if (stateInOldPartition.moveId() > move.id()
        || stateInOldPartition instanceof MoveState.Gone
            && stateInOldPartition.moveId() == move.id()) {
      return CompletableFuture.completedFuture(null);
    }
    if (!(stateInOldPartition instanceof MoveState.Frozen frozenState
        && frozenState.moveId() == move.id())) {
      // This replica's view does not show the freeze yet. Freezing is idempotent, so repeat it in
      // order to wait until the view has caught up.
      return freeze(move).thenCompose(visibleInView -> activate(move));
    }
    NetworkCommand.ActivateSwitch activation =
        new NetworkCommand.ActivateSwitch(
            move.dpid(), move.id(), frozenState.generation() + GENERATION_GAP);
    return propose(move.to(), activation)
        .exceptionallyCompose(error ->
            Async.unwrap(error) instanceof CommandRejectedException
                ? stage(move).thenCompose(again -> propose(move.to(), activation))
                : CompletableFuture.failedFuture(error));
  }

  private long frozenNanos(SwitchMove move) {
    Long since = freezeNanosByMove.get(move.id());
    return since == null ? 0 : nanoTime.getAsLong() - since;
  }

  private CompletableFuture<?> rollBack(SwitchMove move) {
    return CompletableFuture.allOf(
            propose(move.to(), new NetworkCommand.UnstageSwitch(move.dpid(), move.id())),
            propose(move.from(), new NetworkCommand.UnfreezeSwitch(move.dpid(), move.id())))
        .thenCompose(done -> end(move, frozenNanos(move)));
  }

  private CompletableFuture<?> end(SwitchMove move, long frozenNanos) {
    return proposeAndAwait(
            PartitionId.SYSTEM, new NetworkCommand.EndMove(move.dpid(), move.id(), frozenNanos))
        .thenAccept(ended -> {
          startNanosByMove.remove(move.id());
          freezeNanosByMove.remove(move.id());
          LOG.info(
              "Move of switch {} from {} to {}: {}{}. Commands waited for {} ms",
              move.dpid(),
              move.from(),
              move.to(),
              move.phase(),
              move.reason().isEmpty() ? "" : ", because " + move.reason(),
              frozenNanos / 1e6);
        });
  }

  private CompletableFuture<Receipt> propose(PartitionId partition, NetworkCommand command) {
    return cluster
        .partition(partition)
        .propose(NetworkTypes.CODEC.encode(command))
        .thenApply(ReplicatedNetwork::receipt);
  }

  /** Proposes a command and waits until this replica's view shows its effect. */
  private CompletableFuture<Void> proposeAndAwait(PartitionId partition, NetworkCommand command) {
    return propose(partition, command)
        .thenCompose(
            receipt -> cluster.partition(partition).awaitApplied(receipt.index(), PREPARE_TIMEOUT));
  }
}
