package io.vantage.server.admin;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.cluster.ReplicaApi.ReplicaHealth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports the health of this replica, and asks the others for theirs. */
public final class ClusterHealth {
  private static final Rpc<Rpc.Empty, Report> HEALTH =
      Json.rpc("health", Rpc.Empty.class, Report.class);
  private static final Rpc<Commit, Boolean> HAS_APPLIED =
      Json.rpc("has-applied", Commit.class, Boolean.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * How long to wait for other replicas when looking for the cause of an outage. It is long, so
   * that a slow replica is not reported as the cause of an outage.
   */
  private static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(3);

  /** Link discovery tolerates twice this much. */
  private static final Duration MAX_CLOCK_OFFSET = Duration.ofSeconds(5);

  private record Report(
      boolean ready, Optional<String> url, List<String> reasons, List<String> faults) {}

  private final Cluster cluster;
  private final Supplier<Health> own;
  private final SwitchAccess switches;
  private final Predicate<ReplicaId> isUnreachable;
  private final Supplier<List<String>> lostJars;
  private volatile Optional<String> url = Optional.empty();

  /**
   * Creates the service, and registers the handler that answers health queries of other replicas.
   *
   * @param isUnreachable whether a replica does not respond to this one
   * @param lostJars describes the apps that cannot run here, because their code is lost
   */
  public ClusterHealth(
      Cluster cluster,
      Supplier<Health> own,
      SwitchAccess switches,
      Predicate<ReplicaId> isUnreachable,
      Supplier<List<String>> lostJars) {
    this.lostJars = lostJars;
    this.isUnreachable = isUnreachable;
    this.cluster = cluster;
    this.own = own;
    this.switches = switches;
    HEALTH.serve(cluster.messaging(), (from, empty) -> CompletableFuture.completedFuture(report()));
    HAS_APPLIED.serve(
        cluster.messaging(),
        (from, commit) ->
            cluster
                .partition(commit.partition())
                .awaitApplied(commit.index(), TIMEOUT)
                .thenApply(done -> true));
  }

  /** Sets the URL of the API of this replica, which the others then learn with its health. */
  public void setUrl(String served) {
    url = Optional.of(served);
  }

  private Report report() {
    Health health = own.get();
    List<String> faults = new ArrayList<>();
    cluster
        .partitions()
        .forEach((id, log) ->
            log.fault()
                .ifPresent(why -> faults.add(cluster.local() + ", partition " + id + ": " + why)));
    lostJars.get().forEach(why -> faults.add(cluster.local() + ": " + why));
    return new Report(health.ready(), url, health.reasons(), faults);
  }

  /** Returns the health of this replica, without waiting for anything. */
  public HealthResponse local() {
    Health health = own.get();
    List<String> warnings = new ArrayList<>(switches.warnings());
    warnings.addAll(unreachable());
    warnings.addAll(wrongClocks());
    warnings.addAll(lostJars.get());
    if (cluster.membership().isChanging()) {
      warnings.add("the membership is changing: " + cluster.membership().change());
    }
    return new HealthResponse(health.ready(), cluster.local(), health.reasons(), warnings);
  }

  /** Describes the replicas that do not answer this one, and the cuts between any two. */
  List<String> unreachable() {
    return Stream.concat(
            cluster.others().stream()
                .filter(isUnreachable)
                .map(id -> cluster.incompatibility(id).orElse(id + " does not answer")),
            cluster.connectivity().cuts().stream().map(Object::toString))
        .toList();
  }

  /** Describes the replicas whose clocks differ from that of this one. */
  List<String> wrongClocks() {
    List<String> problems = new ArrayList<>();
    for (ReplicaId other : cluster.others()) {
      Duration offset = cluster.clockOffset(other);
      if (offset.abs().compareTo(MAX_CLOCK_OFFSET) > 0) {
        problems.add(
            "the clock of %s is %d s %s that of %s, so new links may stay unknown. Synchronise them, for example with NTP"
                .formatted(
                    other,
                    Math.round(offset.abs().toMillis() / 1e3),
                    offset.isNegative() ? "behind" : "ahead of",
                    cluster.local()));
      }
    }
    return problems;
  }

  /** Describes the replicas that answer, but have lost a jar or cannot apply a log. */
  List<String> faults() {
    List<CompletableFuture<List<String>>> answers =
        cluster.others().stream()
            .filter(isUnreachable.negate())
            .map(id -> HEALTH.call(cluster.messaging(), id, Rpc.EMPTY, TIMEOUT))
            .map(answer -> answer.thenApply(Report::faults).exceptionally(silent -> List.of()))
            .toList();
    return Stream.concat(
            report().faults.stream(), answers.stream().flatMap(answer -> answer.join().stream()))
        .toList();
  }

  /** Returns the replicas that do not confirm within two seconds that they have caught up. */
  public List<ReplicaId> behind(PartitionId partition) {
    Commit applied = new Commit(partition, cluster.partition(partition).appliedIndex());
    Map<ReplicaId, Boolean> confirmed =
        HAS_APPLIED.callAll(cluster, applied, TIMEOUT.multipliedBy(2)).join();
    return cluster.others().stream().filter(id -> !confirmed.containsKey(id)).toList();
  }

  /** Asks all replicas for their health. */
  public List<ReplicaHealth> ofAll() {
    Map<ReplicaId, Report> reports = HEALTH.callAll(cluster, Rpc.EMPTY, TIMEOUT).join();
    return cluster.ids().stream()
        .map(id ->
            Optional.ofNullable(reports.get(id))
                .map(its -> new ReplicaHealth(id, true, its.ready, its.reasons, its.url))
                .orElse(
                    new ReplicaHealth(
                        id, false, false, List.of("not responding"), Optional.empty())))
        .toList();
  }

  /**
   * Returns why no change can be committed, if a majority of the replicas is unreachable. It asks
   * them only while a partition has no leader.
   */
  public Optional<String> outage() {
    if (cluster.exclusionReason().isPresent()
        || cluster.partitions().values().stream()
            .allMatch(log -> log.leadership().leader().isPresent())) {
      return cluster.exclusionReason();
    }
    Map<ReplicaId, Boolean> responded =
        HEALTH.callMajority(cluster, Rpc.EMPTY, OUTAGE_TIMEOUT).join();
    List<ReplicaId> silent =
        cluster.others().stream().filter(id -> !responded.getOrDefault(id, true)).toList();
    return 2 * silent.size() < cluster.members().size()
        ? Optional.empty()
        : Optional.of(
            "changes need a majority of the replicas, but %s %s not answer"
                .formatted(SwitchAccess.names(silent), silent.size() == 1 ? "does" : "do"));
  }
}
