package io.vantage.apps.router;

import static io.vantage.apps.support.RouterLayout.MAC;
import static io.vantage.apps.support.RouterLayout.NEIGHBOUR_TABLE;
import static io.vantage.apps.support.RouterLayout.ROUTE_TABLE;

import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.RouterLayout;
import io.vantage.apps.support.Tracking;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FieldSlice;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.Topology;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the router's rules for one routing table. Runs on the app's thread.
 *
 * <pre>
 * table 5   to the router's MAC address:   go to table 6
 * table 6   longest prefix:                put the next hop's address into registers
 * table 7   next hop:                      decrement the TTL, rewrite the MAC addresses, back to table 5
 * table 5   from the router's MAC address: deliver, on this switch and on all later ones
 * </pre>
 *
 * <p>So a route costs one rule per switch, and does not change when a link fails or a host moves.
 */
final class RouterRules {
  static final int FORWARDING_TABLE = Stage.FORWARDING.ordinal();

  // Priorities in the forwarding table.
  private static final int TO_CONTROLLER = TableLayout.ROUTER_PRIORITY;
  private static final int ROUTE = TO_CONTROLLER + 1;
  private static final int DELIVER = TO_CONTROLLER + 2;
  private static final int TRANSLATE = TO_CONTROLLER + 3;

  /**
   * The priority of the router's own addresses. It is above that of any route, which is one more
   * than its prefix length.
   */
  private static final int GATEWAY = 200;

  private static final int NEIGHBOUR = 1;
  private static final List<Field> NEXT_HOP =
      List.of(Field.REG12, Field.REG13, Field.REG14, Field.REG15);

  /** Marks a reply whose destination has been restored, until the register gets the next hop. */
  private static final Field IS_TRANSLATED = NEXT_HOP.get(0);

  private final RoutingTable table;
  private final Map<DatapathId, List<FlowRule>> routeRules = new HashMap<>();
  private Optional<EqualPaths> paths = Optional.empty();

  RouterRules(RoutingTable table) {
    this.table = table;
  }

  /** Returns the rules and groups of a switch. */
  DesiredRules of(SwitchInfo sw, Topology topology) {
    if (table.subnets().isEmpty() || !sw.canResubmit()) {
      return DesiredRules.NOTHING;
    }
    paths =
        paths
            .filter(known -> known.isValidFor(topology))
            .or(() -> Optional.of(new EqualPaths(topology)));
    Set<FlowRule> rules = new LinkedHashSet<>(entryRules(sw));
    Map<DatapathId, Optional<Group>> groups = new LinkedHashMap<>();
    for (Host host : topology.hosts()) {
      List<InetAddress> addresses =
          host.addresses().stream()
              .filter(address -> neighbour(address, table, topology).equals(Optional.of(host)))
              .sorted(Comparator.comparing(InetAddress::getHostAddress))
              .toList();
      if (addresses.isEmpty()) {
        continue;
      }
      FlowRule.Builder delivery = rule(deliveryKey(sw.id(), host.mac(), host.vlan()));
      if (host.location().dpid().equals(sw.id())) {
        rules.add(delivery.output(host.location().port()).build());
        rules.addAll(translations(sw, host, addresses));
      } else {
        Optional<Group> group =
            groups.computeIfAbsent(
                host.location().dpid(), to -> paths.orElseThrow().group(sw.id(), to));
        if (group.isEmpty()) {
          continue;
        }
        rules.add(delivery.actions(new Action.ToGroup(group.get().id())).build());
      }
      addresses.forEach(
          address ->
              table.subnets().stream()
                  .map(subnet -> subnet.vlan() != 0)
                  .distinct()
                  .forEach(isTagged -> rules.add(neighbourRule(sw.id(), address, isTagged, host))));
    }
    List<FlowRule> all = new ArrayList<>(rules);
    all.addAll(routeRules.computeIfAbsent(sw.id(), this::routeRules));
    return new DesiredRules(
        all, List.of(), groups.values().stream().flatMap(Optional::stream).toList());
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
        toController(
            new FlowKey(
                sw.id(), FORWARDING_TABLE, TO_CONTROLLER, Match.of(Field.ETH_SRC.is(MAC)))));
    for (Subnet subnet : table.subnets()) {
      Match entering =
          Match.of(
              Field.ETH_DST.is(MAC), Field.VLAN_VID.is(subnet.vlan()), family(subnet.gateway()));
      rules.add(
          rule(new FlowKey(sw.id(), FORWARDING_TABLE, ROUTE, entering))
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
            new Action.SetField(IS_TRANSLATED.is(1)), new Tracking(sw.id()).translateBack(first))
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
    actions.add(new Action.Resubmit(FORWARDING_TABLE));
    return rule(neighbourKey(dpid, address, isTagged)).actions(actions).build();
  }

  /** Returns the key of the rule that carries routed frames towards a host. */
  static FlowKey deliveryKey(DatapathId dpid, MacAddress host, int vlan) {
    return new FlowKey(
        dpid,
        FORWARDING_TABLE,
        DELIVER,
        Match.of(Field.ETH_SRC.is(MAC), Field.ETH_DST.is(host), Field.VLAN_VID.is(vlan)));
  }

  /**
   * Returns the rules for source NAT towards a neighbour on the outside. They are on that
   * neighbour's switch, because the replies arrive there whatever links have failed.
   */
  private List<FlowRule> translations(SwitchInfo sw, Host host, List<InetAddress> addresses) {
    Tracking tracking = new Tracking(sw.id());
    Match delivered = deliveryKey(sw.id(), host.mac(), host.vlan()).match().and(MatchField.IPV4);
    Match openedOutside =
        Match.of(
            Field.ETH_SRC.is(host.mac()),
            Field.ETH_DST.is(MAC),
            Field.VLAN_VID.is(host.vlan()),
            MatchField.IPV4,
            IS_TRANSLATED.is(0));
    return addresses.stream()
        .flatMap(address -> table.subnetOfNeighbour(address).stream())
        .filter(subnet -> subnet.isOutside() && sw.tracksConnections())
        .limit(1)
        .flatMap(
            outside ->
                Stream.of(
                    rule(new FlowKey(sw.id(), FORWARDING_TABLE, TRANSLATE, delivered))
                        .actions(
                            tracking.translateSource(outside.gateway()),
                            new Action.Output(host.location().port()))
                        .build(),
                    rule(new FlowKey(sw.id(), FORWARDING_TABLE, TRANSLATE, openedOutside))
                        .actions(tracking.exemptFromNat())
                        .gotoTable(ROUTE_TABLE)
                        .build()))
        .toList();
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
