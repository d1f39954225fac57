package io.vantage.server.api;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import com.google.common.reflect.TypeToken;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.codec.WireFormat;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Types;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes the JSON of the API, including the types of the network model. Thread-safe. */
public final class Json {
  /** The description of a field with warnings about a change. */
  public static final String WARNINGS =
      "Why the change may have no effect, for example because a port does not exist yet.";

  public static final String OWNER =
      "Name of the app or client that owns the item, by default 'rest'.";

  /** The maximum length of an owner's name, which every rule stores. */
  public static final int MAX_OWNER = 64;

  private static final String MATCH =
      """
      {"type": "object",
       "description": "Values of header fields by OXM name, for example in_port, eth_type or ip_dst.",
       "additionalProperties": {
         "description": "A string or a number.",
         "anyOf": [{"type": "string", "description": "For example 10.0.0.0/24."},
                   {"type": "integer", "description": "For example 6."}]}}
      """;
  private static final String MATCH_OR_TEXT =
      """
      {"description": "Packets to match, by default all.",
       "anyOf": [{"type": "string", "description": "For example in_port=1,ip,ip_dst=10.0.0.2."},
      """
          + MATCH
          + "]}";
  private static final String ACTION =
      """
      {"type": "string", "description":
        "An action in the syntax of ovs-ofctl, for example output:2 or set_field:10.0.0.1->ip_dst."}
      """;
  private static final String ACTIONS =
      """
      {"description": "Actions in order, as a list or a string. Without any, the packet is dropped.",
       "anyOf": [{"type": "string", "description": "Comma-separated, for example 'output:2', or 'drop' for no actions."},
                 {"type": "array", "items":
      """
          + ACTION
          + "}]}";
  private static final String ACTION_LIST =
      "{\"type\": \"array\", \"description\": \"Actions in order.\", \"items\": " + ACTION + "}";

  private static final String COOKIE =
      """
      {"description": "A 48-bit value of your choice.",
       "anyOf": [{"type": "string", "description": "For example 0x1f."},
                 {"type": "integer", "format": "int64", "description": "For example 31."}]}
      """;
  private static final String PORT =
      """
      {"description": "Port number, or the name of a reserved port.",
       "anyOf": [{"type": "integer", "format": "int64", "minimum": 0, "maximum": 4294967295, "description": "For example 1."},
                 {"type": "string", "description": "For example 'local'."}]}
      """;
  private static final String CONNECT_POINT =
      """
      {"type": "object", "description": "A port of a switch.", "required": ["dpid", "port"],
       "properties": {"dpid": {"type": "string", "description": "Datapath ID of the switch."}, "port":
      """
          + PORT
          + "}}";
  private static final String CONNECT_POINT_OR_TEXT =
      """
      {"description": "A port of a switch.",
       "anyOf": [{"type": "string", "description": "DPID/PORT, for example 1/2."},
      """
          + CONNECT_POINT
          + "]}";

  public static final Types TYPES =
      new Types()
          .text(
              DatapathId.class,
              DatapathId::parse,
              "Datapath ID of a switch (or its name, in a request)",
              "0000000000000001")
          .text(MacAddress.class, MacAddress::parse, "MAC address", "00:00:00:00:00:0a")
          .text(PartitionId.class, Json::partition, "Name of a partition", "p1")
          .text(ReplicaId.class, Json::replica, "Name of a replica", "r1")
          .text(Instant.class, Instant::parse, "A time", "2026-01-31T12:00:00Z")
          .text(
              HostName.class,
              HostName::parse,
              "Name, MAC address or IP address of a host",
              "10.0.0.1")
          .text(Key.class, Key::new, "Up to 100 letters, digits, dots, - or _", "web")
          .text(Role.class, Role::parse, "Role: viewer, operator or administrator", "viewer")
          .text(ETag.class, ETag::parse, "ETag that the object must have, or * for any", "\"7\"")
          .names(FlowState.class)
          .names(TokenKind.class)
          .names(IntentStatus.State.class)
          .names(AwaitedState.class)
          .custom(
              PortNumber.class,
              PORT,
              PortNumber::toJson,
              port -> PortNumber.parse(port.asString("")))
          .custom(ConnectPoint.class, CONNECT_POINT, Json::fields, Json::connectPoint)
          .inRequests(ConnectPoint.class, CONNECT_POINT_OR_TEXT, Json::connectPoint)
          .custom(MatchSpec.class, MATCH, Json::fields, Json::match)
          .inRequests(MatchSpec.class, MATCH_OR_TEXT, Json::match)
          .custom(Match.class, MATCH, match -> fields(MatchSpec.of(match)), Json::parsedMatch)
          .inRequests(Match.class, MATCH_OR_TEXT, Json::parsedMatch)
          .custom(ActionSpec.class, ACTION_LIST, ActionSpec::items, Json::actions)
          .inRequests(ActionSpec.class, ACTIONS, Json::actions)
          .custom(
              Action.class,
              ACTION,
              ActionText::text,
              action -> ActionText.parseList(text(action)).get(0))
          .inRequests(
              new TypeToken<List<Action>>() {}.getType(),
              ACTIONS,
              node -> ActionText.parseList(actions(node).text()))
          .custom(
              Cookie.class,
              COOKIE,
              Cookie::toString,
              node -> new Cookie(Field.unsigned(node.asString(""))))
          .inRequests(Cookie.class, COOKIE, node -> Cookie.parse(node.asString("")))
          .inRequests(
              Commit.class, "{\"type\": \"string\"}", node -> Commit.parse(node.asString("")));

