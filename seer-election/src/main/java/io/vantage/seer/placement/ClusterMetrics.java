package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Combines the latest observations of all replicas into one view of the cluster. Replicas are
 * identified by their index in the list of replicas. Unknown values are NaN.
 */
public final class ClusterMetrics {

  /**
   * Within this time, a new switch connects to all replicas, and they measure its round-trip time.
   */
  private static final double CONNECTING_MILLIS = 5_000;

  /**
   * A replica that has not reported for this long counts as silent. This time is longer than an
   * idle replica's reporting interval.
   */
  static final double SILENT_MILLIS = 600;

  /** The index that stands for no replica, or an unknown one. */
  static final int NO_REPLICA = -1;

  /**
   * The highest round-trip time that is assumed between a switch and a replica that is not
   * connected to it.
   */
  private static final double MAX_INDIRECT_RTT_MILLIS = 1_000;

  /** The round trips to switches show a change about this long after those between replicas. */
  private static final double SWITCH_LAG_MILLIS = 1_000;

  private final List<ReplicaId> replicas;
  private final Observation[] newest;

  private final double[][] rtts;

  /** The changes of {@link #rtts}, which fade with {@link #SWITCH_LAG_MILLIS}. */
  private final double[][] recentChanges;

  /** When a report of each replica last showed that it may use fewer cores than before. */
  private final double[] limitedAt;

  private final Map<DatapathId, Double> switchFirstSeenAt = new HashMap<>();
  private Set<ReplicaId> sick = Set.of();
  private double newestAt = Double.NEGATIVE_INFINITY;

  public ClusterMetrics(List<ReplicaId> replicas) {
    this.replicas = List.copyOf(replicas);
    this.newest = new Observation[size()];

    this.rtts = new double[size()][size()];
    this.recentChanges = new double[size()][size()];
    this.limitedAt = new double[size()];
    Arrays.fill(limitedAt, Double.NEGATIVE_INFINITY);
    for (int i = 0; i < rtts.length; i++) {
      Arrays.fill(rtts[i], Double.NaN);
      rtts[i][i] = 0;
    }
  }

  List<ReplicaId> replicas() {
    return replicas;
  }

  int size() {
    return replicas.size();
  }

  /** Returns the index of a replica, or {@link #NO_REPLICA} if it is not in the cluster. */
  int indexOf(ReplicaId replica) {
    return replicas.indexOf(replica);
  }

  /**
   * Returns all replicas as candidates, best first.
   *
   * @param parts returns the components of a replica's score by name
   */
  List<Candidate> candidates(IntFunction<Map<String, Double>> parts) {
    return IntStream.range(0, size())
        .mapToObj(i -> Candidate.of(replicas.get(i), parts.apply(i)))
        .sorted(Candidate.BEST_FIRST)
        .toList();
  }

  public void observe(Observation observation) {
    int index = indexOf(observation.replica());
    if (index == NO_REPLICA) {
      return;
    }
    Observation before = newest[index];
    newest[index] = observation;
    if (before != null && observation.load().cores() < before.load().cores()) {
      limitedAt[index] = observation.atMillis();
    }
    double fading = Math.exp(Math.min(0, newestAt - observation.atMillis()) / SWITCH_LAG_MILLIS);
    for (double[] changes : recentChanges) {
      Arrays.setAll(changes, i -> fading * changes[i]);
    }
    newestAt = Math.max(newestAt, observation.atMillis());
    recordSwitches(before, observation);
    for (int other = 0; other < newest.length; other++) {
      if (other != index) {
        double rtt = combineBothEnds(index, other);
        double change = rtt - rtts[index][other];
        recentChanges[index][other] += Double.isNaN(change) ? 0 : change;
        recentChanges[other][index] = recentChanges[index][other];
        rtts[index][other] = rtt;
        rtts[other][index] = rtt;
      }
    }
  }

  /**
   * Returns how much of a target's advantage may come from outdated round trips to switches. If all
   * paths from the target to other replicas have just become slower, so have probably those to its
   * switches. The same holds if all paths of the leader have just become faster.
   */
  double outdatedGainMillis(int leader, int target) {
    return Math.max(0, recentChangesOf(target).min().orElse(0))
        - Math.min(0, recentChangesOf(leader).max().orElse(0));
  }

  /** Returns whether a target may have got the leader's new CPU limit too, and not said so yet. */
  boolean mayShareNewLimit(int leader, int target) {
    return newest[target].atMillis() < limitedAt[leader];
  }

  private DoubleStream recentChangesOf(int replica) {
    return IntStream.range(0, size())
        .filter(other -> other != replica && !isSilent(other))
        .mapToDouble(other -> recentChanges[replica][other]);
  }

  private void recordSwitches(Observation before, Observation current) {
    current
        .switchRtts()
        .keySet()
        .forEach(dpid -> switchFirstSeenAt.putIfAbsent(dpid, current.atMillis()));
    if (before != null) {
      for (DatapathId dpid : before.switchRtts().keySet()) {
        if (!current.switchRtts().containsKey(dpid) && !isConnectedToAnyReplica(dpid)) {
          switchFirstSeenAt.remove(dpid);
        }
      }
    }
  }

