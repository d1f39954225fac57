package io.vantage.cluster.raft.atomix;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.partition.impl.RaftServerCommunicator;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.VoteGuard;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Sends and receives the engine's messages for one partition, and adds the safety checks that the
 * engine lacks. Incoming appends pass through {@link AppendHandler}. Handlers run on network
 * threads, and hand their work to the Raft thread.
 */
public final class PartitionProtocol extends RaftServerCommunicator {
  private final AtomicLong installTerm = new AtomicLong();
  private final EngineMessages messages;
  private volatile RaftReplica replica;
  private volatile VoteGuard guard;
  private volatile AppendHandler appends;
  private volatile AppendWindow window;
  private volatile CommitNotices notices;
  volatile SnapshotSender sender;

  PartitionProtocol(PartitionId partition, ReplicaMessaging messaging) {
    this(partition, messaging, new EngineMessages());
  }

  private PartitionProtocol(
      PartitionId partition, ReplicaMessaging messaging, EngineMessages messages) {
    super(partition.name(), messages, messaging);
    this.messages = messages;
  }

  /** Completes the construction. Must be called before any request arrives. */
  void bind(RaftReplica newReplica, VoteGuard newGuard) {
    replica = newReplica;
    guard = newGuard;
    messages.term = newReplica::getTerm;
    appends = new AppendHandler(newReplica);
    window = new AppendWindow(newReplica);
    notices = new CommitNotices(newReplica, this::sendNotice);
    sender = new SnapshotSender(newReplica, super::install);
  }

  // ---- elections

  @Override
  public CompletableFuture<VoteResponse> vote(MemberId to, VoteRequest request) {
    return replica.mayLead() && castVote(request)
        ? super.vote(to, request).thenCombine(checkTenure(to), (response, checked) -> response)
        : CompletableFuture.failedFuture(
            new IllegalStateException("cannot vote for itself in term " + request.term()));
  }

  /** Fails if a removed member responds in place of the voter that has its name now. */
  private CompletableFuture<Void> checkTenure(MemberId voter) {
    ReplicaId id = EngineMembers.replicaOf(voter);
    return replica.messaging.peers.membership().tenureOf(id) == 0
        ? completedFuture(null)
        : replica.voters.exchange(id);
  }

  /** Sends a pre-vote request, unless this replica may not lead. */
  @Override
  public CompletableFuture<PollResponse> poll(MemberId to, PollRequest request) {
    return replica.mayLead() ? super.poll(to, request) : completedFuture(refusal(request));
  }

  /**
   * Registers the pre-vote handler. A pre-vote is refused if the real vote would be refused. It is
   * also refused while this replica hears from a leader, because the candidate would needlessly
   * depose that leader.
   */
  @Override
  public void registerPollHandler(Function<PollRequest, CompletableFuture<PollResponse>> handler) {
    super.registerPollHandler(request -> {
      if (!replica.rejoin.done.isDone() || replica.electionTimer.hearsLeader()) {
        return completedFuture(refusal(request));
      }
      return handler
          .apply(request)
          .thenApplyAsync(
              response ->
                  response.accepted()
                          && isBehindOurEmptyLog(request.lastLogTerm(), request.lastLogIndex())
                      ? refusal(request)
                      : response,
              replica.getThreadContext());
    });
  }

  /** Registers the vote handler. It refuses votes that the engine would wrongly grant. */
  @Override
  public void registerVoteHandler(Function<VoteRequest, CompletableFuture<VoteResponse>> handler) {
    super.registerVoteHandler(request ->
        !replica.rejoin.done.isDone()
            ? completedFuture(refusal(request.term()))
            : handler
                .apply(request)
                .thenApplyAsync(
                    response ->
                        response.voted()
                                && (isBehindOurEmptyLog(
                                        request.lastLogTerm(), request.lastLogIndex())
                                    || !castVote(request))
                            ? refusal(response.term())
                            : response,
                    replica.getThreadContext()));
  }

  /** Casts this replica's only vote in a term, using {@link VoteGuard#claim}. */
  private boolean castVote(VoteRequest request) {
    return guard.claim(request.term(), request.candidate().id());
  }

  /**
   * Returns whether a candidate's log is behind what this replica had before its log became empty.
   * The log is empty if the power has failed just after a snapshot was received. The engine
   * compares only logs, so it would then vote for any candidate. The snapshot's index alone is not
   * enough, because a longer log of an earlier term can lack its entries. Must be called on the
   * Raft thread.
   */
  private boolean isBehindOurEmptyLog(long lastTerm, long lastIndex) {
    return replica.getLogWriter().getLastEntry() == null
        && (lastIndex < replica.snapshotIndex()
            || replica.writer.discardedNewerThan(lastTerm, lastIndex));
  }

