package io.vantage.testbed.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.testbed.topology.TopologySpec.End;
import io.vantage.testbed.topology.TopologySpec.SwitchLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologiesTest {
  @TempDir private Path directory;

  private static String links(TopologySpec topology) {
    return topology.links().stream()
        .map(l -> end(l.a()) + "-" + end(l.b()))
        .collect(Collectors.joining(" "));
  }

  private static String hosts(TopologySpec topology) {
    return topology.hosts().stream()
        .map(h -> "h" + h.mac() + "@" + end(h.attachedTo()))
        .collect(Collectors.joining(" "));
  }

  private static String end(End end) {
    return end.datapathId() + ":" + end.port();
  }

  /** Numbers as printed by Mininet's own {@code links} and {@code ports} commands. */
  @Test
  void shouldNumberLinearAndTreeAsMininetDoes() {
    TopologySpec linear = Topologies.of("linear,3");
    TopologySpec tree = Topologies.of("tree,2,3");

    assertThat(links(linear)).isEqualTo("2:2-1:2 3:2-2:3");
    assertThat(hosts(linear)).isEqualTo("h1@1:1 h2@2:1 h3@3:1");
    assertThat(links(tree)).isEqualTo("1:1-2:4 1:2-3:4 1:3-4:4");
    assertThat(hosts(tree)).startsWith("h1@2:1 h2@2:2 h3@2:3 h4@3:1").endsWith("h9@4:3");
    assertThat(links(Topologies.of("tree,depth=2,fanout=3"))).isEqualTo(links(tree));
  }

  @Test
  void shouldGiveHostsTheAddressesMininetGives() {
    TopologySpec single = Topologies.of("single,300");

    assertThat(single.hosts().get(0).mac()).isEqualTo(1);
    assertThat(single.hosts().get(0).ipv4()).isEqualTo(0x0a000001);
    assertThat(single.hosts().get(299).ipv4()).isEqualTo(0x0a00012c);
  }

  @ParameterizedTest
  @CsvSource({
    "'single,4',1,0,4",
    "'ring,6',6,6,6",
    "'torus,3,3',9,18,9",
    "'fattree,4',20,32,16",
    "'fattree,6',45,108,54",
    "'tree,3,2',7,6,8",
    "'minimal',1,0,2",
    "'linear',2,1,2",
    "'internet2',34,42,34"
  })
  void shouldHaveTheKnownShape(String name, int switches, int links, int hosts) {
    TopologySpec topology = Topologies.of(name);

    assertThat(topology.switches()).hasSize(switches);
    assertThat(topology.links()).hasSize(links);
    assertThat(topology.hosts()).hasSize(hosts);
    assertThat(topology.switches().stream().map(TopologySpec.SwitchNode::datapathId))
        .doesNotHaveDuplicates();
    assertThat(allEnds(topology)).doesNotHaveDuplicates();
  }

  private static List<End> allEnds(TopologySpec topology) {
    return java.util.stream.Stream.concat(
            topology.links().stream().flatMap(l -> java.util.stream.Stream.of(l.a(), l.b())),
            topology.hosts().stream().map(TopologySpec.HostNode::attachedTo))
        .toList();
  }

  @Test
  void shouldGiveInternet2ItsGeographicDelays() {
    TopologySpec internet2 = Topologies.of("internet2");
    SwitchLink first = internet2.links().get(0);

    assertThat(internet2.switches().get(0).label()).isEqualTo("Sunnyvale");
    assertThat(internet2.switches().get(0).datapathId()).isEqualTo(1);
    // Vancouver to Seattle: 195 km.
    assertThat(internet2.switches().get((int) first.a().datapathId() - 1).label())
        .isEqualTo("Vancouver");
    assertThat(first.delay()).isBetween(Duration.ofNanos(960_000), Duration.ofNanos(990_000));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "linear,x | 'x' is not a whole number",
        "tree,depth=9=2 | is not a whole number",
        "linear,0 | k must be from 1 to",
        "ring,2 | n must be from 3 to",
        "fattree,3 | k must be even",
        "torus,2,3 | x must be from 3",
        "tree,20,20 | more than 5000",
        "linear,3,9,9 | unknown argument '9'",
        "internet2,1,7 | unknown argument '7'",
        "tree,deep=3 | unknown argument 'deep'",
        "star,5 | must be single,N",
        "missing.graphml | does not exist"
      })
  void shouldNameInputAndRuleWhenRefusing(String name, String rule) {
    assertThatThrownBy(() -> Topologies.of(name))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(name.replaceAll(",.*", ""))
        .hasMessageContaining(rule);
  }

  private static String graphml(String nodesAndEdges) {
    return "<?xml version='1.0' encoding='utf-8'?>"
        + "<graphml xmlns='http://graphml.graphdrawing.org/xmlns'>"
        + "<key attr.name='Latitude' attr.type='double' for='node' id='d1'/>"
        + "<key attr.name='Longitude' attr.type='double' for='node' id='d2'/>"
        + "<key attr.name='label' attr.type='string' for='edge' id='d4'/>"
        + "<key attr.name='label' attr.type='string' for='node' id='d3'/>"
        + "<graph edgedefault='undirected'>"
        + nodesAndEdges
        + "</graph></graphml>";
  }

  private static String node(String id, String label, String latitude, String longitude) {
    return "<node id='"
        + id
        + "'><data key='d1'>"
        + latitude
        + "</data><data key='d2'>"
        + longitude
        + "</data><data key='d3'>"
        + label
        + "</data></node>";
  }

  private static String edge(String a, String b) {
    return "<edge source='" + a + "' target='" + b + "'><data key='d4'>x</data></edge>";
  }

  private Path file(String content) throws Exception {
    return Files.writeString(directory.resolve("some.graphml"), content, StandardCharsets.UTF_8);
  }

  @Test
  void shouldReadGraphMlInDocumentOrderWithDelays() throws Exception {
    Path file =
        file(
            graphml(
                node("7", "Paris", "48.85", "2.35")
                    + node("3", "London", "51.51", "-0.13")
                    + edge("7", "3")
                    + edge("7", "3")
                    + edge("3", "3")));

    TopologySpec topology = Topologies.of(file.toString());

    assertThat(topology.switches().stream().map(TopologySpec.SwitchNode::label))
        .containsExactly("Paris", "London");
    assertThat(hosts(topology)).isEqualTo("h1@1:1 h2@2:1");
    assertThat(links(topology)).isEqualTo("1:2-2:2 1:3-2:3");
    assertThat(topology.links().get(0).delay().toNanos()).isBetween(1_700_000L, 1_740_000L);
    assertThat(topology.warnings()).singleElement().asString().contains("to itself");
    assertThat(links(Topologies.of("zoo," + file))).isEqualTo(links(topology));
  }

  @Test
  void shouldSpreadNodesWithoutCoordinatesBetweenTheirNeighbours() throws Exception {
    TopologySpec topology =
        gml(
            """
            node [ id 1 lat 0 lon 177 ] node [ id 2 label "K&#246;ln" ] node [ id 3 lat 0 lon 0 ] node [ id 4 lat 0 lon -177 ]
            edge [ source 1 target 2 id "e0" ] edge [ source 2 target 3 ] edge [ source 3 target 4 ]
            """,
            "");

    assertThat(topology.links())
        .as("two degrees of the equator are 222 km")
        .extracting(link -> link.delay().toNanos() / 10_000)
        .containsExactly(111L, 111L, 111L);
    assertThat(topology.repairs()).singleElement().asString().contains("2 of 4 nodes (Köln, 3)");
  }

  private TopologySpec gml(String graph, String arguments) throws IOException {
    return Topologies.of(
        Files.writeString(directory.resolve("my.gml"), "graph [ " + graph + " ]") + arguments);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "delay 3 length 900 | '' | 3000",
        "latency \"250 us\" | ,delay=1s | 250",
        "dist 900 | '' | 4500",
        "'' | ,2,delay=7ms | 7000",
        "weight 5 | '' | 5559"
      })
  void shouldPreferADelayToALengthAndBothToCoordinates(
      String attributes, String arguments, long micros) throws IOException {
    TopologySpec topology =
        gml(
            "node [ id 1 lat 10 lon 0 ] node [ id 2 lat 20 lon 0 ] edge [ source 1 target 2 "
                + attributes
                + " ]",
            arguments);

    assertThat(topology.links().get(0).delay().toNanos() / 1_000).isEqualTo(micros);
  }

  @Test
  void shouldNameEveryRepair() throws IOException {
    TopologySpec topology =
        gml(
            """
            directed 1 node [ id 0 ] node [ id 1 lat 250 lon 20 ] node [ id 2 lat 30 lon 20 ]
            edge [ source 1 target 2 dist 100 LinkSpeedRaw 2.5E9 ] edge [ source 2 target 1 dist 100 ]
            """,
            "");

    assertThat(topology.repairs().toString())
        .contains("two-way links", "largest of 2", "ignored all coordinates");
    assertThat(topology.switches()).hasSize(2);
    assertThat(topology.links())
        .extracting(SwitchLink::megabitsPerSecond)
        .containsExactly(Optional.of(2_500.0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "edge [ source 1 target 2 ] | Give each link a 'delay'",
        "edge [ source 1 target 2 delay -1 ] | is not a delay",
        "edge [ source 1 ] | the target is missing",
        "node [ id 3 node [ id 4 ] | never closed"
      })
  void shouldNameTheLineOfABrokenElement(String element, String reason) {
    assertThatThrownBy(() -> gml("node [ id 1 ] node [ id 2 ]\n# a comment [\n" + element, ""))
        .hasMessageContainingAll("my.gml", "line 3: ", reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "hello | is not GraphML",
        "<graphml><graph> | is not XML",
        "GRAPH: | has no nodes",
        "GRAPH:<node id='a'/><edge source='a' target='z'/> | node 'z', which does not exist",
        "LAT:north | line 1: the latitude 'north' is not a number"
      })
  void shouldNameTheFileWhenItIsUnusable(String content, String reason) throws Exception {
    String text = content;
    if (content.startsWith("GRAPH:")) {
      text = graphml(content.substring(6));
    } else if (content.startsWith("LAT:")) {
      text = graphml(node("a", "A", content.substring(4), "1"));
    }
    Path file = file(text);

    assertThatThrownBy(() -> Topologies.of(file.toString()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining(reason);
  }

  @Test
  void shouldRefuseADirectoryAndBytesThatAreNoText() throws Exception {
    Path binary = Files.write(directory.resolve("b.graphml"), new byte[] {(byte) 0xff, 1, 2});

    assertThatThrownBy(() -> Topologies.of(directory + "/")).hasMessageContaining("cannot be read");
    assertThatThrownBy(() -> Topologies.of(binary.toString()))
        .hasMessageContaining("is not GraphML");
  }

  @Test
  void shouldReadTheSameNetworkFromGmlAndNodeLinkJson(@TempDir Path folder) throws IOException {
    Path gml =
        Files.writeString(
            folder.resolve("two.gml"),
            """
            graph [
              multigraph 1
              node [ id 0 label "New York" Longitude -74.00597 Latitude 40.71427 ]
              node [ id 1 label "Chicago" Longitude -87.65005 Latitude 41.85003 ]
              edge [ source 0 target 1 LinkType "OC-192" ]
            ]
            """);
    Path json =
        Files.writeString(
            folder.resolve("two.json"),
            """
            {"nodes": [{"id": "New York", "pos": [-74.00597, 40.71427]},
                       {"id": 7, "name": "Chicago", "lat": 41.85003, "lon": -87.65005}],
             "edges": [{"source": "New York", "target": 7}]}
            """);

    for (Path file : List.of(gml, json)) {
      TopologySpec read = Topologies.of(file.toString());
      assertThat(read.switches())
          .extracting(TopologySpec.SwitchNode::label)
          .containsExactly("New York", "Chicago");
      assertThat(read.links().get(0).delay().toNanos())
          .as("1,146 km")
          .isBetween(5_720_000L, 5_740_000L);
    }
  }

  @Test
  void shouldNameTheLineOfASyntaxError(@TempDir Path folder) throws IOException {
    for (var file :
        Map.of(
                "a.gml",
                "graph [\n node [ id ]\n]",
                "a.json",
                "{\n nodes }",
                "a.graphml",
                "<graphml>\n<a></b>")
            .entrySet()) {
      Path path = Files.writeString(folder.resolve(file.getKey()), file.getValue());
      assertThatThrownBy(() -> Topologies.of(path.toString())).hasMessageContaining("line 2");
    }
  }

  @Test
  void shouldNotMisreadLayoutsOrRepeatedIds(@TempDir Path folder) throws IOException {
    Path json =
        Files.writeString(
            folder.resolve("a.json"),
            """
            {"nodes": [{"id": "a", "pos": [0.1, 0.9]}, {"id": "b", "pos": [0.5, 0.2]}],
             "links": [{"source": 0, "target": 1, "delay": 20}]}
            """);
    Path gml = Files.writeString(folder.resolve("a.gml"), "graph [ node [ id 1 ] node [ id 1 ] ]");

    assertThat(Topologies.of(json.toString()).warnings().toString())
        .contains("a layout for drawing");
    assertThatThrownBy(() -> Topologies.of(gml.toString()))
        .hasMessageContaining("several nodes with the id 1");
  }
}