  private boolean isConnectedToAnyReplica(DatapathId dpid) {
    return IntStream.range(0, newest.length)
        .anyMatch(i -> !isSilent(i) && !Double.isNaN(rtt(i, dpid)));
  }

  /**
   * Returns whether a switch may still be connecting to the replicas that have no connection to it
   * yet.
   */
  boolean isConnecting(DatapathId dpid) {
    return newestAt - switchFirstSeenAt.getOrDefault(dpid, newestAt) < CONNECTING_MILLIS;
  }

  /**
   * Combines the measurements from the two ends of a path. The result is the shorter one, because a
   * slow path is slow for both ends. Replica {@code a} has just reported, but {@code b} may be
   * silent.
   */
  private double combineBothEnds(int a, int b) {
    double forward = measured(a, b);
    double backward = measured(b, a);
    if (isSilent(b)) {
      return forward;
    }
    if (Double.isNaN(forward) || Double.isNaN(backward)) {
      return Double.isNaN(forward) ? backward : forward;
    }
    return Math.min(forward, backward);
  }

  private double measured(int from, int to) {
    return newest[from] == null
        ? Double.NaN
        : newest[from].replicaRtts().getOrDefault(replicas.get(to), Double.NaN);
  }

  /** Returns whether a replica has ever been heard from. */
  boolean isKnown(int replica) {
    return replica != NO_REPLICA && newest[replica] != null;
  }

  /** Returns the round-trip time between two replicas in milliseconds. */
  double rtt(int a, int b) {
    return rtts[a][b];
  }

  /** Returns the round-trip time between a replica and a switch in milliseconds. */
  double rtt(int replica, DatapathId dpid) {
    return newest[replica] == null
        ? Double.NaN
        : newest[replica].switchRtts().getOrDefault(dpid, Double.NaN);
  }

  /**
   * Returns the round-trip time between a replica and a switch. Without a direct connection, it is
   * the time through another replica, but at most {@link #MAX_INDIRECT_RTT_MILLIS}.
   */
  double pathRtt(int replica, DatapathId dpid) {
    double direct = rtt(replica, dpid);
    if (!Double.isNaN(direct)) {
      return direct;
    }
    double shortest = MAX_INDIRECT_RTT_MILLIS;
    for (int i = 0; i < newest.length; i++) {
      double indirect = rtt(replica, i) + rtt(i, dpid);
      shortest = indirect < shortest ? indirect : shortest; // false if either part is NaN
    }
    return shortest;
  }

  /** Returns the latest load of a replica, which is idle if it is unknown. */
  Load load(int replica) {
    return newest[replica] == null ? new Load(0, 0, 0) : newest[replica].load();
  }

  /** Returns the time of a flush on a replica with a slow disk, and otherwise 0. */
  double slowFlushMillis(int replica) {
    Waits waits = newest[replica] == null ? Waits.NONE : newest[replica].waits();
    return waits.hasSlowDisk() ? waits.flushMillis() : 0;
  }

  /** Returns the jitter of the steadiest path, which comes from a cause that all replicas share. */
  double commonJitterMillis() {
    return IntStream.range(0, size())
        .filter(i -> !isSilent(i))
        .mapToDouble(i -> newest[i].waits().jitterMillis())
        .min()
        .orElse(0);
  }

  /** Returns whether a replica is one of the {@linkplain Situation#sick sick} ones. */
  boolean isSick(int replica) {
    return sick.contains(replicas.get(replica));
  }

  void setSick(Set<ReplicaId> current) {
    sick = current;
  }

  /**
   * Returns whether a switch sends packet-ins to a replica, which proves that they are connected.
   */
  boolean receivesPacketIns(int replica, DatapathId dpid) {
    return newest[replica] != null && newest[replica].packetInRates().containsKey(dpid);
  }

  /**
   * Returns the time until a majority has answered a leader, or NaN if too few paths are known. The
   * leader counts itself, so with {@code n} replicas, it needs the {@code n / 2} fastest others.
   */
  double majorityRtt(int leader) {
    double[] sorted = rtts[leader].clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  /** Returns whether a replica has not been heard from lately although others have. */
  boolean isSilent(int replica) {
    return newest[replica] == null || newestAt - newest[replica].atMillis() > SILENT_MILLIS;
  }

  /** Returns the commands per second that enter at a replica for a partition. */
  double commandRate(int source, PartitionId partition) {
    return isSilent(source) ? 0 : newest[source].commandRates().getOrDefault(partition, 0.0);
  }

  /** Returns the commits per second of a partition, whichever replicas have led it lately. */
  double commitRate(PartitionId partition) {
    return sum(partition, Observation::commitRates);
  }

  /**
   * Returns the packet-ins per second of a switch, whichever replicas have been its master lately.
   */
  double packetInRate(DatapathId dpid) {
    return sum(dpid, Observation::packetInRates);
  }

  private <K> double sum(K key, Function<Observation, Map<K, Double>> rates) {
    double sum = 0;
    for (int i = 0; i < newest.length; i++) {
      sum += isSilent(i) ? 0 : rates.apply(newest[i]).getOrDefault(key, 0.0);
    }
    return sum;
  }
}
