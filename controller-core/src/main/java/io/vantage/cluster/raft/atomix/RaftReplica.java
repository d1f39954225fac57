package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.impl.DefaultPrimitiveTypeRegistry;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.utils.LoadMonitor;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import io.atomix.utils.concurrent.ThreadContextFactory;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.raft.atomix.storage.DiskGuard;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.cluster.raft.atomix.storage.EngineThread;
import io.vantage.cluster.raft.atomix.storage.ReopeningLogReader;
import io.vantage.cluster.raft.atomix.storage.SnapshotFiles;
import io.vantage.cluster.raft.atomix.storage.VoteGuard;
import io.vantage.cluster.raft.atomix.storage.WipingLogWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * This replica's Raft instance for one partition. It extends the context class of the engine (the
 * Atomix Raft library) with workarounds for the engine's defects. All methods run on the Raft
 * thread unless noted.
 */
public final class RaftReplica extends RaftContext {
  /** Receives events on the Raft thread or the apply thread. It must not block. */
  public interface Observer {
    void leadershipChanged();

    void applied(long index);
  }

  /** The engine asks for threads only for its sessions, which are not used. */
  static final ThreadContextFactory NO_SESSIONS =
      () -> {
        throw new UnsupportedOperationException("sessions are not used");
      };

  private static final EngineField LOAD_THREAD = EngineField.of(RaftContext.class, "loadContext");
  private static final long LARGE_BACKLOG = 256;

  /**
   * The partition that this instance belongs to. The fields below are the components of this
   * instance. The class of each component documents which threads may use it.
   */
  public final PartitionId partition;

  public final ClusterSettings settings;
  public final ReplicaMessaging messaging;
  public final LeaderMaintenance maintenance;
  public final BatchAppender appender;
  public final Voters voters;
  public final NonVotingRejoin rejoin;
  public final Compactor compactor;
  public final Recovery recovery;
  public final StateComparison comparison;
  public final HeartbeatHandler heartbeats;
  final ElectionTimer electionTimer;
  final ReplicaResources shared;
  final DiskGuard disk;
  public final ReplicatedService service;
  final ApplyManager manager;
  final Observer observer;
  private final VoteGuard guard;
  private final LoadMonitor load;
  final WipingLogWriter writer;
  private final RaftLogReader reader;
  private final SnapshotStore snapshots;
  private final AtomicLong committedAtJoin = new AtomicLong(-1);

  /** The applied index below which this replica {@linkplain #lags lags} behind its leader. */
  private volatile long expectedIndex;

  /** The end of the log after the last flush or commit, for other threads. */
  volatile PartitionStatus.Log logOnDisk;

  private volatile Leadership leadership;

  /**
   * The index of this leader's first entry in its term, or {@code Long.MAX_VALUE} if this replica
   * does not lead.
   */
  private volatile long firstIndexOfTerm = Long.MAX_VALUE;

  private volatile boolean closed;
  private volatile boolean retired;
  private Indexed<RaftLogEntry> lastFlushedEntry;

  /** Opens the partition's files. The observer is not called before {@link #start}. */
  public RaftReplica(
      PartitionId partition,
      ReplicaResources shared,
      ReplicatedService service,
      Observer observer) {
    super(
        partition.name(),
        EngineMembers.idOf(shared.settings().local()),
        new EngineMembers.LocalMembershipService(shared.settings().local()),
        new PartitionProtocol(partition, shared.messaging()),
        shared.open(partition),
        new DefaultPrimitiveTypeRegistry(List.of()),
        NO_SESSIONS,
        false);
    this.partition = partition;
    this.shared = shared;
    this.settings = shared.settings();
    this.messaging = shared.messaging();
    this.service = service;
    this.observer = observer;
    disk = shared.disk();
    setHeartbeatInterval(settings.timing().heartbeat());
    heartbeats = new HeartbeatHandler(this, EngineThread.guard(this, disk).tasks);
    electionTimer = new ElectionTimer(this);
    ThreadContext applyThread = new EngineThread(super.getServiceManager().executor(), disk);
    // With a threshold of -1, the load always seems high. The engine then never compacts, and
    // leaves that to our Compactor.
    try (ThreadContext loadThread = (ThreadContext) LOAD_THREAD.get(this)) {
      load = new LoadMonitor(1, -1, loadThread); // Closing the thread ends the monitors' timers.
    }
    writer = new WipingLogWriter(getLog(), disk);
    reader = new ReopeningLogReader(getLog(), disk);
    snapshots = new SnapshotFiles(getStorage(), disk);
    guard = shared.votes(partition);
    manager = new ApplyManager(this, applyThread);
    maintenance = new LeaderMaintenance(this);
    appender = new BatchAppender(this);
    voters = new Voters(this);
    checkState(
        guard.copiedFrom().isEmpty() || voters.ids().contains(settings.local()),
        "%s holds the data of another replica. Give %s an empty data directory, and the other replicas will fill it",
        settings.directory(),
        settings.local());
    guard.replaceRecordOf(this, Math.max(lastEntryTerm(), voters.current().term()));
    publishLog();
    rejoin = new NonVotingRejoin(this, guard);
    compactor = new Compactor(this);
    recovery = new Recovery(this);
    comparison = new StateComparison(this);
    leadership = new Leadership(partition, getTerm(), Optional.empty());
    protocol().bind(this, guard);
  }

