package io.vantage.apps;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.acl.Acl;
import io.vantage.apps.balancer.Balancer;
import io.vantage.apps.dhcp.DhcpServer;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.limits.Limits;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.proxyarp.ProxyArp;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.rule.FlowRule;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All apps together, in a network without traffic. */
@Tag("slow")
class IdleTest {
  @Test
  void shouldCommitNothingThoughASwitchRefusesRules() {
    Acl acl = new Acl();
    Limits limits = new Limits();
    Segments segments = new Segments();
    try (Fabric fabric =
        new Fabric(
            new Fragments(),
            acl,
            limits,
            new Mirror(),
            segments,
            new Balancer(),
            new DhcpServer(),
            new ProxyArp(),
            new Forwarding())) {
      fabric.refuse(2, true);
      List<FakeHost> hosts = fabric.ring(3);
      fabric.configure(acl, new Acl.Settings(List.of("deny dst=10.0.0.9"), "all"));
      fabric.configure(limits, new Limits.Settings(List.of("proto=udp kbps=100")));
      fabric.configure(segments, new Segments.Settings(List.of("sales ports=1/9,3/9")));
      fabric.advance(Duration.ofSeconds(10));
      assertThat(fabric.rules(1)).extracting(FlowRule::owner).contains("acl", "limits", "segments");
      hosts.get(0).askFor(hosts.get(2));
      fabric.rest();
      hosts.get(0).sendText(hosts.get(2), "hello");
      fabric.advance(Duration.ofMinutes(5)); // silent hosts are forgotten
      assertThat(hosts.get(2).heard("hello")).isEqualTo(1);
      long before = fabric.applied();

      fabric.advance(Duration.ofMinutes(10));

      assertThat(fabric.applied()).isEqualTo(before);
    }
  }
}
