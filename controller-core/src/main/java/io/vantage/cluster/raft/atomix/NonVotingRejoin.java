package io.vantage.cluster.raft.atomix;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.VoteGuard;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a starting replica may vote. The replica's disk may have lost votes, and entries
 * that the replica has acknowledged. Voting at once could then help to elect a leader that lacks
 * committed entries. So the replica first reads what the heartbeats of the others say, and then one
 * of three cases applies:
 *
 * <ul>
 *   <li>Its disk is not empty, and no other replica knows of entries that are missing from that
 *       disk. The replica may then vote. Heartbeats keep telling what each disk holds, so that a
 *       disk that was rolled back is noticed.
 *   <li>Every voter has responded, and none has ever had a leader in any partition, so the cluster
 *       is new. A majority is not enough, because the silent replica may be the only one that still
 *       has the data. The system partition decides that once, and gives all partitions their votes.
 *       So a folder that is deleted later is never new.
 *   <li>Otherwise its disk was lost, damaged, copied or rolled back. The replica waits until so
 *       many others have responded that every earlier majority includes one of them. From their
 *       responses it learns the latest term. It does not follow a leader of an earlier term. It may
 *       vote once its log has everything that the leader has committed, including an entry of the
 *       leader's own term.
 * </ul>
 *
 * <pre>{@code
 * hears from others - disk is intact, or cluster is new ------> votes
 *        |                                                        ^
 *        | disk was lost or rolled back                           |
 *        v                                                        |
 * follows without a vote --- has all that its leader committed ---+
 * }</pre>
 *
 * <p>All methods run on the Raft thread unless noted.
 */
public final class NonVotingRejoin {
  private static final Logger LOG = LoggerFactory.getLogger(NonVotingRejoin.class);

  private final RaftReplica replica;
  private final VoteGuard guard;
  private final ClusterSettings settings;
  private final Voters voters;
  private final Peers peers;
  private final Map<ReplicaId, PartitionStatus> statuses = new ConcurrentHashMap<>();

  /** For each other replica, the last committed index that is known to have been on its disk. */
  private final Map<ReplicaId, Long> knownCommitted = new ConcurrentHashMap<>();

  /** The last entry that each follower has acknowledged, which may be committed only later. */
  private final Map<ReplicaId, Acknowledgement> acknowledged = new HashMap<>();

  private record Acknowledgement(long term, long index) {}

  /** Completes when this replica may vote. Thread-safe. */
  public final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Whether this process took part in forming a new cluster. Thread-safe. */
  public volatile boolean founded;

  private final long startNanos = System.nanoTime();

  private long firstResponseNanos;
  private boolean isFounding;
  private volatile boolean lacksIntactMajority;
  private volatile boolean knowsTerm;
  private boolean diskLost;
  private boolean warned;

  NonVotingRejoin(RaftReplica replica, VoteGuard guard) {
    this.replica = replica;
    this.guard = guard;
    this.settings = replica.settings;
    this.voters = replica.voters;
    this.peers = replica.messaging.peers;
    this.diskLost = !guard.hasRecord();
    if (!diskLost) {
      peers.tenure.restore(guard.tenure());
    }
    if (replica.partition.isSystem()) {
      var _ = done.thenRun(() -> peers.systemAdmitted.complete(null));
    } else {
      peers.dataPartitions.add(this);
    }
    if (peers.addresses().size() == 1) {
      allowVotingIfAlone();
    }
  }

  /** Returns the last committed index that is known to have been on a disk. Thread-safe. */
  long committedOnDiskOf(ReplicaId other) {
    return knownCommitted.getOrDefault(other, 0L);
  }

  /** Records that another replica has had a committed index on its disk. Thread-safe. */
  void recordCommittedOnDisk(ReplicaId other, long index) {
    if (index > committedOnDiskOf(other)) {
      knownCommitted.merge(other, index, Math::max);
    }
  }

  /** Returns whether this replica still waits for the statuses of others. Thread-safe. */
  public boolean needsStatuses() {
    return !done.isDone() && !knowsTerm;
  }

  /**
   * Returns whether the disk was empty or rolled back at the start. Any thread may call this after
   * {@link #done} has completed.
   */
  public boolean wasDiskLost() {
    return diskLost;
  }

  /** Returns why this replica cannot get its data, if that is so. Thread-safe. */
  public Optional<String> fault() {
    if (!needsStatuses()) {
      return Optional.empty();
    } else if (lacksIntactMajority) {
      return Optional.of(
          "its data is missing or damaged here, and on too many other replicas to be repaired."
              + " See \"If the majority is lost\" in docs/operations/backup.md");
    }
    List<String> silent = silentVoters().stream().map(ReplicaId::name).toList();
    boolean isOverdue = System.nanoTime() - startNanos > lateResponseTimeout().toNanos();
    return replica.partition.isSystem() && mayBeNew() && isOverdue && !silent.isEmpty()
        ? Optional.of(
            "this replica has no data yet, and waits for %s. A new cluster starts when all of its replicas run"
                .formatted(String.join(", ", silent)))
        : Optional.empty();
  }

