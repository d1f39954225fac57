package io.vantage.devtools.faults;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.cluster.ReplicaId;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedTransport;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** The links between the replicas, with their random delays and their faults. */
final class Links {
  /** Sees each message that leaves a replica, even if it is lost afterwards. */
  @FunctionalInterface
  interface Tap {
    void onMessage(
        ReplicaId from, ReplicaId to, String subject, boolean isResponse, byte[] payload);
  }

  /** Which messages in one direction of a link a fault drops. */
  record Block(ReplicaId from, ReplicaId to, boolean responses) {}

  private final SimulatedCluster cluster;
  private final SimulatedTransport network;
  private final SplittableRandom random;
  private final int maxDelayMicros;
  private final double lossWithNoise;

  /** A multiset, because faults overlap. */
  private final Multiset<Block> blocks = HashMultiset.create();

  private final Map<Set<ReplicaId>, Duration> distances = new HashMap<>();
  private boolean noisy;

  Links(Simulation simulation, SimulatedCluster cluster, Tap tap) {
    this.cluster = cluster;
    network = cluster.network();
    random = simulation.random("links");
    maxDelayMicros = Plan.oneOf(List.of(500, 10_000, 40_000), random);
    lossWithNoise = Plan.oneOf(List.of(0.02, 0.02, 0.15), random);
    network.filter((from, to, subject, isResponse, payload) -> {
      tap.onMessage(from, to, subject, isResponse, payload);
      return blocks.isEmpty() || !blocks.contains(new Block(from, to, isResponse));
    });
    cluster.ids().forEach(this::connect);
  }

  /** Gives a replica a link of random length to each of the others. */
  void connect(ReplicaId id) {
    for (ReplicaId other : others(id)) {
      distances.computeIfAbsent(
          Set.of(id, other), pair -> Duration.ofNanos(1000L * random.nextInt(100, maxDelayMicros)));
      delay(id, other, Duration.ZERO);
      delay(other, id, Duration.ZERO);
    }
    setNoise(noisy);
  }

  List<ReplicaId> others(ReplicaId id) {
    return cluster.ids().stream().filter(other -> !other.equals(id)).toList();
  }

  /** Turns the loss, duplication and jitter of messages on or off. */
  void setNoise(boolean on) {
    noisy = on;
    for (ReplicaId from : cluster.ids()) {
      for (ReplicaId to : others(from)) {
        network.loss(from, to, on ? lossWithNoise : 0);
        network.duplicates(from, to, on ? 0.05 : 0);
        network.jitter(from, to, Duration.ofMillis(on ? random.nextInt(1, 20) : 0));
      }
    }
  }

  /** Delays the messages in one direction by more than the length of the link. */
  void delay(ReplicaId from, ReplicaId to, Duration extra) {
    network.delay(from, to, distances.get(Set.of(from, to)).plus(extra));
  }

  /** Sets the bandwidth of each link of a replica. */
  void bandwidth(ReplicaId one, double bytesPerSecond) {
    for (ReplicaId other : others(one)) {
      network.bandwidth(one, other, bytesPerSecond);
      network.bandwidth(other, one, bytesPerSecond);
    }
  }

  /** Returns the blocks that cut all links between a group of replicas and the others. */
  List<Block> around(Collection<ReplicaId> group) {
    return group.stream()
        .flatMap(in ->
            others(in).stream()
                .filter(out -> !group.contains(out))
                .flatMap(out -> between(in, out).stream()))
        .toList();
  }

  /** Returns the blocks that cut one link. */
  static List<Block> between(ReplicaId one, ReplicaId other) {
    return List.of(
        new Block(one, other, false),
        new Block(one, other, true),
        new Block(other, one, false),
        new Block(other, one, true));
  }

  /** Starts or stops dropping messages. */
  void set(List<Block> some, boolean on) {
    some.forEach(on ? blocks::add : blocks::remove);
  }
}
