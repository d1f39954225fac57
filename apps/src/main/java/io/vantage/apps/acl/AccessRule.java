package io.vantage.apps.acl;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.apps.support.Tracking;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.List;
import java.util.stream.Stream;

/** One rule of the access list, which allows or denies the selected traffic. */
record AccessRule(boolean allow, boolean onlyReplies, TrafficSelector traffic, long cookie) {
  /**
   * Parses {@code allow}, {@code allow reply} or {@code deny} and a traffic selector, in any order.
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
        line.words().size() > 2
            ? ". Hosts need keys, as in 'deny src=h1 dst=h2'"
            : SettingLine.hint(action, actions));
    TrafficSelector traffic = TrafficSelector.of(line);
    return new AccessRule(
        action.startsWith("allow"),
        action.endsWith("reply"),
        traffic,
        RuleList.cookie(action + traffic.identity()));
  }

  /**
   * Returns the matches of this rule on a switch. If the switch cannot match all conditions, as
   * OpenFlow 1.0 cannot for IPv6, a deny rule matches more packets than it should, and an allow
   * rule fewer.
   */
  List<Match> matches(SwitchInfo sw, NamedHosts hosts) {
    TrafficSelector supported = sw.canResubmit() ? traffic : traffic.withoutExtensions();
    if (allow && !supported.equals(traffic)) {
      return List.of();
    }
    List<Match> matches = supported.matches(hosts, /* strict= */ allow);
    if (onlyReplies) {
      return sw.tracksConnections()
          ? matches.stream()
              .flatMap(match -> Stream.of(match.and(Tracking.REPLY), match.and(Tracking.RELATED)))
              .toList()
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

  /** Returns whether this rule decides about all packets that a later one selects. */
  boolean shadows(AccessRule later) {
    return (!onlyReplies || later.onlyReplies) && traffic.covers(later.traffic);
  }

  /** Returns the hosts and prefixes to which this rule denies packets. */
  Stream<Endpoint> deniedReceivers() {
    return traffic.directions().stream()
        .map(TrafficSelector::dst)
        .filter(to -> !allow && !to.equals(Endpoint.ANY));
  }
}
