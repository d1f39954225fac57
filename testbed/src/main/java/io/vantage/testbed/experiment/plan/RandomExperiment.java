package io.vantage.testbed.experiment.plan;

import com.typesafe.config.ConfigUtil;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Writes the file of a random experiment: any network, any sites, any rate, and disturbances of
 * every kind.
 */
public final class RandomExperiment {
  private static final List<String> TOPOLOGIES =
      List.of("abilene", "abilene", "internet2", "fattree,4");
  private static final double SECONDS = 30;
  private static final double SHORTEST_SECONDS = 0.2;
  private static final int MAX_DISTURBANCES = 3;

  /** The kinds that usually come and go. They are drawn twice as often as the others. */
  private static final List<Injection.Kind> RECURRING =
      List.of(
          Injection.Kind.DELAY,
          Injection.Kind.LOSS,
          Injection.Kind.CPU,
          Injection.Kind.CPU_LIMIT,
          Injection.Kind.SLOW_DISK);

  private final Random random;
  private final String topology;
  private final Sites sites;
  private final int replicas;
  private final StringBuilder events = new StringBuilder();

  /** The events that begin and end a disturbance, without their times. */
  private record Disturbance(String begin, String end) {}

  private RandomExperiment(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    topology = anyOf(TOPOLOGIES);
    sites = new Sites(Topologies.of(topology));
    replicas = anyOf(List.of(3, 5));
  }

  /** Returns the text of the experiment file for a seed. */
  public static String text(long seed, String strategy) {
    RandomExperiment experiment = new RandomExperiment(seed);
    experiment.addDisturbances();
    return
"""
topology = "%s"
at = %s
rate = %d
duration = %.0fs
strategies = [%s]
seed = %d
seeds = 1
events = [
%s]
"""
        .formatted(
            experiment.topology,
            experiment.anySites(experiment.replicas),
            Math.round(experiment.logUniform(5, 80)),
            SECONDS,
            ConfigUtil.quoteString(strategy),
            seed,
            experiment.events);
  }

  private void addDisturbances() {
    List<Injection.Kind> kinds = new ArrayList<>(RECURRING);
    kinds.addAll(List.of(Injection.Kind.values()));
    // Both together could leave no majority, and then no strategy would matter.
    kinds.remove(anyOf(List.of(Injection.Kind.ISOLATION, Injection.Kind.REPLICA_FAILURE)));
    Collections.shuffle(kinds, random);
    kinds.stream().distinct().limit(1 + random.nextInt(MAX_DISTURBANCES)).forEach(this::add);
  }

  private void add(Injection.Kind kind) {
    Disturbance disturbance = disturbance(kind);
    double typicalSeconds = logUniform(SHORTEST_SECONDS, 2 * SECONDS);
    double time = random.nextDouble(SECONDS / 2);
    do {
      addEvent(time, disturbance.begin);
      time += typicalSeconds * logUniform(1, 2);
      addEvent(time, disturbance.end);
      time += typicalSeconds * logUniform(1, 4);
    } while (time < SECONDS && RECURRING.contains(kind));
  }

  private void addEvent(double seconds, String action) {
    if (seconds < SECONDS) {
      events.append("  { at = %.0fms, %s }\n".formatted(1_000 * seconds, action));
    }
  }

  private Disturbance disturbance(Injection.Kind kind) {
    return switch (kind) {
      case DELAY -> atReplica("delay", Math.round(logUniform(5, 100)) + "ms", "0ms");
      case LOSS -> atReplica("loss", random.nextInt(1, 4) + "%", "0%");
      case CPU -> atReplica("cpu", random.nextInt(40, 91) + "%", "0%");
      case CPU_LIMIT -> atReplica("cpu-limit", random.nextInt(15, 61) + "%", "100%");
      case SLOW_DISK -> atReplica("disk", Math.round(logUniform(5, 50)) + "ms", "0ms");
      case ISOLATION -> atReplica("isolated", "true", "false");
      case HOT_SPOT ->
          new Disturbance("hot-spot = " + anySites(1).get(0), "hot-spot = " + anySites(1).get(0));
      case REPLICA_FAILURE -> failure(anyReplica());
      case SWITCH_FAILURE -> failure(anySites(1).get(0));
      case LINK_FAILURE -> {
        TopologySpec.SwitchLink link = anyOf(sites.redundantLinks());
        yield failure(names(site -> link.joins(sites.dpid(site))).toString());
      }
    };
  }

  private Disturbance atReplica(String key, String disturbed, String normal) {
    String prefix = "replica = %s, %s = ".formatted(anyReplica(), key);
    return new Disturbance(prefix + disturbed, prefix + normal);
  }

  private static Disturbance failure(String target) {
    return new Disturbance("fail = " + target, "restore = " + target);
  }

  private String anyReplica() {
    return "r" + (1 + random.nextInt(replicas));
  }

  private List<String> anySites(int count) {
    List<String> names = new ArrayList<>(names(site -> true));
    Collections.shuffle(names, random);
    return names.subList(0, count);
  }

  private List<String> names(IntPredicate which) {
    return IntStream.range(0, sites.size())
        .filter(which)
        .mapToObj(site -> '"' + sites.label(site) + '"')
        .toList();
  }

  private <T> T anyOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private double logUniform(double min, double max) {
    return min * Math.pow(max / min, random.nextDouble());
  }
}
