package io.vantage.apps.policy;

import io.vantage.model.ConnectPoint;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Purpose;
import io.vantage.model.text.RuleText;
import io.vantage.network.AppTables;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex.Part;
import io.vantage.network.topology.Topology;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Finds rules that conflict with other rules or with the policies. Thread-safe. */
public record RuleConflicts(NetworkView view) {
  private static final int MAX_WARNINGS = 3;

  /** The number of rules that are compared with all others of their owner, which is slow. */
  private static final int MAX_CHECKED = 100;

  /**
   * Returns warnings about new rules that may never apply.
   *
   * @param typist the owner of the rules that people write by hand. Only those are compared with
   *     each other
   */
  public List<String> warnings(List<FlowRule> added, String typist) {
    Stream<String> blocked =
        added.stream()
            .map(FlowRule::dpid)
            .distinct()
            .flatMap(dpid -> inForce(view.rules(dpid).select(ClosedSwitch::mayClose)))
            .filter(ClosedSwitch::isClosedBy)
            .map(closing -> "has no effect, because " + closing.purpose().text());
    Stream<String> shadowed =
        added.stream()
            .limit(MAX_CHECKED)
            .filter(rule -> rule.owner().equals(typist))
            .flatMap(rule ->
                inForce(view.rules(rule.dpid()).select(new Part(rule.table(), typist)::equals))
                    .filter(other -> shadows(other, rule))
                    .limit(1)
                    .map(other -> shadowWarning(rule, other)));
    Stream<String> skipping =
        added.stream()
            .limit(MAX_CHECKED)
            .filter(rule -> rule.owner().equals(typist) && comesBeforeApps(rule))
            .flatMap(rule ->
                inForce(view.rules(rule.dpid()).select(part -> AppStage.isOwn(part.table())))
                    .filter(other -> objects(other) && other.match().overlaps(rule.match()))
                    .limit(1)
                    .map(other ->
                        "'%s' comes before the apps, so %s cannot drop its packets. In the table 'forwarding', it would come after them"
                            .formatted(
                                RuleText.text(rule),
                                AppTables.all(view).getOrDefault(other.table(), other.owner()))));
    return Stream.concat(blocked, Stream.concat(shadowed, skipping).limit(MAX_WARNINGS)).toList();
  }

  private static boolean comesBeforeApps(FlowRule rule) {
    return rule.table() < Stage.FORWARDING.number()
        && rule.gotoTable().isEmpty()
        && rule.allActions()
            .anyMatch(action ->
                action instanceof Action.ToGroup
                    || (action instanceof Action.Output output
                        && output.port() != PortNumbers.CONTROLLER));
  }

  /** Returns whether an app's rule drops packets, or lets a handler decide on them. */
  private static boolean objects(FlowRule rule) {
    return !Composition.isTableMiss(rule) && (rule.drops() || Composition.asks(rule));
  }

  /**
   * Checks that the policies can see all outputs of a new rule.
   *
   * @throws CommandRejectedException if they cannot
   */
  public void requireEnforceable(FlowRule rule) {
    if (bundlesEdgePorts(rule, view.topology())
        && !Egress.of(view, rule.dpid()).guardedEdges().isEmpty()) {
      throw new CommandRejectedException(explainBundle(rule));
    }
  }

  static boolean bundlesEdgePorts(FlowRule rule, Topology topology) {
    return rule.purpose().kind() == Purpose.Kind.REQUESTED
        && rule.allActions()
            .anyMatch(action ->
                action instanceof Action.Bundle bundle
                    && bundle.members().stream()
                        .anyMatch(
                            port -> !topology.hasLinkFrom(new ConnectPoint(rule.dpid(), port))));
  }

  static String explainBundle(FlowRule rule) {
    return "the rule '%s' of %s on switch %s cannot be combined with denials or segments, because they cannot check which host gets the packets of a bundle. Use a group of the type select instead"
        .formatted(RuleText.text(rule), rule.owner(), rule.dpid());
  }

  private static Stream<FlowRule> inForce(Collection<FlowEntry> entries) {
    return entries.stream()
        .filter(entry -> entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD)
        .map(FlowEntry::rule);
  }

  private static boolean shadows(FlowRule other, FlowRule rule) {
    return other.priority() >= rule.priority()
        && other.match().covers(rule.match())
        && !other.key().equals(rule.key())
        && !(other.actions().equals(rule.actions()) && other.gotoTable().equals(rule.gotoTable()));
  }

  private static String shadowWarning(FlowRule rule, FlowRule other) {
    return "'%s' %s no effect, because '%s' matches all its packets. Give the first rule a higher priority than the second"
        .formatted(
            RuleText.text(rule),
            other.priority() > rule.priority() ? "has" : "may have",
            RuleText.text(other));
  }
}
