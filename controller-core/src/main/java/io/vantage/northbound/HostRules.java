package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.topology.HostKey;
import java.util.Collection;
import java.util.List;

/**
 * The rules that an app needs for each host. With them, a {@link RuleReconciler} updates only the
 * rules of a host that has changed. The methods are called on the app's thread.
 */
public interface HostRules {
  /** For an app without such rules. */
  HostRules NONE =
      new HostRules() {
        @Override
        public Collection<HostKey> hostsOn(SwitchInfo sw) {
          return List.of();
        }

        @Override
        public List<FlowRule> rulesFor(SwitchInfo sw, HostKey host) {
          return List.of();
        }
      };

  /**
   * Is called before each round of computations, and once a second, to update what they share. The
   * polled inputs are read afterwards.
   */
  default void prepare() {}

  /** Returns false if no host needs rules on a switch, so that changes of hosts can skip it. */
  default boolean mayHaveHosts(DatapathId dpid) {
    return true;
  }

  /** Returns all hosts that may need rules on a switch. */
  Collection<HostKey> hostsOn(SwitchInfo sw);

  /** Returns the rules for a host, which may be gone. Two hosts must not need the same rule. */
  List<FlowRule> rulesFor(SwitchInfo sw, HostKey host);
}
