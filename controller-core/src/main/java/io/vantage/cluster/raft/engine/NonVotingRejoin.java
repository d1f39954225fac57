package io.vantage.cluster.raft.engine;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.raft.storage.VoteGuard;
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
 * The rejoin procedure of a replica whose disk may have lost its votes and acknowledged entries. If
 * it voted at once, the new leader could lack committed entries that this replica once
 * acknowledged. So it asks the others first:
 *
 * <ul>
 *   <li>Its disk is not empty, and no other replica knows that it held more: it votes. Replicas
 *       keep asking each other, so that they notice a disk that was rolled back to an older state.
 *   <li>No replica has entries in its log (after a while, the answers of a majority suffice): the
 *       cluster is new, and it votes.
 *   <li>Otherwise it waits until enough replicas have told it their term: every majority it may
 *       have been part of must include one of them. It follows no leader of an earlier term, and
 *       votes once it has everything that its leader has committed, including an entry of the
 *       leader's own term.
 * </ul>
 *
 * <pre>{@code
 * asks the others --- disk is intact, or cluster is new ------> votes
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
  private static final String SUBJECT = "past";
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * What a replica reports about its own past and that of the replica that asks.
   *
   * @param committed index up to which it has committed entries on its disk
   * @param yours the same index of the replica that asks, as far as known
   */
  private record Past(boolean admitted, long term, long lastIndex, long committed, long yours) {}

  private static final RecordCodec CODEC = RecordCodec.forMessages(Past.class);

  private final RaftReplica replica;
  private final VoteGuard guard;
  private final ClusterSettings settings;
  private final Voters voters;
  private final Peers peers;
  private final Map<ReplicaId, Past> pasts = new HashMap<>();

  /** Index up to which each other replica is known to have had committed entries on its disk. */
  private final Map<ReplicaId, Long> held = new ConcurrentHashMap<>();

  /** Completes when this replica may vote. Thread-safe. */
  public final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Whether this process took part in forming a new cluster. Thread-safe. */
  public volatile boolean founded;

  private long firstAnswerNanos;
  private volatile boolean knowsTerm;
  private boolean diskLost;
  private boolean told;

  NonVotingRejoin(RaftReplica replica, VoteGuard guard) {
    this.replica = replica;
    this.guard = guard;
    this.settings = replica.settings;
    this.voters = replica.voters;
    this.peers = replica.messaging.peers;
    this.diskLost = !guard.remembers();
    if (peers.addresses().size() == 1) {
      admitIfAlone();
    }
    replica.answer(SUBJECT, (from, payload) -> tell(from));
  }

  private byte[] tell(ReplicaId newcomer) {
    checkState(!replica.isClosed(), "%s is closed", settings.local());
    replica.resetBackOff(newcomer);
    long last = lastIndex();
    return CODEC.encode(
        new Past(
            done.isDone(),
            replica.getTerm(),
            last,
            Math.min(last, replica.getCommitIndex()),
            held.getOrDefault(newcomer, 0L)));
  }

  /** Returns the last index on the disk, which may have a snapshot and no entries after a crash. */
  private long lastIndex() {
    RaftLogWriter log = replica.getLogWriter();
    long snapshot = replica.snapshotIndex();
    return log.getLastEntry() == null && snapshot > 0 ? snapshot : log.getLastIndex();
  }

  /** Returns whether the disk was empty or rolled back at the start. Thread-safe once done. */
  public boolean wasLost() {
    return diskLost;
  }

  /** Starts asking the others. Thread-safe. */
  public void begin() {
    replica.getThreadContext().execute(this::ask);
    if (isAlone()) { // its disk may be from before the others were added; they would say so
      replica.getThreadContext().schedule(settings.timing().election(), this::admitIfAlone);
    }
  }

  private boolean isAlone() {
    return voters.ids().equals(List.of(settings.local()));
  }

  /** A single voter casts no votes, but must not pass for an empty disk once others have joined. */
  private void admitIfAlone() {
    if (isAlone() && !done.isDone() && !replica.isClosed()) {
      founded = lastIndex() == 0;
      admit(replica.getTerm());
    }
  }

  /**
   * Records what a follower's response to this leader reveals about its disk: nothing if the
   * request named no entry.
   */
  void note(ReplicaId follower, AppendRequest request, AppendResponse response) {
    boolean namesEntry = request.prevLogTerm() != 0 || !request.entries().isEmpty();
    if (namesEntry && response.status() == RaftResponse.Status.OK && response.succeeded()) {
      long committed = Math.min(response.lastLogIndex(), replica.getCommitIndex());
      held.merge(follower, committed, Math::max);
    }
  }

  private void ask() {
    if (replica.isClosed()) {
      return;
    }
    boolean waits = !done.isDone() && !knowsTerm;
    Duration soon =
        peers.exclusion().isEmpty() ? settings.timing().heartbeat() : settings.timing().election();
    replica.getThreadContext().schedule(waits ? soon : PAUSE, this::ask);
    // The stored members may all have been replaced while this replica was away.
    for (Replica each : waits ? peers.addresses() : peers.members()) {
      ReplicaId other = each.id();
      if (other.equals(settings.local())) {
        continue;
      }
      voters
          .exchange(other)
          .thenCombine(replica.ask(other, SUBJECT, new byte[0]), (exchanged, answer) -> answer)
          .thenAcceptAsync(
              answer -> heard(other, CODEC.decode(answer, Past.class)), replica.getThreadContext());
    }
  }

  private void heard(ReplicaId other, Past past) {
    held.merge(other, past.committed, Math::max);
    if (done.isDone() || knowsTerm || replica.isClosed() || isAlone()) {
      return;
    }
    if (pasts.isEmpty()) {
      firstAnswerNanos = System.nanoTime();
    }
    pasts.put(other, past);
    replica.setTerm(past.term); // what the leader of an earlier term has committed is not all
    if (!diskLost && past.yours > lastIndex()) {
      diskLost = true;
      guard.forget();
    }
    if (!diskLost) {
      if (haveAnswered(settings.timing().peer())) {
        done.complete(null);
      }
      return;
    }
    boolean isVoter = voters.ids().contains(settings.local());
    boolean isNew =
        isVoter
            && !voters.now().hasChanged()
            && lastIndex() == 0
            && pasts.values().stream().allMatch(each -> each.lastIndex == 0);
    // A replica with data may answer last; until then, do not take the cluster for a new one.
    // Some members may never have had an added partition, so that only all together can tell.
    boolean mayTell =
        replica.partition.isSystem()
            || peers.firstPartitions.contains(replica.partition)
            || answersOfVoters().count() == voters.others().size();
    if (isNew && mayTell && haveAnswered(settings.timing().election().multipliedBy(3))) {
      founded = true;
      admit(0);
      return;
    }
    int members = voters.ids().size();
    long admitted = answersOfVoters().filter(Past::admitted).count();
    // If voters change, only a majority of the last known ones is sure to know of later ones.
    boolean changed = peers.system().hasChanged() || voters.now().hasChanged();
    int enough = changed ? members / 2 + 1 : (members + 1) / 2;
    int needed = Math.min(voters.others().size(), enough);
    if (!isNew && !told) {
      told = true;
      LOG.info(
          "{}: the disk of {} is new or was set back to an older state: it has no vote until {}"
              + " others have answered and it has caught up",
          replica.partition,
          settings.local(),
          needed);
    }
    boolean isPair = isVoter && members == 2;
    // One of a pair may have given the joining replica a vote without the other's knowledge.
    Optional<ReplicaId> joining = peers.roster().change().joining().map(Replica::id);
    boolean heardAll =
        !isPair
            || joining.stream()
                .allMatch(id -> id.equals(settings.local()) || pasts.containsKey(id));
    if (admitted >= Math.max(needed, 1) && heardAll) {
      knowsTerm = true;
      if (isPair) {
        // The other one has all that was ever committed, and cannot lead without this vote.
        admit(replica.getTerm());
      }
    }
  }

  /** Returns whether all others have answered or, after a while, enough for a majority. */
  private boolean haveAnswered(Duration patience) {
    boolean late = System.nanoTime() - firstAnswerNanos > patience.toNanos();
    long answers = answersOfVoters().count();
    int own = voters.ids().contains(settings.local()) ? 1 : 0;
    return answers == voters.others().size() || (late && own + answers > voters.ids().size() / 2);
  }

  private Stream<Past> answersOfVoters() {
    return voters.others().stream().filter(pasts::containsKey).map(pasts::get);
  }

  /** Handles an append; fails it while this replica cannot tell whether its leader is outdated. */
  CompletableFuture<AppendResponse> follow(
      AppendRequest request, Supplier<CompletableFuture<AppendResponse>> handling) {
    ReplicaId leader = EngineMembers.replicaOf(request.leader());
    if (!voters.hasMet(leader)) { // it may have told the members to an earlier process only
      return voters
          .exchange(leader)
          .thenCompose(
              met ->
                  CompletableFuture.failedFuture(
                      new IllegalStateException(
                          settings.local() + " had to ask for the members first")));
    }
    held.merge(leader, request.commitIndex(), Math::max);
    if (done.isDone()) {
      return handling.get();
    }
    if (!knowsTerm) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(settings.local() + " asks the others for its past"));
    }
    return handling
        .get()
        .thenApplyAsync(
            response -> {
              if (response.succeeded() && !done.isDone() && hasAllOf(request)) {
                admit(replica.getTerm());
              }
              return response;
            },
            replica.getThreadContext());
  }

  /**
   * Returns whether the log holds everything that the leader had committed when it sent this. A
   * leader knows earlier commits once an entry of its own term is committed (Raft, section 5.4.2).
   */
  private boolean hasAllOf(AppendRequest request) {
    long committed = replica.getCommitIndex();
    return !replica.isClosed()
        && request.term() == replica.getTerm()
        && committed > 0
        && committed >= request.commitIndex()
        && replica.hasEntry(committed, request.term());
  }

  private void admit(long lastTerm) {
    guard.renounce(lastTerm);
    done.complete(null);
  }
}
