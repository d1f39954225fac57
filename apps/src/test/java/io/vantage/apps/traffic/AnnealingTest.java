package io.vantage.apps.traffic;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.traffic.FlowPlacement.Demand;
import io.vantage.model.Link;
import io.vantage.path.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnnealingTest {
  private final Map<Link, Double> capacities = new TreeMap<>();

  /** Returns a path over the links with these numbers, each with a capacity of 10. */
  private Path over(int... numbers) {
    List<Link> links = IntStream.of(numbers).mapToObj(n -> new Link(at(n, 1), at(n, 2))).toList();
    links.forEach(link -> capacities.put(link, 10.0));
    return new Path(at(0, 1), at(0, 2), links);
  }

  private static Demand on(Path current, double kbps, Path... paths) {
    return new Demand(kbps, List.of(paths), Optional.of(current));
  }

  private List<Path> place(Demand... flows) {
    return new Annealing().place(List.of(flows), capacities);
  }

  @Test
  void shouldShareLinksFairlyAndPassOnWhatAFlowLeaves() {
    FairShares<String> shares = new FairShares<>(Map.of("a", 10.0, "b", 4.0));
    int[] a = shares.route(List.of("a"));
    int[][] routes = {a, a, shares.route(List.of("a", "b")), shares.route(List.of("b"))};

    assertThat(shares.rates(routes, new double[] {1, 99, 99, 99})).containsExactly(1, 7, 2, 2);
  }

  @Test
  void shouldTakeALongerPathOnlyIfTheShortOneIsFull() {
    Path direct = over(1);
    Path around = over(2, 3, 4);

    assertThat(place(on(direct, 4, direct, around), on(direct, 4, direct, around)))
        .containsExactly(direct, direct);
    assertThat(place(on(direct, 10, direct, around), on(direct, 10, direct, around)))
        .containsExactlyInAnyOrder(direct, around);
  }

  @Test
  void shouldNotMoveAFlowForASmallGain() {
    Demand flow = on(over(1), 5.2, over(1), over(2));

    assertThat(place(flow, flow)).containsExactly(over(1), over(1));
  }

  @Test
  void shouldMoveSeveralFlowsIfNoSingleMoveHelps() {
    assertThat(
            place(
                on(over(1), 10, over(1)),
                on(over(1), 10, over(1), over(2)),
                on(over(2), 10, over(2), over(3))))
        .containsExactly(over(1), over(2), over(3));
  }
}