  /** Joins the partition. Thread-safe. */
  public void start() {
    voters.start();
    rejoin.begin();
    recovery.start();
    comparison.start();
  }

  /** Stops the replica if the open log file was deleted. Thread-safe, and may block on the disk. */
  public void checkFiles() {
    if (!closed && !writer.seemsToHaveFiles()) {
      getThreadContext().execute(() -> disk.watch(writer::requireFiles));
    }
  }

  public PartitionProtocol protocol() {
    return (PartitionProtocol) getProtocol();
  }

  // ---- messages between the replicas of this partition, thread-safe

  /** Sends a request to the same partition on another replica. It fails after the peer timeout. */
  <Q, R> CompletableFuture<R> call(ReplicaId other, Rpc<Q, R> rpc, Q request) {
    return call(other, rpc, request, settings.timing().peer());
  }

  /** Sends such a request with a timeout of its own, which grows if the other disk is slow. */
  <Q, R> CompletableFuture<R> call(ReplicaId other, Rpc<Q, R> rpc, Q request, Duration timeout) {
    return messaging.slowDisks.request(
        other,
        timeout,
        extended -> rpc.in(partition).call(messaging.raft, other, request, extended));
  }

  /** Registers a handler of requests, which runs on the Raft thread. */
  public <Q, R> void serve(Rpc<Q, R> rpc, BiFunction<ReplicaId, Q, R> handler) {
    rpc.in(partition)
        .serve(
            messaging.raft,
            (from, request) ->
                CompletableFuture.supplyAsync(
                    () -> handler.apply(from, request), getThreadContext()));
  }

