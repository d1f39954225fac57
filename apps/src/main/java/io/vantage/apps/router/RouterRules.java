package io.vantage.apps.router;

import static io.vantage.apps.support.RouterLayout.MAC;
import static io.vantage.apps.support.RouterLayout.NEIGHBOUR_TABLE;
import static io.vantage.apps.support.RouterLayout.ROUTE_TABLE;

import io.vantage.apps.support.AddressResponder;
import io.vantage.apps.support.ForwardingLayout;
import io.vantage.apps.support.RouterLayout;
import io.vantage.apps.support.Tracking;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FieldSlice;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.Topology;
import io.vantage.northbound.DesiredRules;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the router's rules for one routing table. Runs on the app's thread.
 *
 * <pre>
 * destinations  to the router's MAC address: go to the routes
 * routes        longest prefix:              put the next hop's address into registers
 * neighbours    next hop:                    decrement the TTL, rewrite the MAC addresses
 * </pre>
 *
 * <p>The app "forwarding" then delivers the frame like any other. So a route costs one rule per
 * switch, and does not change when a link fails or a host moves.
 */
final class RouterRules {

  private static final int ROUTE = TableLayout.ROUTER_PRIORITY + 1;

  /**
   * The priority of the router's own addresses. It is above that of any route, which is one more
   * than its prefix length.
   */
  private static final int GATEWAY = 200;

  private static final int NEIGHBOUR = 1;
  private static final List<Field> NEXT_HOP =
      List.of(Field.REG12, Field.REG13, Field.REG14, Field.REG15);

  private final RoutingTable table;

  RouterRules(RoutingTable table) {
    this.table = table;
  }

  /** Returns the rules of a switch that do not depend on hosts. */
  DesiredRules common(SwitchInfo sw) {
    if (table.subnets().isEmpty() || !sw.canResubmit()) {
      return DesiredRules.NOTHING;
    }
    return DesiredRules.of(
        Stream.concat(entryRules(sw).stream().distinct(), routeRules(sw.id()).stream()).toList());
  }

  /** Returns the addresses for which a host is the router's neighbour. */
  private List<InetAddress> addressesOf(Host host, Topology topology) {
    return host.addresses().stream()
        .filter(address -> neighbour(address, table, topology).equals(Optional.of(host)))
        .sorted(Comparator.comparing(InetAddress::getHostAddress))
        .toList();
  }

  /** Returns the subnet with NAT that a host is in. */
  Optional<Subnet> outsideOf(Host host) {
    return table.subnets().stream()
        .filter(
            subnet ->
                subnet.isOutside()
                    && subnet.vlan() == host.vlan()
                    && host.addresses().stream().anyMatch(subnet::isHostAddress))
        .findFirst();
  }

  /** Returns the rules that readdress frames to a host. */
  List<FlowRule> neighbourRules(SwitchInfo sw, Host host, Topology topology) {
    return addressesOf(host, topology).stream()
        .flatMap(
            address ->
                table.subnets().stream()
                    .map(subnet -> subnet.vlan() != 0)
                    .distinct()
                    .map(isTagged -> neighbourRule(sw.id(), address, isTagged, host)))
        .toList();
  }

  /** Returns the rules for source NAT towards a neighbour on the outside. */
  static List<FlowRule> natRules(SwitchInfo sw, Host host, Subnet outside) {
    Tracking tracking = new Tracking(sw.id());
    FlowRule opened =
        rule(RouterLayout.openedOutside(sw.id(), host))
            .actions(tracking.exemptFromNat())
            .gotoTable(ROUTE_TABLE)
            .build();
    FlowRule translation =
        rule(RouterLayout.translation(host))
            .actions(
                tracking.translateSource(outside.gateway()),
                new Action.Output(host.location().port()))
            .build();
    return host.location().dpid().equals(sw.id()) ? List.of(translation, opened) : List.of(opened);
  }

  /**
   * Returns the host that has an address in one of the subnets. If several claim it, the latest
   * wins, as in an ARP cache.
   */
  static Optional<Host> neighbour(InetAddress address, RoutingTable table, Topology topology) {
    return table
        .subnetOfNeighbour(address)
        .flatMap(
            subnet ->
                topology.hostsWith(address).stream()
                    .filter(host -> host.vlan() == subnet.vlan() && topology.isUp(host.location()))
                    .max(Comparator.comparingLong(Host::sinceMillis)));
  }

