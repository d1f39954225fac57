package io.vantage.apps.limits;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.DesiredRules;
import io.vantage.apps.policy.PolicyLine;
import io.vantage.apps.policy.RuleReconciler;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.model.Device;
import io.vantage.model.FlowRule;
import io.vantage.model.IpPrefix;
import io.vantage.model.Match;
import io.vantage.model.Meter;
import io.vantage.model.Port;
import io.vantage.model.Stage;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.path.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits the rate of IP traffic, with one meter per limit. The meter of a host is on the switch to
 * which the host is attached, and counts what it sends and receives together. The meter for other
 * traffic is on every switch with ports to hosts, each of which enforces the limit by itself. The
 * first limit in the list that matches a packet applies.
 *
 * <p>A switch with a single table rejects the rules, which show as failed.
 */
@AutoService(App.class)
public final class Limits implements App {
  /** Meters from this id on belong to this app. */
  static final int FIRST_METER = 60_001;

  /**
   * Not used by other policies: on a switch with a single table, rules with equal keys would
   * conflict.
   */
  static final int FIRST_PRIORITY = 20_000;

  private static final int MAX_LIMITS = 500;
  private static final int MAX_KBPS = 100_000_000;

  /**
   * The settings.
   *
   * @param limits in order, such as {@code host=10.0.0.1 kbps=1000} or {@code proto=udp kbps=500}
   */
  public record Settings(List<String> limits) {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      PolicyLine.each("limits", limits, MAX_LIMITS, Limit::parse);
      limits = List.copyOf(limits);
    }
  }

  /**
   * A rate limit.
   *
   * @param host address of the host that it is for; empty if it is for selected traffic
   * @param burstKbits how much may pass at once; 0 lets the switch decide
   */
  private record Limit(Optional<IpPrefix> host, List<Match> matches, int kbps, int burstKbits) {
    /**
     * Parses a line such as {@code host=10.0.0.1 kbps=1000} or {@code dst=10.0.1.0/24 kbps=500}.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    static Limit parse(String text) {
      PolicyLine line =
          PolicyLine.parse(text, TrafficSelector.keysAnd("host", "kbps", "burst")).noWords();
      int kbps = line.number("kbps", 1, MAX_KBPS).orElseThrow(PolicyLine.missing("kbps"));
      int burst = line.number("burst", 1, MAX_KBPS).orElse(0);
      Optional<IpPrefix> host = line.value("host").map(Limit::address);
      checkArgument(
          host.isPresent() != TrafficSelector.isIn(line),
          "must have either host or at least one of %s",
          String.join(", ", TrafficSelector.KEYS));
      List<Match> matches =
          host.map(Limits::ofHost).orElseGet(() -> TrafficSelector.of(line).matches());
      return new Limit(host, matches, kbps, burst);
    }

    private static IpPrefix address(String value) {
      IpPrefix address = IpPrefix.parse(value);
      checkArgument(address.isHost(), "host must be an address, not the prefix %s", value);
      return address;
    }
  }

  static List<Match> ofHost(IpPrefix host) {
    List<Match> matches = new ArrayList<>();
    matches.addAll(TrafficSelector.between(Optional.of(host), Optional.empty()).matches());
    matches.addAll(TrafficSelector.between(Optional.empty(), Optional.of(host)).matches());
    return matches;
  }

  @Override
  public String name() {
    return "limits";
  }

  @Override
  public void start(AppContext context) {
    RuleReconciler reconciler = new RuleReconciler(context, name());
    context.configure(
        Settings.DEFAULT,
        settings -> {
          var limits = PolicyLine.each("limits", settings.limits, MAX_LIMITS, Limit::parse);
          reconciler.want((device, topology) -> desired(context, device, topology, limits));
        });
  }

  private DesiredRules desired(
      AppContext context, Device device, Topology topology, List<Limit> all) {
    boolean edge = RuleReconciler.isAtEdge(context, device, topology, Port::up);
    List<FlowRule> rules = new ArrayList<>();
    List<Meter> meters = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Limit limit = all.get(i);
      boolean applies =
          limit
              .host()
              .map(host -> isAttached(host, device, topology, context.paths()))
              .orElse(edge);
      if (applies) {
        int meter = FIRST_METER + i;
        meters.add(
            new Meter(
                device.id(), meter, Meter.Unit.KBPS, limit.kbps(), limit.burstKbits(), name()));
        for (Match match : limit.matches()) {
          rules.add(
              DesiredRules.rule(device, Stage.LIMITS, FIRST_PRIORITY - i, match, name())
                  .meter(meter)
                  .gotoTable(device.tableAfter(Stage.LIMITS))
                  .build());
        }
      }
    }
    return new DesiredRules(rules, meters, List.of());
  }

  /** A host behind an unmanaged switch may be attached to several. */
  private static boolean isAttached(IpPrefix host, Device to, Topology topology, Paths paths) {
    return topology.hostsWith(host.address()).stream()
        .flatMap(known -> paths.medium(known.location()).stream())
        .anyMatch(place -> place.device().equals(to.id()));
  }
}
