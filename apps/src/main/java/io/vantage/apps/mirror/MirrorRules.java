package io.vantage.apps.mirror;

import io.vantage.apps.policy.Policy;
import io.vantage.apps.policy.RuleList;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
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
 * <p>If the analyser is on a different switch, the copy gets an extra VLAN tag, as in RSPAN. The
 * tag has VLAN 4095, which IEEE 802.1Q reserves, and its priority field (PCP) identifies the
 * analyser. Tagged copies skip the access list, the rate limits and all other policies.
 */
final class MirrorRules {
  /** Maximum number of remote analysers. The priority field of a tag has eight values. */
  static final int MAX_REMOTE = 8;

  private static final MatchField MIRROR_VLAN = Field.VLAN_VID.is(4095);

  private final List<MirrorSpec> mirrors;
  private final Policy policy;
  private final Topology topology;
  private final Paths paths;
  private final Map<ConnectPoint, Integer> pcpByRemoteAnalyser;

  /**
   * Prepares the rules.
   *
   * @param all all configured mirrors. A mirror is left out if its analyser port has a link, or is
   *     the port of the mirrored host, because the receiver would get every packet twice
   */
  MirrorRules(List<MirrorSpec> all, Policy policy, Topology topology) {
    Paths allPaths = new Paths(() -> topology);
    this.mirrors =
        all.stream()
            .filter(spec -> allPaths.isEdge(spec.to()) && !spec.isAnalyserAMirroredHost(topology))
            .toList();

    this.policy = policy;
    this.topology = topology;
    this.paths = transitPaths(topology);
    this.pcpByRemoteAnalyser = topology.links().isEmpty() ? Map.of() : assignPcpValues(mirrors);
  }

  boolean isFor(Topology current) {
    return current.version() == topology.version();
  }

  /** Returns the paths over the switches that can carry copies. */
  private static Paths transitPaths(Topology topology) {
    Predicate<ConnectPoint> hasMirrorTable =
        end ->
            Optional.ofNullable(topology.switches().get(end.dpid()))
                .filter(SwitchInfo::hasOvsExtensions)
                .isPresent();
    Topology usable =
        topology.filterLinks(
            link -> hasMirrorTable.test(link.from()) && hasMirrorTable.test(link.to()));
    return new Paths(() -> usable);
  }

  /**
   * Assigns a VLAN priority (PCP) to each analyser port that may get copies from other switches.
   * These are the analyser ports of the mirrors that name a host, because that host can be on any
   * switch. The values are derived from the ports, so that few of them change when the list of
   * mirrors changes.
   */
  static Map<ConnectPoint, Integer> assignPcpValues(List<MirrorSpec> mirrors) {
    Map<ConnectPoint, Integer> pcpValues = new TreeMap<>();
    for (MirrorSpec spec : mirrors) {
      ConnectPoint to = spec.to();
      if (!spec.mirroredHosts().isEmpty()
          && !pcpValues.containsKey(to)
          && pcpValues.size() < MAX_REMOTE) {
        int pcp = Math.floorMod(3 * to.dpid().value() + to.port(), MAX_REMOTE);
        while (pcpValues.containsValue(pcp)) {
          pcp = (pcp + 1) % MAX_REMOTE;
        }
        pcpValues.put(to, pcp);
      }
    }
    return pcpValues;
  }

  /** Returns the mirror rules of a switch. */
  List<FlowRule> rulesFor(SwitchInfo sw) {
    if (!sw.hasOvsExtensions()) {
      return List.of();
    }
    RuleList list = new RuleList(sw, Stage.MIRRORS, policy);
    for (MirrorSpec spec : mirrors) {
      if (copyingSwitches(spec).contains(sw.id())) {
        add(spec, sw, list);
      }
    }
    List<FlowRule> rules = new ArrayList<>(list.rules());
    if (!pcpByRemoteAnalyser.isEmpty()) {
      addTransitRules(sw, rules);
    }
    return rules;
  }

  /** Returns the switches that make the copies. */
  private Set<DatapathId> copyingSwitches(MirrorSpec spec) {
    return spec.mirroredHosts().stream()
        .map(policy.hosts::switchesOf)
        .filter(switches -> !switches.isEmpty() && pcpByRemoteAnalyser.containsKey(spec.to()))
        .findFirst()
        .orElse(Set.of(spec.to().dpid()));
  }

  private void add(MirrorSpec spec, SwitchInfo sw, RuleList list) {
    List<Match> matches = spec.matches(policy.hosts);
    Purpose purpose = policy.purposeOf(spec.cookie());
    int nextTable = sw.tableAfter(Stage.MIRRORS);
    if (sw.id().equals(spec.to().dpid())) {
      list.add(
          spec.cookie(),
          purpose,
          matches,
          rule -> rule.output(spec.to().port()).gotoTable(nextTable));
      return;
    }
    nextHop(sw.id(), spec.to())
        .ifPresent(port -> {
          // A packet may arrive on the port that leads to the analyser. A switch sends a frame
          // out of its ingress port only with the special port IN_PORT, so these packets need
          // rules of their own. These rules must be a separate entry of the RuleList, to get a
          // higher priority. Entries are identified by their cookie, so one bit of the cookie
          // is flipped.
          List<Match> fromNextHop =
              matches.stream().map(match -> match.and(Field.IN_PORT.is(port))).toList();
          long inPortCookie = spec.cookie() ^ 1;
          list.add(
              inPortCookie,
              purpose,
              fromNextHop,
              rule ->
                  rule.actions(outputWithMirrorTag(spec, PortNumbers.IN_PORT))
                      .gotoTable(nextTable));
          list.add(
              spec.cookie(),
              purpose,
              matches,
              rule -> rule.actions(outputWithMirrorTag(spec, port)).gotoTable(nextTable));
        });
  }

  private List<Action> outputWithMirrorTag(MirrorSpec spec, int port) {
    return List.of(
        new Action.PushVlan(0x8100),
        new Action.SetField(MIRROR_VLAN),
        new Action.SetField(Field.VLAN_PCP.is(pcpByRemoteAnalyser.get(spec.to()))),
        new Action.Output(port),
        new Action.PopVlan());
  }

  private Optional<Integer> nextHop(DatapathId from, ConnectPoint to) {
    return paths
        .shortest(new ConnectPoint(from, 0), to)
        .map(path -> path.links().get(0).from().port());
  }

  /**
   * Adds the rules that forward tagged copies that arrive over links, and drop frames with the
   * mirror tag that a host has sent.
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
    pcpByRemoteAnalyser.forEach((to, pcp) -> {
      FlowRule.Builder rule =
          rule(
              sw,
              Stage.MIRRORS,
              TableLayout.REMOTE_MIRROR_PRIORITY + 3,
              Match.of(MIRROR_VLAN, Field.VLAN_PCP.is(pcp)));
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
    return DesiredRules.rule(
        sw, stage, priority, match, Purpose.internal("copies on their way to an analyser"));
  }
}
