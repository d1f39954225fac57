package io.vantage.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jgrapht.alg.shortestpath.DijkstraShortestPath;
import org.jgrapht.graph.DefaultEdge;
import org.jgrapht.graph.SimpleDirectedGraph;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class PathsTest {
  private static final int HOST_PORT = TopologyBuilder.HOST_PORT;

  private static ConnectPoint host(long dpid) {
    return new ConnectPoint(new DatapathId(dpid), HOST_PORT);
  }

  @Test
  void shouldNeedNoLinkOnOneSwitch() {
    Path path = new TopologyBuilder(1).paths().shortest(host(1), host(1)).orElseThrow();

    assertThat(path.links()).isEmpty();
  }

  @Test
  void shouldFindNoPathToAnUnknownOrUnreachableSwitch() {
    Paths paths = new TopologyBuilder(2).paths();

    assertThat(paths.shortest(host(1), host(2))).isEmpty();
    assertThat(paths.shortest(host(1), host(9))).isEmpty();
    assertThat(paths.shortest(host(9), host(1))).isEmpty();
  }

  @Test
  void shouldTakeTheSmallestPortsOfEqualPaths() {
    TopologyBuilder builder = new TopologyBuilder(4);
    Link direct12 = builder.link(1, 2);
    builder.link(1, 2); // a second cable
    builder.link(1, 3);
    Link from2 = builder.link(2, 4);
    builder.link(3, 4);

    assertThat(builder.paths().shortest(host(1), host(4)).map(Path::links))
        .contains(List.of(direct12, from2));
  }

  @Test
  void shouldNotFloodThroughAHalfKnownLink() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link half = builder.oneWay(1, 2);
    DatapathId one = new DatapathId(1);
    Paths paths = builder.paths();

    assertThat(floodPorts(paths, one)).containsExactly(HOST_PORT);
    assertThat(paths.isEdge(half.from())).isFalse();
    assertThat(paths.isEdge(half.to())).isFalse();
    assertThat(paths.isEdge(host(1))).isTrue();
  }

  @Test
  void shouldGoRoundASwitchThatIsNotConnectedAndNotTakeItsLinksForEdges() {
    TopologyBuilder builder = new TopologyBuilder(4);
    Link through2 = builder.link(1, 2);
    builder.link(2, 4);
    Link from1 = builder.link(1, 3);
    Link to4 = builder.link(3, 4);
    DatapathId two = new DatapathId(2);
    builder.switches.computeIfPresent(two, (id, sw) -> sw.withConnected(false));
    Paths paths = builder.paths();

    assertThat(paths.shortest(host(1), host(4)).map(Path::links)).contains(List.of(from1, to4));
    assertThat(paths.shortest(host(1), host(2))).isEmpty();
    assertThat(paths.isEdge(through2.from())).isFalse();
    assertThat(floodPorts(paths, new DatapathId(1)))
        .containsExactlyInAnyOrder(HOST_PORT, from1.from().port());
  }

  @Test
  void shouldFollowTheTopologyAndKeepResultsWhileOnlyHostsChange() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link link = builder.link(1, 2);
    List<Topology> now = new ArrayList<>(List.of(builder.build()));
    Paths paths = new Paths(() -> now.get(0));
    Path before = paths.shortest(host(1), host(2)).orElseThrow();
    Paths.Routes routes = paths.routes();
    Topology old = now.get(0);

    now.set(0, new Topology(2, old.switches(), old.ports(), old.links(), List.of()));
    Paths.Routes kept = paths.routes();
    builder.links.remove(link);
    now.set(0, builder.build());
    Optional<Path> after = paths.shortest(host(1), host(2));

    assertThat(before.links()).containsExactly(link);
    assertThat(kept).isSameAs(routes);
    assertThat(after).isEmpty();
  }

  @RepeatedTest(40)
  void shouldFindValidPathsAsShortAsDijkstras(RepetitionInfo repetition) {
    Topology topology = random(repetition.getCurrentRepetition());
    Paths paths = new Paths(() -> topology);
    SimpleDirectedGraph<DatapathId, DefaultEdge> reference =
        new SimpleDirectedGraph<>(DefaultEdge.class);
    topology.switches().keySet().forEach(reference::addVertex);
    topology.links().forEach(l -> reference.addEdge(l.from().dpid(), l.to().dpid()));
    DijkstraShortestPath<DatapathId, DefaultEdge> dijkstra = new DijkstraShortestPath<>(reference);

    for (DatapathId from : topology.switches().keySet()) {
      for (DatapathId to : topology.switches().keySet()) {
        Optional<Path> found =
            paths.shortest(new ConnectPoint(from, HOST_PORT), new ConnectPoint(to, HOST_PORT));
        var expected = Optional.ofNullable(dijkstra.getPath(from, to));
        assertThat(found.map(path -> path.links().size()))
            .as("seed %d, %s to %s", repetition.getCurrentRepetition(), from, to)
            .isEqualTo(expected.map(path -> path.getLength()));
        found.ifPresent(path -> assertConnected(path, topology));
      }
    }
  }

  private static void assertConnected(Path path, Topology topology) {
    DatapathId at = path.from().dpid();
    for (Link link : path.links()) {
      assertThat(topology.links()).contains(link);
      assertThat(link.from().dpid()).isEqualTo(at);
      at = link.to().dpid();
    }
    assertThat(at).isEqualTo(path.to().dpid());
  }

  @RepeatedTest(20)
  void shouldFindTheSameWhateverWasAskedBefore(RepetitionInfo repetition) {
    Topology topology = random(repetition.getCurrentRepetition());
    Paths one = new Paths(() -> topology);
    Paths other = new Paths(() -> topology);
    List<DatapathId> order = new ArrayList<>(topology.switches().keySet());
    Collections.shuffle(order, new Random(repetition.getCurrentRepetition()));
    for (DatapathId from : order) {
      other.shortest(new ConnectPoint(from, HOST_PORT), host(1));
      floodPorts(other, from);
    }

    for (DatapathId from : topology.switches().keySet()) {
      ConnectPoint start = new ConnectPoint(from, HOST_PORT);
      assertThat(other.shortest(start, host(1))).isEqualTo(one.shortest(start, host(1)));
      assertThat(floodPorts(other, from)).isEqualTo(floodPorts(one, from));
    }
  }

  @RepeatedTest(40)
  void shouldFloodToEverySwitchExactlyOnce(RepetitionInfo repetition) {
    Topology topology = random(repetition.getCurrentRepetition());
    Paths paths = new Paths(() -> topology);
    for (DatapathId start : topology.switches().keySet()) {
      Map<DatapathId, Integer> arrivals = flood(topology, paths, start);

      assertThat(arrivals.keySet())
          .as("seed %d from %s", repetition.getCurrentRepetition(), start)
          .isEqualTo(bothWaysReachable(topology, start));
      assertThat(arrivals.values()).containsOnly(1);
      for (DatapathId end : topology.switches().keySet()) {
        Optional<Path> way =
            treeOf(paths)
                .path(new ConnectPoint(start, HOST_PORT), new ConnectPoint(end, HOST_PORT));
        assertThat(way.isPresent()).isEqualTo(arrivals.containsKey(end));
        way.ifPresent(path -> assertConnected(path, topology));
        assertThat(way.stream().flatMap(path -> path.links().stream()))
            .allMatch(link -> floodPorts(paths, link.from().dpid()).contains(link.from().port()));
      }
    }
  }

  /** Follows a frame that enters at the host port; a loop would count without end, so it stops. */
  private static Map<DatapathId, Integer> flood(Topology topology, Paths paths, DatapathId start) {
    Map<DatapathId, Integer> arrivals = new HashMap<>();
    ArrayDeque<ConnectPoint> frames = new ArrayDeque<>();
    frames.add(new ConnectPoint(start, HOST_PORT));
    while (!frames.isEmpty() && arrivals.values().stream().allMatch(count -> count == 1)) {
      ConnectPoint in = frames.remove();
      arrivals.merge(in.dpid(), 1, Integer::sum);
      for (int port : floodPorts(paths, in.dpid())) {
        ConnectPoint out = new ConnectPoint(in.dpid(), port);
        if (!out.equals(in)) {
          topology.links().stream()
              .filter(link -> link.from().equals(out))
              .forEach(link -> frames.add(link.to()));
        }
      }
    }
    return arrivals;
  }

  private static Set<DatapathId> bothWaysReachable(Topology topology, DatapathId start) {
    Set<DatapathId> reached = new HashSet<>(Set.of(start));
    ArrayDeque<DatapathId> open = new ArrayDeque<>(reached);
    while (!open.isEmpty()) {
      DatapathId at = open.remove();
      topology.links().stream()
          .filter(link -> link.from().dpid().equals(at))
          .filter(link -> topology.links().contains(link.reversed()))
          .map(link -> link.to().dpid())
          .filter(reached::add)
          .forEach(open::add);
    }
    return reached;
  }

  /** A host on an external switch sends by the nearest port of that, not by where it is known. */
  @Test
  void shouldLetAShortestPathEnterAnExternalSwitch() {
    TopologyBuilder builder = new TopologyBuilder(4);
    ConnectPoint known = builder.link(1, 2).from();
    ConnectPoint entry = builder.free(new DatapathId(2));
    ConnectPoint exit = builder.free(new DatapathId(3));
    ConnectPoint other = builder.free(new DatapathId(4));
    for (Link link :
        List.of(new Link(entry, exit), new Link(entry, other), new Link(exit, other))) {
      builder.links.addAll(List.of(link, link.reversed()));
    }
    Paths paths = builder.paths();

    assertThat(paths.betweenHosts(known, host(3)).map(Path::links))
        .contains(List.of(new Link(entry, exit)));
  }

  private static Topology random(int seed) {
    Random random = new Random(seed);
    int switches = 2 + random.nextInt(24);
    TopologyBuilder builder = new TopologyBuilder(switches);
    int links = random.nextInt(3 * switches);
    for (int i = 0; i < links; i++) {
      long a = 1 + random.nextInt(switches);
      long b = 1 + random.nextInt(switches);
      if (a != b && random.nextInt(5) == 0) {
        builder.oneWay(a, b);
      } else if (a != b) {
        builder.link(a, b);
      }
    }
    return builder.build();
  }

  /** Returns the port for hosts and the ports of the spanning tree. */
  private static Set<Integer> floodPorts(Paths paths, DatapathId dpid) {
    SpanningTree tree = treeOf(paths);
    return Stream.concat(
            Stream.of(HOST_PORT),
            tree.ports.stream().filter(port -> port.dpid().equals(dpid)).map(ConnectPoint::port))
        .collect(Collectors.toSet());
  }

  private static SpanningTree treeOf(Paths paths) {
    return new SpanningTree(paths.routes().topology, Set.of(), SpanningTree.InUse.NOTHING);
  }
}
