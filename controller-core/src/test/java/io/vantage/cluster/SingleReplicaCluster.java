package io.vantage.cluster;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A cluster of one replica without consensus, for tests: an update is applied at once, on one
 * thread of the partition, and the replica leads every partition in term 1 unless {@link #lead}
 * says otherwise. Messages reach {@link #local} and what {@link #answer} has been told. In virtual
 * time all of it happens on the test's thread, while time passes.
 */
public final class SingleReplicaCluster implements FixedCluster {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final ReplicaId local;
  private final List<Replica> members = new CopyOnWriteArrayList<>();
  private final SortedMap<PartitionId, PartitionLog> logs = new TreeMap<>();
  private final Messaging messaging = new Messaging();
  private final Optional<VirtualTime> time;
  private final Set<ReplicaId> refusing = ConcurrentHashMap.newKeySet();
  private volatile boolean upToDate = true;

  /**
   * @param partitions number of data partitions
   * @param machine the state machine of each partition, the system partition included
   */
  public SingleReplicaCluster(
      ReplicaId local, int partitions, Function<PartitionId, ? extends StateMachine> machine) {
    this(local, partitions, machine, Optional.empty());
  }

  /**
   * @param time simulated time, or none for real time and a thread for each partition
   */
  public SingleReplicaCluster(
      ReplicaId local,
      int partitions,
      Function<PartitionId, ? extends StateMachine> machine,
      Optional<VirtualTime> time) {
    this.local = local;
    this.time = time;
    addMember(local);
    for (PartitionId id : partitionIds(partitions)) {
      logs.put(id, new Log(id, machine.apply(id)));
    }
  }

  /** {@code system, p1 .. pN}. */
  public static List<PartitionId> partitionIds(int partitions) {
    List<PartitionId> ids = new ArrayList<>();
    ids.add(PartitionId.SYSTEM);
    for (int number = 1; number <= partitions; number++) {
      ids.add(PartitionId.data(number));
    }
    return ids;
  }

  /**
   * Makes a replica (or nobody) lead a partition, in the next term, and tells the listeners. Waits
   * until they have been told. Updates are applied whoever leads.
   */
  public void lead(PartitionId partition, Optional<ReplicaId> leader) {
    Log log = (Log) partition(partition);
    finish(CompletableFuture.runAsync(() -> log.lead(leader), log.thread)).join();
  }

  /** Adds a member that can be made leader, but does nothing. */
  public void addMember(ReplicaId replica) {
    members.add(new Replica(replica, "127.0.0.1", 9876 + members.size()));
  }

  /** Has no transfer to a member succeed. */
  public void refuse(ReplicaId replica) {
    refusing.add(replica);
  }

  /** Has the state of a partition stay behind its log from now on. */
  public void fail(PartitionId partition, String fault) {
    ((Log) partition(partition)).fault = Optional.of(fault);
  }

  /** Has the state of a partition count as far behind from now on. */
  public void lag(PartitionId partition) {
    ((Log) partition(partition)).lags = true;
  }

  /** Has a partition commit nothing from now on, as without a majority. */
  public void stopCommits(PartitionId partition) {
    ((Log) partition(partition)).commits = false;
  }

  /** Lets simulated time pass until the future is done; real time does so by itself. */
  public <T> CompletableFuture<T> finish(CompletableFuture<T> future) {
    time.ifPresent(virtual -> virtual.until(future::isDone, LIMIT));
    return future;
  }

  /** Answers requests to another replica, in its stead. */
  public void answer(ReplicaId replica, String subject, ClusterMessaging.Handler handler) {
    messaging.handlers.put(replica + " " + subject, handler);
  }

  /** Sends a request in the name of any member. */
  CompletableFuture<byte[]> request(
      ReplicaId from, ReplicaId to, String subject, byte[] payload, Duration timeout) {
    var handler = messaging.handlers.get(to + " " + subject);
    if (handler == null) {
      return CompletableFuture.failedFuture(
          new java.net.ConnectException("nobody answers " + subject + " at " + to));
    }
    return handler
        .apply(from, payload.clone())
        .copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public ReplicaId local() {
    return local;
  }

  @Override
  public List<Replica> members() {
    return members;
  }

  @Override
  public SortedMap<PartitionId, PartitionLog> partitions() {
    return Collections.unmodifiableSortedMap(logs);
  }

  @Override
  public PartitionLog partition(PartitionId id) {
    PartitionLog log = logs.get(id);
    if (log == null) {
      throw new IllegalArgumentException("no partition " + id + ". There are " + logs.keySet());
    }
    return log;
  }

  @Override
  public ClusterMessaging messaging() {
    return messaging;
  }

  @Override
  public CompletableFuture<Void> start() {
    return CompletableFuture.completedFuture(null);
  }

  /** Has the replica be one that has just come back, or one that has caught up. */
  public void comeBack(boolean caughtUp) {
    upToDate = caughtUp;
  }

  @Override
  public boolean isOperational() {
    return upToDate && logs.values().stream().noneMatch(log -> log.fault().isPresent());
  }

  @Override
  public void close() {
    logs.values().forEach(log -> ((Log) log).thread.shutdownNow());
  }

  private final class Log implements HealthyPartitionLog {
    private final PartitionId id;
    private final StateMachine machine;
    private final ExecutorService thread;
    private final List<Consumer<Leadership>> listeners = new CopyOnWriteArrayList<>();
    private final Map<Long, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
    private volatile Leadership leadership;
    private volatile long applied;
    private volatile Optional<String> fault = Optional.empty();
    private volatile boolean commits = true;
    private volatile boolean lags;
    private volatile List<ReplicaId> successors = List.of();

    Log(PartitionId id, StateMachine machine) {
      this.id = id;
      this.machine = machine;
      machine.enter(level());
      this.leadership = new Leadership(id, 1, Optional.of(local));
      this.thread = time.<ExecutorService>map(VirtualTime::another).orElseGet(() -> ownThread(id));
    }

    private static ExecutorService ownThread(PartitionId id) {
      return Executors.newSingleThreadExecutor(
          task -> {
            Thread created = new Thread(task, "partition-" + id);
            created.setDaemon(true);
            return created;
          });
    }

    void lead(Optional<ReplicaId> leader) {
      leadership = new Leadership(id, leadership.term() + 1, leader);
      listeners.forEach(listener -> listener.accept(leadership));
    }

    @Override
    public PartitionId id() {
      return id;
    }

    @Override
    public Leadership leadership() {
      return leadership;
    }

    @Override
    public boolean isUpToDateLeader() {
      return fault.isEmpty() && leadership.isLedBy(local);
    }

    @Override
    public boolean lags() {
      return lags;
    }

    @Override
    public Optional<String> fault() {
      return fault;
    }

    @Override
    public void preferSuccessors(List<ReplicaId> replicas) {
      successors = replicas;
    }

    @Override
    public List<ReplicaId> preferredSuccessors() {
      return successors;
    }

    @Override
    public void onLeadership(Consumer<Leadership> listener) {
      thread.execute(
          () -> {
            listeners.add(listener);
            listener.accept(leadership);
          });
    }

    @Override
    public CompletableFuture<Committed> propose(byte[] update, boolean mayLinger) {
      return commits
          ? CompletableFuture.supplyAsync(() -> apply(update), thread)
          : new CompletableFuture<>();
    }

    private Committed apply(byte[] update) {
      long index = applied + 1;
      long now = time.map(VirtualTime::clock).orElseGet(Clock::systemUTC).millis();
      byte[] result = machine.apply(index, leadership.term(), now, update.clone());
      applied = index;
      waiting.entrySet().removeIf(entry -> entry.getKey() <= index && complete(entry.getValue()));
      return new Committed(id, index, result);
    }

    private static boolean complete(CompletableFuture<Void> future) {
      future.complete(null);
      return true;
    }

    @Override
    public CompletableFuture<Void> awaitApplied(long index, Duration timeout) {
      CompletableFuture<Void> reached =
          waiting
              .computeIfAbsent(index, i -> new CompletableFuture<>())
              .copy()
              .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (applied >= index) {
        Optional.ofNullable(waiting.remove(index)).ifPresent(Log::complete);
      }
      return reached;
    }

    @Override
    public long appliedIndex() {
      return applied;
    }

    @Override
    public CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
      if (leadership.isLedBy(target)) {
        return CompletableFuture.completedFuture(
            new TransferOutcome.AlreadyThere(id, target, leadership.term()));
      } else if (members.stream().noneMatch(member -> member.id().equals(target))) {
        return CompletableFuture.completedFuture(
            new TransferOutcome.Aborted(
                id, TransferOutcome.Reason.UNKNOWN_TARGET, "no replica " + target));
      } else if (refusing.contains(target)) {
        return CompletableFuture.completedFuture(
            new TransferOutcome.Aborted(id, TransferOutcome.Reason.TARGET_REFUSED, target.name()));
      }
      return CompletableFuture.supplyAsync(
          () -> {
            lead(Optional.of(target));
            return new TransferOutcome.Moved(id, local, target, leadership.term(), 0);
          },
          thread);
    }
  }

  private final class Messaging implements ClusterMessaging {
    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();

    @Override
    public CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration timeout) {
      return SingleReplicaCluster.this.request(local, to, subject, payload, timeout);
    }

    @Override
    public void handle(String subject, Handler handler) {
      handlers.put(local + " " + subject, handler);
    }
  }
}
