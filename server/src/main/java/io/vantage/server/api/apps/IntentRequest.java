package io.vantage.server.api.apps;

import static io.vantage.model.InvalidFieldException.checkField;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableMap;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.HostKey;
import io.vantage.path.Constraints;
import io.vantage.path.Metric;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.HostName;
import io.vantage.server.api.Json;
import io.vantage.server.api.apps.IntentApi.IntentResponse;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** The definition of an intent in requests, responses and exports. */
@Description("A connection between hosts or ports.")
@RequestBody(
    response = IntentResponse.class,
    examples = {
      """
      {"type": "host-to-host", "a": "00:00:00:00:00:01", "b": "00:00:00:00:00:02",
       "protect": true, "avoidSwitches": ["7"], "bandwidthMbps": 100}
      """,
      """
      {"type": "point-to-point", "ingress": ["1/3"], "egress": ["2/1"], "match": "ip,ip_dst=10.0.0.2"}
      """
    })
public record IntentRequest(
    @Description("Kind of connection. Every request needs it.") Optional<Type> type,
    @Description(HOST) Optional<HostName> a,
    @Description(HOST) Optional<HostName> b,
    @Description("VLAN of both hosts, or 0 for untagged.") @Bounds(max = 4094)
        Optional<Integer> vlan,
    @Description("Ports where packets enter the network." + PORTS) @Bounds(max = MAX_ITEMS)
        Optional<List<ConnectPoint>> ingress,
    @Description("Ports where packets leave the network." + PORTS) @Bounds(max = MAX_ITEMS)
        Optional<List<ConnectPoint>> egress,
    Optional<Match> match,
    @Description("Whether to keep a backup path ready that shares no link with the first.")
        @Default("false")
        boolean protect,
    @Description("Switches that the path must avoid.") @Bounds(max = MAX_ITEMS) @Default("[]")
        List<DatapathId> avoidSwitches,
    @Description("Links that the path must avoid, in both directions.")
        @Bounds(max = MAX_ITEMS)
        @Default("[]")
        List<Link> avoidLinks,
    @Description("Bandwidth that each link must have available, in Mbit/s, or 0 for any.")
        @Bounds(max = Constraints.MAX_BANDWIDTH_MBPS)
        @Default("0")
        long bandwidthMbps,
    @Description(
            "Maximum latency of the path in milliseconds. The intent then takes the fastest path.")
        @Bounds(max = 60_000)
        Optional<Double> maxLatencyMillis,
    @Description("What makes a path the best one. The default is hops.") Optional<Metric> metric) {

  private static final long MAX_ITEMS = 100;
  private static final String HOST =
      "MAC address of a host, for type 'host-to-host'. A request may name a known"
          + " host by its IP address.";
  private static final String PORTS =
      " Type 'point-to-point' has one ingress and one egress port. Type 'multi-point'"
          + " has either one ingress and many egress ports, or the reverse.";

  /** Stands for the definition of a stored intent that cannot be read. */
  public static final IntentRequest UNREADABLE =
      Json.read(
          "{\"protect\":false,\"avoidSwitches\":[],\"avoidLinks\":[],\"bandwidthMbps\":0}"
              .getBytes(UTF_8),
          IntentRequest.class);

  /** The kinds of connections. */
  public enum Type {
    HOST_TO_HOST,
    POINT_TO_POINT,
    MULTI_POINT
  }

  public static IntentRequest of(Intent intent) {
    Optional<Intent.HostToHost> hosts = cast(Intent.HostToHost.class, intent);
    Optional<Intent.PointToPoint> pair = cast(Intent.PointToPoint.class, intent);
    Optional<Intent.MultiPoint> tree = cast(Intent.MultiPoint.class, intent);
    Type portType = pair.isPresent() ? Type.POINT_TO_POINT : Type.MULTI_POINT;
    Constraints constraints = intent.constraints();
    return new IntentRequest(
        Optional.of(hosts.isPresent() ? Type.HOST_TO_HOST : portType),
        hosts.map(each -> HostName.parse(each.a().mac().toString())),
        hosts.map(each -> HostName.parse(each.b().mac().toString())),
        hosts.map(each -> each.a().vlan()),
        pair.map(each -> List.of(each.ingress()))
            .or(() -> tree.map(all -> List.copyOf(all.ingresses()))),
        pair.map(each -> List.of(each.egress()))
            .or(() -> tree.map(all -> List.copyOf(all.egresses()))),
        hosts.isPresent() ? Optional.empty() : Optional.of(intent.selector()),
        intent.protect(),
        List.copyOf(constraints.avoidSwitches()),
        List.copyOf(constraints.avoidLinks()),
        constraints.bandwidthMbps(),
        constraints.maxLatency().map(latency -> latency.toNanos() / 1e6),
        Optional.of(constraints.metric()).filter(metric -> metric != Metric.HOPS));
  }

  private static <I extends Intent> Optional<I> cast(Class<I> type, Intent intent) {
    return Optional.of(intent).filter(type::isInstance).map(type::cast);
  }

  /** Returns the intent, if it names its hosts by their MAC addresses. */
  public Intent toIntent(IntentId id) {
    return toIntent(
        id,
        (field, name) -> {
          throw ApiException.badRequest(field, "must be a MAC address, got " + name);
        });
  }

  /**
   * Returns the intent. Fails with an {@link ApiException} or an {@link InvalidFieldException} if
   * the fields contradict each other.
   *
   * @param findHost finds a host by its IP address, given the field {@code a} or {@code b}
   */
  public Intent toIntent(IntentId id, BiFunction<String, HostName, Host> findHost) {
    checkField(type.isPresent(), "type", "is missing: host-to-host, point-to-point or multi-point");
    boolean betweenHosts = type.get() == Type.HOST_TO_HOST;
    List<FieldError> errors = new ArrayList<>();
    checkPresence("a", a, betweenHosts, true, errors);
    checkPresence("b", b, betweenHosts, true, errors);
    checkPresence("vlan", vlan, betweenHosts, false, errors);
    checkPresence("ingress", ingress, !betweenHosts, true, errors);
    checkPresence("egress", egress, !betweenHosts, true, errors);
    checkPresence("match", match, !betweenHosts, false, errors);
    ApiException.check(errors);
    checkField(
        maxLatencyMillis.isEmpty() || metric.orElse(Metric.LATENCY) == Metric.LATENCY,
        "metric",
        "must be latency, because the intent has a maximum latency");
    Constraints constraints =
        new Constraints(
            Set.copyOf(avoidSwitches),
            Set.copyOf(avoidLinks),
            bandwidthMbps,
            maxLatencyMillis.map(millis -> Duration.ofNanos(Math.round(millis * 1e6))),
            metric.orElse(Metric.HOPS));
    return betweenHosts ? hostIntent(id, findHost, constraints) : portIntent(id, constraints);
  }

  private void checkPresence(
      String name, Optional<?> value, boolean allowed, boolean required, List<FieldError> errors) {
    if (!allowed && value.isPresent()) {
      errors.add(
          new FieldError(
              name, "is not allowed in an intent of type " + Types.jsonName(type.get())));
    } else if (required && allowed && value.isEmpty()) {
      errors.add(new FieldError(name, "is missing"));
    }
  }

  /** Resolves IP addresses once, so the intent stays with the hosts that have them now. */
  private Intent hostIntent(
      IntentId id, BiFunction<String, HostName, Host> findHost, Constraints constraints) {
    List<MacAddress> macs = new ArrayList<>();
    Optional<Integer> commonVlan = vlan;
    for (var endpoint : ImmutableMap.of("a", a.get(), "b", b.get()).entrySet()) {
      if (endpoint.getValue().mac().isPresent()) {
        macs.add(endpoint.getValue().mac().get());
      } else {
        Host host = findHost.apply(endpoint.getKey(), endpoint.getValue());
        macs.add(host.mac());
        commonVlan = commonVlan.or(() -> Optional.of(host.vlan()));
      }
    }
    int tag = commonVlan.orElse(0);
    checkField(tag <= 4094, "vlan", "must be at most 4094, got %s", tag);
    return new Intent.HostToHost(
        id, new HostKey(macs.get(0), tag), new HostKey(macs.get(1), tag), constraints, protect);
  }

  private Intent portIntent(IntentId id, Constraints constraints) {
    boolean isPair = type.get() == Type.POINT_TO_POINT;
    List<ConnectPoint> from = checkCount("ingress", ingress.get(), isPair ? 1 : MAX_ITEMS);
    List<ConnectPoint> to = checkCount("egress", egress.get(), isPair ? 1 : MAX_ITEMS);
    checkField(
        isPair || !protect,
        "protect",
        "must be false: an intent of type multi-point has no backup");
    Match selector = match.orElse(Match.ANY);
    return isPair
        ? new Intent.PointToPoint(id, from.get(0), to.get(0), selector, constraints, protect)
        : new Intent.MultiPoint(id, Set.copyOf(from), Set.copyOf(to), selector, constraints);
  }

  private static List<ConnectPoint> checkCount(String field, List<ConnectPoint> ports, long max) {
    boolean fits = !ports.isEmpty() && ports.size() <= max;
    checkField(fits, field, "must list 1 to %s ports, got %s", max, ports.size());
    return ports;
  }
}
