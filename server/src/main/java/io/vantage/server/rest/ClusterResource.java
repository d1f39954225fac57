package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.javalin.http.Context;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.TransferOutcome.AlreadyThere;
import io.vantage.cluster.TransferOutcome.Moved;
import io.vantage.model.DatapathId;
import io.vantage.network.Drain;
import io.vantage.network.MoveRequest;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent.MoveEnded;
import io.vantage.network.Receipt;
import io.vantage.network.SwitchMove;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import io.vantage.server.openapi.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Replicas with their health as each one reports it, and partitions with their leaders and
 * switches.
 *
 * @param url URL of this replica's API, once it is served
 */
@Description("Replicas, partitions and their leaders.")
record ClusterResource(ApiContext backend, CompletableFuture<String> url) {
  private static final String MEMBER = "rest/member";
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Ample time, since replicas that are only slow must not pass for dead. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private static final String DRAIN = "replicas/{replica}/drain";

  /** How long a transfer waits for partition system, which may have no leader. */
  private static final Duration SYSTEM_PATIENCE = Duration.ofSeconds(2);

  @Description("The new leader of a partition.")
  @Sent(examples = "{\"replica\": \"r1\", \"timeoutMs\": 3000}")
  private record TransferSent(
      ReplicaId replica,
      @Description("Time limit of the transfer; by default the transfer-timeout setting.")
          @Bounds(min = 1, max = 60_000)
          Optional<Integer> timeoutMs) {}

  @Description("The next data partition, for example p4 after p3.")
  @Sent(examples = "{\"id\": \"p4\"}")
  private record PartitionSent(PartitionId id) {}

  @Description("A replica and the address where the others reach it.")
  private record ReplicaAnswer(
      @JsonUnwrapped Replica replica,
      @Description("Whether this is the replica that serves the request.") boolean local,
      @Description("Partitions that the replica leads.") List<PartitionId> leads,
      @Description("Whether the replica is drained, so that it leads nothing.") boolean drained) {}

  @Description("A replica, as it reports itself.")
  private record MemberAnswer(
      ReplicaId id,
      @Description("Whether the replica answered within a second.") boolean answers,
      @Description("Whether the replica is ready; false if it did not answer.") boolean ready,
      @Description("Why it is not ready.") List<String> reasons,
      @JsonInclude @Description("URL of its API, for example http://192.0.2.1:8181.")
          Optional<String> url) {}

  /** The report of a replica to another one. */
  private record Told(boolean ready, String url, List<String> reasons) {}

  @Description("A partition of the network's state.")
  private record PartitionAnswer(
      PartitionId id,
      @JsonInclude Optional<ReplicaId> leader,
      @Description("Raft term of the leader.") long term,
      @Description("Latest log index that this replica has applied.") long appliedIndex,
      @Description("Number of switches in the partition.") long switches,
      @Description("Why this replica does not follow the partition, if it does not.")
          Optional<String> fault) {}

  @Description("Health of a replica; the status is 503 if it is not ready.")
  private record HealthAnswer(
      @Description("Whether the replica can do its work.") boolean ready,
      ReplicaId replica,
      @Description("Why it is not ready.") List<String> reasons,
      @Description("Risks that do not affect readiness.") List<String> warnings) {}

  @Description("The cluster as this replica sees it.")
  private record ClusterAnswer(
      @JsonUnwrapped HealthAnswer health,
      @Description("Process ID of this replica.") long process,
      @Description("Data directory of this replica.") String data,
      List<ReplicaAnswer> replicas,
      List<PartitionAnswer> partitions) {}

  @Description("A drained replica.")
  private record DrainedAnswer(
      ReplicaId replica,
      @Description("Switches that are connected to no other replica.")
          List<DatapathId> onlySwitches,
      @Description(
              "All replicas that are drained or do not answer, if the others are no majority: while"
                  + " all of these are down, no change can be made.")
          List<ReplicaId> notAllDown) {}

  @Description("Result of a leadership transfer.")
  private record TransferredAnswer(
      @Description("Whether the leadership moved.") Outcome outcome,
      PartitionId partition,
      Optional<ReplicaId> from,
      ReplicaId to,
      @Description("Raft term of the leader.") long term,
      @Description("How long commits had to wait, in milliseconds.") Optional<Double> pauseMs,
      @Description(
              "Number of the partition's switches that the leader reaches only through other"
                  + " replicas.")
          long throughOthers,
      @Description(
              "How long SEER leaves the leader in place, in seconds; 0 if it never moves this one.")
          long keptSeconds) {}

  @Description("The new partition of a switch.")
  @Sent(examples = "{\"partition\": \"p2\", \"timeoutMs\": 15000}")
  private record MoveSent(
      PartitionId partition,
      @Description("How long to wait for the result.")
          @Bounds(min = 1, max = 120_000)
          @Default("15000")
          int timeoutMs) {}

