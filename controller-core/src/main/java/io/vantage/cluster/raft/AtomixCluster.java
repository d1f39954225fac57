package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkArgument;

import io.atomix.storage.StorageException;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Connectivity;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.RoundTrips;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.ReplicaMessaging;
import io.vantage.cluster.raft.atomix.ReplicaResources;
import io.vantage.cluster.raft.atomix.ReplicatedService;
import io.vantage.cluster.raft.atomix.storage.DiskGuard;
import io.vantage.cluster.transport.Transport;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Cluster} with Atomix's Raft engine. Thread-safe. */
public final class AtomixCluster implements Cluster {
  private static final Logger LOG = LoggerFactory.getLogger(AtomixCluster.class);
  private static final long CLOSE_SECONDS = 5;
  private static final long DISK_CHECK_MILLIS = 500;

  private final ClusterSettings settings;
  private final Transport transport;
  private final ReplicaDirectory directory;
  private final DiskGuard disk;
  final ReplicaMessaging messaging;
  private final OpenPartitions openPartitions;
  final SortedMap<PartitionId, AtomixPartition> partitions;
  private final FeatureLevelUpdater levels;
  private final ScheduledExecutorService diskWatch = Async.thread("disk-watch");
  private final Heartbeats heartbeats;
  private volatile boolean startCompleted;
  private final MemberRequests memberRequests;
  private boolean closed;

  /**
   * Opens the logs in the configured directory. The replica joins the cluster on {@link #start()}.
   *
   * @param machines creates the empty state machine of a partition, once per partition
   * @param diskFailed called when the disk fails, is full or is gone. It must stop this replica at
   *     once, because nobody knows which writes reached the disk. After a restart, the replica
   *     continues with what is on the disk
   * @throws java.io.UncheckedIOException if the directory cannot be used
   * @throws IllegalStateException if another process uses the directory, or its data cannot be used
   */
  public AtomixCluster(
      ClusterSettings settings,
      Transport transport,
      Function<PartitionId, StateMachine> machines,
      Consumer<Throwable> diskFailed) {
    this(
        settings,
        transport,
        diskFailed,
        (id, onStop) -> new ReplicatedService(machines.apply(id), onStop));
  }

  /** A factory for a partition's service, which calls {@code onStop} when it has to stop. */
  interface ServiceFactory {
    ReplicatedService make(PartitionId id, Consumer<Throwable> onStop);
  }

