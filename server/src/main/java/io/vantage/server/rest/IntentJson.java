package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.ImmutableMap;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Match;
import io.vantage.network.HostKey;
import io.vantage.path.Constraints;
import io.vantage.path.Path;
import io.vantage.path.PathPair;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.FieldError;
import io.vantage.server.openapi.Sent;
import io.vantage.server.openapi.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** Intents in requests and responses. */
public final class IntentJson {
  private static final long MAX_ITEMS = 100;
  private static final String HOST =
      "MAC address of a host, for type host-to-host; a request may name a known host by its IP"
          + " address.";
  private static final String PORTS =
      ": one for type point-to-point; for multi-point, one on one side and any number on the"
          + " other.";

  private IntentJson() {}

  /** Types of intents. */
  enum Type {
    HOST_TO_HOST,
    POINT_TO_POINT,
    MULTI_POINT
  }

  @Description("A connection between hosts or ports.")
  @Sent(
      answer = IntentAnswer.class,
      examples = {
        """
        {"type": "host-to-host", "a": "00:00:00:00:00:01", "b": "00:00:00:00:00:02",
         "protect": true, "avoidSwitches": ["7"], "bandwidthMbps": 100}
        """,
        """
        {"type": "point-to-point", "ingress": ["1/3"], "egress": ["2/1"],
         "match": "ip,ip_dst=10.0.0.2"}
        """
      })
  public record IntentSent(
      @Description("Kind of connection.") Type type,
      @Description(HOST) Optional<HostName> a,
      @Description(HOST) Optional<HostName> b,
      @Description("VLAN of both hosts; 0 for untagged.") @Bounds(max = 4094)
          Optional<Integer> vlan,
      @Description("Ports where packets enter the network" + PORTS) @Bounds(max = MAX_ITEMS)
          Optional<List<ConnectPoint>> ingress,
      @Description("Ports where packets leave the network" + PORTS) @Bounds(max = MAX_ITEMS)
          Optional<List<ConnectPoint>> egress,
      Optional<Match> match,
      @Description("Whether to keep a backup path ready that shares no link with the first.")
          @Default("false")
          boolean protect,
      @Description("Switches that the path must avoid.") @Bounds(max = MAX_ITEMS) @Default("[]")
          Collection<DatapathId> avoidSwitches,
      @Description("Links that the path must avoid, in both directions.")
          @Bounds(max = MAX_ITEMS)
          @Default("[]")
          Collection<Link> avoidLinks,
      @Description("Bandwidth that each link must have available, in Mbit/s; 0 for any.")
          @Bounds(max = Constraints.MAX_BANDWIDTH_MBPS)
          @Default("0")
          long bandwidthMbps,
      @Description("Maximum latency of the path in milliseconds, counting 1 ms per link.")
          @Bounds(max = 60_000)
          Optional<Double> maxLatencyMillis) {
    public static IntentSent of(Intent intent) {
      Optional<Intent.HostToHost> hosts = cast(Intent.HostToHost.class, intent);
      Optional<Intent.PointToPoint> pair = cast(Intent.PointToPoint.class, intent);
      Optional<Intent.MultiPoint> tree = cast(Intent.MultiPoint.class, intent);
      Type portType = pair.isPresent() ? Type.POINT_TO_POINT : Type.MULTI_POINT;
      Constraints constraints = intent.constraints();
      return new IntentSent(
          hosts.isPresent() ? Type.HOST_TO_HOST : portType,
          hosts.map(each -> HostName.parse(each.a().mac().toString())),
          hosts.map(each -> HostName.parse(each.b().mac().toString())),
          hosts.map(each -> each.a().vlan()),
          pair.map(each -> List.of(each.ingress()))
              .or(() -> tree.map(all -> List.copyOf(all.ingresses()))),
          pair.map(each -> List.of(each.egress()))
              .or(() -> tree.map(all -> List.copyOf(all.egresses()))),
          hosts.isPresent() ? Optional.empty() : Optional.of(intent.selector()),
          intent.protect(),
          constraints.avoidSwitches(),
          constraints.avoidLinks(),
          constraints.bandwidthMbps(),
          constraints.maxLatency().map(latency -> latency.toNanos() / 1e6));
    }

    private static <I extends Intent> Optional<I> cast(Class<I> type, Intent intent) {
      return Optional.of(intent).filter(type::isInstance).map(type::cast);
    }

    /**
     * Returns the intent. Fails with a {@link Problem} or an {@link
     * io.vantage.model.InvalidFieldException} if fields do not fit together.
     *
     * @param locator finds a host by its IP address; the argument is {@code a} or {@code b}
     */
    Intent as(IntentId id, BiFunction<String, HostName, Host> locator) {
      boolean ofHosts = type == Type.HOST_TO_HOST;
      List<FieldError> errors = new ArrayList<>();
      checkPresence("a", a, ofHosts, true, errors);
      checkPresence("b", b, ofHosts, true, errors);
      checkPresence("vlan", vlan, ofHosts, false, errors);
      checkPresence("ingress", ingress, !ofHosts, true, errors);
      checkPresence("egress", egress, !ofHosts, true, errors);
      checkPresence("match", match, !ofHosts, false, errors);
      Problem.check(errors);
      Constraints constraints =
          new Constraints(
              Set.copyOf(avoidSwitches),
              Set.copyOf(avoidLinks),
              bandwidthMbps,
              maxLatencyMillis.map(millis -> Duration.ofNanos(Math.round(millis * 1e6))));
      return ofHosts
          ? betweenHosts(id, locator, constraints)
          : betweenPorts(id, ingress.get(), egress.get(), match.orElse(Match.ANY), constraints);
    }

    /** Returns the intent, which must name hosts by their MAC addresses. */
    public Intent as(IntentId id) {
      return as(id, IntentJson::noHost);
    }

    private void checkPresence(
        String name,
        Optional<?> value,
        boolean isAllowed,
        boolean isRequired,
        List<FieldError> errors) {
      if (!isAllowed && value.isPresent()) {
        errors.add(new FieldError(name, "is not allowed in an intent of type " + Types.word(type)));
      } else if (isRequired && isAllowed && value.isEmpty()) {
        errors.add(new FieldError(name, "is missing"));
      }
    }

    /** An intent is about the hosts that have its IP addresses now, wherever the addresses go. */
    private Intent betweenHosts(
        IntentId id, BiFunction<String, HostName, Host> locator, Constraints constraints) {
      Map<String, HostName> ends = ImmutableMap.of("a", a.get(), "b", b.get());
      List<MacAddress> macs = new ArrayList<>();
      Optional<Integer> network = vlan;
      for (Map.Entry<String, HostName> end : ends.entrySet()) {
        if (end.getValue().mac().isPresent()) {
          macs.add(end.getValue().mac().get());
        } else {
          Host host = locator.apply(end.getKey(), end.getValue());
          macs.add(host.mac());
          network = network.or(() -> Optional.of(host.vlan()));
        }
      }
      int same = network.orElse(0);
      checkField(same <= 4094, "vlan", "must be at most 4094, got %s", same);
      return new Intent.HostToHost(
          id, new HostKey(macs.get(0), same), new HostKey(macs.get(1), same), constraints, protect);
    }

    private Intent betweenPorts(
        IntentId id,
        List<ConnectPoint> from,
        List<ConnectPoint> to,
        Match selector,
        Constraints constraints) {
      boolean isPair = type == Type.POINT_TO_POINT;
      long most = isPair ? 1 : MAX_ITEMS;
      checkCount("ingress", from, most);
      checkCount("egress", to, most);
      checkField(
          isPair || !protect,
          "protect",
          "must be false: an intent of type multi-point has no backup");
      return isPair
          ? new Intent.PointToPoint(id, from.get(0), to.get(0), selector, constraints, protect)
          : new Intent.MultiPoint(id, Set.copyOf(from), Set.copyOf(to), selector, constraints);
    }

    private static void checkCount(String field, List<ConnectPoint> ports, long most) {
      boolean fits = !ports.isEmpty() && ports.size() <= most;
      checkField(fits, field, "must list 1 to %s ports, got %s", most, ports.size());
    }
  }

