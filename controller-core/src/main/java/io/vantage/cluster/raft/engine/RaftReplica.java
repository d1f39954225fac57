package io.vantage.cluster.raft.engine;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.impl.DefaultPrimitiveTypeRegistry;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.protocols.raft.session.RaftSessionRegistry;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.utils.LoadMonitor;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.storage.DiskGuard;
import io.vantage.cluster.raft.storage.EngineThread;
import io.vantage.cluster.raft.storage.ReopeningLogReader;
import io.vantage.cluster.raft.storage.SnapshotFiles;
import io.vantage.cluster.raft.storage.VoteGuard;
import io.vantage.cluster.raft.storage.WipingLogWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * The engine's replica of one partition, with workarounds for the engine's defects. All methods run
 * on the Raft thread unless noted.
 */
public final class RaftReplica extends RaftContext {
  /** An observer of events on the Raft or apply thread; must not block. */
  public interface Observer {
    void leadershipChanged();

    void applied(long index);
  }

  private static final long MUCH = 256;
  private static final Duration WATCH = Duration.ofMillis(500);

  /** What this replica consists of and uses; thread-safe where their types say so. */
  public final PartitionId partition;

  public final ClusterSettings settings;
  public final ReplicaMessaging messaging;
  public final LeaderMaintenance maintenance;
  public final LeaderWaitQueue waitQueue;
  public final Voters voters;
  public final NonVotingRejoin rejoin;
  public final Compactor compactor;
  public final Recovery recovery;
  public final StateComparison comparison;
  final ReplicaResources shared;
  final DiskGuard disk;
  public final ReplicatedService service;
  final ApplyManager manager;
  private final Observer observer;
  private final VoteGuard guard;
  private final LoadMonitor load;
  private final WipingLogWriter writer;
  private final RaftLogReader reader;
  private final SnapshotStore snapshots;
  private final RaftSessionRegistry sessions = new Sessions();
  private final AtomicLong committedAtJoin = new AtomicLong(-1);
  volatile long dueIndex;
  private volatile Leadership leadership;
  private volatile long settleIndex = Long.MAX_VALUE;
  private volatile boolean closed;
  private volatile boolean retired;
  private Indexed<RaftLogEntry> flushed;

  /** Opens the files. The observer hears nothing before {@link #start}. */
  public RaftReplica(
      PartitionId partition,
      ReplicaResources shared,
      ReplicatedService service,
      Observer observer) {
    super(
        partition.name(),
        EngineMembers.idOf(shared.settings().local()),
        new EngineMembers.Alone(shared.settings().local()),
        new PartitionProtocol(partition, shared.messaging()),
        shared.open(partition),
        new DefaultPrimitiveTypeRegistry(List.of(new ServiceType(service))),
        shared.sessionThreads(),
        false);
    this.partition = partition;
    this.shared = shared;
    this.settings = shared.settings();
    this.messaging = shared.messaging();
    this.service = service;
    this.observer = observer;
    disk = shared.disk();
    ClusterSettings.Timing timing = settings.timing();
    setElectionTimeout(timing.election());
    setHeartbeatInterval(timing.heartbeat());
    setSessionTimeout(timing.session());
    EngineThread.guard(this, disk);
    ThreadContext applyThread = new EngineThread(super.getServiceManager().executor(), disk);
    // With a threshold of -1, load is always high, and the engine leaves compaction to ours.
    load = new LoadMonitor(1, -1, applyThread);
    writer = new WipingLogWriter(getLog(), disk);
    reader = new ReopeningLogReader(getLog(), disk);
    snapshots = SnapshotFiles.open(getStorage(), disk);
    guard = new VoteGuard(shared.directory(partition), disk);
    manager = new ApplyManager(this, applyThread);
    maintenance = new LeaderMaintenance(this);
    waitQueue = new LeaderWaitQueue(this);
    voters = new Voters(this);
    checkState(
        !voters.wasSoleVoter() || getLogWriter().getLastIndex() > 0 || snapshotIndex() > 0,
        "the log of partition %s is gone, and no other replica has it; start with an empty directory, and restore a backup",
        partition);
    rejoin = new NonVotingRejoin(this, guard);
    compactor = new Compactor(this);
    recovery = new Recovery(this);
    comparison = new StateComparison(this);
    leadership = new Leadership(partition, getTerm(), Optional.empty());
    // The engine refuses requests until it has caught up; those that wait are retried then.
    addStateChangeListener(state -> observer.leadershipChanged());
    addRoleChangeListener(role -> waitQueue.forgetInside());
    protocol().bind(this, guard);
  }

  /** Joins the partition. Thread-safe. */
  public void start() {
    voters.start();
    rejoin.begin();
    recovery.start();
    comparison.start();
    getThreadContext().schedule(WATCH, WATCH, () -> disk.watch(writer::requireFiles));
    compactor.start();
  }

