package io.vantage.network;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import java.util.EnumSet;
import java.util.Set;

/**
 * What few rules have, and readers must find without visiting the others. See {@link RuleIndex}.
 */
public enum RuleTrait {
  USES_GROUP,
  SENDS_TO_CONTROLLER,
  TRACKS_CONNECTIONS,

  /** It drops the frames of a port, or of a MAC address. */
  DROPS_BY_SENDER;

  static Set<RuleTrait> of(FlowRule rule) {
    Set<RuleTrait> traits = EnumSet.noneOf(RuleTrait.class);
    for (Action action : rule.actions()) {
      if (action instanceof Action.ToGroup) {
        traits.add(USES_GROUP);
      } else if (action instanceof Action.Conntrack) {
        traits.add(TRACKS_CONNECTIONS);
      } else if (action instanceof Action.Output out && out.port() == PortNumbers.CONTROLLER) {
        traits.add(SENDS_TO_CONTROLLER);
      }
    }
    if (dropsBySender(rule)) {
      traits.add(DROPS_BY_SENDER);
    }
    return traits;
  }

  public static boolean dropsBySender(FlowRule rule) {
    return rule.drops()
        && (rule.match().get(Field.IN_PORT).isPresent()
            || rule.match().get(Field.ETH_SRC).isPresent());
  }
}
