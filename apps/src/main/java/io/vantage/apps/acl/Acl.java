package io.vantage.apps.acl;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.apps.support.Tracking;
import io.vantage.model.Action;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleReconciler;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Drops IP traffic on the switches according to an access control list (ACL). The first matching
 * ACL rule decides. Traffic that matches no ACL rule passes, and so does all traffic that is not
 * IP, such as ARP. Denied packets are dropped in the first table, and never reach the controller.
 *
 * <p>The rule {@code allow reply} lets the replies to allowed connections pass (ADR 56). A list
 * with such a rule is applied only where a packet enters the network. Later switches just remember
 * the connection, so the two directions may take different paths.
 *
 * <p>A switch with a single flow table cannot pass an allowed packet on to a next table. On such a
 * switch, a packet that matches an allow rule and also a later deny rule is forwarded by the
 * controller.
 */
@AutoService(App.class)
public final class Acl implements App {
  private static final String NAME = "acl";
  private static final int MAX_RULES = 1000;
  private static final String EDGE = "edge";
  private static final String ALL = "all";
  private static final int NEIGHBOUR_SOLICITATION = 135;
  private static final int NEIGHBOUR_ADVERTISEMENT = 136;

  /**
   * The settings of the app.
   *
   * @param rules the ACL rules in order, one line of text each, such as {@code deny src=10.0.0.1
   *     dst=10.0.1.0/24 proto=tcp dport=80}
   * @param switches where the list is enforced: "edge" for the switches with edge ports, or "all"
   */
  public record Settings(List<String> rules, String switches) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of(), EDGE);

    public Settings {
      var unused = parse(rules);
      checkArgument(
          EDGE.equals(switches) || ALL.equals(switches),
          "switches: must be edge or all, not %s",
          switches);
      rules = List.copyOf(rules);
    }

    private static List<AccessRule> parse(List<String> rules) {
      return SettingLine.parseAll("rules", rules, MAX_RULES, AccessRule::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (rules.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "rules");
      findings.forEachLine(
          rules,
          AccessRule::parse,
          rule -> findings.checkHosts(rule.traffic, "the line covers only that address"));
      if (parse(rules).stream().dropWhile(rule -> !rule.allow).anyMatch(rule -> !rule.allow)) {
        findings.checkSwitches(
            sw -> !sw.supportsPolicyTables(),
            "allowed packets that a later deny matches go through the controller, which is slow");
      }
      findings.checkSwitches(
          sw -> sw.version() == OpenFlowVersion.OF_1_0,
          "a deny ignores the addresses, protocol and ports of IPv6 packets, so it may drop all of them");
      if (parse(rules).stream().anyMatch(AccessRule::onlyReplies)) {
        findings.requireTracking("allow reply");
      }
      findings.checkBypasses(Stage.ACCESS);
      return findings.finish(NAME);
    }
  }

  /** One rule of the access list, which allows or denies the selected traffic. */
  private record AccessRule(
      boolean allow, boolean onlyReplies, TrafficSelector traffic, long cookie) {
    /**
     * Parses {@code allow}, {@code allow reply} or {@code deny} and a traffic selector, in any
     * order.
     *
     * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
     */
    static AccessRule parse(String text) {
      SettingLine line = SettingLine.parse(text, TrafficSelector.KEYS);
      String action = String.join(" ", line.words());
      List<String> actions = List.of("allow", "deny", "allow reply");
      checkArgument(
          actions.contains(action),
          "must say allow, allow reply or deny, not '%s'%s",
          action,
          SettingLine.hint(action, actions));
      TrafficSelector traffic = TrafficSelector.of(line);
      return new AccessRule(
          action.startsWith("allow"),
          action.endsWith("reply"),
          traffic,
          RuleList.cookie(action + traffic.identity()));
    }

    /**
     * Returns the matches of this rule on a switch. OpenFlow 1.0 cannot match the fields of IPv6
     * packets, so on such a switch a deny rule matches more IPv6 packets than it should, and an
     * allow rule matches fewer.
     */
    List<Match> matches(SwitchInfo sw, NamedHosts hosts) {
      List<Match> matches = traffic.matches(hosts, /* strict= */ allow);
      if (onlyReplies) {
        return sw.tracksConnections()
            ? matches.stream().map(match -> match.and(Tracking.REPLY)).toList()
            : List.of();
      } else if (sw.version() != OpenFlowVersion.OF_1_0) {
        return matches;
      }
      return matches.stream()
          .filter(match -> !allow || withoutIpv6Fields(match).equals(match))
          .map(AccessRule::withoutIpv6Fields)
          .distinct()
          .toList();
    }

    private static Match withoutIpv6Fields(Match match) {
      return match.fields().contains(MatchField.IPV6)
          ? new Match(
              match.fields().stream()
                  .filter(each -> !each.field().protocol().isAboveEthernet())
                  .toList())
          : match;
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(AppContext context) {
    RuleReconciler reconciler = RuleReconciler.onLeader(context, RuleList::isAffectedBy);
    NamedHosts hosts = new NamedHosts(context, reconciler::request);
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<AccessRule> rules = Settings.parse(settings.rules);
          hosts.track(rules.stream().map(AccessRule::traffic));
          boolean everywhere = settings.switches.equals(ALL);
          // A switch also counts as an edge switch if its edge ports are down, because the rules
          // must be in place before a host sends its first packet.
          reconciler.setDesired(
              (sw, topology) ->
                  everywhere || RuleReconciler.isAtEdge(context, sw, topology, port -> true)
                      ? desiredRules(context, sw, rules, hosts)
                      : DesiredRules.NOTHING);
        });
  }

  private static DesiredRules desiredRules(
      AppContext context, SwitchInfo sw, List<AccessRule> rules, NamedHosts hosts) {
    boolean isStateful = sw.tracksConnections() && rules.stream().anyMatch(AccessRule::onlyReplies);
    List<Action> onAllow = isStateful ? List.of(new Tracking(sw.id()).remember()) : List.of();
    List<FlowRule> all =
        new ArrayList<>(buildRuleList(sw, rules, hosts, onAllow).rules(context.network()));
    if (isStateful) {
      all.addAll(trackingRules(sw, context.network().topology()));
    }
    return DesiredRules.of(all);
  }

  /**
   * Returns the rules that look up the connections of packets from hosts, and remember those of all
   * other allowed packets.
   */
  private static List<FlowRule> trackingRules(SwitchInfo sw, Topology topology) {
    Tracking tracking = new Tracking(sw.id());
    BiFunction<Integer, Match, FlowRule> allow =
        (priority, match) ->
            DesiredRules.rule(sw, Stage.ACCESS, priority, match, NAME)
                .actions(tracking.remember())
                .gotoTable(sw.tableAfter(Stage.ACCESS))
                .build();
    Set<FlowRule> rules = new LinkedHashSet<>();
    for (MatchField family : List.of(MatchField.IPV4, MatchField.IPV6)) {
      topology.linksTo(sw.id()).stream()
          .filter(
              link ->
                  topology.portAndNeighbours(link.to()).stream()
                      .allMatch(port -> topology.hostsAt(port).isEmpty()))
          .forEach(
              link ->
                  rules.add(
                      allow.apply(
                          TableLayout.TRACKING_PRIORITY + 1,
                          Match.of(family, Field.IN_PORT.is(link.to().port())))));
      rules.add(
          DesiredRules.rule(
                  sw,
                  Stage.ACCESS,
                  TableLayout.TRACKING_PRIORITY,
                  Match.of(family, Tracking.UNTRACKED),
                  NAME)
              .actions(tracking.lookUp(sw.table(Stage.ACCESS)))
              .build());
      rules.add(allow.apply(1, Match.of(family)));
    }
    // Neighbour discovery passes like ARP, because the tracker does not recognise its replies.
    for (int type : List.of(NEIGHBOUR_SOLICITATION, NEIGHBOUR_ADVERTISEMENT)) {
      Match match = Match.of(MatchField.IPV6, MatchField.ICMPV6, Field.ICMPV6_TYPE.is(type));
      rules.add(
          DesiredRules.rule(sw, Stage.ACCESS, TableLayout.TRACKING_PRIORITY + 1, match, NAME)
              .gotoTable(sw.tableAfter(Stage.ACCESS))
              .build());
    }
    return List.copyOf(rules);
  }

  private static RuleList buildRuleList(
      SwitchInfo sw, List<AccessRule> rules, NamedHosts hosts, List<Action> onAllow) {
    RuleList list = new RuleList(sw, Stage.ACCESS, NAME);
    List<List<Match>> matches = rules.stream().map(rule -> rule.matches(sw, hosts)).toList();
    for (int index = 0; index < rules.size(); index++) {
      AccessRule rule = rules.get(index);
      if (!rule.allow) {
        list.add(rule.cookie, matches.get(index), drop -> {});
      } else if (sw.supportsPolicyTables()) {
        list.add(
            rule.cookie,
            matches.get(index),
            pass -> pass.actions(onAllow).gotoTable(sw.tableAfter(Stage.ACCESS)));
      } else {
        List<Match> denied =
            IntStream.range(index, rules.size())
                .filter(later -> !rules.get(later).allow)
                .boxed()
                .flatMap(later -> matches.get(later).stream())
                .toList();
        List<Match> exceptions =
            matches.get(index).stream()
                .filter(match -> denied.stream().anyMatch(match::overlaps))
                .toList();
        list.add(rule.cookie, exceptions, pass -> pass.output(PortNumbers.CONTROLLER));
      }
    }
    if (rules.stream().anyMatch(rule -> !rule.allow)) {
      list.dropDoubleTags();
    }
    return list;
  }
}
