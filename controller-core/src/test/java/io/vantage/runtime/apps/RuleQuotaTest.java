package io.vantage.runtime.apps;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.kit.Fabric;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleQuotaTest {
  private static final DatapathId S1 = new DatapathId(1);

  private static List<FlowRule> rule(String owner, int priority) {
    return List.of(FlowRule.on(S1).table(60).priority(priority).owner(owner).build());
  }

  @Test
  void shouldRefuseOnlyNewRulesOfTheAppThatHasTooMany() {
    try (Fabric fabric = new Fabric()) {
      fabric.linear(1);
      RuleQuota quota = new RuleQuota(fabric.network().view(), /* heapBytes= */ 3 * 8192);
      for (int priority = 1; priority <= 3; priority++) {
        quota.admit(rule("leaks", priority));
        fabric.network().apply(new NetworkCommand.AddFlows(S1, rule("leaks", priority)));
      }

      assertThatThrownBy(() -> quota.admit(rule("leaks", 4))).hasMessageContaining("may store 3");
      quota.admit(rule("leaks", 3));
      quota.admit(rule("other", 4));

      fabric
          .network()
          .apply(new NetworkCommand.RemoveFlows(S1, List.of(rule("leaks", 1).get(0).key())));
      fabric.rest();
      quota.admit(rule("leaks", 4));
    }
  }
}
