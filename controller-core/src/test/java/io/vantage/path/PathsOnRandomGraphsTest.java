package io.vantage.path;

import static io.vantage.path.BruteForce.outcome;
import static io.vantage.path.TestConstraints.avoiding;
import static io.vantage.path.TestConstraints.withBandwidthMbps;
import static io.vantage.path.TestConstraints.withMaxLatency;
import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.path.PathPair.Disjoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** Against looking at every path there is, on small random multigraphs; seeds are in the names. */
class PathsOnRandomGraphsTest {
  private static final int SEEDS = 100;

  /** A random network with random speeds and reservations. */
  private static final class Case {
    final Random random;
    final int switches;
    final Topology topology;
    final Reservations reserved;
    final ConstrainedPaths paths;
    final BruteForce reference;

    Case(int seed) {
      random = new Random(seed);
      switches = 2 + random.nextInt(5);
      TopologyBuilder builder =
          TopologyBuilder.random(random, switches, random.nextInt(2 * switches + 2));
      Map<Link, Long> amounts = new HashMap<>();
      for (Link link : builder.links()) {
        long[] speeds = {0, 100_000, 1_000_000, 10_000_000};
        builder.speed(link.from(), speeds[random.nextInt(speeds.length)]);
        amounts.put(link, (long) random.nextInt(1200));
      }
      topology = builder.build();
      reserved = new Reservations(amounts);
      paths = new ConstrainedPaths(topology, reserved);
      reference = new BruteForce(topology, reserved);
    }

    Constraints constraints() {
      Constraints some = Constraints.NONE;
      if (random.nextBoolean()) {
        some = avoiding(some, new DatapathId(1 + random.nextInt(switches)));
      }
      if (random.nextBoolean() && !topology.links().isEmpty()) {
        List<Link> links = List.copyOf(topology.links());
        some = avoiding(some, links.get(random.nextInt(links.size())));
      }
      if (random.nextBoolean()) {
        some = withBandwidthMbps(some, random.nextInt(1200));
      }
      return random.nextBoolean()
          ? withMaxLatency(some, Duration.ofMillis(random.nextInt(8)))
          : some;
    }
  }

  @RepeatedTest(SEEDS)
  void shouldFindTheBestPathOrReportTheRightReason(RepetitionInfo repetition) {
    Case given = new Case(repetition.getCurrentRepetition());
    for (int a = 1; a <= given.switches; a++) {
      for (int b = 1; b <= given.switches; b++) {
        ConnectPoint from = host(a);
        ConnectPoint to = host(b);
        Constraints constraints = given.constraints();
        assertThat(outcome(() -> given.paths.shortest(from, to, constraints)))
            .as("%d to %d with %s", a, b, constraints)
            .isEqualTo(outcome(() -> given.reference.shortest(from, to, constraints)));
      }
    }
  }

  @RepeatedTest(SEEDS)
  void shouldFindTheCheapestPair(RepetitionInfo repetition) {
    Case given = new Case(repetition.getCurrentRepetition());
    for (int a = 1; a <= given.switches; a++) {
      for (int b = 1; b <= given.switches; b++) {
        if (a != b) {
          Constraints asked = given.constraints();
          Constraints unbounded =
              new Constraints(
                  asked.avoidSwitches(),
                  asked.avoidLinks(),
                  asked.bandwidthMbps(),
                  Optional.empty());
          assertBestPair(given, host(a), host(b), unbounded);
        }
      }
    }
  }

  private static void assertBestPair(
      Case given, ConnectPoint from, ConnectPoint to, Constraints constraints) {
    var apart = given.reference.bestPair(from, to, constraints, true);
    var expected = apart.or(() -> given.reference.bestPair(from, to, constraints, false));
    Object result = outcome(() -> given.paths.disjoint(from, to, constraints));

    if (result instanceof PathPair pair) {
      assertThat(pair.primary().links().size() + pair.backup().links().size())
          .as("%s to %s with %s", from, to, constraints)
          .isEqualTo(expected.orElseThrow());
      assertSound(pair, given, constraints);
      assertThat(pair.disjoint()).isEqualTo(apart.isPresent() ? Disjoint.SWITCHES : Disjoint.LINKS);
    } else {
      assertThat(expected).as("%s to %s with %s", from, to, constraints).isEmpty();
      assertRightReason(result, given, from, to, constraints);
    }
  }

  private static void assertSound(PathPair pair, Case given, Constraints constraints) {
    boolean apart = pair.disjoint() == Disjoint.SWITCHES;
    assertThat(BruteForce.areDisjoint(pair.primary().links(), pair.backup().links(), apart))
        .isTrue();
    assertThat(given.paths.allows(pair.primary(), constraints)).isTrue();
    assertThat(given.paths.allows(pair.backup(), constraints)).isTrue();
    assertThat(pair.primary().links()).hasSizeLessThanOrEqualTo(pair.backup().links().size());
  }

