package io.vantage.devtools.docs;

import static io.vantage.devtools.docs.Reference.code;
import static io.vantage.devtools.docs.Reference.table;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Streams;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Converts the OpenAPI document of a replica to Markdown, so that the site can search it. */
final class RestReference {
  private RestReference() {}

  /** Returns a section for each group of operations, and one with all data types. */
  static String markdown(JsonNode document) {
    StringBuilder text = new StringBuilder();
    for (JsonNode tag : document.path("tags")) {
      text.append("\n## %s\n%s\n".formatted(tag.path("name").asString(), description(tag)));
      for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
        for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
          if (method.getValue().at("/tags/0").equals(tag.path("name"))) {
            String title = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
            text.append(operation(title, method.getValue()));
          }
        }
      }
    }
    text.append("\n## Data types\n");
    for (Map.Entry<String, JsonNode> schema : document.at("/components/schemas").properties()) {
      text.append(dataType(schema.getKey(), schema.getValue()));
    }
    return text.toString();
  }

  private static String operation(String title, JsonNode operation) {
    JsonNode success = operation.path("responses").iterator().next();
    return "\n### %s\n%s. %s\n\n- Role: %s\n"
            .formatted(
                title,
                operation.path("summary").asString(),
                description(operation),
                operation.at("/security/0/token/0").asString("none"))
        + content("Request", operation.path("requestBody"))
        + content("Response", success)
        + table(
            List.of("parameter", "type", "description"),
            Streams.stream(operation.path("parameters"))
                .map(each -> row(each.path("name").asString(), each.path("schema"))));
  }

  private static String content(String label, JsonNode message) {
    return Streams.stream(message.path("content"))
        .limit(1)
        .map(content -> "- %s: %s\n".formatted(label, type(content.path("schema"))))
        .collect(joining());
  }

  private static String dataType(String name, JsonNode schema) {
    String fields =
        table(
            List.of("field", "type", "description"),
            fields(schema).map(field -> row(field.getKey(), field.getValue())));
    return "\n(type-%s)=\n### %1$s\n%s\n%s"
        .formatted(name, description(schema), fields.isEmpty() ? "\n" + type(schema) : fields);
  }

  private static List<String> row(String name, JsonNode schema) {
    String fallback =
        schema.has("default") ? " Default: " + code(schema.path("default").toString()) : "";
    return List.of(code(name), type(schema), description(schema) + fallback);
  }

  private static String type(JsonNode schema) {
    JsonNode alternatives = schema.has("oneOf") ? schema.path("oneOf") : schema.path("anyOf");
    if (schema.has("$ref")) {
      return "[%s](type-%1$s)".formatted(schema.path("$ref").asString().replaceFirst(".*/", ""));
    } else if (schema.has("enum")) {
      return Streams.stream(schema.path("enum"))
          .map(it -> code(it.asString()))
          .collect(joining(", "));
    } else if (!alternatives.isEmpty()) {
      return Streams.stream(alternatives).map(RestReference::type).collect(joining(" or "));
    } else if (schema.has("items")) {
      return "list of " + type(schema.path("items"));
    } else if (schema.has("properties")) {
      return fields(schema)
          .map(field -> "%s (%s)".formatted(code(field.getKey()), type(field.getValue())))
          .collect(joining(", ", "object with ", ""));
    }
    JsonNode names = schema.path("type");
    return names.isArray()
        ? Streams.stream(names).map(JsonNode::asString).collect(joining(" or "))
        : names.asString("any");
  }

  private static Stream<Map.Entry<String, JsonNode>> fields(JsonNode schema) {
    return schema.path("properties").properties().stream();
  }

  private static String description(JsonNode node) {
    return node.path("description").asString().replace("<", "&lt;").replace('\n', ' ');
  }
}
