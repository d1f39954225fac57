package io.vantage.apps.router;

import static io.vantage.apps.router.RouterApp.MAC;

import io.vantage.apps.support.Tracking;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the router's rules for one routing table. Immutable.
 *
 * <pre>
 * destinations   to the router's MAC address: go to the reverse paths
 * reverse paths  plausible source address:    go to the routes
 * routes         longest prefix:              put the next hop's address into registers
 * neighbours     next hop:                    decrement the TTL, rewrite the MAC addresses
 * </pre>
 *
 * <p>The app "forwarding" then delivers the frame like any other. So a route costs one rule per
 * switch, and does not change when a link fails or a host moves.
 */
final class RouterRules {

  /** The table that chooses the next hop by the longest prefix. */
  static final int ROUTE_TABLE = Stage.ROUTES.ordinal();

  /** The table that readdresses a frame to its next hop. */
  static final int NEIGHBOUR_TABLE = Stage.NEIGHBOURS.ordinal();

  private static final int ROUTE = TableLayout.ROUTER_PRIORITY + 1;

  /**
   * The priority of the router's own addresses. It is above that of any route, which is one more
   * than its prefix length.
   */
  private static final int GATEWAY = 200;

  private static final int NEIGHBOUR = 1;
  private static final List<Field> NEXT_HOP =
      List.of(Field.REG12, Field.REG13, Field.REG14, Field.REG15);

  final RoutingTable table;

  /** The next hops that answer. */
  final Set<InetAddress> answering;

  final ReversePaths reversePaths;
  final NatRules nat;

  RouterRules(RoutingTable table, Set<InetAddress> answering, List<PortForward> forwards) {
    this.table = table;
    this.answering = answering;
    this.reversePaths = new ReversePaths(table);
    this.nat = new NatRules(table.subnets(), forwards);
  }

  /** Returns the rules of a switch that do not depend on hosts. */
  DesiredRules common(SwitchInfo sw) {
    if (table.subnets().isEmpty() || !sw.hasOvsExtensions()) {
      return DesiredRules.NOTHING;
    }
    Stream<FlowRule> beforeRoutes =
        Stream.of(entryRules(sw), nat.common(sw.id()), reversePaths.common(sw.id()))
            .flatMap(List::stream)
            .distinct();
    return DesiredRules.of(Stream.concat(beforeRoutes, routeRules(sw.id()).stream()).toList());
  }

  /** Returns the neighbour that gets the packets for an address, or empty if there is no route. */
  Optional<InetAddress> nextHop(InetAddress destination) {
    return table.nextHop(destination, answering);
  }

  /** Returns the rules that readdress the frames for an address to the host that has it. */
  List<FlowRule> neighbourRules(DatapathId dpid, InetAddress address, Host host) {
    return table.subnets().stream()
        .map(subnet -> subnet.vlan() != 0)
        .distinct()
        .map(isTagged -> neighbourRule(dpid, address, isTagged, host))
        .toList();
  }

  /**
   * Returns the rules that lead into the routes. A VLAN without a subnet gets none, so that it
   * stays isolated.
   */
  private List<FlowRule> entryRules(SwitchInfo sw) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(
        toController(
            Purpose.rejection("the router has no subnet in the sender's VLAN"),
            new FlowKey(
                sw.id(),
                sw.table(Stage.DESTINATIONS),
                TableLayout.ROUTER_PRIORITY,
                Match.of(Field.ETH_DST.is(MAC)))));
    for (Subnet subnet : table.subnets()) {
      subnet.responders().forEach(each -> rules.addAll(each.rules(sw)));
      Match entering =
          Match.of(
              Field.ETH_DST.is(MAC), Field.VLAN_VID.is(subnet.vlan()), family(subnet.gateway()));
      rules.add(
          rule(
                  Purpose.internal("packets to the router"),
                  new FlowKey(sw.id(), sw.table(Stage.DESTINATIONS), ROUTE, entering))
              .gotoTable(ReversePaths.TABLE)
              .build());
    }
    return rules;
  }

  private List<FlowRule> routeRules(DatapathId dpid) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(
        toController(
            Purpose.rejection("the router has no route to that address"),
            new FlowKey(dpid, ROUTE_TABLE, 0, Match.ANY)));
    rules.add(
        toController(
            new Purpose(
                Purpose.Kind.WAIT, "the router has a route, but its next hop has not answered yet"),
            new FlowKey(dpid, NEIGHBOUR_TABLE, 0, Match.ANY)));
    table.subnets().stream()
        .flatMap(subnet -> subnet.ownAddresses().stream())
        .distinct()
        .forEach(own ->
            rules.add(
                toController(
                    Purpose.internal("the router's own address"),
                    new FlowKey(dpid, ROUTE_TABLE, GATEWAY, to(IpPrefix.of(own))))));
    for (Subnet subnet : table.subnets()) {
      rules.add(routeRule(dpid, subnet.prefix(), copyDestination(subnet.prefix().isV4())));
    }
    for (IpRoute route : table.routes()) {
      rules.add(
          routeRule(
              dpid,
              route.prefix(),
              registers(route.via(answering)).stream().<Action>map(Action.SetField::new).toList()));
    }
    return rules;
  }

  private static FlowRule routeRule(DatapathId dpid, IpPrefix prefix, List<Action> setNextHop) {
    return rule(
            Purpose.internal("route to " + prefix),
            new FlowKey(dpid, ROUTE_TABLE, 1 + prefix.length(), to(prefix)))
        .actions(setNextHop)
        .gotoTable(NEIGHBOUR_TABLE)
        .build();
  }

  /** Returns the actions that make a packet's destination its next hop. */
  private static List<Action> copyDestination(boolean isV4) {
    Field destination = isV4 ? Field.IP_DST : Field.IPV6_DST;
    return IntStream.range(0, destination.width() / Integer.SIZE)
        .<Action>mapToObj(word ->
            new Action.Move(
                new FieldSlice(
                    destination, destination.width() - Integer.SIZE * (word + 1), Integer.SIZE),
                new FieldSlice(NEXT_HOP.get(word), 0, Integer.SIZE)))
        .toList();
  }

  private static List<MatchField> registers(InetAddress nextHop) {
    ByteBuffer words = ByteBuffer.wrap(nextHop.getAddress());
    return IntStream.range(0, words.capacity() / Integer.BYTES)
        .mapToObj(word ->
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
    actions.add(Tracking.REMEMBER);
    // The frame is now the router's own. So it may leave by the port where it came in, and enter
    // another segment.
    actions.add(new Action.SetField(Field.IN_PORT.is(PortNumbers.CONTROLLER)));
    actions.add(new Action.Resubmit(Stage.FORWARDING.ordinal()));
    return rule(
            Purpose.internal("next hop " + IpPrefix.of(address)),
            neighbourKey(dpid, address, isTagged))
        .actions(actions)
        .build();
  }

  static MatchField family(InetAddress address) {
    return address instanceof Inet4Address ? MatchField.IPV4 : MatchField.IPV6;
  }

  static Match to(IpPrefix prefix) {
    return Match.of(family(prefix.address()), Field.IP_DST.is(prefix));
  }

  static FlowRule toController(Purpose purpose, FlowKey key) {
    return rule(purpose, key).output(PortNumbers.CONTROLLER).build();
  }

  static FlowRule.Builder rule(Purpose purpose, FlowKey key) {
    return FlowRule.on(key.dpid())
        .table(key.table())
        .priority(key.priority())
        .match(key.match())
        .purpose(purpose);
  }
}
