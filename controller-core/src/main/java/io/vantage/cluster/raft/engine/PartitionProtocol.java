package io.vantage.cluster.raft.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.partition.impl.RaftServerCommunicator;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.KeepAliveResponse;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.storage.VoteGuard;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The engine's messages of one partition, with the safeguards that the engine lacks. What arrives
 * passes through these safeguards, the {@link AppendHandler} or, if it needs a leader, the {@link
 * LeaderWaitQueue}. Handlers run on network threads and hand over to the Raft thread.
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
  private volatile Function<CommandRequest, CompletableFuture<CommandResponse>> commands;
  private volatile Function<OpenSessionRequest, CompletableFuture<OpenSessionResponse>> opens;
  private volatile Function<KeepAliveRequest, CompletableFuture<KeepAliveResponse>> keepAlives;

  /** When this replica last heard from a leader that is not outdated. */
  private volatile long heardNanos;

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
    notices = new CommitNotices(newReplica, super::append);
    sender = new SnapshotSender(newReplica, super::install);
  }

  // ---- requests that need a leader; those of local queues take the same way

  /** Thread-safe. Another leader is asked directly: the engine would pass its answer on late. */
  public CompletableFuture<CommandResponse> submit(CommandRequest request) {
    return replica.waitQueue.pass(
        () -> {
          DefaultRaftMember leader = replica.getLeader();
          return leader == null || leader.memberId().equals(replica.localMemberId())
              ? commands.apply(request)
              : command(leader.memberId(), request).exceptionally(error -> noLeader());
        });
  }

  private static CommandResponse noLeader() {
    return CommandResponse.builder()
        .withStatus(Status.ERROR)
        .withError(RaftError.Type.NO_LEADER)
        .build();
  }

  public CompletableFuture<OpenSessionResponse> submit(OpenSessionRequest request) {
    return opens.apply(request);
  }

  public CompletableFuture<KeepAliveResponse> submit(KeepAliveRequest request) {
    return keepAlives.apply(request);
  }

  @Override
  public void registerCommandHandler(
      Function<CommandRequest, CompletableFuture<CommandResponse>> handler) {
    commands =
        request -> {
          replica.maintenance.commandCame();
          return handler.apply(request);
        };
    Function<CommandRequest, CompletableFuture<CommandResponse>> log =
        request -> replica.waitQueue.pass(() -> commands.apply(request));
    super.registerCommandHandler(
        request -> {
          notices.proposed(request);
          return BatchCheck.pass(request, replica.service, log);
        });
  }

  @Override
  public void registerOpenSessionHandler(
      Function<OpenSessionRequest, CompletableFuture<OpenSessionResponse>> handler) {
    // No retries: a session whose response was lost stays open for a long time.
    opens = request -> replica.waitQueue.passOnce(() -> handler.apply(request));
    super.registerOpenSessionHandler(opens);
  }

  @Override
  public void registerKeepAliveHandler(
      Function<KeepAliveRequest, CompletableFuture<KeepAliveResponse>> handler) {
    keepAlives = request -> replica.waitQueue.pass(() -> handler.apply(request));
    super.registerKeepAliveHandler(keepAlives);
  }

  // ---- elections

  @Override
  public CompletableFuture<VoteResponse> vote(MemberId to, VoteRequest request) {
    return replica.mayLead() && claim(request)
        ? super.vote(to, request)
        : CompletableFuture.failedFuture(
            new IllegalStateException("has no vote for itself in term " + request.term()));
  }

  /** Sends a pre-vote request, unless this replica may not lead. */
  @Override
  public CompletableFuture<PollResponse> poll(MemberId to, PollRequest request) {
    return replica.mayLead() ? super.poll(to, request) : completedFuture(refusal(request));
  }

  /**
   * Refuses a pre-vote if the vote would be refused, or while this replica hears from a leader: the
   * candidate would depose it for nothing. Resets the back-off towards the candidate: it has no
   * leader, perhaps because ours has given up on it and would not contact it for up to a minute.
   */
  @Override
  public void registerPollHandler(Function<PollRequest, CompletableFuture<PollResponse>> handler) {
    super.registerPollHandler(
        request -> {
          ReplicaId candidate = EngineMembers.replicaOf(request.candidate());
          replica.getThreadContext().execute(() -> replica.resetBackOff(candidate));
          if (!replica.rejoin.done.isDone() || hearsLeader()) {
            return completedFuture(refusal(request));
          }
          return handler
              .apply(request)
              .thenApplyAsync(
                  response ->
                      response.accepted() && lacksSnapshot(request.lastLogIndex())
                          ? refusal(request)
                          : response,
                  replica.getThreadContext());
        });
  }

  /** Refuses a vote where the engine would agree too readily. */
  @Override
  public void registerVoteHandler(Function<VoteRequest, CompletableFuture<VoteResponse>> handler) {
    super.registerVoteHandler(
        request ->
            !replica.rejoin.done.isDone()
                ? completedFuture(refusal(request.term()))
                : handler
                    .apply(request)
                    .thenApplyAsync(
                        response ->
                            response.voted()
                                    && (lacksSnapshot(request.lastLogIndex()) || !claim(request))
                                ? refusal(response.term())
                                : response,
                        replica.getThreadContext()));
  }

  /** Casts this replica's only vote of a term; see {@link VoteGuard#claim}. */
  private boolean claim(VoteRequest request) {
    return guard.claim(request.term(), request.candidate().id());
  }

  /**
   * Notes a sign of life from a leader, unless it is outdated.
   *
   * @param due index that a follower which keeps up has applied by now
   */
  private void heardLeader(long term, long due) {
    if (term >= replica.getTerm()) {
      heardNanos = System.nanoTime();
      replica.dueIndex = due;
    }
  }

  /** Returns whether a leader was heard from within the shortest election timeout. */
  private boolean hearsLeader() {
    return replica.getLeader() != null
        && System.nanoTime() - heardNanos < replica.getElectionTimeout().toNanos();
  }

  /**
   * Returns whether the candidate lacks entries that this replica's snapshot covers. While the log
   * is empty, as after a snapshot from the leader, the engine votes for every candidate, though
   * those entries may depend on this vote. Must be called on the Raft thread.
   *
   * @param lastIndex last index of the candidate's log
   */
  private boolean lacksSnapshot(long lastIndex) {
    return replica.getLogWriter().getLastEntry() == null && lastIndex < replica.snapshotIndex();
  }

  private static PollResponse refusal(PollRequest request) {
    return new PollResponse(Status.OK, null, request.term(), false);
  }

  private static VoteResponse refusal(long term) {
    return new VoteResponse(Status.OK, null, term, false);
  }

  // ---- members

  /**
   * Called by the engine before it sends a follower anything else, in each term and after each
   * change of members. The follower learns them from {@link Voters}; its engine ignores index 0.
   */
  @Override
  public CompletableFuture<ConfigureResponse> configure(MemberId to, ConfigureRequest request) {
    ConfigureRequest ignored =
        new ConfigureRequest(
            request.term(), request.leader().id(), 0, request.timestamp(), request.members());
    return replica
        .voters
        .exchange(EngineMembers.replicaOf(to))
        .thenCombine(super.configure(to, ignored), (exchanged, response) -> response);
  }

  // ---- entries

  /** Called on the Raft thread when this leader's commit index has grown. */
  void committed() {
    notices.committed();
  }

  /** Called by the engine on the Raft thread, where the response completes too. */
  @Override
  public CompletableFuture<AppendResponse> append(MemberId to, AppendRequest request) {
    if (replica.getCluster().getMemberState(to) == null) {
      return new CompletableFuture<>(); // it was removed, but the engine would serve it for ever
    } else if (sender.holdsBack(to, request)) {
      return new CompletableFuture<>();
    }
    AppendRequest told = replica.knowsCommitted() ? request : AppendHandler.withoutCommit(request);
    if (!told.entries().isEmpty()) {
      replica.flushSoon();
    }
    notices.sent(to, told);
    return window
        .send(to, told, () -> super.append(to, told))
        .thenApply(
            response -> {
              replica.rejoin.note(EngineMembers.replicaOf(to), told, response);
              sender.note(to, response);
              return response;
            });
  }

  @Override
  public void registerAppendHandler(
      Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    super.registerAppendHandler(
        request ->
            replica.rejoin.follow(
                request,
                () -> {
                  heardLeader(request.term(), request.commitIndex() - PartitionLog.MAX_LAG);
                  return appends.handle(request, handler);
                }));
  }

  // ---- snapshots

  /**
   * Sends a snapshot. A follower may refuse it because of a later term but does not say so, and the
   * engine would send it forever. The response to an append contains the term.
   */
  @Override
  public CompletableFuture<InstallResponse> install(MemberId to, InstallRequest request) {
    return sender
        .send(to)
        .thenApply(
            response -> {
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
            answer -> {
              if (answer.status() == Status.OK && answer.term() > replica.getTerm()) {
                replica.setTerm(answer.term()); // makes a leader step down
              }
            },
            replica.getThreadContext());
  }

  /**
   * Drops a partial snapshot from an earlier leader, by a request for the next index. The engine
   * would continue it if the index is the same, though two replicas may write it differently.
   */
  @Override
  public void registerInstallHandler(
      Function<InstallRequest, CompletableFuture<InstallResponse>> handler) {
    super.registerInstallHandler(
        request -> {
          // The engine sends no heartbeats meanwhile.
          heardLeader(request.term(), request.snapshotIndex());
          long before = installTerm.getAndAccumulate(request.term(), Math::max);
          return request.term() > before
              ? handler.apply(restOfTheNext(request)).thenCompose(dropped -> handler.apply(request))
              : handler.apply(request);
        });
  }

  /** Returns a request that will be refused, because it continues a snapshot that has not begun. */
  private static InstallRequest restOfTheNext(InstallRequest request) {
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