  AtomixCluster(
      ClusterSettings configured,
      Transport transport,
      Consumer<Throwable> diskFailed,
      ServiceFactory services) {
    Optional<PartitionCount> stored = ReplicaDirectory.partitions(configured.directory());
    this.settings =
        stored.map(count -> configured.withDataPartitions(count.current())).orElse(configured);
    this.transport = transport;
    directory = ReplicaDirectory.reserve(settings);
    messaging = new ReplicaMessaging(settings);
    levels = new FeatureLevelUpdater(this);
    heartbeats = new Heartbeats(this, settings.timing(), directory.incarnation());
    disk = new DiskGuard(diskFailed);
    ReplicaResources shared = new ReplicaResources(settings, messaging, disk);
    openPartitions =
        new OpenPartitions(
            shared,
            configured.dataPartitions(),
            stored,
            id -> new AtomixPartition(id, shared, services, directory.incarnation()));
    partitions = openPartitions.all;
    try {
      openPartitions.open();
    } catch (RuntimeException e) {
      close();
      throw e instanceof StorageException ? new IllegalStateException(e.getMessage(), e) : e;
    }
    AtomixPartition system = engine(PartitionId.SYSTEM);
    memberRequests = new MemberRequests(system.replica, system.reconfiguration);
    var _ =
        diskWatch.scheduleWithFixedDelay(
            this::checkFiles, DISK_CHECK_MILLIS, DISK_CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void checkFiles() {
    disk.checkFiles();
    partitions.values().forEach(partition -> partition.replica.checkFiles());
  }

  @Override
  public ReplicaId local() {
    return settings.local();
  }

  @Override
  public List<Replica> members() {
    return messaging.peers.members();
  }

  @Override
  public ClusterMembership membership() {
    return messaging.peers.membership();
  }

  @Override
  public Optional<String> exclusionReason() {
    return messaging.peers.exclusionReason().or(openPartitions::conflict);
  }

  @Override
  public void joinOnlyIf(BooleanSupplier condition) {
    messaging.peers.mayJoin = condition;
  }

  @Override
  public CompletableFuture<Void> changeMembers(MemberChange change) {
    return memberRequests.submit(change);
  }

  @Override
  public SortedMap<PartitionId, PartitionLog> partitions() {
    return Collections.unmodifiableSortedMap(partitions);
  }

  @Override
  public CompletableFuture<Void> addPartition(PartitionId id) {
    BooleanSupplier isUsable =
        () ->
            partitions.containsKey(id)
                && engine(id).replica.isCaughtUp()
                && !engine(id).level().isBelow(engine(PartitionId.SYSTEM).level());
    return memberRequests
        .addPartition(id)
        .thenCompose(stored -> Async.until(isUsable, settings.timing().proposal()))
        .thenCompose(usable ->
            usable
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new TimeoutException(id + " has no leader yet")));
  }

  @Override
  public void onPartitionCount(Consumer<PartitionCount> listener) {
    openPartitions.onCount(listener);
  }

  @Override
  public void onLeadership(Consumer<Leadership> listener) {
    openPartitions.onLeadership(listener);
  }

  @Override
  public PartitionLog partition(PartitionId id) {
    return engine(id);
  }

  /** Returns the Raft instance of a partition, so that fault-injection tests can watch it. */
  public RaftReplica raft(PartitionId id) {
    return engine(id).replica;
  }

  AtomixPartition engine(PartitionId id) {
    AtomixPartition partition = partitions.get(id);
    checkArgument(partition != null, "no partition %s, only %s", id, partitions.keySet());
    return partition;
  }

  @Override
  public ClusterMessaging messaging() {
    return messaging;
  }

  @Override
  public Connectivity connectivity() {
    return heartbeats.connectivity.current;
  }

  @Override
  public void onConnectivity(Runnable listener) {
    heartbeats.connectivity.onChange(listener);
  }

  @Override
  public boolean reaches(ReplicaId other) {
    return heartbeats.reaches(other);
  }

  @Override
  public Optional<String> incompatibility(ReplicaId other) {
    return messaging.incompatibility(other);
  }

  @Override
  public Duration clockOffset(ReplicaId other) {
    return heartbeats.clockOffset(other);
  }

  @Override
  public Map<ReplicaId, RoundTrips> takeRoundTrips() {
    return heartbeats.takeRoundTrips();
  }

  @Override
  public Duration alignWithHeartbeat(Duration delay) {
    return heartbeats.align(delay);
  }

  @Override
  public Duration flushTime() {
    return disk.flushes.current();
  }

  @Override
  public CompletableFuture<Void> start() {
    // Start the partitions first, because the engine cannot handle requests before it has its
    // configuration.
    partitions.values().forEach(AtomixPartition::start);
    heartbeats.start(messaging.open(transport));
    levels.start();
    return openPartitions
        .follow(diskWatch)
        .thenCompose(ready -> levels.awaitInitialization())
        .thenRun(() -> startCompleted = true);
  }

  /** Runs an action on every partition, and completes when all have finished. */
  private CompletableFuture<Void> forAllPartitions(
      Function<AtomixPartition, CompletableFuture<Void>> action) {
    return Async.allOf(partitions.values().stream().map(action).toList());
  }

  @Override
  public CompletableFuture<Map<ReplicaId, FeatureLevel>> supportedLevels() {
    return levels.supported();
  }

  @Override
  public CompletableFuture<Void> raiseLevel(FeatureLevel level) {
    return engine(PartitionId.SYSTEM).raiseLevel(level);
  }

  @Override
  public boolean isOperational() {
    return startCompleted
        && exclusionReason().isEmpty()
        && partitions.values().stream().noneMatch(log -> log.fault().isPresent());
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    openPartitions.stop();
    diskWatch.shutdownNow();
    messaging.close();
    try {
      forAllPartitions(AtomixPartition::close).get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("{}: not all partitions were closed cleanly", settings.local(), e);
    }
    directory.close();
  }
}
