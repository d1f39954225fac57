package io.vantage.server.api.schema;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableMap;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects the operations of the API and generates their OpenAPI 3.1 document. Add all operations
 * on one thread before you call {@link #toJson}.
 */
public final class Document {
  /** Descriptions of the error responses by status. */
  private static final Map<Integer, String> ERRORS =
      ImmutableMap.of(
          400, "The request is invalid. The field 'errors' lists every invalid part.",
          401, "The token is missing, unknown, revoked or expired.",
          403, "The role of the token does not allow this.",
          404, "No such object. The field 'detail' lists the existing ones.",
          409, "Not possible in the current state. The field 'detail' says why.",
          412, "The object does not match If-Match. Nothing was changed.",
          413, "The body is too large.",
          415, "The Content-Type of the body is not supported.",
          503, "Temporarily unavailable. Retry later.",
          504, "Not done by the deadline. The change may still happen.");

  private final ObjectNode json = Types.parse("{\"openapi\": \"3.1.0\"}");
  private final Map<String, JsonNode> components = new TreeMap<>();
  private final Shapes responseShapes;
  private final Shapes requestShapes;
  private final Class<? extends Record> problem;
  private final Map<String, Operation> operations = new LinkedHashMap<>();

  /**
   * Creates a document without operations.
   *
   * @param problem the type of all error responses
   */
  public Document(String title, String description, Types types, Class<? extends Record> problem) {
    this.responseShapes = new Shapes(types, components, Optional.empty());
    this.requestShapes = responseShapes.forRequests();
    this.problem = problem;
    ObjectNode info = json.putObject("info");
    info.put("title", title).put("version", "1").put("description", description);
    info.putObject("license").put("name", "Apache-2.0").put("identifier", "Apache-2.0");
    json.putArray("servers").addObject().put("url", "/");
  }

  /** Adds a tag, which is the heading of a group of operations. */
  public void tag(String name, String description) {
    json.withArray("/tags").addObject().put("name", name).put("description", description);
  }

  /**
   * Adds the operations of an interface, and returns them sorted by path.
   *
   * @throws IllegalStateException if two operations have the same name
   */
  public List<Operation> add(String tag, Class<?> api) {
    List<Operation> added = new ArrayList<>();
    for (Method javaMethod : api.getDeclaredMethods()) {
      Route route = javaMethod.getAnnotation(Route.class);
      if (route == null) {
        continue;
      }
      String id = javaMethod.getName();
      added.add(new Operation(tag, id, javaMethod, route.value(), requestShapes));
      if (!route.ofSwitch().isEmpty()) {
        String target = Operation.methodOf(route.value()) + " " + route.ofSwitch();
        added.add(new Operation(tag, id + "OfSwitch", javaMethod, target, requestShapes));
      }
    }
    added.sort(
        Comparator.comparing((Operation each) -> each.path).thenComparing(each -> each.method));
    for (Operation each : added) {
      checkState(operations.put(each.id, each) == null, "two operations are named %s", each.id);
    }
    return added;
  }

  /**
   * Returns the document.
   *
   * @throws IllegalStateException if an operation is inconsistent
   */
  public ObjectNode toJson() {
    // Derive all signatures first. After that, no concurrent request can modify the components.
    operations.values().forEach(Operation::signature);
    ObjectNode document = json.deepCopy();
    ObjectNode paths = document.putObject("paths");
    for (Operation each : operations.values()) {
      String method = each.method.toLowerCase(Locale.ROOT);
      paths.withObjectProperty(each.path).set(method, describe(each));
    }
    ObjectNode responses = document.putObject("components").putObject("responses");
    ObjectNode token = document.withObject("/components/securitySchemes/token");
    token
        .put("type", "http")
        .put("scheme", "bearer")
        .put("description", "A token, for example the one that 'vantage token' prints.");
    ObjectNode problemSchema = responseShapes.of(problem).schema();
    for (Map.Entry<Integer, String> each : ERRORS.entrySet()) {
      ObjectNode response = responses.putObject("Problem" + each.getKey());
      content(
          response.put("description", each.getValue()), "application/problem+json", problemSchema);
    }
    document.withObject("/components").putObject("schemas").setAll(components);
    return document;
  }

  private ObjectNode describe(Operation operation) {
    Route route = operation.route;
    ObjectNode described = JsonNodeFactory.instance.objectNode();
    String summary = operation.javaMethod.getAnnotation(Description.class).value();
    described.put("operationId", operation.id).put("summary", summary);
    described.putArray("tags").add(operation.tag);
    ArrayNode security = described.putArray("security");
    if (operation.role != Role.ANYONE) {
      security.addObject().putArray("token").add(operation.role.toString());
    }
    if (!route.notes().isEmpty()) {
      described.put("description", route.notes());
    }
    for (Operation.Parameter each : operation.signature().parameters) {
      ObjectNode schema = each.field().shape().schema();
      described
          .withArray("/parameters")
          .addObject()
          .put("name", each.name())
          .put("in", each.in().name().toLowerCase(Locale.ROOT))
          .put("required", each.isRequired())
          .put("description", schema.path("description").asString())
          .set("schema", schema);
    }
    operation
        .signature()
        .body
        .ifPresent(body -> {
          ObjectNode request = described.putObject("requestBody");
          request.put("required", body.absent().isEmpty());
          Stream.of(route.consumes())
              .forEach(type -> content(request, type, body.shape().schema()));
        });
    ObjectNode responses = described.putObject("responses");
    for (int status : route.statuses()) {
      ObjectNode schema = responseSchema(operation);
      ObjectNode response = responses.putObject(Integer.toString(status));
      String component = schema.path("$ref").asString().replaceFirst(".*/", "");
      JsonNode resolved = components.getOrDefault(component, schema);
      response.put("description", resolved.path("description").asString(summary));
      content(response, route.produces(), schema);
      if (operation.javaMethod.getReturnType() == Tagged.class) {
        ObjectNode tag = response.putObject("headers").putObject("ETag");
        tag.put("description", "Value for If-Match.").putObject("schema").put("type", "string");
      }
    }
    for (int status : operation.errors()) {
      checkState(ERRORS.containsKey(status), "no description of status %s", status);
      responses
          .putObject(Integer.toString(status))
          .put("$ref", "#/components/responses/Problem" + status);
    }
    return described;
  }

  private ObjectNode responseSchema(Operation operation) {
    ObjectNode schema = responseShapes.of(operation.responseType()).schema();
    return operation.list().map(name -> list(name, schema)).orElse(schema);
  }

  /**
   * Returns the schema of a list response. The list is wrapped in an object, so that later versions
   * can add fields.
   */
  private static ObjectNode list(String name, ObjectNode items) {
    return Types.parse(
        """
        {"type": "object", "description": "A list, or the requested part of it.",
         "required": ["%s", "total"],
         "properties": {
           "%s": {"type": "array", "description": "The items, in a stable order.", "items": %s},
           "total": {"type": "integer", "description": "Number of items in the whole list, ignoring 'limit' and 'offset'."}}}
        """
            .formatted(name, name, items));
  }

  private static void content(ObjectNode parent, String mediaType, ObjectNode schema) {
    parent.withObjectProperty("content").putObject(mediaType).set("schema", schema);
  }
}
