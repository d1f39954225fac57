package io.vantage.network.maintenance;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Connectivity;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.concurrent.Repeater;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.DrainReplica;
import io.vantage.network.NetworkCommand.ForgetFormerLeader;
import io.vantage.network.NetworkCommand.UndrainReplica;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a drained replica, for example during maintenance. A drained
 * replica may not lead, so it transfers the leadership of every partition that it leads now or wins
 * later. After it is undrained, the replica takes back the partitions that it led before. The
 * {@link io.vantage.network.DrainState} records both.
 *
 * <p>A replica whose state stays stale (see {@link Cluster#isOperational}) also transfers the
 * leadership of the system partition. Apps that serve the whole cluster run on that partition's
 * leader, and would otherwise act on outdated state.
 *
 * <p>So does a replica that is not among the {@linkplain Connectivity#bestConnected best connected}
 * ones, with all its partitions. It does not take them back later.
 *
 * <p>Every replica runs one instance for itself. Thread-safe, and never blocks.
 */
public final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  /** The time between two checks while there is something to do. */
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /**
   * The number of attempts to take a partition back. A replica that has just started may have to
   * catch up before it can lead.
   */
  private static final int MAX_TAKE_BACK_ATTEMPTS = 20;

  private static final int CHECKS_PER_ATTEMPT = 10;

  /** A stale state usually recovers within this many checks. */
  private static final int INITIAL_MAX_STALE_CHECKS = 50;

  private final Cluster cluster;
  private final Network network;
  private final Duration transferTimeout;
  private final Set<PartitionId> transferring = ConcurrentHashMap.newKeySet();

  /**
   * The partitions whose last transfer failed. Their next transfer ignores the {@linkplain
   * PartitionLog#preferredSuccessors preferred successors}.
   */
  private final Set<PartitionId> declinedBySuccessor = ConcurrentHashMap.newKeySet();

  private int nextTargetIndex;

  /** The number of checks for which this replica has led {@code system} with a stale state. */
  private int staleChecks;

  /**
   * The number of stale checks after which the leadership of the system partition is transferred.
   * The number doubles with each transfer, because if all replicas are stale, they would otherwise
   * keep passing the leadership around.
   */
  private int maxStaleChecks = INITIAL_MAX_STALE_CHECKS;

  /** The number of checks since this replica began to take partitions back. */
  private int takeBackChecks;

  /**
   * Creates the drain logic of the local replica.
   *
   * @param transferTimeout how long a leadership transfer may delay commands
   */
  public Drain(Cluster cluster, Network network, Duration transferTimeout) {
    this.cluster = cluster;
    this.network = network;
    this.transferTimeout = transferTimeout;
  }

  /**
   * Starts to follow the drains and the connectivity, until the thread is shut down.
   *
   * @param joined completes when this replica's view is up to date. An old view may still show this
   *     replica as drained.
   */
  public void start(ScheduledExecutorService thread, CompletableFuture<Void> joined) {
    Repeater checks = new Repeater(thread, INTERVAL, () -> reconcile(joined.isDone()));
    cluster.onLeadership(leadership -> checks.wake());
    cluster.onConnectivity(checks::wake);
    network
        .view()
        .subscribe((partition, index, event) -> {
          if (event instanceof NetworkEvent.DrainChanged) {
            checks.wake();
          }
        });
    // No event says that the state has become stale, or that the members have changed.
    var _ = thread.scheduleWithFixedDelay(checks::wake, 0, 1, TimeUnit.SECONDS);
  }

  /** Starts the leadership transfers that are due, and returns whether any may follow. */
  private boolean reconcile(boolean isViewCurrent) {
    transferSystemIfStale();
    if (!isViewCurrent && cluster.connectivity().cuts().isEmpty()) {
      return true;
    }
    if (mayLead(cluster, network.view()).contains(cluster.local())) {
      takeBackPartitions();
      return staleChecks > 0 || takeBackChecks > 0;
    }
    cluster.partitions().values().forEach(this::transferAway);
    return cluster.partitions().values().stream().anyMatch(PartitionLog::isUpToDateLeader);
  }

  /**
   * Drains a replica, and completes when the view shows it. Draining it again changes nothing. It
   * fails with {@link io.vantage.network.CommandRejectedException} if no other replica may lead.
   */
  public static CompletableFuture<Receipt> begin(
      ReplicaId replica, Cluster cluster, Network network) {
    List<PartitionId> ledPartitions =
        cluster.partitions().values().stream()
            .filter(log -> log.leadership().isLedBy(replica))
            .map(PartitionLog::id)
            .toList();
    return network.change(() -> new DrainReplica(replica, cluster.ids(), ledPartitions));
  }

  /**
   * Undrains a replica, and completes when the view shows it. The replica then takes back the
   * partitions that it led.
   */
  public static CompletableFuture<Receipt> end(ReplicaId replica, Network network) {
    return network.change(() -> new UndrainReplica(replica));
  }

  /**
   * Forgets who led a partition before a drain. Call this after a user has chosen the partition's
   * leader, so that no undrained replica takes the partition back.
   */
  public static CompletableFuture<Receipt> forgetFormerLeader(
      PartitionId partition, Network network) {
    return network.change(() -> new ForgetFormerLeader(partition, false));
  }

  /** Completes when the view shows all drains that were committed before this call. */
  public static CompletableFuture<Receipt> catchUp(Network network) {
    return network.change(NetworkCommand.LogBarrier::new);
  }

  /** Returns the best connected of the replicas that are not drained. */
  public static List<ReplicaId> mayLead(Cluster cluster, NetworkView view) {
    List<ReplicaId> drained = view.drainState().drained();
    return cluster
        .connectivity()
        .bestConnected(cluster.ids().stream().filter(id -> !drained.contains(id)).toList());
  }

  private void transferSystemIfStale() {
    PartitionLog system = cluster.partition(PartitionId.SYSTEM);
    boolean stale = !cluster.isOperational();
    staleChecks = stale && system.isUpToDateLeader() ? staleChecks + 1 : 0;
    maxStaleChecks = stale ? maxStaleChecks : INITIAL_MAX_STALE_CHECKS;
    if (staleChecks > maxStaleChecks) {
      staleChecks = 0;
      maxStaleChecks *= 2;
      transferAway(system);
    }
  }

  private void takeBackPartitions() {
    List<PartitionId> formerlyLed = network.view().drainState().formerlyLedBy(cluster.local());
    if (formerlyLed.isEmpty()) {
      takeBackChecks = 0;
    } else if (takeBackChecks++ % CHECKS_PER_ATTEMPT == 0) {
      boolean isLastAttempt = takeBackChecks > MAX_TAKE_BACK_ATTEMPTS * CHECKS_PER_ATTEMPT;
      formerlyLed.forEach(partition -> takeBack(partition, isLastAttempt));
    }
  }

  private void transferAway(PartitionLog log) {
    List<ReplicaId> others =
        cluster.connectivity().nextLeaders(cluster.local(), mayLead(cluster, network.view()));
    if (!others.isEmpty() && log.isUpToDateLeader() && transferring.add(log.id())) {
      ReplicaId target =
          log.preferredSuccessors().stream()
              .filter(id -> others.contains(id) && !declinedBySuccessor.contains(log.id()))
              .findFirst()
              .orElseGet(() -> others.get(nextTargetIndex++ % others.size()));
      log.transfer(target, transferTimeout)
          .thenAccept(outcome -> onTransferEnded(log.id(), outcome));
    }
  }

  private void onTransferEnded(PartitionId partition, TransferOutcome outcome) {
    if (outcome instanceof TransferOutcome.Moved) {
      declinedBySuccessor.remove(partition);
      LOG.info("{} has transferred a leadership: {}", cluster.local(), outcome);
    } else {
      declinedBySuccessor.add(partition);
    }
    transferring.remove(partition);
  }

  /**
   * Asks for the leadership of a partition that this replica led before it was drained.
   *
   * @param isLastAttempt whether this is the last attempt
   */
  private void takeBack(PartitionId partition, boolean isLastAttempt) {
    if (transferring.add(partition)) {
      cluster
          .partition(partition)
          .transfer(cluster.local(), transferTimeout)
          .thenCompose(outcome -> {
            if (!(outcome instanceof TransferOutcome.Aborted)) {
              LOG.info("{} leads again: {}", cluster.local(), outcome);
            } else if (isLastAttempt) {
              LOG.warn("{} could not take back {}: {}", cluster.local(), partition, outcome);
            } else {
              return CompletableFuture.completedFuture(null);
            }
            // If this replica was drained again meanwhile, it must take the partition back
            // later.
            return network.change(() -> new ForgetFormerLeader(partition, true));
          })
          .whenComplete((done, error) -> transferring.remove(partition));
    }
  }
}
