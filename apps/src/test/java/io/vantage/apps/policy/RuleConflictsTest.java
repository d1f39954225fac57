package io.vantage.apps.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.RuleText;
import io.vantage.network.NetworkCommand;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleConflictsTest {
  private static final DatapathId S1 = new DatapathId(1);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "table=0,in_port=1,actions=output:2 | 1",
        "table=4,actions=normal             | 1",
        "table=5,in_port=1,actions=output:2 | 0",
        "table=0,arp,actions=output:2       | 0",
        "table=0,in_port=1,actions=drop     | 0"
      })
  void shouldWarnOfARuleThatForwardsWhatAnAppWouldDrop(String line, int warnings) {
    try (Fabric fabric = new Fabric()) {
      fabric.addSwitch(1, 2);
      FlowRule denial = RuleText.parse(S1, "table=20,icmp,actions=drop").owner("guard").build();
      fabric.network().apply(new NetworkCommand.AddFlows(S1, List.of(denial)));
      FlowRule typed = RuleText.parse(S1, line).owner("cli").build();

      assertThat(new RuleConflicts(fabric.network().view()).warnings(List.of(typed), "cli"))
          .hasSize(warnings)
          .allMatch(warning -> warning.contains("so guard cannot drop its packets"));
    }
  }
}