  public PartitionProtocol protocol() {
    return (PartitionProtocol) getProtocol();
  }

  // ---- messages between the replicas of this partition, thread-safe

  /** Sends a request; fails after a short while. */
  CompletableFuture<byte[]> ask(ReplicaId other, String subject, byte[] payload) {
    return messaging.requestInternal(
        other, subject + "/" + partition, payload, settings.timing().peer());
  }

  /** Registers a handler of requests, which runs on the Raft thread. */
  void answer(String subject, BiFunction<ReplicaId, byte[], byte[]> handler) {
    messaging.handleInternal(
        subject + "/" + partition,
        (from, payload) ->
            CompletableFuture.supplyAsync(() -> handler.apply(from, payload), getThreadContext()));
  }

  public boolean isOnApplyThread() {
    return manager.executor().isCurrentContext();
  }

  /** Runs a task on the apply thread. */
  void onApplyThread(Runnable task) {
    manager.executor().execute(task);
  }

  // ---- queries, thread-safe

  public Leadership leadership() {
    return leadership;
  }

  /** Returns whether this replica leads and has applied the first entry of its term. */
  public boolean isSettled() {
    return !recovery.lost && isLeader() && getLastApplied() >= settleIndex;
  }

  /** Returns whether the state holds everything that was committed when this replica joined. */
  public boolean isCaughtUp() {
    long committed = committedAtJoin.get();
    return isSettled() || (committed >= 0 && visibleIndex() >= committed);
  }

  /** Returns whether the state is far behind what the leader has last announced. Thread-safe. */
  public boolean lags() {
    return !isSettled() && visibleIndex() < dueIndex;
  }

  /**
   * Records the commit index of the first leader heard from. Thread-safe.
   *
   * @param index 0 from a leader that does not know it yet
   */
  void heardOfCommit(long index) {
    if (index > 0) {
      committedAtJoin.compareAndSet(-1, index);
    }
  }

  /**
   * Returns whether this leader knows everything committed before its term, which is so once an
   * entry of its own term is committed (Raft, section 5.4.2). If it announced an older index, a
   * replica that has just started would consider itself up to date.
   */
  boolean knowsCommitted() {
    return getCommitIndex() >= settleIndex;
  }

  /** Returns the number of committed entries not yet applied here. */
  public long backlog() {
    return getCommitIndex() - visibleIndex();
  }

  /** Returns whether this replica could not serve at once if it were elected. */
  public boolean hasMuchToApply() {
    return backlog() >= MUCH;
  }

  /**
   * Returns the index up to which the state can be read. The engine also counts entries as applied
   * that are in a snapshot it has not restored yet after a start, or that the state machine failed
   * to take.
   */
  public long visibleIndex() {
    long applied = getLastApplied();
    if (retired || recovery.lost) {
      return service.stateIndex;
    }
    return applied > snapshotIndex() ? applied : Math.max(service.stateIndex, 0);
  }

  /** Returns the last index that the newest snapshot covers; 0 if there is none. */
  long snapshotIndex() {
    Snapshot newest = snapshots.getCurrentSnapshot();
    return newest == null ? 0 : newest.index();
  }

  /** Returns whether this replica may lead: it has a vote and has not lost its state. */
  public boolean mayLead() {
    return rejoin.done.isDone() && voters.ids().contains(settings.local()) && !recovery.lost;
  }

  /** Returns whether the log has an entry with this index and term. */
  boolean hasEntry(long index, long term) {
    return disk.watch(
        () -> {
          try (RaftLogReader reader = getLog().openReader(index)) {
            return reader.getNextIndex() == index
                && reader.hasNext()
                && reader.next().entry().term() == term;
          }
        });
  }

  /** Resets a leader's back-off towards a replica that has just shown signs of life. */
  void resetBackOff(ReplicaId other) {
    RaftMemberContext member = getCluster().getMemberState(EngineMembers.idOf(other));
    if (member != null) {
      member.resetFailureCount();
    }
  }

  // ---- workarounds

  @Override
  public void setLeader(MemberId leader) {
    MemberId vote = getLastVotedFor();
    long term = getTerm();
    disk.watch(() -> super.setLeader(leader));
    boolean forgotten = vote != null && getLastVotedFor() == null && term == getTerm();
    if (forgotten && getCluster().getMember(vote) != null) {
      super.setLastVotedFor(vote);
    }
    publish();
  }

  /** The engine calls this whenever it learns of a later term. */
  @Override
  public void setTerm(long term) {
    checkThread(); // on another thread, a leader would keep leading in a term that is not its own
    boolean deposed = term > getTerm() && getRole() == RaftServer.Role.LEADER;
    disk.watch(() -> super.setTerm(term));
    publish();
    if (deposed) {
      transition(RaftServer.Role.FOLLOWER);
    }
  }

