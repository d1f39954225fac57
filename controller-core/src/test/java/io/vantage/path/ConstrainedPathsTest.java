package io.vantage.path;

import static io.vantage.path.TestConstraints.avoiding;
import static io.vantage.path.TestConstraints.withBandwidthMbps;
import static io.vantage.path.TestConstraints.withMaxLatency;
import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.path.PathPair.Disjoint;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ConstrainedPathsTest {
  private static final String AVOIDED = "every path uses a switch or link that must be avoided";

  private static ConstrainedPaths paths(TopologyBuilder builder) {
    return new ConstrainedPaths(builder.build(), Reservations.NONE);
  }

  private static void assertNoPath(Supplier<?> search, String reason) {
    assertThatThrownBy(search::get).isInstanceOf(NoPathException.class).hasMessage(reason);
  }

  @Test
  void shouldNeedNoLinkOnOneSwitch() {
    TopologyBuilder builder = new TopologyBuilder(1);
    ConnectPoint other = builder.free(new DatapathId(1));

    assertThat(paths(builder).shortest(host(1), other, Constraints.NONE).links()).isEmpty();
    PathPair pair = paths(builder).disjoint(host(1), other, Constraints.NONE);
    assertThat(pair.primary()).isEqualTo(pair.backup());
  }

  @Test
  void shouldFindTheSameAsUnconstrainedPathsIfLinksAreCounted() {
    TopologyBuilder builder = Abilene.builder();
    ConstrainedPaths constrained = paths(builder);
    Paths plain = builder.paths();

    for (int a = 1; a <= Abilene.SWITCHES; a++) {
      for (int b = 1; b <= Abilene.SWITCHES; b++) {
        assertThat(plain.shortest(host(a), host(b)))
            .contains(constrained.shortest(host(a), host(b), Constraints.NONE));
      }
    }
  }

  @Test
  void shouldAvoidSwitchesAndLinksInBothDirections() {
    TopologyBuilder builder = new TopologyBuilder(4);
    Link direct = builder.link(1, 4);
    Link over2 = builder.link(1, 2);
    builder.link(2, 4);
    Link over3 = builder.link(1, 3);
    builder.link(3, 4);
    ConstrainedPaths paths = paths(builder);
    Constraints noDirect = avoiding(Constraints.NONE, direct.reversed());

    assertThat(paths.shortest(host(1), host(4), Constraints.NONE).links()).containsExactly(direct);
    assertThat(paths.shortest(host(1), host(4), noDirect).links()).contains(over2).hasSize(2);
    assertThat(paths.shortest(host(1), host(4), avoiding(noDirect, new DatapathId(2))).links())
        .contains(over3)
        .hasSize(2);
    Constraints noWay = avoiding(avoiding(noDirect, over2), over3);
    assertNoPath(() -> paths.shortest(host(1), host(4), noWay), AVOIDED);
    Constraints noEnd = avoiding(Constraints.NONE, new DatapathId(4));
    assertNoPath(() -> paths.shortest(host(1), host(4), noEnd), AVOIDED);
  }

  @Test
  void shouldTakeTheParallelCableThatHasCapacityLeft() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link first = builder.link(1, 2);
    Link second = builder.link(1, 2);
    Topology topology = builder.build();
    Reservations busy = Reservations.on(List.of(first), 600);
    ConstrainedPaths paths = new ConstrainedPaths(topology, busy);

    Constraints fits = withBandwidthMbps(Constraints.NONE, 400);
    Constraints wide = withBandwidthMbps(Constraints.NONE, 401);
    assertThat(paths.shortest(host(1), host(2), fits).links()).containsExactly(first);
    assertThat(paths.shortest(host(1), host(2), wide).links()).containsExactly(second);
    assertThat(paths.shortest(host(2), host(1), wide).links())
        .as("the way back has capacity of its own")
        .containsExactly(first.reversed());
  }

  @Test
  void shouldReportTheBestBandwidthThereIs() {
    TopologyBuilder builder = new TopologyBuilder(3);
    Link direct = builder.link(1, 3);
    Link first = builder.link(1, 2);
    builder.link(2, 3);
    builder.speed(direct.to(), 100_000).speed(first.from(), 10_000_000);
    Reservations busy = Reservations.on(List.of(first), 250);
    ConstrainedPaths paths = new ConstrainedPaths(builder.build(), busy);

    assertNoPath(
        () -> paths.shortest(host(1), host(3), withBandwidthMbps(Constraints.NONE, 800)),
        "800 Mbit/s were requested, but at most 750 are left");
  }

  @Test
  void shouldTakeAPortOfUnknownSpeedForUnlimited() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link link = builder.link(1, 2);
    builder.speed(link.from(), 0).speed(link.to(), 0);
    Constraints huge = withBandwidthMbps(Constraints.NONE, Constraints.MAX_BANDWIDTH_MBPS);

    assertThat(paths(builder).shortest(host(1), host(2), huge).links()).containsExactly(link);
  }

  @Test
  void shouldReportTheBestLatencyThereIs() {
    TopologyBuilder builder = new TopologyBuilder(3);
    builder.link(1, 2);
    builder.link(2, 3);
    Constraints oneLink = withMaxLatency(Constraints.NONE, Duration.ofMillis(1));

    assertNoPath(
        () -> paths(builder).shortest(host(1), host(3), oneLink),
        "a latency of at most 1.0 ms was requested, but the best path has 2.0 ms");
  }

  @Test
  void shouldSayThatNothingLeadsThereOrThatAnEndIsOfNoUse() {
    TopologyBuilder builder = new TopologyBuilder(4);
    builder.link(1, 2);
    builder.up(host(3), false).connected(4, false);
    ConstrainedPaths paths = paths(builder);

    ConnectPoint apart = builder.free(new DatapathId(3));
    assertNoPath(
        () -> paths(builder).shortest(host(1), apart, Constraints.NONE),
        "no links lead from switch 0000000000000001 to switch 0000000000000003");
    for (long useless : new long[] {3, 4, 9}) {
      String reason =
          "port " + host(useless) + " is unknown or down, or its switch is not connected";
      assertNoPath(() -> paths.shortest(host(1), host(useless), Constraints.NONE), reason);
      assertNoPath(() -> paths.disjoint(host(useless), host(1), Constraints.NONE), reason);
    }
  }

  @Test
  void shouldNotCrossASwitchThatIsNotConnected() {
    TopologyBuilder builder = new TopologyBuilder(3);
    builder.link(1, 2);
    builder.link(2, 3);
    builder.connected(2, false);

    assertNoPath(
        () -> paths(builder).shortest(host(1), host(3), Constraints.NONE),
        "no links lead from switch 0000000000000001 to switch 0000000000000003");
  }

  @Test
  void shouldNotTakeALinkAtThePortsWhereAPathBeginsAndEnds() {
    TopologyBuilder builder = new TopologyBuilder(3);
    Link direct = builder.link(1, 2);
    Link first = builder.link(1, 3);
    Link second = builder.link(3, 2);

    assertThat(paths(builder).shortest(direct.from(), host(2), Constraints.NONE).links())
        .containsExactly(first, second);
    assertThat(paths(builder).shortest(host(1), direct.to(), Constraints.NONE).links())
        .containsExactly(first, second);
  }

  @Test
  void shouldNotLeaveByThePortByWhichAPacketCame() {
    TopologyBuilder builder = new TopologyBuilder(3);
    Link toHub = builder.link(1, 2);
    ConnectPoint three = builder.free(new DatapathId(3));
    builder.links.add(new Link(toHub.to(), three)); // the hub between 1 and 2 has a third station

    assertNoPath(
        () -> paths(builder).shortest(host(1), host(3), Constraints.NONE),
        "no links lead from switch 0000000000000001 to switch 0000000000000003");
  }

  @Test
  void shouldPairParallelCables() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link first = builder.link(1, 2);
    Link second = builder.link(1, 2);

    PathPair pair = paths(builder).disjoint(host(1), host(2), Constraints.NONE);

    assertThat(pair.primary().links()).containsExactly(first);
    assertThat(pair.backup().links()).containsExactly(second);
    assertThat(pair.disjoint()).isEqualTo(Disjoint.SWITCHES);
  }

  @Test
  void shouldFindNoPairAcrossASingleCable() {
    TopologyBuilder builder = new TopologyBuilder(4);
    builder.link(1, 2);
    builder.link(2, 3);
    builder.link(3, 4);
    builder.link(1, 3);

    assertNoPath(
        () -> paths(builder).disjoint(host(1), host(4), Constraints.NONE),
        "no two link-disjoint paths lead from switch 0000000000000001"
            + " to switch 0000000000000004");
  }

  @Test
  void shouldGiveUpTheShortestPathIfItIsInTheWayOfAPair() {
    // The trap of taking the shortest path (1-2-3-4) first: no other is left.
    TopologyBuilder builder = new TopologyBuilder(8);
    builder.link(1, 2);
    builder.link(2, 3);
    builder.link(3, 4);
    builder.link(1, 5);
    builder.link(5, 6);
    builder.link(6, 3);
    builder.link(2, 7);
    builder.link(7, 8);
    builder.link(8, 4);

    PathPair pair = paths(builder).disjoint(host(1), host(4), Constraints.NONE);

    assertThat(pair.disjoint()).isEqualTo(Disjoint.SWITCHES);
    assertThat(pair.primary().links()).hasSize(4);
    assertThat(pair.backup().links()).hasSize(4);
  }

  @Test
  void shouldShareASwitchOnlyIfItMustAndSaySo() {
    TopologyBuilder waist = new TopologyBuilder(3);
    waist.link(1, 2);
    waist.link(1, 2);
    waist.link(2, 3);
    waist.link(2, 3);
    assertThat(paths(waist).disjoint(host(1), host(3), Constraints.NONE).disjoint())
        .isEqualTo(Disjoint.LINKS);

    waist.switches.putAll(new TopologyBuilder(5).switches);
    waist.link(1, 4);
    waist.link(4, 5);
    waist.link(5, 3);
    PathPair apart = paths(waist).disjoint(host(1), host(3), Constraints.NONE);
    assertThat(apart.disjoint()).isEqualTo(Disjoint.SWITCHES);
    assertThat(apart.backup().links()).as("longer than the second cables").hasSize(3);

    Constraints twoLinks = withMaxLatency(Constraints.NONE, Duration.ofMillis(2));
    assertThat(paths(waist).disjoint(host(1), host(3), twoLinks).disjoint())
        .as("the way apart is too slow")
        .isEqualTo(Disjoint.LINKS);
  }

  @Test
  void shouldPairPathsThroughAMesh() {
    ConstrainedPaths paths = paths(Abilene.builder());

    PathPair pair =
        paths.disjoint(host(Abilene.SEATTLE), host(Abilene.WASHINGTON), Constraints.NONE);

    assertThat(Abilene.names(pair.primary()))
        .containsExactly("SEAT", "SNVA", "LOSA", "HSTN", "ATLA", "WASH");
    assertThat(Abilene.names(pair.backup()))
        .containsExactly("SEAT", "DNVR", "KSCY", "IPLS", "CHIN", "NYCM", "WASH");
    assertThat(pair.disjoint()).isEqualTo(Disjoint.SWITCHES);
  }

  @Test
  void shouldReportWhyThereIsNoPairThoughThereIsAPath() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link first = builder.link(1, 2);
    Link second = builder.link(1, 2);
    builder.speed(second.from(), 100_000);
    ConstrainedPaths paths = paths(builder);

    assertNoPath(
        () -> paths.disjoint(host(1), host(2), withBandwidthMbps(Constraints.NONE, 200)),
        "200 Mbit/s were requested, but at most 100 are left");
    Constraints notFirst = avoiding(Constraints.NONE, first);
    assertNoPath(() -> paths.disjoint(host(1), host(2), notFirst), AVOIDED);
  }

  @Test
  void shouldReportWhetherAPathIsStillAllowed() {
    TopologyBuilder builder = new TopologyBuilder(3);
    builder.link(1, 2);
    Link last = builder.link(2, 3);
    Path path = paths(builder).shortest(host(1), host(3), Constraints.NONE);

    assertThat(paths(builder).allows(path, Constraints.NONE)).isTrue();
    assertThat(paths(builder).allows(path, withBandwidthMbps(Constraints.NONE, 1001))).isFalse();
    assertThat(paths(builder).allows(path, withMaxLatency(Constraints.NONE, Duration.ofMillis(1))))
        .isFalse();
    assertThat(paths(builder).allows(path, avoiding(Constraints.NONE, new DatapathId(2))))
        .isFalse();
    assertThat(paths(builder.cut(last)).allows(path, Constraints.NONE)).isFalse();
  }

  /**
   * Open vSwitch may change the ID of a switch when it gets a port; the old one keeps its links.
   */
  @Test
  void shouldTakeTheCableOfASwitchThatHasChangedItsId() {
    TopologyBuilder builder = new TopologyBuilder(3);
    Link cable = builder.link(1, 3);
    Link old = new Link(cable.from(), builder.free(new DatapathId(2)));
    builder.links.addAll(List.of(old, old.reversed()));
    builder.connected(2, false);

    assertThat(paths(builder).shortest(host(1), host(3), Constraints.NONE).links())
        .containsExactly(cable);
  }

  @Test
  void shouldRefuseATreeWithoutARoot() {
    ConstrainedPaths paths = paths(new TopologyBuilder(4));

    assertThatThrownBy(() ->
            paths.tree(List.of(host(1), host(2)), List.of(host(3), host(4)), Constraints.NONE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("one port on one side");
  }

  @Test
  void shouldRefuseConstraintsOutOfRange() {
    assertThatThrownBy(() -> withBandwidthMbps(Constraints.NONE, -1))
        .hasMessageContaining("bandwidth -1 Mbit/s not in 0..");
    assertThatThrownBy(() -> withMaxLatency(Constraints.NONE, Duration.ofMillis(-1)))
        .hasMessageContaining("negative");
  }

  @Test
  void shouldAddReservations() {
    Link link = new Link(host(1), host(2));
    Reservations one = Reservations.on(List.of(link, link), 5);

    assertThat(one.of(link)).isEqualTo(5);
    assertThat(one.of(link.reversed())).isZero();
    assertThat(one.plus(one).of(link)).isEqualTo(10);
  }
}
