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
 * The rules of all mirrors in one topology. A copy that is made on another switch than its
 * analyser's travels with an extra tag, as with RSPAN: VLAN 4095, which IEEE 802.1Q reserves, and a
 * priority that tells the analyser. On its way, it skips all other policies.
 */
final class MirrorRules {
  /** A tag has so many priorities. */
  static final int MAX_REMOTE = 8;

  private static final MatchField CARRIED = Field.VLAN_VID.is(4095);

  private final List<Copies> mirrors;
  private final NamedHosts hosts;
  private final Topology topology;
  private final Paths paths;
  private final Map<ConnectPoint, Integer> remote;

  /**
   * @param all a mirror to a port with a link, or to the host itself, is left out: the receiver
   *     would get everything twice
   */
  MirrorRules(List<Copies> all, NamedHosts hosts, Topology topology) {
    Paths anyLinks = new Paths(() -> topology);
    this.mirrors =
        all.stream()
            .filter(copies -> anyLinks.isEdge(copies.to()) && !copies.isToItself(topology))
            .toList();

    this.hosts = hosts;
    this.topology = topology;
    this.paths = carriers(topology);
    this.remote = topology.links().isEmpty() ? Map.of() : numbers(mirrors);
  }

  boolean isFor(Topology current) {
    return current.version() == topology.version();
  }

  /** Returns the paths over the switches that can carry copies. */
  private static Paths carriers(Topology topology) {
    Predicate<ConnectPoint> carries = end -> topology.table(end.dpid(), Stage.MIRRORS) > 0;
    Topology some = topology.only(link -> carries.test(link.from()) && carries.test(link.to()));
    return new Paths(() -> some);
  }

  /** Numbers the analysers of mirrors that follow hosts; few numbers change with the list. */
  static Map<ConnectPoint, Integer> numbers(List<Copies> mirrors) {
    Map<ConnectPoint, Integer> numbers = new TreeMap<>();
    for (Copies copies : mirrors) {
      ConnectPoint to = copies.to();
      if (!copies.followed().isEmpty() && !numbers.containsKey(to) && numbers.size() < MAX_REMOTE) {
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
    if (!sw.hasStages()) {
      return List.of();
    }
    RuleList list = new RuleList(sw, Stage.MIRRORS, Mirror.NAME);
    for (Copies copies : mirrors) {
      if (sources(copies).contains(sw.id())) {
        add(copies, sw, list);
      }
    }
    List<FlowRule> rules = new ArrayList<>(list.rules(view));
    if (!remote.isEmpty()) {
      carry(sw, rules);
    }
    return rules;
  }

  /** Returns the switches that make the copies. */
  private Set<DatapathId> sources(Copies copies) {
    return copies.followed().stream()
        .map(hosts::switchesOf)
        .filter(switches -> !switches.isEmpty() && remote.containsKey(copies.to()))
        .findFirst()
        .orElse(Set.of(copies.to().dpid()));
  }

  private void add(Copies copies, SwitchInfo sw, RuleList list) {
    List<Match> matches = copies.matches(hosts);
    int onwards = sw.tableAfter(Stage.MIRRORS);
    if (sw.id().equals(copies.to().dpid())) {
      list.add(
          copies.cookie(), matches, rule -> rule.output(copies.to().port()).gotoTable(onwards));
      return;
    }
    next(sw.id(), copies.to())
        .ifPresent(
            port -> {
              // A switch sends a frame back to where it came from only if told so.
              List<Match> back =
                  matches.stream().map(match -> match.and(Field.IN_PORT.is(port))).toList();
              list.add(
                  copies.cookie() ^ 1,
                  back,
                  rule -> rule.actions(tagged(copies, PortNumbers.IN_PORT)).gotoTable(onwards));
              list.add(
                  copies.cookie(),
                  matches,
                  rule -> rule.actions(tagged(copies, port)).gotoTable(onwards));
            });
  }

  private List<Action> tagged(Copies copies, int port) {
    return List.of(
        new Action.PushVlan(0x8100),
        new Action.SetField(CARRIED),
        new Action.SetField(Field.VLAN_PCP.is(remote.get(copies.to()))),
        new Action.Output(port),
        new Action.PopVlan());
  }

  private Optional<Integer> next(DatapathId from, ConnectPoint to) {
    return paths
        .shortest(new ConnectPoint(from, 0), to)
        .map(path -> path.links().get(0).from().port());
  }

  /** Adds the rules that pass on the copies from links, and drop those that hosts make up. */
  private void carry(SwitchInfo sw, List<FlowRule> rules) {
    for (Link link : topology.links()) {
      if (link.to().dpid().equals(sw.id())) {
        Match match = Match.of(CARRIED, Field.IN_PORT.is(link.to().port()));
        rules.add(
            rule(sw, Stage.ACCESS, TableLayout.REMOTE_MIRROR_PRIORITY + 1, match)
                .gotoTable(sw.table(Stage.MIRRORS))
                .build());
      }
    }
    rules.add(
        rule(sw, Stage.ACCESS, TableLayout.REMOTE_MIRROR_PRIORITY, Match.of(CARRIED)).build());
    remote.forEach(
        (to, number) -> {
          FlowRule.Builder rule =
              rule(
                  sw,
                  Stage.MIRRORS,
                  TableLayout.REMOTE_MIRROR_PRIORITY + 3,
                  Match.of(CARRIED, Field.VLAN_PCP.is(number)));
          if (to.dpid().equals(sw.id())) {
            rules.add(rule.actions(new Action.PopVlan(), new Action.Output(to.port())).build());
          } else {
            next(sw.id(), to).ifPresent(port -> rules.add(rule.output(port).build()));
          }
        });
    rules.add(
        rule(sw, Stage.MIRRORS, TableLayout.REMOTE_MIRROR_PRIORITY + 2, Match.of(CARRIED)).build());
  }

  private static FlowRule.Builder rule(SwitchInfo sw, Stage stage, int priority, Match match) {
    return DesiredRules.rule(sw, stage, priority, match, Mirror.NAME);
  }
}
