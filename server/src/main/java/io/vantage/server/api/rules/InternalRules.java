package io.vantage.server.api.rules;

import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.segments.Segments;
import io.vantage.apps.support.ForwardingLayout;
import io.vantage.apps.support.RouterLayout;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.StateKey;
import io.vantage.runtime.apps.PacketRequests;
import java.util.Set;

/** Tells Vantage's own plumbing from the rules that a user has asked for. */
final class InternalRules {
  private static final Set<String> OWNERS =
      Set.of(
          StateKey.CORE,
          PacketRequests.OWNER,
          Fragments.NAME,
          ForwardingLayout.OWNER,
          RouterLayout.OWNER,
          Segments.NAME,
          Stage.SERVICES.owner());
  private static final Set<String> POLICIES =
      Set.of(Stage.ACCESS.owner(), Stage.LIMITS.owner(), Stage.MIRRORS.owner());

  private InternalRules() {}

  /** A rule that its switch has refused never counts as internal, because the user must see it. */
  static boolean includes(FlowEntry entry) {
    FlowRule rule = entry.rule();
    return entry.state() != FlowState.FAILED
        && (OWNERS.contains(rule.owner())
            || (POLICIES.contains(rule.owner()) && !statesALine(rule)));
  }

  /** A policy has further rules for fragments, floods and connection tracking. */
  private static boolean statesALine(FlowRule rule) {
    return RuleList.isPolicyRule(rule)
        && rule.table() < Stage.FORWARDING.ordinal()
        && rule.match().get(Field.METADATA).isEmpty();
  }
}
