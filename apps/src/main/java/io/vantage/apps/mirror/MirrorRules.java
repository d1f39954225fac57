package io.vantage.apps.mirror;

import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.DesiredRules;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Link;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.path.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Computes the rules of all mirrors for one topology.
 *
 * <p>A copy that is made on another switch than the analyser's travels with an extra VLAN tag, as
 * in RSPAN. The tag has VLAN 4095, which IEEE 802.1Q reserves, and its priority field identifies
 * the analyser. Tagged copies skip all other policies.
 */
final class MirrorRules {
  /** Maximum number of remote analysers. The priority field of a tag has eight values. */
  static final int MAX_REMOTE = 8;

  private static final MatchField MIRROR_VLAN = Field.VLAN_VID.is(4095);

  private final List<MirrorLine> mirrors;
  private final NamedHosts hosts;
  private final Topology topology;
  private final Paths paths;
  private final Map<ConnectPoint, Integer> remote;

  /**
   * Prepares the rules.
   *
   * @param all the lines of the settings. A line that mirrors to a port with a link, or to the host
   *     itself, is left out, because the receiver would get every packet twice
   */
  MirrorRules(List<MirrorLine> all, NamedHosts hosts, Topology topology) {
    Paths allPaths = new Paths(() -> topology);
    this.mirrors =
        all.stream()
            .filter(line -> allPaths.isEdge(line.to()) && !line.mirrorsToItself(topology))
            .toList();

    this.hosts = hosts;
    this.topology = topology;
    this.paths = transitPaths(topology);
    this.remote = topology.links().isEmpty() ? Map.of() : numbers(mirrors);
  }

  boolean isFor(Topology current) {
    return current.version() == topology.version();
  }

  /** Returns the paths over the switches that can carry copies. */
  private static Paths transitPaths(Topology topology) {
    Predicate<ConnectPoint> hasMirrorTable = end -> topology.table(end.dpid(), Stage.MIRRORS) > 0;
    Topology usable =
        topology.only(link -> hasMirrorTable.test(link.from()) && hasMirrorTable.test(link.to()));
    return new Paths(() -> usable);
  }

  /**
   * Assigns a number to each analyser of a line that follows a host. The numbers are derived from
   * the ports, so that few of them change when the list changes.
   */
  static Map<ConnectPoint, Integer> numbers(List<MirrorLine> mirrors) {
    Map<ConnectPoint, Integer> numbers = new TreeMap<>();
    for (MirrorLine line : mirrors) {
      ConnectPoint to = line.to();
      if (!line.followedHosts().isEmpty()
          && !numbers.containsKey(to)
          && numbers.size() < MAX_REMOTE) {
        int number = Math.floorMod(3 * to.dpid().value() + to.port(), MAX_REMOTE);
        while (numbers.containsValue(number)) {
          number = (number + 1) % MAX_REMOTE;
        }
        numbers.put(to, number);
      }
    }
    return numbers;
  }

  List<FlowRule> on(SwitchInfo sw, NetworkView view) {
    if (!sw.supportsPolicyTables()) {
      return List.of();
    }
    RuleList list = new RuleList(sw, Stage.MIRRORS, Mirror.NAME);
    for (MirrorLine line : mirrors) {
      if (sources(line).contains(sw.id())) {
        add(line, sw, list);
      }
    }
    List<FlowRule> rules = new ArrayList<>(list.rules(view));
    if (!remote.isEmpty()) {
      addTransitRules(sw, rules);
    }
    return rules;
  }

  /** Returns the switches that make the copies. */
  private Set<DatapathId> sources(MirrorLine line) {
    return line.followedHosts().stream()
        .map(hosts::switchesOf)
        .filter(switches -> !switches.isEmpty() && remote.containsKey(line.to()))
        .findFirst()
        .orElse(Set.of(line.to().dpid()));
  }

  private void add(MirrorLine line, SwitchInfo sw, RuleList list) {
    List<Match> matches = line.matches(hosts);
    int nextTable = sw.tableAfter(Stage.MIRRORS);
    if (sw.id().equals(line.to().dpid())) {
      list.add(line.cookie(), matches, rule -> rule.output(line.to().port()).gotoTable(nextTable));
      return;
    }
    nextHop(sw.id(), line.to())
        .ifPresent(
            port -> {
              // A switch sends a frame out of its ingress port only with the special port IN_PORT.
              List<Match> back =
                  matches.stream().map(match -> match.and(Field.IN_PORT.is(port))).toList();
              list.add(
                  line.cookie() ^ 1,
                  back,
                  rule -> rule.actions(tagged(line, PortNumbers.IN_PORT)).gotoTable(nextTable));
              list.add(
                  line.cookie(),
                  matches,
                  rule -> rule.actions(tagged(line, port)).gotoTable(nextTable));
            });
  }

  private List<Action> tagged(MirrorLine line, int port) {
    return List.of(
        new Action.PushVlan(0x8100),
        new Action.SetField(MIRROR_VLAN),
        new Action.SetField(Field.VLAN_PCP.is(remote.get(line.to()))),
        new Action.Output(port),
        new Action.PopVlan());
  }

  private Optional<Integer> nextHop(DatapathId from, ConnectPoint to) {
    return paths
        .shortest(new ConnectPoint(from, 0), to)
        .map(path -> path.links().get(0).from().port());
  }

  /**
   * Adds the rules that forward tagged copies from links, and drop those that a host has spoofed.
   */
  private void addTransitRules(SwitchInfo sw, List<FlowRule> rules) {
    for (Link link : topology.links()) {
      if (link.to().dpid().equals(sw.id())) {
        Match match = Match.of(MIRROR_VLAN, Field.IN_PORT.is(link.to().port()));
        rules.add(
            rule(sw, Stage.ACCESS, TableLayout.REMOTE_MIRROR_PRIORITY + 1, match)
                .gotoTable(sw.table(Stage.MIRRORS))
                .build());
      }
    }
    rules.add(
        rule(sw, Stage.ACCESS, TableLayout.REMOTE_MIRROR_PRIORITY, Match.of(MIRROR_VLAN)).build());
    remote.forEach(
        (to, number) -> {
          FlowRule.Builder rule =
              rule(
                  sw,
                  Stage.MIRRORS,
                  TableLayout.REMOTE_MIRROR_PRIORITY + 3,
                  Match.of(MIRROR_VLAN, Field.VLAN_PCP.is(number)));
          if (to.dpid().equals(sw.id())) {
            rules.add(rule.actions(new Action.PopVlan(), new Action.Output(to.port())).build());
          } else {
            nextHop(sw.id(), to).ifPresent(port -> rules.add(rule.output(port).build()));
          }
        });
    rules.add(
        rule(sw, Stage.MIRRORS, TableLayout.REMOTE_MIRROR_PRIORITY + 2, Match.of(MIRROR_VLAN))
            .build());
  }

  private static FlowRule.Builder rule(SwitchInfo sw, Stage stage, int priority, Match match) {
    return DesiredRules.rule(sw, stage, priority, match, Mirror.NAME);
  }
}
