package io.vantage.path;

import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/** Compares the paths by latency with all paths that exist, on small random networks. */
class WeightedPathsTest {
  @RepeatedTest(60)
  void shouldFindTheCheapestPaths(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, 6, 6 + random.nextInt(6)).build();
    Map<Link, LinkMeasurement> measured =
        Maps.toMap(
            topology.links(),
            link -> new LinkMeasurement(link, 1000L * (1 + random.nextInt(4)), 0, false));
    LinkMetrics metrics = new LinkMetrics(topology, Map.of(), dpid -> measured);
    WeightedPaths paths = new WeightedPaths(topology, metrics, Metric.LATENCY);
    List<Path> all = new ArrayList<>();
    extend(List.of(), host(1).dpid(), topology, all);
    List<Duration> best = all.stream().map(metrics::latency).sorted().toList();

    for (int count : List.of(1, 5)) {
      assertThat(paths.shortest(host(1), host(6), count))
          .doesNotHaveDuplicates()
          .isSubsetOf(all)
          .map(metrics::latency)
          .isEqualTo(best.stream().limit(count).toList());
    }
    Function<PathPair, Duration> total =
        pair -> metrics.latency(pair.primary()).plus(metrics.latency(pair.backup()));
    Optional<Duration> bestPair =
        Stream.of(true, false)
            .flatMap(apart ->
                Lists.cartesianProduct(all, all).stream()
                    .filter(two ->
                        BruteForce.areDisjoint(two.get(0).links(), two.get(1).links(), apart))
                    .map(two -> total.apply(new PathPair(two.get(0), two.get(1))))
                    .sorted())
            .findFirst();
    assertThat(paths.disjoint(host(1), host(6)).map(total)).isEqualTo(bestPair);
  }

  private static void extend(List<Link> taken, DatapathId at, Topology topology, List<Path> found) {
    if (at.equals(host(6).dpid())) {
      found.add(new Path(host(1), host(6), taken));
    } else if (taken.stream().noneMatch(link -> link.from().dpid().equals(at))) {
      topology
          .linksFrom(at)
          .forEach(link ->
              extend(
                  Stream.concat(taken.stream(), Stream.of(link)).toList(),
                  link.to().dpid(),
                  topology,
                  found));
    }
  }
}