  private static void assertRightReason(
      Object reason, Case given, ConnectPoint from, ConnectPoint to, Constraints constraints) {
    Object expected = outcome(() -> given.reference.shortest(from, to, constraints));
    if (expected instanceof Path) { // but no second one
      expected =
          given.reference.widestPairMbps(from, to, Constraints.NONE).isEmpty()
              ? "no two link-disjoint paths lead from switch %s to switch %s"
                  .formatted(from.dpid(), to.dpid())
              : given
                  .reference
                  .widestPairMbps(from, to, constraints)
                  .map(best -> BruteForce.tooNarrow(constraints, best))
                  .orElse(BruteForce.AVOIDED);
    }
    assertThat(reason).as("%s to %s with %s", from, to, constraints).isEqualTo(expected);
  }

  @RepeatedTest(SEEDS)
  void shouldKeepBothPathsOfAPairWithinTheLatency(RepetitionInfo repetition) {
    Case given = new Case(repetition.getCurrentRepetition());
    for (int b = 2; b <= given.switches; b++) {
      ConnectPoint to = host(b);
      Constraints constraints = given.constraints();
      if (outcome(() -> given.paths.disjoint(host(1), to, constraints)) instanceof PathPair pair) {
        assertSound(pair, given, constraints);
      }
    }
  }

  @RepeatedTest(SEEDS)
  void shouldFormTreesFromOneToManyAndFromManyToOne(RepetitionInfo repetition) {
    Case given = new Case(repetition.getCurrentRepetition());
    List<ConnectPoint> reached = new ArrayList<>();
    List<ConnectPoint> reaching = new ArrayList<>();
    for (int b = 2; b <= given.switches; b++) {
      ConnectPoint other = host(b);
      if (outcome(() -> given.paths.shortest(host(1), other, Constraints.NONE)) instanceof Path) {
        reached.add(other);
      }
      if (outcome(() -> given.paths.shortest(other, host(1), Constraints.NONE)) instanceof Path) {
        reaching.add(other);
      }
    }
    List<Path> out = given.paths.tree(List.of(host(1)), reached, Constraints.NONE);
    List<Path> in = given.paths.tree(reaching, List.of(host(1)), Constraints.NONE);

    assertThat(out).extracting(Path::to).containsExactlyElementsOf(reached);
    assertThat(in).extracting(Path::from).containsExactlyElementsOf(reaching);
    Set<Link> outLinks = new HashSet<>();
    out.forEach(path -> outLinks.addAll(path.links()));
    assertThat(outLinks).extracting(link -> link.to().dpid()).doesNotHaveDuplicates();
    Set<Link> inLinks = new HashSet<>();
    in.forEach(path -> inLinks.addAll(path.links()));
    assertThat(inLinks).extracting(link -> link.from().dpid()).doesNotHaveDuplicates();
  }

  @RepeatedTest(2)
  void shouldFindTheSameOnEveryReplica(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, 30, 80).build();
    List<Link> links = new ArrayList<>(topology.links());
    Collections.shuffle(links, random);
    Map<Link, Long> shuffled = new LinkedHashMap<>();
    links.forEach(link -> shuffled.put(link, link.hashCode() & 1023L));
    Constraints some = avoiding(withBandwidthMbps(Constraints.NONE, 200), links.get(0));
    ConstrainedPaths one = new ConstrainedPaths(topology, new Reservations(shuffled));
    ConstrainedPaths other =
        new ConstrainedPaths(topology, new Reservations(new HashMap<>(shuffled)));
    for (int b = 30; b > 1; b--) {
      ConnectPoint from = host(b);
      outcome(() -> other.disjoint(from, host(1), some)); // questions asked before do not matter
    }

    for (int b = 2; b <= 30; b++) {
      ConnectPoint to = host(b);
      assertThat(outcome(() -> other.shortest(host(1), to, some)))
          .isEqualTo(outcome(() -> one.shortest(host(1), to, some)));
      assertThat(outcome(() -> other.disjoint(host(1), to, some)))
          .isEqualTo(outcome(() -> one.disjoint(host(1), to, some)));
    }
  }

  @Test
  void shouldCoverEachKindOfAnswer() {
    Set<Object> kinds = new HashSet<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      Case given = new Case(seed);
      for (int b = 2; b <= given.switches; b++) {
        ConnectPoint to = host(b);
        Constraints constraints = given.constraints();
        Object result = outcome(() -> given.paths.disjoint(host(1), to, constraints));
        kinds.add(
            result instanceof PathPair pair
                ? pair.disjoint()
                : result.toString().replaceAll("[0-9a-f.]{16}|[0-9.]+", "N"));
      }
    }

    assertThat(kinds)
        .contains(
            "no links lead from switch N to switch N",
            "no two link-disjoint paths lead from switch N to switch N",
            BruteForce.AVOIDED,
            "N Mbit/s were requested, but at most N are left",
            "a latency of at most N ms was requested, but the best path has N ms",
            Disjoint.SWITCHES,
            Disjoint.LINKS);
  }
}