  private static PollResponse refusal(PollRequest request) {
    return new PollResponse(Status.OK, null, request.term(), false);
  }

  private static VoteResponse refusal(long term) {
    return new VoteResponse(Status.OK, null, term, false);
  }

  // ---- members

  /**
   * Exchanges voter lists with a follower. The engine calls this before it sends the follower
   * anything else, in each term and after each membership change. The follower learns the members
   * from {@link Voters}. The engine's own request carries only the term and the leader.
   */
  @Override
  public CompletableFuture<ConfigureResponse> configure(MemberId to, ConfigureRequest request) {
    return replica
        .voters
        .exchange(EngineMembers.replicaOf(to))
        .thenCombine(super.configure(to, request), (exchanged, response) -> response);
  }

  // ---- entries

  /**
   * Notifies the followers that this leader's commit index has advanced. Runs on the Raft thread.
   */
  void committed() {
    notices.committed();
  }

  private void sendNotice(MemberId to, AppendRequest notice) {
    replica.maintenance.followers.onSent(to);
    replica.messaging.sendOneWay(
        EngineMembers.replicaOf(to),
        ReplicaMessaging.ENGINE + replica.partition + "-append",
        messages.encode(notice));
  }

  /**
   * Sends an append to a follower. The engine calls this on the Raft thread, and the future
   * completes there too.
   */
  @Override
  public CompletableFuture<AppendResponse> append(MemberId to, AppendRequest request) {
    if (replica.getCluster().getMemberState(to) == null) {
      return new CompletableFuture<>(); // the engine keeps sending to removed members
    } else if (sender.cancelIfSnapshotIsNeeded(to, request)) {
      return new CompletableFuture<>();
    }
    AppendRequest outgoing =
        replica.knowsAllEarlierCommits() ? request : AppendHandler.withoutCommit(request);
    if (!outgoing.entries().isEmpty()) {
      replica.flushSoon();
    }
    return window
        .send(
            to,
            outgoing,
            () -> {
              notices.sent(to, outgoing);
              replica.maintenance.followers.onSent(to);
              return super.append(to, outgoing);
            })
        .thenApply(response -> {
          replica.rejoin.onAppendResponse(EngineMembers.replicaOf(to), outgoing, response);
          replica.maintenance.followers.onResponse(to);
          sender.onAppendResponse(to, response);
          return response;
        });
  }

  @Override
  public void registerAppendHandler(
      Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    super.registerAppendHandler(request ->
        replica.rejoin.follow(
            request,
            () -> {
              replica.recordLeaderContact(
                  request.term(), request.commitIndex() - PartitionLog.MAX_LAG);
              return appends.handle(request, handler);
            }));
  }

  // ---- snapshots

  /**
   * Sends a snapshot. A follower in a later term refuses the snapshot without reporting its term,
   * so the engine would resend it forever. After a refusal, this method sends an empty append,
   * whose response contains the term.
   */
  @Override
  public CompletableFuture<InstallResponse> install(MemberId to, InstallRequest request) {
    return sender
        .send(to)
        .thenApply(response -> {
          if (response.status() == Status.ERROR) {
            askForTerm(to, request);
          }
          return response;
        });
  }

  private void askForTerm(MemberId to, InstallRequest refused) {
    String leader = refused.leader().id();
    super.append(
            to,
            new AppendRequest(
                refused.term(), leader, refused.snapshotIndex(), 0, new ArrayList<>(), 0))
        .thenAcceptAsync(
            response -> {
              if (response.status() == Status.OK && response.term() > replica.getTerm()) {
                replica.setTerm(response.term()); // makes a leader step down
              }
            },
            replica.getThreadContext());
  }

  /**
   * Registers the snapshot handler. When a new leader starts sending, the handler first discards
   * any partial snapshot from an earlier leader. The engine would append to that snapshot if the
   * index is the same, although two replicas may write different bytes for the same index.
   */
  @Override
  public void registerInstallHandler(
      Function<InstallRequest, CompletableFuture<InstallResponse>> handler) {
    super.registerInstallHandler(request -> {
      replica.recordLeaderContact(request.term(), request.snapshotIndex());
      long previousTerm = installTerm.getAndAccumulate(request.term(), Math::max);
      return request.term() > previousTerm
          ? handler.apply(discardRequest(request)).thenCompose(dropped -> handler.apply(request))
          : handler.apply(request);
    });
  }

  /**
   * Returns a request that makes the engine discard its partial snapshot. The request looks like
   * the second chunk of a different snapshot, so the engine drops what it has and refuses the
   * request.
   */
  private static InstallRequest discardRequest(InstallRequest request) {
    return new InstallRequest(
        request.term(),
        request.leader(),
        request.snapshotIndex() + 1,
        request.snapshotTimestamp(),
        request.snapshotVersion(),
        1,
        new byte[0],
        false);
  }
}