  @Description("A path in one direction, and its backup.")
  record IntentPathAnswer(
      ConnectPoint from,
      ConnectPoint to,
      @Description("Links of the path, in order.") List<Link> links,
      @Description("Links of the backup, in order.") Optional<List<Link>> backup,
      @Description("What the backup does not share with the path: switches, or only links.")
          Optional<PathPair.Disjoint> disjoint,
      @Description("Why there is no backup although one was requested.")
          Optional<String> unprotected) {
    static IntentPathAnswer of(IntentStatus.Route route) {
      return new IntentPathAnswer(
          route.path().from(),
          route.path().to(),
          route.path().links(),
          route.backup().map(Path::links),
          route.backup().map(backup -> new PathPair(route.path(), backup).disjoint()),
          Optional.of(route.unprotected()).filter(reason -> !reason.isEmpty()));
    }
  }

  @Description("A connection between hosts or ports, and its state.")
  record IntentAnswer(
      @Description("ID chosen by the owner.") String id,
      @Description("Cookie of the intent's flow rules.") int number,
      @Description("Installation state.") IntentStatus.State state,
      @Description("Why it has failed or is waiting, else empty.") String reason,
      @Description(
              "One path for each direction or branch; empty if the intent has failed or has too"
                  + " many paths.")
          List<IntentPathAnswer> paths,
      @JsonUnwrapped IntentSent definition) {
    /** Returns a failed intent without a number and a definition. */
    static IntentAnswer unreadable(String key, String reason) {
      return new IntentAnswer(key, 0, IntentStatus.State.FAILED, reason, List.of(), null);
    }

    static IntentAnswer of(String key, Intent intent, IntentStatus status, String reason) {
      List<IntentPathAnswer> paths = status.routes().stream().map(IntentPathAnswer::of).toList();
      int number = intent.id().number();
      return new IntentAnswer(key, number, status.state(), reason, paths, IntentSent.of(intent));
    }
  }

  private static Host noHost(String end, HostName name) {
    throw Problem.badRequest(end, "must be a MAC address, got " + name);
  }
}
