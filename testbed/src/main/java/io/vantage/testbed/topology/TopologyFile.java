package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Doubles;
import io.vantage.testbed.topology.GraphFile.Element;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jgrapht.Graph;
import org.jgrapht.Graphs;
import org.jgrapht.alg.connectivity.ConnectivityInspector;
import org.jgrapht.graph.Pseudograph;

/**
 * Reads a network from a file in GraphML, GML or the node-link JSON of NetworkX. The nodes become
 * the switches s1, s2 and so on, in the order of the file.
 *
 * <p>A link's delay comes from the first of these that is known: its own delay, its length, the
 * user's default delay, and the coordinates of its nodes. Public files are often incomplete, so
 * this class repairs what it can, and reports each repair.
 */
final class TopologyFile {
  private static final int MAX_BYTES = 32 << 20;
  private static final int MAX_NODES = 2_500;
  private static final int MAX_LISTED_NODES = 6;
  private static final int ESTIMATION_ROUNDS = 500;

  private final TopologyBuilder builder;
  private final Map<String, Element> nodes = new LinkedHashMap<>();
  private final Graph<String, Edge> graph = new Pseudograph<>(null, null, false);
  private final Map<String, Coordinates> coordinates = new HashMap<>();
  private String whyNoCoordinates = "fewer than two sites have coordinates";

  /** An edge. Its number tells parallel edges apart. */
  private record Edge(int number, String source, String target, Element element) {}

  private TopologyFile(TopologyBuilder builder) {
    this.builder = builder;
  }

