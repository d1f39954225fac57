package io.vantage.testbed.topology;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Throwables;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jgrapht.alg.util.Pair;
import org.jgrapht.nio.ImportException;
import org.jgrapht.nio.gml.GmlEventDrivenImporter;
import org.jgrapht.nio.graphml.SimpleGraphMLEventDrivenImporter;
import org.xml.sax.SAXParseException;

/**
 * Reads networks from GraphML and GML files, as the Internet Topology Zoo publishes them, and from
 * the node-link JSON of NetworkX.
 *
 * <p>The nodes become the switches s1, s2 and so on in document order, each with one host. A link's
 * delay is computed from its length if both nodes have a Latitude and a Longitude. Other links have
 * no delay, which causes a warning.
 */
final class TopologyFile {
  private static final long MAX_BYTES = 32L << 20;
  private static final int MAX_NODES = 2_500;

  /** The name of the file in messages. */
  private final String file;

  private final Map<String, Map<String, String>> nodes = new LinkedHashMap<>();
  private final List<Pair<String, String>> edges = new ArrayList<>();

  private final Set<String> linkAttributes = new HashSet<>();

  private TopologyFile(String file) {
    this.file = file;
  }

  /** Reads one of the networks in {@code mininet-topologies}, such as {@code abilene}. */
  static TopologySpec builtIn(String name) {
    try (InputStream in = TopologyFile.class.getResourceAsStream(name + ".graphml")) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new TopologyFile(name).topology(name, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a file.
   *
   * @throws IllegalArgumentException with a message that names the file and the problem
   */
  static TopologySpec read(Path file) {
    TopologyFile reader = new TopologyFile(file.toString());
    String text = reader.text(file);
    return reader.topology(String.valueOf(file.getFileName()), text);
  }

  private String text(Path path) {
    try {
      if (Files.isRegularFile(path) && Files.size(path) > MAX_BYTES) {
        throw invalidFile("is larger than " + (MAX_BYTES >> 20) + " MiB");
      }
      return Files.readString(path);
    } catch (NoSuchFileException e) {
      throw invalidFile("does not exist");
    } catch (MalformedInputException e) {
      throw invalidFile("is not text in UTF-8");
    } catch (IOException e) {
      throw invalidFile("cannot be read: " + e.getMessage());
    }
  }

  private void parse(String text) {
    String name = file.toLowerCase(Locale.ROOT);
    if (name.endsWith(".gml")) {
      parseGml(text);
    } else if (name.endsWith(".json")) {
      parseJson(text);
    } else {
      parseGraphMl(text);
    }
    if (nodes.isEmpty()) {
      throw invalidFile("has no nodes");
    }
    if (nodes.size() > MAX_NODES) {
      throw invalidFile("has " + nodes.size() + " nodes. At most " + MAX_NODES + " are possible");
    }
  }

  /** Returns the attributes of a node, which is added if it is new. */
  private Map<String, String> node(Object id) {
    return nodes.computeIfAbsent(
        id.toString(), added -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
  }

  private void parseGml(String text) {
    GmlEventDrivenImporter importer = new GmlEventDrivenImporter();
    Multiset<Integer> ids = HashMultiset.create();
    importer.addVertexConsumer(ids::add);
    importer.addVertexConsumer(this::node);
    importer.addVertexAttributeConsumer(
        (key, value) -> node(key.getFirst()).put(key.getSecond(), value.getValue().strip()));
    importer.addEdgeAttributeConsumer((key, value) -> linkAttributes.add(key.getSecond()));
    importer.addEdgeConsumer(
        edge -> edges.add(Pair.of(edge.getFirst().toString(), edge.getSecond().toString())));
    try {
      importer.importInput(new StringReader(text));
    } catch (ImportException e) {
      throw invalidFile("is not GML: " + Throwables.getRootCause(e).getMessage());
    }
    for (Multiset.Entry<Integer> id : ids.entrySet()) {
      if (id.getCount() > 1) {
        throw invalidFile("has several nodes with the id " + id.getElement());
      }
    }
  }

  private void parseJson(String text) {
    JsonNode graph;
    try {
      graph = new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw invalidFile(
          "is not JSON: line %d: %s"
              .formatted(
                  e.getLocation() == null ? 1 : e.getLocation().getLineNr(),
                  e.getOriginalMessage()));
    }
    boolean isLayout =
        graph
            .path("nodes")
            .valueStream()
            .flatMap(node -> node.path("pos").valueStream())
            .allMatch(number -> Math.abs(number.asDouble()) <= 1);
    for (JsonNode each : graph.path("nodes")) {
      String id = each.path("id").asText(each.path("name").asText());
      if (id.isEmpty() || nodes.containsKey(id)) {
        throw invalidFile("needs an id or a name of its own in the node " + each);
      }
      Map<String, String> attributes = node(id);
      each.forEachEntry((key, value) -> attributes.put(key, value.asText("")));
      // Positions that are all within the unit square are a layout for drawing, and not degrees.
      if (each.path("pos").size() == 2 && !isLayout) {
        attributes.put("longitude", each.get("pos").path(0).asText());
        attributes.put("latitude", each.get("pos").path(1).asText());
      }
    }
    for (JsonNode link : graph.has("edges") ? graph.get("edges") : graph.path("links")) {
      link.fieldNames().forEachRemaining(linkAttributes::add);
      edges.add(
          Pair.of(
              endpoint(link.isArray() ? link.path(0) : link.path("source")),
              endpoint(link.isArray() ? link.path(1) : link.path("target"))));
    }
  }

  /**
   * Returns the ID of a link's endpoint. Older files give the position of the node in the list
   * instead.
   */
  private String endpoint(JsonNode end) {
    boolean isPosition =
        end.isInt()
            && end.asInt() >= 0
            && Ints.tryParse(Iterables.getFirst(nodes.keySet(), "")) == null;
    return isPosition ? Iterables.get(nodes.keySet(), end.asInt(), end.asText()) : end.asText();
  }

  private void parseGraphMl(String text) {
    if (!text.contains("<graphml")) {
      throw invalidFile("is not GraphML: no <graphml> element");
    }
    SimpleGraphMLEventDrivenImporter importer = new SimpleGraphMLEventDrivenImporter();
    importer.setSchemaValidation(false);
    importer.addVertexConsumer(this::node);
    importer.addVertexAttributeConsumer(
        (key, value) -> node(key.getFirst()).put(key.getSecond(), value.getValue().strip()));
    importer.addEdgeConsumer(edge -> edges.add(Pair.of(edge.getFirst(), edge.getSecond())));
    try {
      importer.importInput(new StringReader(text));
    } catch (ImportException e) {
      Throwable cause = Optional.ofNullable(e.getCause()).orElse(e);
      String line =
          cause instanceof SAXParseException xml ? "line " + xml.getLineNumber() + ": " : "";
      throw invalidFile("is not XML: " + line + cause.getMessage());
    }
  }

  private TopologySpec topology(String name, String text) {
    parse(text);
    TopologyBuilder builder = new TopologyBuilder(name);
    Map<String, Long> numbers = new HashMap<>();
    int withoutCoordinates = 0;
    for (Map.Entry<String, Map<String, String>> node : nodes.entrySet()) {
      Optional<Coordinates> location = coordinates(node.getKey(), node.getValue());
      withoutCoordinates += location.isEmpty() ? 1 : 0;
      String label =
          node.getValue()
              .getOrDefault("label", node.getValue().getOrDefault("name", node.getKey()));
      long added = builder.addSwitch(label, location);
      numbers.put(node.getKey(), added);
      builder.addHost(added);
    }
    if (withoutCoordinates > 0) {
      builder.warn(
          "%s: %s of %s nodes have no coordinates. Their links get no delay"
              .formatted(file, withoutCoordinates, nodes.size()));
    }
    if (linkAttributes.contains("delay") || linkAttributes.contains("latency")) {
      builder.warn(
          file
              + ": the delays of the links are ignored. Vantage computes them from the coordinates");
    }
    addEdges(builder, numbers);
    return builder.build();
  }

  private void addEdges(TopologyBuilder builder, Map<String, Long> numbers) {
    int loops = 0;
    for (Pair<String, String> edge : edges) {
      long a = numberOf(edge.getFirst(), numbers);
      long b = numberOf(edge.getSecond(), numbers);
      if (a == b) {
        loops++;
      } else {
        builder.addLink(a, b);
      }
    }
    if (loops > 0) {
      builder.warn(file + ": " + loops + " links from a node to itself dropped");
    }
  }

  private long numberOf(String node, Map<String, Long> numbers) {
    return Optional.ofNullable(numbers.get(node))
        .orElseThrow(() -> invalidFile("has an edge to node '" + node + "', which does not exist"));
  }

  private Optional<Coordinates> coordinates(String node, Map<String, String> attributes) {
    String latitude = attributes.getOrDefault("latitude", attributes.getOrDefault("lat", ""));
    String longitude = attributes.getOrDefault("longitude", attributes.getOrDefault("lon", ""));
    if (latitude.isEmpty() || longitude.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Coordinates(Double.parseDouble(latitude), Double.parseDouble(longitude)));
    } catch (NumberFormatException e) {
      throw invalidFile(
          "node " + node + ": '" + latitude + "', '" + longitude + "' are not degrees");
    } catch (IllegalArgumentException e) {
      throw invalidFile("node " + node + ": " + e.getMessage());
    }
  }

  private IllegalArgumentException invalidFile(String what) {
    return new IllegalArgumentException("topology file '" + file + "' " + what);
  }
}
