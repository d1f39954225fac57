package io.vantage.apps.intent;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.path.Constraints;
import io.vantage.path.Metric;
import io.vantage.path.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts intents and their statuses to and from the JSON text that is kept in the replicated
 * state. This format is independent of the REST API.
 *
 * <p>Unknown fields are ignored, so that a newer version can add fields during a rolling upgrade.
 */
public final class IntentCodec {
  private static final JsonMapper JSON = new JsonMapper();

  private IntentCodec() {}

  /** Returns the stored form of an operator's intent. */
  public static String encode(Intent intent) {
    return encode(intent, Optional.empty());
  }

  /** Returns the stored form of an intent, with the app that owns it. */
  public static String encode(Intent intent, Optional<String> app) {
    ObjectNode json = JSON.createObjectNode().put("number", intent.id().number());
    app.ifPresent(owner -> json.put("app", owner));
    switch (intent) {
      case Intent.HostToHost hosts -> {
        json.put("type", "host-to-host").put("vlan", hosts.a().vlan());
        json.put("a", hosts.a().mac().toString()).put("b", hosts.b().mac().toString());
      }
      case Intent.PointToPoint pair -> {
        json.put("type", "point-to-point");
        json.put("ingress", pair.ingress().toString()).put("egress", pair.egress().toString());
        putList(json, "match", pair.selector().fields(), Object::toString);
      }
      case Intent.MultiPoint tree -> {
        json.put("type", "multi-point");
        putList(json, "ingresses", tree.ingresses(), Object::toString);
        putList(json, "egresses", tree.egresses(), Object::toString);
        putList(json, "match", tree.selector().fields(), Object::toString);
      }
    }
    Constraints constraints = intent.constraints();
    putList(json, "avoidSwitches", constraints.avoidSwitches(), Object::toString);
    putList(json, "avoidLinks", constraints.avoidLinks(), IntentCodec::text);
    constraints.maxLatency().ifPresent(max -> json.put("maxLatencyNanos", max.toNanos()));
    if (constraints.metric() != Metric.HOPS) {
      json.put("metric", constraints.metric().name());
    }
    json.put("bandwidthMbps", constraints.bandwidthMbps()).put("protect", intent.protect());
    return json.toString();
  }

  /** Returns the stored form of a status. */
  public static String encode(IntentStatus status) {
    ObjectNode json = JSON.createObjectNode().put("state", status.state().name());
    ArrayNode routes =
        json.put("reason", status.reason()).put("version", status.version()).putArray("paths");
    for (Route route : status.routes()) {
      ObjectNode item = routes.addObject().put("unprotected", route.unprotected());
      item.put("from", route.path().from().toString()).put("to", route.path().to().toString());
      putList(item, "links", route.path().links(), IntentCodec::text);
      route
          .backup()
          .ifPresent(backup -> putList(item, "backup", backup.links(), IntentCodec::text));
    }
    return json.toString();
  }

  /** Parses a stored intent. If that is impossible, the result holds the reason. */
  public static StoredIntent decode(String text) {
    try {
      JsonNode json = JSON.readTree(text);
      return new StoredIntent(
          Optional.of(intent(json)),
          Optional.ofNullable(json.get("app")).map(JsonNode::asString),
          "");
    } catch (StreamReadException e) {
      return StoredIntent.unreadable("it is not JSON");
    } catch (JacksonException e) {
      return StoredIntent.unreadable(e.getOriginalMessage());
    } catch (RuntimeException e) {
      return StoredIntent.unreadable(e.getMessage());
    }
  }

  /**
   * Parses a stored status. Returns empty if the text cannot be parsed. The app then writes a new
   * status.
   */
  public static Optional<IntentStatus> decodeStatus(String text) {
    try {
      JsonNode json = JSON.readTree(text);
      return Optional.of(
          new IntentStatus(
              IntentStatus.State.valueOf(json.required("state").asString()),
              json.path("reason").asString(),
              json.required("version").asLong(),
              Streams.stream(json.path("paths")).map(IntentCodec::route).toList()));
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }

  private static Intent intent(JsonNode json) {
    IntentId id = new IntentId(json.required("number").asInt());
    boolean protect = json.path("protect").asBoolean();
    Match match = new Match(list(json, "match", IntentCodec::matchField));
    Constraints constraints =
        new Constraints(
            Set.copyOf(list(json, "avoidSwitches", DatapathId::parse)),
            Set.copyOf(list(json, "avoidLinks", IntentCodec::link)),
            json.path("bandwidthMbps").asLong(),
            Optional.ofNullable(json.get("maxLatencyNanos"))
                .map(nanos -> Duration.ofNanos(nanos.asLong())),
            Metric.valueOf(json.path("metric").asString("HOPS")));
    String type = json.required("type").asString();
    return switch (type) {
      case "host-to-host" ->
          new Intent.HostToHost(id, host(json, "a"), host(json, "b"), constraints, protect);
      case "point-to-point" ->
          new Intent.PointToPoint(
              id, port(json, "ingress"), port(json, "egress"), match, constraints, protect);
      case "multi-point" ->
          new Intent.MultiPoint(
              id,
              Set.copyOf(list(json, "ingresses", IntentCodec::port)),
              Set.copyOf(list(json, "egresses", IntentCodec::port)),
              match,
              constraints);
      default -> throw new IllegalArgumentException("unknown type '" + type + "'");
    };
  }

  private static Route route(JsonNode json) {
    Function<String, Path> path =
        name -> new Path(port(json, "from"), port(json, "to"), list(json, name, IntentCodec::link));
    return new Route(
        path.apply("links"),
        Optional.of("backup").filter(json::has).map(path),
        json.path("unprotected").asString());
  }

  private static HostKey host(JsonNode json, String name) {
    return new HostKey(MacAddress.parse(json.required(name).asString()), json.path("vlan").asInt());
  }

  private static MatchField matchField(String text) {
    List<String> parts = Splitter.on('=').splitToList(text);
    return Field.named(parts.get(0))
        .orElseThrow(() -> new IllegalArgumentException("unknown match field in '" + text + "'"))
        .parse(parts.get(1));
  }

  private static ConnectPoint port(JsonNode json, String name) {
    return port(json.required(name).asString());
  }

  private static ConnectPoint port(String text) {
    List<String> parts = Splitter.on('/').splitToList(text);
    return new ConnectPoint(DatapathId.parse(parts.get(0)), PortNumbers.parse(parts.get(1)));
  }

  private static Link link(String text) {
    List<String> parts = Splitter.on('>').splitToList(text);
    return new Link(port(parts.get(0)), port(parts.get(1)));
  }

  private static String text(Link link) {
    return link.from() + ">" + link.to();
  }

  private static <T> List<T> list(JsonNode json, String name, Function<String, T> parser) {
    return Streams.stream(json.path(name)).map(JsonNode::asString).map(parser).toList();
  }

  private static <T> void putList(
      ObjectNode json, String name, Collection<T> items, Function<T, String> formatter) {
    items.stream().map(formatter).forEach(json.putArray(name)::add);
  }
}
