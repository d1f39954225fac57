package io.vantage.server.rest;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.common.reflect.TypeToken;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.DesiredEntry;
import io.vantage.model.Field;
import io.vantage.model.FlowState;
import io.vantage.model.GroupEntry;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Match;
import io.vantage.model.MeterEntry;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.network.Receipt;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Types;
import io.vantage.server.rest.NetworkResource.Endpoint;
import io.vantage.server.rest.SeerResource.Figure;
import io.vantage.server.security.Token;
import io.vantage.server.text.ActionText;
import io.vantage.server.text.MatchText;
import io.vantage.southbound.Cookies;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The JSON forms of types that are the same in all requests and responses. Records that exist only
 * for the API need none.
 */
public final class Json {
  /** Description of the warnings about a change. */
  static final String WARNINGS =
      "What keeps the change from having its effect, such as a port that does not exist yet.";

  static final String OWNER = "Owner; rest by default.";

  /** Every replica and log entry stores it. */
  static final int MAX_OWNER = 64;

  private static final String MATCH =
      """
      {"type": "object",
       "description": "Values of header fields by OXM name, for example in_port, eth_type or ip_dst.",
       "additionalProperties": {
         "description": "A string or a number.",
         "anyOf": [{"type": "string", "description": "For example 10.0.0.0/24."},
                   {"type": "integer", "description": "For example 6."}]}}
      """;

  private static final String MATCH_SENT =
      """
      {"description": "Packets to match; by default all.",
       "anyOf": [%s, {"type": "string", "description": "For example in_port=1,ip,ip_dst=10.0.0.2."}]}
      """
          .formatted(MATCH);

  private static final String ACTION =
      """
      {"type": "string",
       "description": "output:PORT, group:ID, set_field:FIELD=VALUE, push_vlan, pop_vlan, set_queue:ID or dec_ttl."}
      """;

  private static final Type ACTIONS = new TypeToken<List<Action>>() {}.getType();

  private static final String ACTIONS_SENT =
      """
      {"description": "Actions in order, as a list or a string; none drops the packet.",
       "anyOf": [{"type": "array", "items": %s},
                 {"type": "string", "description": "Comma-separated, for example output:2; or drop."}]}
      """
          .formatted(ACTION);

  private static final String COOKIE =
      """
      {"description": "48-bit value of your choice.",
       "anyOf": [{"type": "string", "description": "For example 0x1f."},
                 {"type": "integer", "description": "For example 31."}]}
      """;

  public static final Types TYPES =
      new Types()
          .text(DatapathId.class, DatapathId::parse, "Datapath ID of a switch", "0000000000000001")
          .text(MacAddress.class, MacAddress::parse, "MAC address", "00:00:00:00:00:0a")
          .text(
              PartitionId.class,
              named("no partition %s; names are like p1", PartitionId::new),
              "Name of a partition",
              "p1")
          .text(
              ReplicaId.class,
              named("no replica %s; names are like r1", ReplicaId::new),
              "Name of a replica",
              "r1")
          .text(Instant.class, Instant::parse, "A time", "2026-01-31T12:00:00Z")
          .text(HostName.class, HostName::parse, "MAC or IP address of a host", "10.0.0.1")
          .text(Endpoint.class, Endpoint::parse, "A host or a switch by its address or ID", "1")
          .text(Key.class, Key::new, "Up to 100 letters, digits, dots, - or _", "web")
          .text(Role.class, Role::parse, "Role: viewer, operator or administrator", "viewer")
          .text(ETag.class, ETag::parse, "ETag that the object must have, * for any", "\"7\"")
          .names(FlowState.class)
          .names(Token.Kind.class)
          .names(IntentStatus.State.class)
          .names(FlowsResource.Wait.class)
          .shown(OpenFlowVersion.class, String.class, OpenFlowVersion::toString)
          .shown(PortNumber.class, PortNumber.SCHEMA, PortNumber::shown)
          .sent(PortNumber.class, PortNumber.SCHEMA, PortNumber::parse)
          .shown(ConnectPoint.class, PlaceAnswer.class, PlaceAnswer::of)
          .sent(ConnectPoint.class, PlaceAnswer.SENT, PlaceAnswer::parse)
          .shown(Port.class, NetworkResource.PortAnswer.class, NetworkResource.PortAnswer::of)
          .shown(Host.class, NetworkResource.HostAnswer.class, NetworkResource.HostAnswer::of)
          .shown(Match.class, MATCH, Json::fields)
          .sent(Match.class, MATCH_SENT, Json::match)
          .shown(Action.class, ACTION, ActionText::text)
          .sent(ACTIONS, ACTIONS_SENT, Json::actions)
          .shown(Cookie.class, COOKIE, cookie -> "0x" + Long.toHexString(cookie.value()))
          .sent(Cookie.class, COOKIE, Json::cookie)
          .shown(GroupEntry.class, GroupsResource.GroupAnswer.class, GroupsResource.GroupAnswer::of)
          .shown(MeterEntry.class, MetersResource.MeterAnswer.class, MetersResource.MeterAnswer::of)
          .shown(Figure.class, "{\"type\": [\"number\", \"null\"]}", Figure::shown)
          .shown(Receipt.class, ReceiptAnswer.class, ReceiptAnswer::of)
          .sent(Receipt.class, "{\"type\": \"string\"}", ReceiptAnswer::parse);