  /**
   * Returns whether this replica has no role in its partition, for example before it has joined.
   */
  public boolean isInactive() {
    return getRole() == RaftServer.Role.INACTIVE;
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
  public boolean isUpToDateLeader() {
    return !recovery.lost && isLeader() && getLastApplied() >= firstIndexOfTerm;
  }

  /** Returns whether the state holds everything that was committed when this replica joined. */
  public boolean isCaughtUp() {
    long committed = committedAtJoin.get();
    return isUpToDateLeader() || (committed >= 0 && visibleIndex() >= committed);
  }

  /** See {@link WipingLogWriter#hasDiverged}. */
  public boolean hasDiverged() {
    return writer.hasDiverged();
  }

  /** Returns whether the state is far behind what the leader has last announced. Thread-safe. */
  public boolean lags() {
    return !isUpToDateLeader() && visibleIndex() < expectedIndex;
  }

  /**
   * Records a sign of life of a leader, unless that leader is outdated. Thread-safe.
   *
   * @param minAppliedIndex the index that this replica must have applied in order not to count as
   *     lagging
   */
  void recordLeaderContact(long term, long minAppliedIndex) {
    if (term >= getTerm()) {
      electionTimer.restart();
      expectedIndex = minAppliedIndex;
    }
  }

  /**
   * Records the commit index of the first leader that this replica hears from. Thread-safe.
   *
   * @param index the commit index, or 0 if the leader does not know it yet
   */
  void recordLeaderCommit(long index) {
    if (index > 0) {
      committedAtJoin.compareAndSet(-1, index);
    }
  }

  /**
   * Returns whether this leader knows everything that was committed before its term. That is the
   * case once an entry of its own term is committed (Raft, section 5.4.2). Until then, the leader
   * must not announce its commit index, or a replica that has just started would wrongly consider
   * itself up to date.
   */
  boolean knowsAllEarlierCommits() {
    return getCommitIndex() >= firstIndexOfTerm;
  }

  /** Returns the number of committed entries not yet applied here. */
  public long backlog() {
    return getCommitIndex() - visibleIndex();
  }

  /**
   * Returns whether this replica has so many entries left to apply that it could not serve requests
   * at once as leader.
   */
  public boolean hasLargeBacklog() {
    return backlog() >= LARGE_BACKLOG;
  }

  /**
   * Returns the index up to which the state can be read. The engine's applied index also counts
   * entries that the state machine failed to apply.
   */
  public long visibleIndex() {
    return service.stateIndex;
  }

  /** Returns the last index that the newest snapshot covers, or 0 if there is no snapshot. */
  long snapshotIndex() {
    Snapshot newest = snapshots.getCurrentSnapshot();
    return newest == null ? 0 : newest.index();
  }

  /** Returns the last index in the log, or else in the snapshot. Runs on the Raft thread. */
  long lastIndexOnDisk() {
    return writer.getLastEntry() == null && snapshotIndex() > 0
        ? snapshotIndex()
        : writer.getLastIndex();
  }

  /** Returns the term of the last entry, or 0 if the log is empty. Runs on the Raft thread. */
  long lastEntryTerm() {
    Indexed<RaftLogEntry> last = writer.getLastEntry();
    return last == null ? 0 : last.entry().term();
  }

  /** Returns whether this replica may lead: it has a vote and has not lost its state. */
  public boolean mayLead() {
    return rejoin.done.isDone() && voters.ids().contains(settings.local()) && !recovery.lost;
  }

  /** Returns whether the log has an entry with this index and term. */
  boolean hasEntry(long index, long term) {
    return disk.watch(() -> {
      try (RaftLogReader reader = getLog().openReader(index)) {
        return reader.getNextIndex() == index
            && reader.hasNext()
            && reader.next().entry().term() == term;
      }
    });
  }

  // ---- workarounds

  /** Returns the configured timeout, which grows while most disks are slow. */
  @Override
  public Duration getElectionTimeout() {
    return settings
        .timing()
        .election()
        .plus(messaging.slowDisks.allowanceForMajorityOf(voters.ids()));
  }

  @Override
  public void setLeader(MemberId leader) {
    MemberId vote = getLastVotedFor();
    long term = getTerm();
    disk.watch(() -> super.setLeader(leader));
    boolean engineForgotVote = vote != null && getLastVotedFor() == null && term == getTerm();
    if (engineForgotVote && getCluster().getMember(vote) != null) {
      super.setLastVotedFor(vote);
    }
    publishLeadership();
  }

  /**
   * Sets the term, and steps down if this replica led an earlier one. The engine calls this
   * whenever it learns of a later term.
   */
  @Override
  public void setTerm(long term) {
    checkThread(); // on another thread, a leader could keep leading in the new term
    boolean deposed = term > getTerm() && getRole() == RaftServer.Role.LEADER;
    disk.watch(() -> super.setTerm(term));
    publishLeadership();
    if (deposed) {
      transition(RaftServer.Role.FOLLOWER);
    }
  }

  private void publishLeadership() {
    DefaultRaftMember leader = getLeader();
    Optional<ReplicaId> id =
        Optional.ofNullable(leader).map(m -> EngineMembers.replicaOf(m.memberId()));
    Leadership current = new Leadership(partition, getTerm(), id);
    if (!current.equals(leadership)) {
      leadership = current;
      observer.leadershipChanged();
    }
  }

  /**
   * Changes the role. After {@link #retire}, the role stays inactive, even if a new leader's
   * configuration assigns another one.
   */
  @Override
  public void transition(RaftServer.Role role) {
    if (retired && role != RaftServer.Role.INACTIVE) {
      return;
    }
    if (role == RaftServer.Role.CANDIDATE && !voters.ids().contains(settings.local())) {
      return; // the engine would elect a replica that knows no other voter
    }
    boolean wasLeader = getRole() == RaftServer.Role.LEADER;
    boolean roleChanges = getRole() != role;
    if (roleChanges) {
      firstIndexOfTerm = Long.MAX_VALUE;
    }
    if (roleChanges && role == RaftServer.Role.LEADER) {
      voters.onElected();
    }
    try {
      disk.watch(() -> super.transition(role));
    } catch (RuntimeException | Error e) {
      // The engine often swallows failures of this call, which would leave the new role without a
      // timer. Fall back to being a follower.
      if (role == RaftServer.Role.LEADER || role == RaftServer.Role.CANDIDATE) {
        super.transition(RaftServer.Role.FOLLOWER);
        maintenance.end();
      }
      throw e;
    }
    if (!roleChanges) {
      return;
    }
    if (wasLeader) {
      maintenance.end();
      protocol().sender.end();
      manager.endLeadership();
    }
    if (getRole() == RaftServer.Role.LEADER) {
      // The engine has appended the first entry of the term before returning.
      firstIndexOfTerm = getLogWriter().getLastIndex();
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

  /**
   * Flushes new entries on a follower. The engine calls this after it has appended entries and
   * before it responds to the leader.
   */
  @Override
  public void setFirstCommitIndex(long index) {
    flushNewEntries();
    recordLeaderCommit(index);
    super.setFirstCommitIndex(index);
  }

  /**
   * Decides whether a follower whose timer has expired starts an election. The engine does so if
   * this is 0 or {@link #getState} is {@code READY}, and asks at no other time. Its own answer
   * would keep a follower from an election until it has caught up.
   */
  @Override
  public long getFirstCommitIndex() {
    return electionTimer.holdBack() ? 1 : 0;
  }

  /** Leaves the decision to {@link #getFirstCommitIndex}. */
  @Override
  public State getState() {
    return State.ACTIVE;
  }

  @Override
  public long setCommitIndex(long index) {
    flushNewEntries();
    long before = disk.watch(() -> super.setCommitIndex(index));
    if (index > before) {
      publishLog();
      rejoin.onCommit();
      recovery.checks.wake();
      disk.watch(manager::applyCommitted);
      if (getRole() == RaftServer.Role.LEADER) {
        protocol().committed();
      }
    }
    return before;
  }

  /**
   * Flushes a leader's new entries right after they were sent, in parallel with the followers'
   * writes. This only saves time, because {@link #setCommitIndex} flushes whatever is left.
   */
  void flushSoon() {
    getThreadContext()
        .execute(() -> {
          if (!closed) {
            flushNewEntries();
          }
        });
  }

  /**
   * Flushes new entries before this replica acknowledges them, so that they survive a power
   * failure.
   */
  private void flushNewEntries() {
    Indexed<RaftLogEntry> last = writer.getLastEntry();
    if (last != null && last != lastFlushedEntry) {
      writer.flush();
      lastFlushedEntry = last;
      publishLog();
    }
  }

  private void publishLog() {
    long last = lastIndexOnDisk();
    logOnDisk = new PartitionStatus.Log(last, lastEntryTerm(), Math.min(last, getCommitIndex()));
  }

  @Override
  public void setLastApplied(long index) {
    boolean wasUpToDateLeader = isUpToDateLeader();
    super.setLastApplied(index);
    if (!wasUpToDateLeader && isUpToDateLeader()) {
      observer.leadershipChanged();
    }
    observer.applied(index);
  }

  @Override
  public RaftServiceManager getServiceManager() {
    return manager;
  }

  @Override
  public LoadMonitor getLoadMonitor() {
    return load;
  }

  /**
   * Leaves the partition permanently. The files stay open until {@link #shutdown()}. Thread-safe.
   */
  public void retire() {
    retired = true;
    getThreadContext().execute(() -> transition(RaftServer.Role.INACTIVE));
  }

  boolean isRetired() {
    return retired;
  }

  public boolean isClosed() {
    return closed;
  }

  /**
   * Leaves the partition and closes all files. The files are closed on the Raft thread, because the
   * log is mapped memory that must not be accessed afterwards. Thread-safe.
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