  /**
   * Adds one of the networks in {@code mininet-topologies} to a builder, such as {@code abilene}.
   */
  static void readBuiltIn(String name, TopologyBuilder builder, int hostsPerSwitch) {
    try (InputStream in = TopologyFile.class.getResourceAsStream(name + ".graphml")) {
      new TopologyFile(builder).add(GraphFile.parseGraphMl(text(in)), hostsPerSwitch);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Adds the network of a file to a builder.
   *
   * @throws IllegalArgumentException with the problem and its line
   */
  static void read(Path file, TopologyBuilder builder, int hostsPerSwitch) {
    checkArgument(Files.exists(file), "the file does not exist");
    try (InputStream in = Files.newInputStream(file)) {
      GraphFile graph =
          switch (MoreFiles.getFileExtension(file).toLowerCase(Locale.ROOT)) {
            case "gml" -> GmlParser.parse(text(in));
            case "json" -> GraphFile.parseJson(text(in));
            default -> GraphFile.parseGraphMl(text(in));
          };
      new TopologyFile(builder).add(graph, hostsPerSwitch);
    } catch (IOException e) {
      throw new IllegalArgumentException("the file cannot be read: " + e.getMessage(), e);
    }
  }

  /** Reads UTF-8, or else Latin-1, which is the encoding in the specification of GML. */
  private static String text(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(MAX_BYTES + 1);
    checkArgument(bytes.length <= MAX_BYTES, "the file is larger than %s MiB", MAX_BYTES >> 20);
    String text =
        new String(
            bytes, Utf8.isWellFormed(bytes) ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
    return CharMatcher.is('\uFEFF').trimLeadingFrom(text);
  }

  private void add(GraphFile file, int hostsPerSwitch) {
    readNodes(file.nodes());
    readEdges(file);
    keepLargestPart();
    readCoordinates();
    estimateMissingCoordinates();
    Map<String, Long> dpids = new HashMap<>();
    for (String node : graph.vertexSet()) {
      dpids.put(node, builder.addSwitch(label(node), Optional.ofNullable(coordinates.get(node))));
      builder.addHosts(dpids.get(node), hostsPerSwitch);
    }
    for (Edge edge : graph.edgeSet()) {
      try {
        builder.addLink(
            dpids.get(edge.source),
            dpids.get(edge.target),
            delayMillis(edge),
            megabitsPerSecond(edge.element));
      } catch (IllegalArgumentException e) {
        throw GraphFile.error(edge.element.line(), e.getMessage());
      }
    }
  }

  private void readNodes(List<Element> all) {
    checkArgument(!all.isEmpty(), "the file has no nodes");
    checkArgument(
        all.size() <= MAX_NODES,
        "the file has %s nodes, but at most %s are possible",
        all.size(),
        MAX_NODES);
    for (Element node : all) {
      String id = node.require("id");
      if (nodes.put(id, node) != null) {
        throw GraphFile.error(node.line(), "there are several nodes with the id " + id);
      }
      graph.addVertex(id);
    }
  }

  private void readEdges(GraphFile file) {
    List<String> loops = new ArrayList<>();
    Multiset<List<String>> unpaired = HashMultiset.create();
    for (Element edge : file.edges()) {
      String source = endpoint(edge, "source");
      String target = endpoint(edge, "target");
      if (source.equals(target)) {
        loops.add(source);
      } else if (!file.isDirected() || !unpaired.remove(List.of(target, source))) {
        unpaired.add(List.of(source, target));
        graph.addEdge(source, target, new Edge(graph.edgeSet().size(), source, target, edge));
      }
    }
    if (!loops.isEmpty()) {
      builder.repaired("left out the links from a node to itself at " + list(loops));
    }
    if (file.isDirected()) {
      builder.repaired(
          "made the directed edges into two-way links. Of two opposite edges, the first one counts");
    }
  }

  private String endpoint(Element edge, String end) {
    String id = edge.require(end);
    if (!nodes.containsKey(id)) {
      throw GraphFile.error(
          edge.line(), "the edge leads to the node '" + id + "', which does not exist");
    }
    return id;
  }

  private void keepLargestPart() {
    List<Set<String>> parts = new ConnectivityInspector<>(graph).connectedSets();
    if (parts.size() > 1) {
      checkArgument(!graph.edgeSet().isEmpty(), "the file has no links");
      Set<String> others =
          Sets.difference(
              nodes.keySet(), Collections.max(parts, Comparator.comparingInt(Set::size)));
      builder.repaired(
          "kept the largest of %d unconnected parts, and left out %s"
              .formatted(parts.size(), list(others)));
      graph.removeAllVertices(others);
    }
  }

  private void readCoordinates() {
    for (String id : graph.vertexSet()) {
      Element node = nodes.get(id);
      Optional<Double> latitude = degrees(node, "latitude", "lat", "pos.y");
      Optional<Double> longitude = degrees(node, "longitude", "lon", "lng", "pos.x");
      try {
        if (latitude.isPresent() && longitude.isPresent()) {
          coordinates.put(id, new Coordinates(latitude.get(), longitude.get()));
        }
      } catch (IllegalArgumentException e) {
        ignoreCoordinates("in line " + node.line() + ", " + e.getMessage());
        return;
      }
    }
    coordinates.values().removeIf(new Coordinates(0, 0)::equals); // a common placeholder
    if (Set.copyOf(coordinates.values()).size() < 2) {
      coordinates.clear();
    } else if (coordinates.values().stream()
        .allMatch(at -> Math.abs(at.latitude()) <= 1 && Math.abs(at.longitude()) <= 1)) {
      ignoreCoordinates("the coordinates lie between -1 and 1, as in a layout for drawing");
    }
  }

  private static Optional<Double> degrees(Element node, String... names) {
    return node.get(names)
        .filter(text -> !text.equals("None"))
        .map(text ->
            Optional.ofNullable(Doubles.tryParse(text))
                .orElseThrow(() ->
                    GraphFile.error(
                        node.line(), "the %s '%s' is not a number".formatted(names[0], text))))
        .filter(value -> !value.isNaN());
  }

  private void ignoreCoordinates(String reason) {
    coordinates.clear();
    whyNoCoordinates = reason;
    builder.repaired(
        "ignored all coordinates, because "
            + reason
            + ". If the file's lengths were computed from them, the delays are not realistic");
  }

  /**
   * Moves each node without coordinates to the centre of its neighbours, again and again. A chain
   * of such nodes is then spread evenly between its ends.
   */
  private void estimateMissingCoordinates() {
    List<String> missing = List.copyOf(Sets.difference(graph.vertexSet(), coordinates.keySet()));
    if (missing.isEmpty() || coordinates.isEmpty()) {
      return;
    }
    builder.repaired("estimated the coordinates from the neighbours for " + list(missing));
    Map<String, List<String>> neighbours =
        Maps.toMap(missing, id -> Graphs.neighborListOf(graph, id));
    Coordinates start = Coordinates.centreOf(coordinates.values());
    missing.forEach(id -> coordinates.put(id, start));
    for (int round = 0; round < ESTIMATION_ROUNDS; round++) {
      neighbours.forEach((id, around) ->
          coordinates.put(id, Coordinates.centreOf(Lists.transform(around, coordinates::get))));
    }
  }

  private double delayMillis(Edge edge) {
    Optional<Double> millis =
        edge.element
            .get("delay", "latency", "delay_ms", "latency_ms")
            .map(Quantity.MILLISECONDS::parse)
            .or(() ->
                edge.element
                    .get("length", "dist", "distance", "km", "length_km")
                    .map(km -> Quantity.KILOMETRES.parse(km) / Coordinates.FIBRE_KM_PER_MILLI))
            .or(builder::defaultDelayMillis);
    checkArgument(
        millis.isPresent() || !coordinates.isEmpty(),
        "the link from %s to %s has neither a delay nor a length, and %s. Give each link a 'delay' in ms or a 'length' in km, or each node a 'Latitude' and a 'Longitude'. For equal delays, add ,delay=5ms to the file's name",
        label(edge.source),
        label(edge.target),
        whyNoCoordinates);
    return millis.orElseGet(
        () -> coordinates.get(edge.source).millisTo(coordinates.get(edge.target)));
  }

  private static Optional<Double> megabitsPerSecond(Element edge) {
    return edge.get("bandwidth", "bw")
        .or(() -> edge.get("LinkSpeedRaw").map(bits -> bits + "bps"))
        .map(Quantity.MEGABITS_PER_SECOND::parse)
        .filter(megabits -> megabits > 0);
  }

  private String label(String id) {
    return CharMatcher.whitespace()
        .collapseFrom(nodes.get(id).get("label", "name").orElse(id), ' ');
  }

  /** Returns a text such as {@code 2 of 40 nodes (Kiev, Minsk)}. */
  private String list(Collection<String> ids) {
    return "%d of %d nodes (%s%s)"
        .formatted(
            ids.size(),
            graph.vertexSet().size(),
            ids.stream().limit(MAX_LISTED_NODES).map(this::label).collect(Collectors.joining(", ")),
            ids.size() > MAX_LISTED_NODES ? " and others" : "");
  }
}
