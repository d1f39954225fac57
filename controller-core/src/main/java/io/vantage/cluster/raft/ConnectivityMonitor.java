package io.vantage.cluster.raft;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Connectivity;
import io.vantage.cluster.Connectivity.Cut;
import io.vantage.cluster.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link Connectivity} of the cluster. Each heartbeat says whom its sender reaches, and
 * whom its neighbours have said that they reach. That is far enough, because any two leaders have a
 * common follower.
 *
 * <p>Thread-safe.
 */
final class ConnectivityMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectivityMonitor.class);

  /** The reports are evaluated about this often. */
  private static final Duration ROUND = Duration.ofMillis(400);

  private static final Duration MIN_VALIDITY = Duration.ofMillis(1500);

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
   * The part of a heartbeat that this class reads.
   *
   * @param byReplica for the sender and each of its neighbours, the replicas that echo its
   *     heartbeats
   */
  record Report(Map<ReplicaId, List<ReplicaId>> byReplica) {}

  private record Received(Report report, long nanos) {}

  /** How long a report counts, or an echo from the time of its heartbeat. */
  final Duration validity;

  private final Cluster cluster;
  private final long heartbeatsPerRound;
  private final Map<ReplicaId, Received> received = new TreeMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private Map<Cut, Integer> roundsSeen = Map.of();
  private long heartbeats;

  /** What this replica tells the others. */
  volatile Report report = new Report(Map.of());

  volatile Connectivity current = Connectivity.COMPLETE;

  ConnectivityMonitor(Cluster cluster, Duration heartbeat) {
    this.cluster = cluster;
    this.heartbeatsPerRound = Math.max(1, ROUND.dividedBy(heartbeat));
    this.validity = Comparators.max(MIN_VALIDITY, heartbeat.multipliedBy(6));
  }

  void onChange(Runnable listener) {
    listeners.add(listener);
  }

  synchronized void receive(ReplicaId from, Report theirs) {
    if (theirs.byReplica.containsKey(from)) {
      received.put(from, new Received(theirs, System.nanoTime()));
    }
  }

  /** Must be called once per heartbeat interval. */
  synchronized void tick() {
    heartbeats++;
    if (heartbeats % heartbeatsPerRound == 0 && heartbeats / heartbeatsPerRound >= WARM_UP_ROUNDS) {
      Connectivity before = current;
      Report latest = new Report(firstHand());
      report = latest.equals(report) ? report : latest; // The same instance is not encoded again.
      evaluate();
      if (!current.equals(before)) {
        listeners.forEach(Runnable::run);
      }
    }
  }

  /** Only this is passed on, so that no outdated report can circle. */
  private Map<ReplicaId, List<ReplicaId>> firstHand() {
    long oldest = System.nanoTime() - validity.toNanos();
    received.values().removeIf(latest -> latest.nanos - oldest < 0);
    Map<ReplicaId, List<ReplicaId>> reached = new TreeMap<>();
    // A replica that is still warming up counts as down, because it does not say whom it reaches.
    reached.put(cluster.local(), received.keySet().stream().filter(cluster::reaches).toList());
    received.forEach((id, latest) -> reached.put(id, latest.report.byReplica.get(id)));
    return reached;
  }

  private void evaluate() {
    Map<ReplicaId, List<ReplicaId>> reached = new TreeMap<>(report.byReplica);
    received.values().forEach(latest -> latest.report.byReplica.forEach(reached::putIfAbsent));
    List<ReplicaId> running =
        cluster.ids().stream()
            .filter(id ->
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
        .flatMap(from ->
            running.stream()
                .filter(to -> !to.equals(from) && !reached.get(from).contains(to))
                .map(to -> new Cut(from, to)))
        .toList();
  }
}
