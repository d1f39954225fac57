package io.vantage.cluster.fake;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.Connectivity;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.RoundTrips;
import io.vantage.cluster.StateMachine;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One replica of a cluster that has perfect logs instead of Raft, and whose leaders the test
 * appoints.
 *
 * <p>By default, an update is committed without delay, and every replica applies it at once. The
 * first replica leads every partition in term 1. A test can add {@linkplain #delay delays} and
 * {@linkplain #lagRandomly lags}, and cut replicas off. Methods that name a replica or change an
 * option concern the whole cluster, so they can be called on any of its replicas.
 *
 * <p>In virtual time, everything runs on the test's thread. In real time, each partition has a
 * thread.
 */
public final class FakeCluster implements Cluster {
  private final FakeConsensus consensus;
  private final ReplicaId local;
  private final SortedMap<PartitionId, FakeLog> logs = new TreeMap<>();
  private final FakeMessaging messaging;
  private volatile boolean isUpToDate = true;
  private volatile boolean hasCrashed;

  /** Creates a cluster of one replica, in real time. */
  public FakeCluster(
      ReplicaId local, int partitions, Function<PartitionId, ? extends StateMachine> machines) {
    this(local, partitions, machines, Optional.empty());
  }

  /**
   * Creates a cluster of one replica.
   *
   * @param partitions the number of data partitions
   * @param machines the state machine of each partition, including the system partition
   * @param time the virtual time, or empty for real time
   */
  public FakeCluster(
      ReplicaId local,
      int partitions,
      Function<PartitionId, ? extends StateMachine> machines,
      Optional<VirtualTime> time) {
    this(
        new FakeConsensus(local, partitionIds(partitions), time),
        local,
        id -> new FakeState(machines.apply(id)));
  }

  private FakeCluster(
      FakeConsensus consensus, ReplicaId local, Function<PartitionId, FakeState> states) {
    this.consensus = consensus;
    this.local = local;
    this.messaging = new FakeMessaging(consensus, this);
    consensus.partitions.forEach(
        (id, partition) -> logs.put(id, new FakeLog(consensus, partition, this, states.apply(id))));
    consensus.replicas.add(this);
  }

  /** Returns {@code system, p1, ..., pN}. */
  public static List<PartitionId> partitionIds(int dataPartitions) {
    return Stream.concat(
            Stream.of(PartitionId.SYSTEM),
            IntStream.rangeClosed(1, dataPartitions).mapToObj(PartitionId::data))
        .toList();
  }

  /**
   * Adds a replica that shares the state machines of this one, and so never lags behind it. If the
   * ID is taken, the result is a second process of that replica, which can crash by itself.
   */
  public FakeCluster addMember(ReplicaId replica) {
    return new FakeCluster(consensus, replica, id -> logs.get(id).state);
  }

  /** Adds a replica with its own state machines. It must be added before the first commit. */
  public FakeCluster addMember(
      ReplicaId replica, Function<PartitionId, ? extends StateMachine> machines) {
    return new FakeCluster(consensus, replica, id -> new FakeState(machines.apply(id)));
  }

  /** Returns replica r1, r2, ... by its number. */
  public FakeCluster member(int number) {
    return consensus.replica(new ReplicaId("r" + number)).orElseThrow();
  }

  // ---- the whole cluster

  /** Makes each commit, and each message between replicas, take this long. */
  public void delay(Duration each) {
    consensus.messageDelay = each;
    commitSlowly(each);
  }

  /** Makes each commit take this long. */
  public void commitSlowly(Duration each) {
    consensus.commitDelay = each;
  }

  /**
   * Makes each follower apply each update up to 200 ms late, and sometimes by a snapshot. Responses
   * are late too, and an update that has timed out may still be committed.
   */
  public void lagRandomly(Random random) {
    consensus.lag = Optional.of(random);
  }

  /**
   * Gathers the updates of up to 20 ms into one batch, and publishes every third batch as a
   * snapshot. It is for a single replica in virtual time.
   */
  public void batchRandomly(Random random) {
    consensus.batching = Optional.of(random);
  }

  /**
   * Appoints a leader or none, in the next term. It returns when the listeners of all replicas that
   * are not cut off have been called.
   */
  public void lead(PartitionId partition, Optional<ReplicaId> leader) {
    FakePartition shared = consensus.partitions.get(partition);
    consensus.runAndWait(shared.thread, () -> shared.lead(leader));
  }

  /** Appoints the replica with this number as the leader, in the next term. */
  public void elect(PartitionId partition, int leader) {
    lead(partition, Optional.of(member(leader).local));
  }

  /** Leaves a partition without a leader, so that it commits nothing. */
  public void depose(PartitionId partition) {
    lead(partition, Optional.empty());
  }

  /** Cuts a replica off. It commits nothing, and learns of no update, leader or message. */
  public void cutOff(int replica) {
    member(replica).messaging.isCutOff = true;
    logs.keySet().forEach(partition -> cutOff(replica, partition));
  }

  /** Cuts a replica off from one partition only. */
  public void cutOff(int replica, PartitionId partition) {
    member(replica).logs.get(partition).cutOff();
  }

  /** Connects a replica again, which then catches up. */
  public void heal(int replica) {
    member(replica).messaging.isCutOff = false;
    member(replica).logs.values().forEach(FakeLog::heal);
  }

  /** Makes all transfers to a replica fail. */
  public void refuse(ReplicaId replica) {
    consensus.refusingTransfers.add(replica);
  }

  /** Answers the requests to another replica in its place. */
  public void answer(ReplicaId replica, String subject, ClusterMessaging.Handler handler) {
    consensus.handlers.put(new FakeConsensus.Address(replica, subject), handler);
  }

  /** Returns how many updates have asked for a log entry of their own. */
  public int urgentUpdates() {
    return consensus.urgentUpdates.get();
  }

  /** Lets virtual time pass until the future is done. In real time, it returns at once. */
  public <T> CompletableFuture<T> finish(CompletableFuture<T> future) {
    consensus.time.ifPresent(time -> time.until(future::isDone, Duration.ofSeconds(10)));
    return future;
  }

  // ---- this replica

  /** Makes a partition of this replica report a fault. */
  public void fail(PartitionId partition, String fault) {
    logs.get(partition).fault = Optional.of(fault);
  }

  /** Makes all partitions of this replica report that they have had no leader for some time. */
  public void setAge(Duration age) {
    logs.values().forEach(log -> log.age = age);
  }

  /** Makes a partition of this replica report that it is far behind. */
  public void lag(PartitionId partition) {
    logs.get(partition).lags = true;
  }

  /** Makes this replica report that it has just started, or that it has caught up. */
  public void comeBack(boolean caughtUp) {
    isUpToDate = caughtUp;
  }

  /** Runs an action before each proposal of this replica. */
  public void beforeEachProposal(Runnable action) {
    logs.values().forEach(log -> log.beforeProposal = action);
  }

  /** Ends this replica. It no longer leads, commits or sends, and gets no more responses. */
  public void crash() {
    hasCrashed = true;
  }

  /** Returns whether {@link #crash} has been called. */
  public boolean hasCrashed() {
    return hasCrashed;
  }

  /** Ends the threads of the whole cluster. */
  @Override
  public void close() {
    consensus.close();
  }

  @Override
  public ReplicaId local() {
    return local;
  }

  @Override
  public List<Replica> members() {
    List<ReplicaId> ids = consensus.replicas.stream().map(FakeCluster::local).distinct().toList();
    return ids.stream().map(id -> new Replica(id, "127.0.0.1", 9876 + ids.indexOf(id))).toList();
  }

  @Override
  public ClusterMembership membership() {
    return ClusterMembership.of(members());
  }

  @Override
  public SortedMap<PartitionId, PartitionLog> partitions() {
    return Collections.unmodifiableSortedMap(logs);
  }

  @Override
  public PartitionLog partition(PartitionId id) {
    checkArgument(logs.containsKey(id), "no partition %s. There are %s", id, logs.keySet());
    return logs.get(id);
  }

  @Override
  public ClusterMessaging messaging() {
    return messaging;
  }

  @Override
  public boolean reaches(ReplicaId other) {
    return !messaging.isCutOff
        && consensus.replica(other).filter(peer -> peer.messaging.isCutOff).isEmpty();
  }

  @Override
  public CompletableFuture<Void> start() {
    return completedFuture(null);
  }

  @Override
  public boolean isOperational() {
    return isUpToDate && logs.values().stream().allMatch(log -> log.fault.isEmpty());
  }

  @Override
  public void onLeadership(Consumer<Leadership> listener) {
    logs.values().forEach(log -> log.onLeadership(listener));
  }

  // ---- what never changes in this cluster

  @Override
  public Optional<String> exclusionReason() {
    return Optional.empty();
  }

  @Override
  public void joinOnlyIf(BooleanSupplier condition) {}

  @Override
  public CompletableFuture<Void> changeMembers(MemberChange change) {
    return change.equals(MemberChange.NONE)
        ? completedFuture(null)
        : failedFuture(new MemberChangeException("these members are fixed"));
  }

  @Override
  public CompletableFuture<Void> addPartition(PartitionId id) {
    return failedFuture(new MemberChangeException("these partitions are fixed"));
  }

  @Override
  public void onPartitionCount(Consumer<PartitionCount> listener) {
    listener.accept(PartitionCount.of(logs.size() - 1));
  }

  @Override
  public CompletableFuture<Map<ReplicaId, FeatureLevel>> supportedLevels() {
    return completedFuture(Map.of(local, FeatureLevel.SUPPORTED));
  }

  @Override
  public CompletableFuture<Void> raiseLevel(FeatureLevel level) {
    return completedFuture(null);
  }

  @Override
  public Connectivity connectivity() {
    return Connectivity.COMPLETE;
  }

  @Override
  public void onConnectivity(Runnable listener) {}

  @Override
  public Optional<String> incompatibility(ReplicaId other) {
    return Optional.empty();
  }

  @Override
  public Duration clockOffset(ReplicaId other) {
    return Duration.ZERO;
  }

  @Override
  public Map<ReplicaId, RoundTrips> takeRoundTrips() {
    return Map.of();
  }

  @Override
  public Duration alignWithHeartbeat(Duration delay) {
    return delay;
  }

  @Override
  public Duration flushTime() {
    return Duration.ZERO;
  }
}
