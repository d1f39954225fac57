package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.roles.LeaderRole;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.codec.WireFormat;
import io.vantage.cluster.raft.atomix.Batch.Response;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Takes batches to the leader, and appends them to its log. It bypasses the engine's sessions,
 * which allow only one command in flight (ADR 59). All methods run on the Raft thread unless noted.
 */
public final class BatchAppender {
  private static final EngineField APPENDER = EngineField.of(LeaderRole.class, "appender");
  private static final Method REPLICATE = APPENDER.method("appendEntries", long.class);

  private final RaftReplica replica;
  private final Rpc<Batch, LeaderResponse> propose;

  /**
   * The batches that this leader has appended but not yet applied, by proposer and sequence number.
   */
  private final Map<String, NavigableMap<Long, Appended>> unapplied = new HashMap<>();

  private record LeaderResponse(long term, Response response) {
    byte[] encode() {
      return Bytes.concat(Longs.toByteArray(term), Response.encode(response));
    }

    static LeaderResponse decode(byte[] bytes) {
      return new LeaderResponse(
          Longs.fromByteArray(bytes),
          Response.decode(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
    }
  }

  private record Appended(long incarnation, CompletableFuture<Response> response) {}

  /**
   * Whether a leadership transfer keeps new batches out of the log. Their proposers resend them.
   */
  public volatile boolean isHeldForTransfer;

  BatchAppender(RaftReplica replica) {
    this.replica = replica;
    // A batch travels in the format that it has in the log.
    this.propose =
        new Rpc<>(
            "raft/" + replica.partition + "-batch",
            new WireFormat<>(Batch.class, Batch::encode, Batch::decode),
            new WireFormat<>(LeaderResponse.class, LeaderResponse::encode, LeaderResponse::decode));
    propose.serve(replica.messaging.raft, (from, batch) -> receive(batch));
  }

  /**
   * Sends a batch once. The future may complete on any thread, and fails if the leader does not
   * answer.
   */
  public CompletableFuture<Response> submit(Batch batch) {
    ReplicaId leader = replica.leadership().leader().orElse(replica.settings.local());
    return leader.equals(replica.settings.local())
        ? appendOnce(batch)
        : propose
            .call(
                replica.messaging.raft, leader, batch, replica.settings.timing().maxResponseWait())
            .thenApply(this::onResponse);
  }

  /** Runs on a network thread. */
  private Response onResponse(LeaderResponse leader) {
    if (leader.response instanceof Response.Applied applied) {
      replica.getThreadContext().execute(() -> followCommit(applied.index(), leader.term));
    }
    return leader.response;
  }

  /**
   * Applies the entries that a response shows to be committed, so that the proposer can read its
   * update without a further message. If the last entry here has the leader's term, this log is a
   * prefix of the leader's (Raft, section 5.3).
   */
  private void followCommit(long index, long leaderTerm) {
    if (replica.getRole() == RaftServer.Role.FOLLOWER
        && replica.mayLead()
        && replica.getTerm() == leaderTerm) {
      Indexed<RaftLogEntry> last = replica.getLogWriter().getLastEntry();
      if (last != null && last.entry().term() == leaderTerm && last.index() >= index) {
        replica.setCommitIndex(index);
      }
    }
  }

  /**
   * Appends the valid updates of another replica's batch, and reports the others as failed. Runs on
   * a network thread.
   */
  private CompletableFuture<LeaderResponse> receive(Batch batch) {
    // A leader that is not up to date may not know yet that the feature level has risen.
    boolean knowsLevel = replica.isUpToDateLeader();
    SortedMap<Integer, String> violations = new TreeMap<>();
    List<byte[]> valid = new ArrayList<>();
    for (byte[] update : batch.updates()) {
      replica
          .service
          .validate(update)
          .ifPresentOrElse(
              reason -> violations.put(valid.size() + violations.size(), reason),
              () -> valid.add(update));
    }
    checkState(knowsLevel || violations.isEmpty(), "not an up-to-date leader");
    return completedFuture(batch.withUpdates(valid))
        .thenComposeAsync(
            checked -> {
              long term = replica.getTerm();
              return appendOnce(checked)
                  .thenApply(response ->
                      new LeaderResponse(term, withViolations(response, batch, violations)));
            },
            replica.getThreadContext());
  }

  private static Response withViolations(
      Response response, Batch batch, SortedMap<Integer, String> violations) {
    if (!(response instanceof Response.Applied applied)
        || applied.results().size() == batch.updates().size()) {
      return response;
    }
    List<Response.Result> results = new ArrayList<>(applied.results());
    violations.forEach((position, reason) ->
        results.add(position, new Response.Result(false, reason.getBytes(UTF_8))));
    return new Response.Applied(applied.index(), results);
  }

  /**
   * Appends a batch unless a copy of it still waits in the log. Otherwise, a leader that commits
   * slowly would fill its log with resent batches.
   */
  private CompletableFuture<Response> appendOnce(Batch batch) {
    NavigableMap<Long, Appended> batches =
        unapplied.computeIfAbsent(batch.proposer(), first -> new TreeMap<>());
    batches
        .values()
        .removeIf(each -> each.response.isDone() || each.incarnation != batch.incarnation());
    if (!batches.containsKey(batch.sequence())) {
      // Later batches that are in the log before this one will be refused, so they need new copies.
      batches.tailMap(batch.sequence()).clear();
      batches.put(batch.sequence(), new Appended(batch.incarnation(), append(batch.encode())));
    }
    return batches.get(batch.sequence()).response;
  }

  /** Appends an encoded batch without any check, if this replica leads. */
  public CompletableFuture<Response> append(byte[] batch) {
    return isHeldForTransfer || replica.getRole() != RaftServer.Role.LEADER
        ? completedFuture(new Response.Retry())
        : replicate(
            new LogEntries.BatchEntry(replica.getTerm(), System.currentTimeMillis(), batch));
  }

  /** Appends an entry that changes nothing, if this replica leads. */
  public void appendEmpty() {
    if (replica.getRole() == RaftServer.Role.LEADER) {
      var _ = replicate(new InitializeEntry(replica.getTerm(), System.currentTimeMillis()));
    }
  }

  private CompletableFuture<Response> replicate(RaftLogEntry entry) {
    long index = replica.getLogWriter().append(entry).index();
    CompletableFuture<Response> response = replica.manager.responseTo(index, entry.term());
    APPENDER.call(replica.getRaftRole(), REPLICATE, index);
    return response;
  }
}