  private static final JsonMapper JSON = TYPES.mapper();

  /** Number of items of a list that are written at once. */
  private static final int LIST_PART = 32;

  private Json() {}

  /** Makes an invalid name what it is for clients: that of something that does not exist. */
  private static <T> Function<String, T> named(String error, Function<String, T> constructor) {
    return name -> {
      try {
        return constructor.apply(name);
      } catch (IllegalArgumentException e) {
        throw Problem.notFound(error.formatted(name));
      }
    };
  }

  static byte[] write(Object answer) {
    try {
      return JSON.writeValueAsBytes(answer);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns an object with a list and a total, whose items are written only as it is read. */
  static InputStream list(String name, Iterable<?> items, int total) {
    Iterator<?> left = items.iterator();
    Iterator<byte[]> middle =
        new AbstractIterator<>() {
          private boolean first = true;

          @Override
          protected byte[] computeNext() {
            if (!left.hasNext()) {
              return endOfData();
            }
            byte[] part = write(Lists.newArrayList(Iterators.limit(left, LIST_PART)));
            part[0] = (byte) (first ? '[' : ',');
            first = false;
            return Arrays.copyOf(part, part.length - 1);
          }
        };
    String begin = "{\"" + name + "\":" + (left.hasNext() ? "" : "[");
    String end = "],\"total\":" + total + "}";
    Iterator<byte[]> parts =
        Iterators.concat(
            List.of(begin.getBytes(UTF_8)).iterator(),
            middle,
            List.of(end.getBytes(UTF_8)).iterator());
    return new SequenceInputStream(
        Iterators.asEnumeration(Iterators.transform(parts, ByteArrayInputStream::new)));
  }

  /** Reads JSON written by this release or another one; ignores unknown fields. */
  static <T> T read(byte[] json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Name that a client gives to something. */
  public record Key(String name) {
    private static final Pattern RULE = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    public Key {
      checkArgument(
          RULE.matcher(name).matches(),
          "must consist of 1 to 100 letters, digits, dots, - or _, got %s",
          name);
    }
  }

  /** A port number; a reserved port is written as its name. */
  record PortNumber(int number) {
    static final String SCHEMA =
        """
        {"description": "Port number, or the name of a reserved port.",
         "anyOf": [{"type": "integer", "minimum": 0, "maximum": 4294967295, "description": "For example 1."},
                   {"type": "string", "description": "For example local."}]}
        """;

    Object shown() {
      String text = PortNumbers.text(number);
      boolean named = !Character.isDigit(text.charAt(0));
      return named ? text : (Object) Integer.toUnsignedLong(number);
    }

    static PortNumber parse(JsonNode node) {
      return new PortNumber(PortNumbers.parse(node.asText()));
    }
  }

  @Description("A port of a switch, where a link or a host is attached.")
  record PlaceAnswer(DatapathId dpid, PortNumber port) {
    static final String SENT =
        """
        {"description": "A port of a switch.",
         "anyOf": [{"$ref": "#/components/schemas/Place"},
                   {"type": "string", "description": "DPID/PORT, for example 1/2."}]}
        """;

    static PlaceAnswer of(ConnectPoint point) {
      return new PlaceAnswer(point.dpid(), new PortNumber(point.port()));
    }

    static ConnectPoint parse(JsonNode node) {
      return parse(
          node.isObject()
              ? node.path("dpid").asText() + "/" + node.path("port").asText()
              : node.asText());
    }

    /** Parses {@code DPID/PORT}. */
    static ConnectPoint parse(String text) {
      int slash = text.lastIndexOf('/');
      checkArgument(slash > 0, "must be DPID/PORT, for example 1/2, got %s", text);
      return new ConnectPoint(
          DatapathId.parse(text.substring(0, slash)), PortNumbers.parse(text.substring(slash + 1)));
    }
  }

  @Description("Position of a committed change. Reads take it as minIndex=PARTITION:INDEX.")
  record ReceiptAnswer(
      PartitionId partition, @Description("Index in the partition's log.") long index) {
    static ReceiptAnswer of(Receipt receipt) {
      return new ReceiptAnswer(receipt.partition(), receipt.index());
    }

    /** Parses {@code PARTITION:INDEX}. */
    static Receipt parse(JsonNode node) {
      String text = node.asText();
      int colon = text.indexOf(':');
      Long index = Longs.tryParse(text.substring(colon + 1));
      if (colon < 1 || index == null || index < 0) {
        throw new IllegalArgumentException(
            "must be PARTITION:INDEX, for example p1:123, got " + text);
      }
      return new Receipt(new PartitionId(text.substring(0, colon)), index);
    }
  }

  @Description("Position of a committed change, and warnings about it.")
  record CheckedReceiptAnswer(
      @JsonUnwrapped ReceiptAnswer commit, @Description(WARNINGS) List<String> warnings) {
    static CheckedReceiptAnswer of(Receipt commit, List<String> warnings) {
      return new CheckedReceiptAnswer(ReceiptAnswer.of(commit), warnings);
    }
  }

  /** Selects flow rules, groups or meters for a list. */
  record Filter(
      @Description("Only items in this state.") Optional<FlowState> state,
      @Description("Only items of this owner.") @Bounds(min = 1, max = 64) Optional<String> owner) {
    boolean takes(FlowState itsState, String itsOwner) {
      return (state.isEmpty() || state.get() == itsState)
          && (owner.isEmpty() || owner.get().equals(itsOwner));
    }
  }

  /** State of a flow rule, group or meter on its switch. */
  record ProgressAnswer(
      FlowState state,
      @Description("Why it FAILED, or why it has no effect although it is ADDED; else empty.")
          String reason,
      @Description("Revision number; grows with every change to a definition in the partition.")
          long revision) {
    static ProgressAnswer of(DesiredEntry entry) {
      return new ProgressAnswer(entry.state(), entry.reason(), entry.revision());
    }
  }

  /** A cookie that the sender of a rule has chosen. */
  record Cookie(long value) {}

  private static Map<String, Object> fields(Match match) {
    return Maps.transformValues(MatchText.values(match), Json::value);
  }

  /** Returns the value of a match field: a decimal number as a number, any other as a string. */
  static Object value(String text) {
    Integer number = text.length() < 10 ? Ints.tryParse(text) : null;
    return number == null ? text : number;
  }

  private static Match match(JsonNode node) {
    if (node.isTextual()) {
      return MatchText.parse(node.asText());
    }
    checkArgument(
        node.isObject(), "must be an object of fields or a string, got %s", Types.kind(node));
    Map<String, String> values = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      if (!field.getValue().isTextual() && !field.getValue().isIntegralNumber()) {
        throw new IllegalArgumentException(
            "%s: must be a string or a whole number, got %s"
                .formatted(field.getKey(), Types.kind(field.getValue())));
      }
      values.put(field.getKey(), field.getValue().asText());
    }
    return MatchText.of(values.entrySet());
  }

  private static List<Action> actions(JsonNode node) {
    List<JsonNode> items = node.isArray() ? ImmutableList.copyOf(node) : List.of(node);
    return items.size() == 1
        ? ActionText.parseList(text(items.get(0))) // may be "drop"
        : items.stream().map(item -> ActionText.parse(text(item))).toList();
  }

  private static String text(JsonNode action) {
    checkArgument(
        action.isTextual(),
        "must be a list of strings such as \"output:2\", got %s",
        Types.kind(action));
    return action.asText();
  }

  private static Cookie cookie(JsonNode node) {
    try {
      long value = Field.unsigned(node.asText());
      if (value >>> 48 == 0 || Cookies.isReplicated(value)) {
        return new Cookie(Cookies.ownerCookie(value));
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw new IllegalArgumentException("must be a 48-bit number, for example 0x1f or 31");
  }
}
