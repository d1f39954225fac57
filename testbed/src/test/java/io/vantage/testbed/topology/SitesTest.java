package io.vantage.testbed.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.data.Offset.offset;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SitesTest {
  private final Sites internet2 = new Sites(Topologies.of("internet2"));

  @Test
  void shouldCountAHopWhereNoDistanceIsKnown() {
    Sites ring = new Sites(Topologies.of("ring,6"));

    double[][] delays = ring.delaysTo(new int[] {0, 3});

    assertThat(delays[0][1]).isEqualTo(3 * 0.05, offset(1e-9));
    assertThat(delays[2 + 5]).containsExactly(new double[] {0.05, 0.1}, offset(1e-9));
  }

  @Test
  void shouldTakeTheShortestPath() {
    int[] everywhere = IntStream.range(0, 34).toArray();
    double[][] delays = Arrays.copyOf(internet2.delaysTo(everywhere), 34);

    for (double[] from : delays) {
      for (int via = 0; via < from.length; via++) {
        for (int to = 0; to < from.length; to++) {
          assertThat(from[to]).isLessThanOrEqualTo(from[via] + delays[via][to] + 1e-9);
        }
      }
    }
  }

  @Test
  void shouldFindTheMedianThatAnExhaustiveSearchFinds() {
    int[] median = internet2.median(3);

    double least = Double.POSITIVE_INFINITY;
    for (int a = 0; a < 34; a++) {
      for (int b = a + 1; b < 34; b++) {
        for (int c = b + 1; c < 34; c++) {
          least = Math.min(least, cost(new int[] {a, b, c}));
        }
      }
    }
    assertThat(cost(median)).isEqualTo(least, offset(1e-9));
  }

  private double cost(int[] replicaSites) {
    return Arrays.stream(internet2.delaysTo(replicaSites))
        .mapToDouble(from -> Arrays.stream(from).min().orElseThrow())
        .sum();
  }

  @Test
  void shouldFindSitesByTheirNames() {
    int[] replicaSites = internet2.named(List.of("chicago", "s1"));

    assertThat(Arrays.stream(replicaSites).mapToObj(internet2::label))
        .containsExactly("Chicago", "Sunnyvale");
  }

  @Test
  void shouldSayWhichPlaceIsNotThere() {
    assertThatThrownBy(() -> internet2.named(List.of("Chicago", "Atlantis")))
        .hasMessageContaining("'Atlantis': no site of that name in internet2");
    assertThatThrownBy(() -> internet2.named(List.of("Chicago", "chicago")))
        .hasMessageContaining("two replicas at the same site");
    assertThatThrownBy(() -> new Sites(Topologies.of("linear,3")).median(5))
        .hasMessageContaining("has only 3 switches");
  }

  @Test
  void shouldPredictARingByHand() {
    // Each hop takes 0.05 ms. The six switches are 0, 0, 0, 1, 1 and 2 hops from a replica, and a
    // majority is one hop away.
    SiteRanking ranking = new SiteRanking(new Sites(Topologies.of("ring,6")), 3);

    assertThat(ranking.millis(new int[] {0, 1, 2})).isCloseTo(0.1 * (4 / 6.0 + 1), within(1e-9));
    assertThat(ranking.millisAfterFailure(new int[] {0, 1, 2})).isGreaterThan(0.2);
  }

  @Test
  void shouldSearchLocallyIfThereAreTooManyPlacements() {
    SiteRanking ranking = new SiteRanking(internet2, 7);

    List<int[]> best = ranking.best(2, false);

    assertThat(ranking.isExhaustive()).isFalse();
    assertThat(best.get(0)).doesNotHaveDuplicates().isNotEqualTo(best.get(1));
    assertThat(ranking.millis(best.get(0))).isLessThan(0.9 * ranking.millis(internet2.median(7)));
  }
}