  @Description("Result of moving a switch.")
  private record MovedAnswer(
      @Description("Whether the switch moved.") Outcome outcome,
      DatapathId dpid,
      Optional<PartitionId> from,
      PartitionId to,
      @Description("How long changes to the switch had to wait, in milliseconds.")
          OptionalDouble pauseMs) {}

  /** The result of moving a switch or a leadership. */
  enum Outcome {
    MOVED,
    ALREADY_THERE
  }

  ClusterResource(ApiContext backend, CompletableFuture<String> url) {
    this.backend = backend;
    this.url = url;
    backend.cluster().messaging().handle(MEMBER, (from, question) -> here());
  }

  @Needs(Role.ANYONE)
  @Route(
      value = {"GET /health", "GET health"},
      statuses = {200, 503},
      replicated = false)
  @Description("Returns whether this replica is ready")
  HealthAnswer getHealth(Context context) {
    HealthAnswer health = health();
    context.status(health.ready() ? 200 : 503);
    return health;
  }

  private HealthAnswer health() {
    Health health = backend.health().get();
    List<String> warnings =
        Stream.of(backend.access().warning(), changeOfMembers()).flatMap(Optional::stream).toList();
    return new HealthAnswer(health.ready(), backend.cluster().local(), health.reasons(), warnings);
  }

  private Optional<String> changeOfMembers() {
    return Optional.of(backend.cluster().membership())
        .filter(ClusterMembership::isChanging)
        .map(membership -> "members are changing: " + membership.change());
  }

  @Route("GET cluster")
  @Description("Returns this replica's view of the cluster")
  ClusterAnswer getCluster() {
    long process = ProcessHandle.current().pid();
    String data = backend.settings().dataDirectory().toString();
    return new ClusterAnswer(health(), process, data, listReplicas(), listPartitions());
  }

  @Route("GET replicas")
  @Description("Lists the replicas of the cluster")
  List<ReplicaAnswer> listReplicas() {
    return backend.cluster().members().stream().map(this::shown).toList();
  }

  private ReplicaAnswer shown(Replica member) {
    return new ReplicaAnswer(
        member,
        member.id().equals(backend.cluster().local()),
        backend.cluster().partitions().values().stream()
            .filter(log -> log.leadership().isLedBy(member.id()))
            .map(PartitionLog::id)
            .toList(),
        isDrained(member.id()));
  }

  /**
   * Returns the other replicas that do not answer, as far as known once a majority has. Blocks for
   * a few seconds at most.
   */
  static List<ReplicaId> silent(Cluster cluster) {
    Map<ReplicaId, Boolean> answers = cluster.askMajority(MEMBER, new byte[0], SILENCE).join();
    return cluster.others().stream().filter(id -> !answers.getOrDefault(id, true)).toList();
  }