  /** Returns whether neither this disk nor any response shows an earlier leader. Thread-safe. */
  private boolean mayBeNew() {
    return voters.ids().contains(settings.local())
        && !peers.hasHistory
        && statuses.values().stream().noneMatch(PartitionStatus::hasHistory);
  }

  private List<ReplicaId> silentVoters() {
    return voters.others().stream().filter(id -> !statuses.containsKey(id)).toList();
  }

  /** Lets the only voter start by itself. Thread-safe. */
  public void begin() {
    if (isAlone()) {
      // Wait first, because members that this disk does not know may have been added. If there are
      // any, they will contact this replica.
      replica.getThreadContext().schedule(settings.timing().election(), this::allowVotingIfAlone);
    }
  }

  private boolean isAlone() {
    return voters.ids().equals(List.of(settings.local()));
  }

  /**
   * Lets this replica start if it is the only voter. It needs no votes from others. The vote file
   * is still written, so that the disk does not look empty after other replicas have joined.
   */
  private void allowVotingIfAlone() {
    // Without its system partition, a replica knows the members only from settings that may be old.
    boolean hasLostMembers =
        replica.partition.isSystem()
            && diskLost
            && voters.current().version() == 0
            && peers.hasHistory;
    if (isAlone() && !hasLostMembers && !done.isDone() && !replica.isClosed()) {
      founded = replica.lastIndexOnDisk() == 0;
      allowVoting(replica.getTerm());
    }
  }

  /**
   * Records which committed entries a follower has on its disk. The response proves nothing if the
   * append referred to no entry.
   */
  void onAppendResponse(ReplicaId follower, AppendRequest request, AppendResponse response) {
    boolean namesEntry = request.prevLogTerm() != 0 || !request.entries().isEmpty();
    if (namesEntry && response.status() == RaftResponse.Status.OK && response.succeeded()) {
      recordCommittedOnDisk(follower, Math.min(response.lastLogIndex(), replica.getCommitIndex()));
      acknowledged.put(follower, new Acknowledgement(request.term(), response.lastLogIndex()));
    }
  }

  /** Records which followers have the entries that this leader has just committed. */
  void onCommit() {
    acknowledged.forEach((follower, last) -> {
      if (last.term == replica.getTerm()) {
        recordCommittedOnDisk(follower, Math.min(last.index, replica.getCommitIndex()));
      }
    });
  }

  /** Reads the status of a replica that has the same voter list, and has heard this process. */
  void onStatus(ReplicaId other, PartitionStatus status) {
    if (!needsStatuses() || isFounding || isAlone() || peers.tenure.hasEnded()) {
      return;
    }
    if (statuses.isEmpty()) {
      firstResponseNanos = System.nanoTime();
    }
    statuses.put(other, status);
    replica.setTerm(status.term()); // a leader of an earlier term may lack later commits
    if (!diskLost && status.receiverCommitted() > replica.lastIndexOnDisk()) {
      diskLost = true;
      guard.forget();
    }
    if (!diskLost) {
      // A crash may have interrupted the founding. A leader here would then prevent its repetition.
      boolean mayBeEarly =
          !replica.partition.isSystem() && !peers.hasHistory && !peers.systemAdmitted.isDone();
      if (!mayBeEarly && haveResponded(settings.timing().peer())) {
        done.complete(null);
      }
      return;
    }
    boolean isVoter = voters.ids().contains(settings.local());
    boolean isNew = mayBeNew();
    if (isNew && replica.partition.isSystem() && silentVoters().isEmpty()) {
      foundCluster();
      return;
    }
    if (guard.copiedFrom().isPresent() && haveAllVotersOurLog()) {
      allowVoting(replica.getTerm());
      return;
    }
    int members = voters.ids().size();
    long admitted = statusesOfVoters().filter(PartitionStatus::admitted).count();
    // If the voters have ever changed, only a majority of the last known voters is sure to know of
    // newer ones.
    boolean votersHaveChanged = peers.system().hasChanged() || voters.current().hasChanged();
    int requiredResponses = votersHaveChanged ? members / 2 + 1 : (members + 1) / 2;
    int needed = Math.min(voters.others().size(), requiredResponses);
    long unadmitted = statusesOfVoters().count() - admitted;
    lacksIntactMajority =
        !isNew && hasWaited(lateResponseTimeout()) && voters.others().size() - unadmitted < needed;
    if (!isNew && !warned) {
      warned = true;
      LOG.info(
          "{}: the disk of {} is new, damaged, copied or rolled back. It will not vote until {}"
              + " other intact replicas have responded and it has caught up",
          replica.partition,
          settings.local(),
          needed);
    }
    boolean hasTwoVoters = isVoter && members == 2;
    // With two voters, the other voter may have promoted a joining replica without our knowledge.
    // So the joining replica must respond too.
    Optional<ReplicaId> joining = peers.membership().change().joining().map(Replica::id);
    boolean joinerResponded =
        !hasTwoVoters
            || joining.stream()
                .allMatch(id -> id.equals(settings.local()) || statuses.containsKey(id));
    if (admitted >= Math.max(needed, 1) && joinerResponded) {
      knowsTerm = true;
      peers.tenure.bind();
      if (hasTwoVoters) {
        // The other voter has every committed entry, and it cannot lead without this replica's
        // vote.
        allowVoting(replica.getTerm());
      }
    }
  }

