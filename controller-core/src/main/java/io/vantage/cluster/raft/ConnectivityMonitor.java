package io.vantage.cluster.raft;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Connectivity;
import io.vantage.cluster.Connectivity.Cut;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.raft.atomix.ReplicaMessaging;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link Connectivity} of the cluster. In each round, this replica probes all others.
 * Probes and responses say whom the sender reaches, and whom its neighbours have said that they
 * reach. That is far enough, because any two leaders have a common follower.
 *
 * <p>Thread-safe.
 */
final class ConnectivityMonitor {
  /** The time between two calls of {@link #runRound}. */
  static final Duration ROUND = Duration.ofMillis(400);

  private static final Logger LOG = LoggerFactory.getLogger(ConnectivityMonitor.class);
  private static final Rpc<Report, Report> PROBE =
      Rpc.of("connectivity", Report.class, Report.class);

  /** How long a report counts, or a response from the time of its probe. */
  private static final Duration VALIDITY = Duration.ofMillis(1500);

  /**
   * A cut must be seen in this many rounds. The replicas notice a crash or a return at different
   * times, which looks like a short cut.
   */
  private static final int CONFIRMING_ROUNDS = 4;

  /**
   * A new process takes part only after this many rounds, because its connections are slow to open.
   */
  private static final int WARM_UP_ROUNDS = 10;

  /**
   * A probe, or the response to one.
   *
   * @param byReplica for the sender and each of its neighbours, the replicas that respond to it
   * @param flushMillis how long the sender's flushes take. Probes carry it, because they never wait
   *     for a disk
   */
  private record Report(Map<ReplicaId, List<ReplicaId>> byReplica, long flushMillis) {}

  private record Received(Report report, long nanos) {}

  private final Cluster cluster;
  private final ReplicaMessaging messaging;
  private final Map<ReplicaId, Long> answeredProbeNanos = new TreeMap<>();
  private final Map<ReplicaId, Received> received = new TreeMap<>();
  private Map<Cut, Integer> roundsSeen = Map.of();
  private long round;
  volatile Connectivity current = Connectivity.COMPLETE;

  ConnectivityMonitor(Cluster cluster, ReplicaMessaging messaging) {
    this.cluster = cluster;
    this.messaging = messaging;
    PROBE.serve(
        messaging.raft,
        (from, probe) -> {
          receive(from, probe, OptionalLong.empty());
          return CompletableFuture.completedFuture(report());
        });
  }

  void runRound() {
    evaluate();
    Report probe = report();
    messaging.slowDisks.record(cluster.local(), Duration.ofMillis(probe.flushMillis));
    OptionalLong sent = OptionalLong.of(System.nanoTime());
    for (ReplicaId other : cluster.others()) {
      var unused =
          PROBE
              .call(messaging.raft, other, probe, VALIDITY)
              .thenAccept(response -> receive(other, response, sent));
    }
  }

  private synchronized void receive(ReplicaId from, Report report, OptionalLong probeNanos) {
    messaging.slowDisks.record(from, Duration.ofMillis(report.flushMillis));
    if (report.byReplica.containsKey(from)) {
      received.put(from, new Received(report, System.nanoTime()));
      probeNanos.ifPresent(nanos -> answeredProbeNanos.put(from, nanos));
    }
  }

  private synchronized Report report() {
    return new Report(
        round < WARM_UP_ROUNDS ? Map.of() : firstHand(), cluster.flushTime().toMillis());
  }

  /** Only this is passed on, so that no outdated report can circle. */
  private Map<ReplicaId, List<ReplicaId>> firstHand() {
    long oldest = System.nanoTime() - VALIDITY.toNanos();
    answeredProbeNanos.values().removeIf(nanos -> nanos - oldest < 0);
    received.values().removeIf(latest -> latest.nanos - oldest < 0);
    Map<ReplicaId, List<ReplicaId>> reached = new TreeMap<>();
    reached.put(cluster.local(), List.copyOf(answeredProbeNanos.keySet()));
    received.forEach((id, latest) -> reached.put(id, latest.report.byReplica.get(id)));
    return reached;
  }

  private synchronized void evaluate() {
    round++;

    if (round < WARM_UP_ROUNDS) {
      return;
    }
    Map<ReplicaId, List<ReplicaId>> reached = firstHand();
    received.values().forEach(latest -> latest.report.byReplica.forEach(reached::putIfAbsent));
    List<ReplicaId> running =
        cluster.ids().stream()
            .filter(
                id ->
                    reached.containsKey(id)
                        || reached.values().stream().anyMatch(ids -> ids.contains(id)))
            .toList();
    roundsSeen =
        Maps.toMap(
            cutsAmong(running, reached),
            cut -> Math.min(CONFIRMING_ROUNDS, roundsSeen.getOrDefault(cut, 0) + 1));
    // The cuts of one fault become known a round apart, and a part of them would mislead.
    List<Cut> lasting =
        roundsSeen.containsValue(CONFIRMING_ROUNDS)
            ? List.copyOf(Maps.filterValues(roundsSeen, rounds -> rounds > 1).keySet())
            : List.of();
    lasting.stream()
        .filter(cut -> !current.cuts().contains(cut))
        .forEach(cut -> LOG.warn("{}, although both are running", cut));
    current = lasting.isEmpty() ? Connectivity.COMPLETE : new Connectivity(running, lasting);
  }

  private static List<Cut> cutsAmong(
      List<ReplicaId> running, Map<ReplicaId, List<ReplicaId>> reached) {
    return running.stream()
        .filter(reached::containsKey)
        .flatMap(
            from ->
                running.stream()
                    .filter(to -> !to.equals(from) && !reached.get(from).contains(to))
                    .map(to -> new Cut(from, to)))
        .toList();
  }
}