  @Route(value = "GET members", waits = true)
  @Description("Lists the current health of every replica")
  List<MemberAnswer> listMembers() {
    List<CompletableFuture<MemberAnswer>> answers =
        backend.cluster().ids().stream().map(this::ask).toList();
    return answers.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<MemberAnswer> ask(ReplicaId id) {
    var answer = backend.cluster().messaging().request(id, MEMBER, new byte[0], PATIENCE);
    return answer
        .thenApply(bytes -> Json.read(bytes, Told.class))
        .thenApply(own -> new MemberAnswer(id, true, own.ready, own.reasons, Optional.of(own.url)))
        .exceptionally( // also if another release has answered in another format
            error ->
                new MemberAnswer(id, false, false, List.of("not responding"), Optional.empty()));
  }

  private CompletableFuture<byte[]> here() {
    return url.thenApply(
        known -> {
          Health health = backend.health().get();
          return Json.write(new Told(health.ready(), known, health.reasons()));
        });
  }

  @Route("GET partitions")
  @Description("Lists the partitions and their leaders")
  List<PartitionAnswer> listPartitions() {
    return backend.cluster().partitions().values().stream().map(this::shown).toList();
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "POST partitions",
      notes =
          "Responds when it has a leader. Repeating it has no further effect. It is refused while"
              + " members change or the cluster is being upgraded.")
  @Description("Adds a data partition")
  PartitionAnswer addPartition(PartitionSent body) {
    ApiContext.committed(backend.cluster().addPartition(body.id));
    return getPartition(body.id);
  }

  @Route("GET partitions/{partition}")
  @Description("Returns a partition and its leader")
  PartitionAnswer getPartition(PartitionId partition) {
    return shown(backend.cluster().partition(partition));
  }

  private PartitionAnswer shown(PartitionLog log) {
    Leadership leadership = log.leadership();
    return new PartitionAnswer(
        log.id(),
        leadership.leader(),
        leadership.term(),
        log.appliedIndex(),
        backend.view().topology().switches().keySet().stream()
            .filter(dpid -> log.id().equals(backend.view().assignments().get(dpid)))
            .count(),
        log.fault());
  }

  @Route(
      value = "PUT " + DRAIN,
      notes =
          "No request fails. The replica leads nothing until it is undrained, even after a restart."
              + " The drain is complete once the list of replicas shows no partitions that it"
              + " leads.")
  @Description("Moves all leadership away from a replica")
  DrainedAnswer drainReplica(ReplicaId replica) {
    ApiContext.committed(Drain.begin(replica, backend.cluster(), backend.network()));
    List<MemberAnswer> members = listMembers();
    List<ReplicaId> down =
        members.stream()
            .filter(member -> !member.answers || isDrained(member.id))
            .map(MemberAnswer::id)
            .toList();
    boolean majority = 2 * down.size() < members.size();
    return new DrainedAnswer(
        replica, backend.access().onlyOf(replica), majority ? List.of() : down);
  }

  private boolean isDrained(ReplicaId replica) {
    return !Drain.mayLead(backend.cluster(), backend.view()).contains(replica);
  }

  @Route(
      value = "DELETE " + DRAIN,
      notes =
          "Wait until the list of members shows the replica as ready: one that is still catching up"
              + " does not take back what it led. Leaders that somebody has chosen since the drain"
              + " stay.")
  @Description("Lets a replica lead again, starting with what it led before")
  Receipt undrainReplica(ReplicaId replica) {
    return ApiContext.committed(Drain.end(replica, backend.network()));
  }

  @Route("POST partitions/{partition}/leader")
  @Description("Transfers the leadership of a partition to a replica")
  TransferredAnswer transferLeadership(PartitionId partition, TransferSent body) {
    ReplicaId to = body.replica;
    backend.requireKnown(to);
    Drain.catchUp(backend.network())
        .exceptionally(error -> null)
        .completeOnTimeout(null, SYSTEM_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    if (isDrained(to)) {
      throw Problem.conflict(to + " is drained; undrain it first");
    }
    Duration limit =
        body.timeoutMs.map(Duration::ofMillis).orElse(backend.settings().transferTimeout());
    TransferOutcome outcome =
        ApiContext.await(
            backend.cluster().partition(partition).transfer(to, limit),
            limit.plusSeconds(10),
            "the result of the transfer is not known yet");
    if (outcome instanceof TransferOutcome.Aborted aborted) {
      String text = Types.word(aborted.reason()) + ": " + aborted.detail();
      throw aborted.reason() == TransferOutcome.Reason.TIMEOUT
          ? Problem.timeout(text)
          : Problem.conflict(text);
    }
    Optional<Moved> moved =
        Optional.of(outcome).filter(Moved.class::isInstance).map(Moved.class::cast);
    long term = moved.map(Moved::term).orElseGet(() -> ((AlreadyThere) outcome).term());
    return new TransferredAnswer(
        moved.isPresent() ? Outcome.MOVED : Outcome.ALREADY_THERE,
        partition,
        moved.map(Moved::from),
        to,
        term,
        moved.map(move -> move.pauseNanos() / 1e6),
        backend.access().throughOthers(partition, to),
        keep(partition, term));
  }

  /**
   * Has SEER, and replicas that are no longer drained, leave the leader in place; returns for how
   * many seconds SEER does. The leader has moved even if this cannot be committed.
   */
  private long keep(PartitionId partition, long term) {
    NetworkCommand command = ManualTransfers.command(partition, term, Instant.now());
    CompletableFuture<Receipt> kept =
        Drain.keep(partition, backend.network())
            .thenCompose(done -> backend.network().submit(command));
    try {
      var unused = ApiContext.await(kept, SYSTEM_PATIENCE, "");
      boolean mayMove = !partition.isSystem() && backend.seer().movesLeaders();
      return mayMove ? ManualTransfers.PIN_DURATION.toSeconds() : 0;
    } catch (Problem e) {
      return 0;
    }
  }

  @Route(
      value = "PUT switches/{dpid}/partition",
      notes = "Changes to the switch wait until the move is over; none is lost.")
  @Description("Moves a switch and its state to another partition")
  MovedAnswer moveSwitch(DatapathId dpid, MoveSent body) {
    PartitionId to = body.partition;
    backend.requireKnown(to);
    Duration deadline = Duration.ofMillis(body.timeoutMs);
    MoveEnded end =
        ApiContext.await(
            new MoveRequest(backend.network(), dpid, to).submit(deadline),
            deadline.plusSeconds(1),
            "the move is not finished yet and continues");
    SwitchMove move = end.move();
    if (move.phase() == SwitchMove.Phase.ABORTED) {
      throw Problem.conflict(
          "switch %s stays in partition %s: %s".formatted(dpid, move.from(), move.reason()));
    } else if (move.from().equals(move.to())) {
      return new MovedAnswer(
          Outcome.ALREADY_THERE, dpid, Optional.empty(), to, OptionalDouble.empty());
    }
    OptionalDouble pause = OptionalDouble.of(end.pauseNanos() / 1e6);
    return new MovedAnswer(Outcome.MOVED, dpid, Optional.of(move.from()), to, pause);
  }
}
