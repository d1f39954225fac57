package io.vantage.apps.intent;

import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.northbound.DesiredRules;
import io.vantage.path.Reservations;
import java.util.List;

/** The result of compiling an intent for one topology. */
public sealed interface Compilation {
  /** Returns what should be on the switches. */
  Installable desiredState();

  /**
   * Returns whether the intent is fully satisfied: it has all its paths, and all backup paths that
   * it asks for.
   */
  default boolean isComplete() {
    return this instanceof Installable
        && desiredState().routes().stream().allMatch(route -> route.unprotected().isEmpty());
  }

  /**
   * Rules and groups that implement the intent.
   *
   * @param layers the rules, grouped by their distance from the egress in links. The rules of layer
   *     0 output to an egress port, those of layer 1 forward to a rule of layer 0, and so on. A
   *     rule on several paths belongs to the layer of its longest path
   * @param groups the groups that the rules use. Each must be on its switch before the rule that
   *     refers to it
   * @param reservations bandwidth reserved on the links of its paths and backups
   */
  record Installable(
      List<Route> routes,
      List<List<FlowRule>> layers,
      List<Group> groups,
      Reservations reservations)
      implements Compilation {
    /** The empty result, for an intent that is not compiled yet or has been deleted. */
    public static final Installable NOTHING =
        new Installable(List.of(), List.of(), List.of(), Reservations.NONE);

    public Installable {
      routes = List.copyOf(routes);
      layers = layers.stream().map(List::copyOf).toList();
      groups = List.copyOf(groups);
    }

    @Override
    public Installable desiredState() {
      return this;
    }

    /** Returns all rules, those nearest to the egress first. */
    public List<FlowRule> rules() {
      return layers.stream().flatMap(List::stream).toList();
    }

    DesiredRules desired() {
      return new DesiredRules(rules(), List.of(), groups);
    }
  }

  /**
   * The intent cannot be satisfied. Rules that it already has may still work, for example when a
   * switch has only lost its connection to the controller.
   *
   * @param isConflict whether the reason is that another intent has rules for the same packets
   * @param desiredState the rules for the ports that a multi-point intent can still reach, and
   *     those that drop the other packets of an intent with constraints
   */
  record Failed(String reason, boolean isConflict, Installable desiredState)
      implements Compilation {
    Failed(String reason) {
      this(reason, false, Installable.NOTHING);
    }

    static Failed conflictWith(String other) {
      String reason = " already has a rule for the same packets at one of these ports";
      return new Failed("intent " + other + reason, true, Installable.NOTHING);
    }
  }
}
