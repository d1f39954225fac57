package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A cluster of replicas whose every measurement a test sets by hand. */
public final class TestCluster {
  public static final PartitionId P1 = PartitionId.data(1);

  public final List<ReplicaId> replicas;
  public final Map<ReplicaId, Map<ReplicaId, Double>> rtts = new HashMap<>();
  public final Map<ReplicaId, Map<DatapathId, Double>> switchRtts = new HashMap<>();
  public final Map<ReplicaId, Map<PartitionId, Double>> commandRates = new HashMap<>();
  public final Map<ReplicaId, Map<PartitionId, Double>> commitRates = new HashMap<>();
  public final Map<ReplicaId, Map<DatapathId, Double>> packetInRates = new HashMap<>();
  public final Map<ReplicaId, Double> cpu = new HashMap<>();
  public final Map<ReplicaId, Double> ownCpu = new HashMap<>();

  /** The CPU time that all replicas share, or 0 if each has its own. */
  public long cpuPool;

  public double jitterMillis;
  public final Set<ReplicaId> sick = new HashSet<>();

  public TestCluster(int size) {
    replicas = IntStream.rangeClosed(1, size).mapToObj(TestCluster::replica).toList();
    for (ReplicaId replica : replicas) {
      rtts.put(replica, new HashMap<>());
      switchRtts.put(replica, new HashMap<>());
      commandRates.put(replica, new HashMap<>());
      commitRates.put(replica, new HashMap<>());
      packetInRates.put(replica, new HashMap<>());
    }
  }

  public static ReplicaId replica(int number) {
    return new ReplicaId("r" + number);
  }

  public static DatapathId dpid(long number) {
    return new DatapathId(number);
  }

  public TestCluster rtt(int a, int b, double millis) {
    rtts.get(replica(a)).put(replica(b), millis);
    rtts.get(replica(b)).put(replica(a), millis);
    return this;
  }

  /** All replicas are equally far from each other. */
  public TestCluster rtts(double millis) {
    for (int a = 1; a <= replicas.size(); a++) {
      for (int b = a + 1; b <= replicas.size(); b++) {
        rtt(a, b, millis);
      }
    }
    return this;
  }

  public Observation observation(int replica, double atMillis) {
    ReplicaId id = replica(replica);
    return new Observation(
        id,
        atMillis,
        new Load(cpu.getOrDefault(id, 0.1), ownCpu.getOrDefault(id, 0.1), 0.3, 1, cpuPool),
        new Waits(Map.of(), jitterMillis, 0),
        rtts.get(id),
        switchRtts.get(id),
        commandRates.get(id),
        commitRates.get(id),
        packetInRates.get(id));
  }

  public List<Observation> observations(double atMillis) {
    List<Observation> all = new ArrayList<>();
    for (int i = 1; i <= replicas.size(); i++) {
      all.add(observation(i, atMillis));
    }
    return all;
  }

  public CommitReport report(int leader, double atMillis, double delayMillis) {
    return new CommitReport(P1, replica(leader), atMillis, delayMillis);
  }

  /** One partition, led by a replica. */
  public Situation ledBy(int leader, double nowMillis, DatapathId... switches) {
    return situation(nowMillis, Optional.of(replica(leader)), switches);
  }

  public Situation situation(double nowMillis, Optional<ReplicaId> leader, DatapathId... switches) {
    TreeMap<PartitionId, Situation.Partition> partitions = new TreeMap<>();
    partitions.put(P1, new Situation.Partition(leader, Set.of(switches), replicas));
    return new Situation(nowMillis, replicas, Set.copyOf(sick), partitions);
  }
}
