package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.topology.HostKey;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The next safe rules of an app, for one state of the network. The methods change nothing, and are
 * called on the app's thread. See {@link RuleReconciler#setPlanner}.
 *
 * <p>The rules for hosts are separate, so that a changed host costs only the computation of its own
 * rules.
 */
@FunctionalInterface
public interface RuleSteps {
  /** Returns the rules of a switch, apart from those for hosts. */
  Step<DesiredRules> forSwitch(SwitchInfo sw);

  /** Returns what the planner itself waits for. It is then called again, and names the switches. */
  default Set<Wait> waits() {
    return Set.of();
  }

  /** Returns the rules for a host, which may be gone. Two hosts must not need the same rule. */
  default Step<List<FlowRule>> forHost(SwitchInfo sw, HostKey host) {
    return Step.done(List.of());
  }

  /** Returns all hosts that may need rules on a switch. */
  default Collection<HostKey> hostsOn(SwitchInfo sw) {
    return List.of();
  }

  /** Returns false if no host needs rules on a switch, so that changes of hosts can skip it. */
  default boolean mayHaveHosts(DatapathId dpid) {
    return true;
  }
}
