package io.vantage.apps.acl;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.apps.support.Tracking;
import io.vantage.model.rule.Match;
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

  List<Match> matches(NamedHosts hosts) {
    List<Match> matches = traffic.matches(hosts, /* strict= */ allow);
    return onlyReplies
        ? matches.stream()
            .flatMap(match -> Stream.of(match.and(Tracking.REPLY), match.and(Tracking.RELATED)))
            .toList()
        : matches;
  }

  /** Returns whether this rule decides about all packets that a later one selects. */
  boolean shadows(AccessRule later) {
    return (!onlyReplies || later.onlyReplies) && traffic.covers(later.traffic);
  }

  /** Returns the destination of each direction that this rule selects. */
  Stream<Endpoint> receivers() {
    return traffic.directions().stream().map(TrafficSelector::dst);
  }
}
