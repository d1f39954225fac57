package io.vantage.testbed.topology;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jgrapht.alg.util.Pair;
import org.jgrapht.nio.ImportException;
import org.jgrapht.nio.graphml.SimpleGraphMLEventDrivenImporter;

/**
 * Reads networks from GraphML files, as published by the Internet Topology Zoo.
 *
 * <p>The nodes become the switches s1, s2 and so on in document order, each with one host. A link's
 * delay is computed from its length if both nodes have a Latitude and a Longitude. Other links have
 * no delay, which causes a warning.
 */
final class GraphMlTopology {
  private static final long MAX_BYTES = 32L << 20;
  private static final int MAX_NODES = 2_500;

  /** The name of the file in messages. */
  private final String file;

  private final Map<String, Map<String, String>> nodes = new LinkedHashMap<>();
  private final List<Pair<String, String>> edges = new ArrayList<>();

  private GraphMlTopology(String file) {
    this.file = file;
  }

  /** Reads one of the networks in {@code mininet-topologies}, such as {@code abilene}. */
  static TopologySpec builtIn(String name) {
    try (InputStream in = GraphMlTopology.class.getResourceAsStream(name + ".graphml")) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new GraphMlTopology(name).topology(name, text);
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
    GraphMlTopology reader = new GraphMlTopology(file.toString());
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
      throw invalidFile("is not XML: its bytes are not UTF-8");
    } catch (IOException e) {
      throw invalidFile("cannot be read: " + e.getMessage());
    }
  }

  private void parse(String text) {
    if (!text.contains("<graphml")) {
      throw invalidFile("is not GraphML: no <graphml> element");
    }
    SimpleGraphMLEventDrivenImporter importer = new SimpleGraphMLEventDrivenImporter();
    importer.setSchemaValidation(false);
    importer.addVertexConsumer(id -> nodes.putIfAbsent(id, new HashMap<>()));
    importer.addVertexAttributeConsumer(
        (key, value) ->
            nodes
                .computeIfAbsent(key.getFirst(), id -> new HashMap<>())
                .put(key.getSecond(), value.getValue().strip()));
    importer.addEdgeConsumer(edge -> edges.add(Pair.of(edge.getFirst(), edge.getSecond())));
    try {
      importer.importInput(new StringReader(text));
    } catch (ImportException e) {
      throw invalidFile("is not XML: " + Optional.ofNullable(e.getCause()).orElse(e).getMessage());
    }
    if (nodes.isEmpty()) {
      throw invalidFile("has no nodes");
    }
    if (nodes.size() > MAX_NODES) {
      throw invalidFile("has " + nodes.size() + " nodes. At most " + MAX_NODES + " are possible");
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
      String label = node.getValue().getOrDefault("label", node.getKey());
      long added = builder.addSwitch(label, location);
      numbers.put(node.getKey(), added);
      builder.addHost(added);
    }
    if (withoutCoordinates > 0) {
      builder.warn(
          "%s: %s of %s nodes have no coordinates. Their links get no delay"
              .formatted(file, withoutCoordinates, nodes.size()));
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
    String latitude = attributes.getOrDefault("Latitude", "");
    String longitude = attributes.getOrDefault("Longitude", "");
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
