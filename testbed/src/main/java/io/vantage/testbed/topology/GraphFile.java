package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Ints;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The nodes and edges of a file with their attributes, whatever its format is.
 *
 * @param nodes each has the attribute {@code id}
 * @param edges each has the attributes {@code source} and {@code target}
 */
record GraphFile(List<Element> nodes, List<Element> edges, boolean isDirected) {
  /**
   * A node or an edge, with the line at which it begins. The case of an attribute's name does not
   * matter.
   */
  record Element(int line, Map<String, String> attributes) {
    Element(int line) {
      this(line, new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
    }

    /** Returns the first of these attributes that has a value. */
    Optional<String> get(String... names) {
      return Arrays.stream(names)
          .map(name -> attributes.getOrDefault(name, "").strip())
          .filter(value -> !value.isEmpty())
          .findFirst();
    }

    String require(String name) {
      return get(name).orElseThrow(() -> error(line, "the " + name + " is missing"));
    }
  }

  static IllegalArgumentException error(int line, String problem) {
    return new IllegalArgumentException("line " + line + ": " + problem);
  }

  /** Parses GraphML. It reads no document type, so a file cannot include other files. */
  static GraphFile parseGraphMl(String text) {
    checkArgument(
        text.contains("<graphml"),
        "it is not GraphML, because it has no <graphml> element. The names of other files must end in .gml or .json");
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    try {
      return read(factory.createXMLStreamReader(new StringReader(text)));
    } catch (XMLStreamException e) {
      throw error(
          e.getLocation().getLineNumber(),
          "this is not XML: " + e.getMessage().replaceFirst("(?s).*Message: ", ""));
    }
  }

  private static GraphFile read(XMLStreamReader xml) throws XMLStreamException {
    ListMultimap<String, Element> byTag = ArrayListMultimap.create();
    Map<String, String> namesOfKeys = new HashMap<>();
    Deque<Element> open = new ArrayDeque<>(List.of(new Element(0)));
    StringBuilder content = new StringBuilder();
    while (xml.hasNext()) {
      xml.next();
      if (xml.isStartElement()) {
        Element element = new Element(xml.getLocation().getLineNumber());
        IntStream.range(0, xml.getAttributeCount())
            .forEach(i ->
                element.attributes.put(xml.getAttributeLocalName(i), xml.getAttributeValue(i)));
        open.push(element);
        content.setLength(0);
      } else if (xml.isCharacters()) {
        content.append(xml.getText());
      } else if (xml.isEndElement()) {
        Element element = open.pop();
        Map<String, String> parent = open.element().attributes;
        switch (xml.getLocalName()) {
          case "default" -> parent.put("default", content.toString());
          case "data" ->
              parent.putIfAbsent(
                  namesOfKeys.getOrDefault(element.require("key"), element.require("key")),
                  content.toString());
          case "key" -> {
            namesOfKeys.put(element.require("id"), element.get("attr.name", "id").orElseThrow());
            byTag.put("key", element);
          }
          default -> byTag.put(xml.getLocalName(), element);
        }
      }
    }
    for (Element key : byTag.get("key")) {
      key.get("default")
          .ifPresent(value ->
              byTag
                  .get(key.get("for").orElse(""))
                  .forEach(each ->
                      each.attributes.putIfAbsent(namesOfKeys.get(key.require("id")), value)));
    }
    return new GraphFile(
        byTag.get("node"),
        byTag.get("edge"),
        byTag.get("graph").stream()
            .anyMatch(graph -> "directed".equals(graph.attributes.get("edgedefault"))));
  }

  /** Parses the node-link JSON of NetworkX. */
  static GraphFile parseJson(String text) {
    List<Element> nodes = new ArrayList<>();
    List<Element> edges = new ArrayList<>();
    Map<String, List<Element>> lists = Map.of("nodes", nodes, "edges", edges, "links", edges);
    boolean isDirected = false;
    try (JsonParser json =
        JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build()
            .createParser(text)) {
      json.nextToken();
      for (String key = json.nextName(); key != null; key = json.nextName()) {
        JsonToken value = json.nextToken();
        isDirected |= key.equals("directed") && value == JsonToken.VALUE_TRUE;
        while (value == JsonToken.START_ARRAY
            && lists.containsKey(key)
            && json.nextToken() != JsonToken.END_ARRAY) {
          lists
              .get(key)
              .add(element(json.currentTokenLocation().getLineNr(), json.readValueAsTree()));
        }
        json.skipChildren();
      }
    } catch (JacksonException e) {
      throw error(
          e.getLocation() == null ? 1 : e.getLocation().getLineNr(),
          "this is not JSON: " + e.getOriginalMessage());
    }
    nodes.forEach(
        node -> node.get("name").ifPresent(name -> node.attributes.putIfAbsent("id", name)));
    if (nodes.stream().allMatch(node -> Ints.tryParse(node.require("id")) == null)) {
      edges.forEach(edge -> resolvePositions(edge, nodes));
    }
    return new GraphFile(nodes, edges, isDirected);
  }

  private static Element element(int line, JsonNode json) {
    Element element = new Element(line);
    json.forEachEntry((key, value) ->
        element.attributes.put(key, value.isContainer() ? value.toString() : value.asString("")));
    if (json.isArray()) {
      element.attributes.putAll(
          Map.of("source", json.path(0).asString(""), "target", json.path(1).asString("")));
    } else if (json.path("pos").size() == 2) {
      element.attributes.putAll(
          Map.of("pos.x", json.at("/pos/0").asString(""), "pos.y", json.at("/pos/1").asString("")));
    }
    return element;
  }

  /** Older versions of NetworkX give a node's position in the list instead of its ID. */
  private static void resolvePositions(Element edge, List<Element> nodes) {
    for (String end : List.of("source", "target")) {
      edge.get(end)
          .map(Ints::tryParse)
          .filter(position -> position >= 0 && position < nodes.size())
          .ifPresent(position -> edge.attributes.put(end, nodes.get(position).require("id")));
    }
  }
}