  private Duration lateResponseTimeout() {
    return settings.timing().election().multipliedBy(3);
  }

  /** The system partition gets its vote last, so that a crash before that repeats the founding. */
  private void foundCluster() {
    isFounding = true;
    founded = true;
    var _ =
        Async.allOf(peers.dataPartitions.stream().map(NonVotingRejoin::beginRecord).toList())
            .thenRunAsync(() -> allowVoting(0), replica.getThreadContext());
  }

  /** Records that this replica has never voted in this data partition. Thread-safe. */
  private CompletableFuture<Void> beginRecord() {
    return CompletableFuture.runAsync(
        () -> {
          if (diskLost) {
            guard.renounce(0, peers.tenure.bind());
            diskLost = false;
          }
          founded = true;
          var _ =
              peers.systemAdmitted.thenRunAsync(
                  () -> done.complete(null), replica.getThreadContext());
        },
        replica.getThreadContext());
  }

  /**
   * This is the case after an operator has copied the only surviving disk to all replicas. Nobody
   * could then lose anything through our vote.
   */
  private boolean haveAllVotersOurLog() {
    return statusesOfVoters()
            .filter(each ->
                each.log().lastIndex() == replica.lastIndexOnDisk()
                    && each.log().lastTerm() == replica.lastEntryTerm())
            .count()
        == voters.others().size();
  }

  /** Returns whether all other voters have responded. After the timeout, a majority is enough. */
  private boolean haveResponded(Duration timeout) {
    long responses = statusesOfVoters().count();
    int ownVote = voters.ids().contains(settings.local()) ? 1 : 0;
    return responses == voters.others().size()
        || (hasWaited(timeout) && ownVote + responses > voters.ids().size() / 2);
  }

  private boolean hasWaited(Duration timeout) {
    return System.nanoTime() - firstResponseNanos > timeout.toNanos();
  }

  private Stream<PartitionStatus> statusesOfVoters() {
    return voters.others().stream().filter(statuses::containsKey).map(statuses::get);
  }

  /**
   * Handles an append, but fails it while this replica cannot tell whether the sender is an
   * outdated leader.
   */
  CompletableFuture<AppendResponse> follow(
      AppendRequest request, Supplier<CompletableFuture<AppendResponse>> handling) {
    ReplicaId leader = EngineMembers.replicaOf(request.leader());
    if (!voters.hasExchangedWith(leader)) {
      // The leader may have sent its voter list only to our previous process.
      return voters
          .exchangeInTurn(leader)
          .thenCompose(exchangedLists ->
              CompletableFuture.failedFuture(
                  new IllegalStateException(
                      settings.local() + " had to ask for the membership first")));
    }
    recordCommittedOnDisk(leader, request.commitIndex());
    if (done.isDone()) {
      return handling.get();
    }
    if (!knowsTerm) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              settings.local() + " is still checking whether its disk has lost entries"));
    }
    return handling
        .get()
        .thenApplyAsync(
            response -> {
              if (response.succeeded() && !done.isDone() && hasAllCommittedEntries(request)) {
                allowVoting(replica.getTerm());
              }
              return response;
            },
            replica.getThreadContext());
  }

  /**
   * Returns whether the log holds everything that the leader had committed when it sent this
   * append. A leader knows all earlier commits once an entry of its own term is committed (Raft,
   * section 5.4.2).
   */
  private boolean hasAllCommittedEntries(AppendRequest request) {
    long committed = replica.getCommitIndex();
    return !replica.isClosed()
        && request.term() == replica.getTerm()
        && committed > 0
        && committed >= request.commitIndex()
        && replica.hasEntry(committed, request.term());
  }

  private void allowVoting(long lastTerm) {
    guard.renounce(lastTerm, peers.tenure.bind());
    done.complete(null);
  }
}
