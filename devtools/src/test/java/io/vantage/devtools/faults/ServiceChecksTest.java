package io.vantage.devtools.faults;

import static io.vantage.devtools.faults.ServiceChecks.isFloodRule;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.MacAddress;
import io.vantage.southbound.Cookies;
import org.junit.jupiter.api.Test;

class ServiceChecksTest {
  private static final String MULTICAST = "33:33:00:00:00:01";

  private static FlowRule rule(String destination, int idleTimeoutSeconds) {
    return FlowRule.on(new DatapathId(1))
        .match(Field.ETH_DST.is(MacAddress.parse(destination)))
        .idleTimeoutSeconds(idleTimeoutSeconds)
        .output(1)
        .build();
  }

  @Test
  void shouldAllowEphemeralFloodRulesThatExpire() {
    assertThat(isFloodRule(Cookies.ephemeral(rule(MULTICAST, 10)))).isTrue();
  }

  @Test
  void shouldCompareAllOtherRulesWithThoseOfTheReplicas() {
    assertThat(isFloodRule(Cookies.replicated(rule(MULTICAST, 10)))).as("replicated").isFalse();
    assertThat(isFloodRule(rule(MULTICAST, 10))).as("foreign").isFalse();
    assertThat(isFloodRule(Cookies.ephemeral(rule(MULTICAST, 0)))).as("permanent").isFalse();
    assertThat(isFloodRule(Cookies.ephemeral(rule("0a:00:00:00:00:01", 10))))
        .as("unicast")
        .isFalse();
  }
}
