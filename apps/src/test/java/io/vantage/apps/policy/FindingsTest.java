package io.vantage.apps.policy;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.acl.Acl;
import io.vantage.apps.balancer.Balancer;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.limits.Limits;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.CheckedSettings;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FindingsTest {
  private final Acl acl = new Acl();
  private final Fabric fabric = new Fabric(acl, new Forwarding());

  @BeforeEach
  void buildTwoSwitches() {
    fabric.addSwitch(1, 3);
    fabric.addSwitch(2, 3);
    fabric.connect(at(1, 3), at(2, 3));
    fabric.introduce(fabric.addHost(1, at(1, 1)), fabric.addHost(2, at(2, 1)));
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private String check(String app, String lines) {
    List<String> all = List.of(lines.split("; "));
    CheckedSettings settings =
        switch (app) {
          case "acl" -> new Acl.Settings(all, "edge");
          case "limits" -> new Limits.Settings(all);
          case "mirror" -> new Mirror.Settings(all);
          case "segments" -> new Segments.Settings(all);
          default -> new Balancer.Settings(all, 1000, 3);
        };
    return settings.check(fabric.network().view()).stream()
        .map(finding ->
            (finding.harmful() ? "refused: " : "warning: ")
                + finding.text().replace("000000000000000", ""))
        .toList()
        .toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mirror   | switch=1 port=1 to=2         | []",
        "mirror   | switch=1 port=1 to=3         | [refused: mirrors 'switch=1 port=1 to=3': port 1/3 has a link to 2/3",
        "mirror   | switch=1 port=9 to=2         | [warning: mirrors 'switch=1 port=9 to=2': switch 1 has no port 9]",
        "segments | a ports=7/1                  | [warning: segments 'a ports=7/1': there is no switch 7]",
        "segments | a ports=1/3                  | [warning: segments 'a ports=1/3': port 1/3 has a link",
        "balancer | dst=10.0.0.9 to=10.0.0.1     | []",
        "balancer | dst=10.0.0.2 to=10.0.0.1     | [refused: services 'dst=10.0.0.2 to=10.0.0.1': host 00:00:00:00:00:02",
        "limits   | host=10.0.0.1 kbps=1         | []",
        "limits   | dst=10.0.0.5/24 kbps=1       | [warning: limits 'dst=10.0.0.5/24 kbps=1': 10.0.0.5/24 stands for all of 10.0.0.0/24]",
        "mirror   | switch=1 host=10.0.0.1 to=1  | [refused: mirrors 'switch=1 host=10.0.0.1 to=1': the host itself",
        "limits   | host=10.0.0.9 kbps=1         | [warning: limits 'host=10.0.0.9 kbps=1': host 10.0.0.9 is not known",
        "limits   | ip=::1 kbps=1; ip=::1 kbps=2 | [warning: limits 'ip=::1 kbps=2': an earlier line",
        "acl      | deny dst=h9                  | [warning: rules 'deny dst=h9': host 10.0.0.9 is not known",
        "acl      | allow dst=8.8.8.8/32; deny   | []"
      })
  void shouldFindWhatDoesNotFitTheNetwork(String app, String lines, String expected) {
    assertThat(check(app, lines)).startsWith(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "acl      | allow dst=8.8.8.8; deny  | Nothing is forwarded there",
        "limits   | proto=udp kbps=1         | Nothing is limited there",
        "mirror   | switch=3 port=1 to=2     | Copies are neither made",
        "segments | a ports=3/1              | Nothing is forwarded there",
        "balancer | dst=10.0.0.9 to=10.0.0.1 | Hosts there can neither use services nor provide them"
      })
  void shouldSayWhatASwitchWithOneTableCannotDo(String app, String lines, String expected) {
    fabric.addSwitch(3, 2, OpenFlowVersion.OF_1_0);

    assertThat(check(app, lines))
        .contains("or later, unlike switch 3 (OpenFlow 1.0). " + expected)
        .doesNotContain("refused");
  }

  @Test
  void shouldRefuseADenialWhileABundleChoosesAmongHosts() {
    FlowRule rule =
        FlowRule.on(at(1, 1).dpid())
            .actions(new Action.Bundle(0, List.of(1, 2)))
            .owner("cli")
            .build();
    fabric.network().apply(new NetworkCommand.AddFlows(rule.dpid(), List.of(rule)));

    assertThat(check("acl", "deny")).contains("cannot be combined with denials", "refused");
    assertThat(check("acl", "allow")).isEqualTo("[]");
  }

  @Test
  void shouldSayThatASwitchHasRefusedRules() {
    fabric.refuse(2, true);

    fabric.configure(acl, new Acl.Settings(List.of("deny"), "edge"));
    fabric.rest();

    assertThat(check("acl", "deny")).contains("switch 2 refused rules (table full)");
  }
}
