package io.vantage.server.apps;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.store.DesiredState;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListedAppsTest {
  @Test
  void shouldRunThePoliciesOfAnOldBackupThatHaveRulesAndWereNeverStopped() {
    String stopped = DesiredApp.builtIn(false).text();
    List<FlowRule> rules =
        Stream.of("acl", "limits", "reactive", "cli")
            .map(owner -> FlowRule.on(new DatapathId(1)).owner(owner).build())
            .toList();
    DesiredState backup =
        new DesiredState(
            List.of(),
            List.of(),
            List.of(),
            rules,
            Map.of(),
            Map.of(DesiredApp.key("limits"), stopped));

    assertThat(ListedApps.inferredFromRules(backup).configuration())
        .isEqualTo(
            Map.of(
                DesiredApp.key("acl"),
                DesiredApp.builtIn(true).text(),
                DesiredApp.key("limits"),
                stopped));
  }
}