  private void publish() {
    DefaultRaftMember leader = getLeader();
    Optional<ReplicaId> id =
        Optional.ofNullable(leader).map(m -> EngineMembers.replicaOf(m.memberId()));
    Leadership now = new Leadership(partition, getTerm(), id);
    if (!now.equals(leadership)) {
      leadership = now;
      observer.leadershipChanged();
    }
  }

  /** Ignored after retirement, even if a new leader's configuration gives this replica a role. */
  @Override
  public void transition(RaftServer.Role role) {
    if (retired && role != RaftServer.Role.INACTIVE) {
      return;
    }
    if (role == RaftServer.Role.CANDIDATE && !voters.ids().contains(settings.local())) {
      return; // the engine takes a replica that knows no other voter for the only one
    }
    boolean led = getRole() == RaftServer.Role.LEADER;
    boolean changes = getRole() != role;
    if (changes) {
      settleIndex = Long.MAX_VALUE;
    }
    if (changes && role == RaftServer.Role.LEADER) {
      voters.lead();
    }
    try {
      disk.watch(() -> super.transition(role));
    } catch (RuntimeException | Error e) {
      // The engine often calls this where nobody sees a failure, and the role would have no timer.
      if (role == RaftServer.Role.LEADER || role == RaftServer.Role.CANDIDATE) {
        super.transition(RaftServer.Role.FOLLOWER);
        maintenance.end();
      }
      throw e;
    }
    if (!changes) {
      return;
    }
    if (led) {
      maintenance.end();
      protocol().sender.end();
    }
    if (getRole() == RaftServer.Role.LEADER) {
      // The engine has appended the first entry of the term before returning.
      settleIndex = getLogWriter().getLastIndex();
      maintenance.begin();
      protocol().sender.begin();
    }
    observer.leadershipChanged();
  }

  @Override
  public RaftLogWriter getLogWriter() {
    return writer;
  }

  @Override
  public RaftLogReader getLogReader() {
    return reader;
  }

  @Override
  public SnapshotStore getSnapshotStore() {
    return snapshots;
  }

  /** Called by the engine after it has appended entries and before it answers the leader. */
  @Override
  public void setFirstCommitIndex(long index) {
    flushNew();
    manager.skipWhatTheSnapshotHolds();
    heardOfCommit(index);
    super.setFirstCommitIndex(index);
  }

  /** Called only by the engine's followers, to decide whether they may stand for election. */
  @Override
  public long getFirstCommitIndex() {
    return 0;
  }

  @Override
  public long setCommitIndex(long index) {
    flushNew();
    long before = disk.watch(() -> super.setCommitIndex(index));
    if (index > before && getRole() == RaftServer.Role.LEADER) {
      protocol().committed();
    }
    return before;
  }

  /**
   * Flushes a leader's entries once they are on their way to all followers, while those write
   * theirs. This only saves time: {@link #setCommitIndex} flushes whatever is left.
   */
  void flushSoon() {
    getThreadContext()
        .execute(
            () -> {
              if (!closed) {
                flushNew();
              }
            });
  }

  /** Flushes new entries before this replica acknowledges them: power loss loses none. */
  private void flushNew() {
    Indexed<RaftLogEntry> last = writer.getLastEntry();
    if (last != null && last != flushed) {
      writer.flush();
      flushed = last;
    }
  }

  @Override
  public void setLastApplied(long index) {
    boolean settledBefore = isSettled();
    super.setLastApplied(index);
    if (!settledBefore && isSettled()) {
      observer.leadershipChanged();
    }
    observer.applied(index);
  }

  @Override
  public RaftSessionRegistry getSessions() {
    return sessions;
  }

  @Override
  public RaftServiceManager getServiceManager() {
    return manager;
  }

  @Override
  public LoadMonitor getLoadMonitor() {
    return load;
  }

  /** Leaves the partition permanently; files stay open until {@link #shutdown()}. Thread-safe. */
  public void retire() {
    retired = true;
    getThreadContext().execute(() -> transition(RaftServer.Role.INACTIVE));
  }

  public boolean isClosed() {
    return closed;
  }

  /**
   * Leaves the partition and closes all files. Does so on the Raft thread, since the log is mapped
   * memory that must not be accessed afterwards. Thread-safe.
   */
  public CompletableFuture<Void> shutdown() {
    return CompletableFuture.supplyAsync(
            () -> {
              closed = true;
              retired = true;
              transition(RaftServer.Role.INACTIVE);
              return compactor.close();
            },
            getThreadContext())
        .thenCompose(lastSnapshot -> lastSnapshot)
        .thenRunAsync(
            () -> {
              reader.close();
              guard.close();
              close();
            },
            getThreadContext());
  }
}
