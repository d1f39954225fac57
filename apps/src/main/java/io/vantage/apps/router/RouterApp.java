package io.vantage.apps.router;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.auto.service.AutoService;
import io.vantage.apps.facts.VirtualAddress;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Match;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Routes between subnets, in the switches. The first switch routes a packet, and the app
 * "forwarding" delivers it.
 */
@AutoService(App.class)
public final class RouterApp implements InternalApp {
  public static final String NAME = "router";

  /** The MAC address of all gateways. */
  public static final MacAddress MAC = VirtualAddress.SHARED_MAC;

  /** The link-local address of the router, from which it sends router advertisements. */
  static final InetAddress LINK_LOCAL = Frames.linkLocal(MAC);

  /** The name of the app's map that holds the {@link DynamicRoutes}. */
  public static final String ROUTES_MAP = "routes";

  private static final int MAX_FORWARDS = 100;
  private static final int MAX_SUBNETS = 256;
  private static final int MAX_STATIC_ROUTES = 1000;

  /**
   * The settings of the app.
   *
   * @param subnets the router's address in each subnet, such as {@code 10.0.1.254/24}. It may be
   *     followed by {@code vlan=10}, by {@code nat} for the outside, and by {@code slaac} for
   *     router advertisements.
   * @param routes static routes, such as {@code 0.0.0.0/0 via=10.0.3.1}
   * @param forwards ports of the outside address that lead to inside servers, such as {@code
   *     proto=tcp dport=8080 to=10.0.1.1:80}
   */
  public record Settings(List<String> subnets, List<String> routes, List<String> forwards)
      implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of(), List.of(), List.of());

    public Settings {
      RoutingTable table = table(subnets, routes, List.of());
      Set<Match> services = new HashSet<>();
      var _ =
          SettingLine.parseAll(
              "forwards",
              forwards,
              MAX_FORWARDS,
              line -> {
                PortForward forward = PortForward.parse(line);
                forward.requireUsable(table);
                checkArgument(services.add(forward.service()), "this port is already forwarded");
                return forward;
              });
      forwards = List.copyOf(forwards);
      subnets = List.copyOf(subnets);
      routes = List.copyOf(routes);
    }

    /** Returns the routing table of these settings, with further routes. */
    public RoutingTable table(Collection<IpRoute> dynamicRoutes) {
      return table(subnets, routes, dynamicRoutes);
    }

    private static RoutingTable table(
        List<String> subnetLines, List<String> routeLines, Collection<IpRoute> dynamicRoutes) {
      List<Subnet> subnets = new ArrayList<>();
      var _ =
          SettingLine.parseAll(
              "subnets",
              subnetLines,
              MAX_SUBNETS,
              line -> subnets.add(Subnet.parse(line).requireApartFrom(subnets)));
      RoutingTable connected = new RoutingTable(subnets, List.of(), List.of());
      Set<IpPrefix> prefixes = new HashSet<>();
      List<IpRoute> routes =
          SettingLine.parseAll(
              "routes",
              routeLines,
              MAX_STATIC_ROUTES,
              line -> {
                IpRoute route = IpRoute.parse(line);
                connected.requireUsable(route);
                checkArgument(
                    prefixes.add(route.prefix()), "%s already has a route", route.prefix());
                return route;
              });
      return new RoutingTable(subnets, routes, dynamicRoutes);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (subnets.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "subnets");
      findings.checkSwitches("The hosts there cannot use the router");
      table(List.of())
          .subnets()
          .forEach(
              subnet -> findings.requireAddressUnclaimed(subnet.gateway(), subnet.vlan(), NAME));
      return findings.finish(NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Routes between subnets, with NAT.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public List<String> requires() {
    return List.of("forwarding");
  }

  @Override
  public void start(InternalContext context) {
    new DistributedRouter(context).start();
  }
}