  /**
   * Returns the rules that lead into the routes. A VLAN without a subnet gets none, so that it
   * stays isolated.
   */
  private List<FlowRule> entryRules(SwitchInfo sw) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(toController(RouterLayout.entry(sw.id())));
    rules.add(
        rule(new FlowKey(
                sw.id(),
                sw.table(Stage.SOURCES),
                ForwardingLayout.FROM_LINK,
                Match.of(Field.ETH_SRC.is(MAC))))
            .gotoTable(sw.tableAfter(Stage.SOURCES))
            .build());
    for (Subnet subnet : table.subnets()) {
      rules.addAll(new AddressResponder(MAC, subnet.gateway(), subnet.vlan()).rules(sw));
      Match entering =
          Match.of(
              Field.ETH_DST.is(MAC), Field.VLAN_VID.is(subnet.vlan()), family(subnet.gateway()));
      rules.add(
          rule(new FlowKey(sw.id(), sw.table(Stage.DESTINATIONS), ROUTE, entering))
              .gotoTable(ROUTE_TABLE)
              .build());
      if (subnet.isOutside() && sw.tracksConnections()) {
        rules.add(translateBack(sw, subnet));
      }
    }
    return rules;
  }

  /**
   * Returns the rule that restores the destination of replies. It comes first, so that the policies
   * see the inside host's address in both directions.
   */
  private static FlowRule translateBack(SwitchInfo sw, Subnet outside) {
    int first = sw.table(Stage.ACCESS);
    Match reply = to(IpPrefix.of(outside.gateway())).and(Field.ETH_DST.is(MAC), Tracking.UNTRACKED);
    return rule(new FlowKey(sw.id(), first, TableLayout.NAT_PRIORITY, reply))
        .actions(
            new Action.SetField(RouterLayout.IS_TRANSLATED.is(1)),
            new Tracking(sw.id()).translateBack(first))
        .build();
  }

  private List<FlowRule> routeRules(DatapathId dpid) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(toController(new FlowKey(dpid, ROUTE_TABLE, 0, Match.ANY)));
    rules.add(toController(new FlowKey(dpid, NEIGHBOUR_TABLE, 0, Match.ANY)));
    for (Subnet subnet : table.subnets()) {
      rules.add(
          toController(new FlowKey(dpid, ROUTE_TABLE, GATEWAY, to(IpPrefix.of(subnet.gateway())))));
      rules.add(routeRule(dpid, subnet.prefix(), copyDestination(subnet.prefix().isV4())));
    }
    for (IpRoute route : table.routes()) {
      rules.add(
          routeRule(
              dpid,
              route.prefix(),
              registers(route.via()).stream().<Action>map(Action.SetField::new).toList()));
    }
    return rules;
  }

  private static FlowRule routeRule(DatapathId dpid, IpPrefix prefix, List<Action> setNextHop) {
    return rule(new FlowKey(dpid, ROUTE_TABLE, 1 + prefix.length(), to(prefix)))
        .actions(setNextHop)
        .gotoTable(NEIGHBOUR_TABLE)
        .build();
  }

  /** Returns the actions that make a packet's destination its next hop. */
  private static List<Action> copyDestination(boolean isV4) {
    Field destination = isV4 ? Field.IP_DST : Field.IPV6_DST;
    return IntStream.range(0, destination.width() / Integer.SIZE)
        .<Action>mapToObj(
            word ->
                new Action.Move(
                    new FieldSlice(
                        destination, destination.width() - Integer.SIZE * (word + 1), Integer.SIZE),
                    new FieldSlice(NEXT_HOP.get(word), 0, Integer.SIZE)))
        .toList();
  }

  private static List<MatchField> registers(InetAddress nextHop) {
    ByteBuffer words = ByteBuffer.wrap(nextHop.getAddress());
    return IntStream.range(0, words.capacity() / Integer.BYTES)
        .mapToObj(
            word ->
                NEXT_HOP.get(word).is(Integer.toUnsignedLong(words.getInt(word * Integer.BYTES))))
        .toList();
  }

  /** Returns the key of the rule that readdresses tagged or untagged frames to a next hop. */
  static FlowKey neighbourKey(DatapathId dpid, InetAddress nextHop, boolean isTagged) {
    return new FlowKey(
        dpid,
        NEIGHBOUR_TABLE,
        NEIGHBOUR,
        new Match(registers(nextHop))
            .and(family(nextHop), isTagged ? MatchField.TAGGED : MatchField.UNTAGGED));
  }

  private static FlowRule neighbourRule(
      DatapathId dpid, InetAddress address, boolean isTagged, Host host) {
    List<Action> actions =
        new ArrayList<>(
            List.of(
                new Action.DecrementTtl(),
                new Action.SetField(Field.ETH_SRC.is(MAC)),
                new Action.SetField(Field.ETH_DST.is(host.mac()))));
    if (isTagged != (host.vlan() != 0)) {
      actions.add(isTagged ? new Action.PopVlan() : new Action.PushVlan(0x8100));
    }
    if (host.vlan() != 0) {
      actions.add(new Action.SetField(Field.VLAN_VID.is(host.vlan())));
    }
    // The frame is now the router's own. So it may leave by the port where it came in, and enter
    // another segment.
    actions.add(new Action.SetField(Field.IN_PORT.is(PortNumbers.CONTROLLER)));
    actions.add(new Action.Resubmit(Stage.FORWARDING.ordinal()));
    return rule(neighbourKey(dpid, address, isTagged)).actions(actions).build();
  }

  private static MatchField family(InetAddress address) {
    return address instanceof Inet4Address ? MatchField.IPV4 : MatchField.IPV6;
  }

  private static Match to(IpPrefix prefix) {
    return Match.of(family(prefix.address()), Field.IP_DST.is(prefix));
  }

  private static FlowRule toController(FlowKey key) {
    return rule(key).output(PortNumbers.CONTROLLER).build();
  }

  private static FlowRule.Builder rule(FlowKey key) {
    return FlowRule.on(key.dpid())
        .table(key.table())
        .priority(key.priority())
        .match(key.match())
        .owner(RouterApp.NAME);
  }
}