  public static final JsonMapper MAPPER = TYPES.mapper();

  private Json() {}

  public static byte[] write(Object value) {
    return MAPPER.writeValueAsBytes(value);
  }

  /**
   * Reads JSON that Vantage has written, and ignores unknown fields.
   *
   * @throws UncheckedIOException if the JSON does not fit the type
   */
  public static <T> T read(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (JacksonException e) {
      throw new UncheckedIOException(new IOException(e.getOriginalMessage(), e));
    }
  }

  /** Returns a function that checks JSON like the body of a request, and fails with status 400. */
  public static <T> Function<JsonNode, T> requestReader(Class<T> type) {
    var reader = TYPES.reader(type);
    return json -> {
      List<FieldError> errors = new ArrayList<>();
      return reader.apply(json, errors).orElseThrow(() -> ApiException.badRequest(errors));
    };
  }

  /** Returns the value of a match field as a number if it is decimal, and otherwise as a string. */
  public static Object matchValue(String text) {
    Integer number = text.length() < 10 ? Ints.tryParse(text) : null;
    return number == null ? text : number;
  }

  /**
   * Parses {@code DPID/PORT}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static ConnectPoint connectPoint(String text) {
    int slash = text.lastIndexOf('/');
    checkArgument(slash > 0, "must be DPID/PORT, for example 1/2, got %s", text);
    return new ConnectPoint(
        DatapathId.parse(text.substring(0, slash)), PortNumbers.parse(text.substring(slash + 1)));
  }

  private static ConnectPoint connectPoint(JsonNode node) {
    return connectPoint(
        node.isObject()
            ? node.path("dpid").asString("") + "/" + node.path("port").asString("")
            : node.asString(""));
  }

  /**
   * Parses the name of a partition. An invalid name fails with status 404, like any other partition
   * that does not exist.
   */
  public static PartitionId partition(String name) {
    try {
      return new PartitionId(name);
    } catch (IllegalArgumentException e) {
      throw ApiException.notFound("no partition " + name + ". Names are like p1");
    }
  }

  /**
   * Parses the name of a replica. An invalid name fails with status 404, like any other replica
   * that does not exist.
   */
  public static ReplicaId replica(String name) {
    try {
      return new ReplicaId(name);
    } catch (IllegalArgumentException e) {
      throw ApiException.notFound("no replica " + name + ". Names are like r1");
    }
  }

  private static Map<String, Object> fields(ConnectPoint point) {
    return ImmutableMap.of("dpid", point.dpid(), "port", new PortNumber(point.port()));
  }

  private static Object fields(MatchSpec match) {
    return match.text().isEmpty()
        ? Maps.transformValues(match.fields(), Json::matchValue)
        : match.text();
  }

  /** Reads a match that belongs to no single switch, such as that of an intent. */
  private static Match parsedMatch(JsonNode node) {
    return match(node).parse(TargetSwitch.ANY);
  }

  private static MatchSpec match(JsonNode node) {
    if (node.isString()) {
      return MatchSpec.of(node.asString());
    }
    checkArgument(
        node.isObject(), "must be an object of fields or a string, got %s", Types.kind(node));
    Map<String, String> values = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      JsonNode value = field.getValue();
      checkArgument(
          value.isString() || value.isIntegralNumber(),
          "%s: must be a string or a whole number, got %s",
          field.getKey(),
          Types.kind(value));
      values.put(field.getKey(), value.asString());
    }
    return new MatchSpec("", values);
  }

  private static ActionSpec actions(JsonNode node) {
    List<JsonNode> items = node.isArray() ? ImmutableList.copyOf(node) : List.of(node);
    return new ActionSpec(items.stream().map(Json::text).toList());
  }

  private static String text(JsonNode action) {
    checkArgument(
        action.isString(),
        "must be a list of strings such as \"output:2\", got %s",
        Types.kind(action));
    return action.asString();
  }

  /**
   * Declares a call between replicas whose messages are JSON. Use it for records of the API, so
   * that a later release can add fields to them.
   */
  public static <Q, R> Rpc<Q, R> rpc(String subject, Class<Q> request, Class<R> response) {
    return new Rpc<>("admin/" + subject, wireFormat(request), wireFormat(response));
  }

  private static <T> WireFormat<T> wireFormat(Class<T> type) {
    return new WireFormat<>(type, Json::write, bytes -> read(bytes, type));
  }
}
