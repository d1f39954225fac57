package io.vantage.apps.verification;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.balancer.Balancer;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.packet.Frames;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExpectationTest {
  private final Acl acl = new Acl();
  private final Mirror mirror = new Mirror();
  private final Segments segments = new Segments();
  private final Balancer balancer = new Balancer();
  private final Fabric fabric = new Fabric(acl, mirror, segments, balancer, new Forwarding());

  /** h1 to h3 are at switch 1, h4 to h6 at switch 2. */
  @BeforeAll
  void build() {
    fabric.addSwitch(1, 4);
    fabric.addSwitch(2, 4);
    fabric.connect(at(1, 4), at(2, 4));
    for (int number = 1; number <= 6; number++) {
      FakeHost host = fabric.addHost(number, at(1 + (number - 1) / 3, 1 + (number - 1) % 3));
      InetAddress v6 = InetAddresses.forString("fd00::" + number);
      host.take(v6);
      host.send(Frames.announcement(host.mac(), host.address(), 0));
      host.send(Frames.announcement(host.mac(), v6, 0));
    }
    List<String> rules =
        List.of(
            "deny src=10.0.0.1 dst=10.0.0.4 proto=tcp dport=80",
            "deny dst=10.0.0.4/32 proto=tcp dport=22",
            "deny src=h1 dst=h2 proto=udp",
            "deny src=10.0.0.0/8 proto=tcp dport=23",
            "deny src=fd00::/8 proto=tcp dport=23",
            "deny src=fe80::/10 proto=tcp dport=24");
    fabric.configure(acl, new Acl.Settings(rules, "edge"));
    fabric.configure(mirror, new Mirror.Settings(List.of("switch=1 port=1 to=3")));
    fabric.configure(segments, new Segments.Settings(List.of("sales ports=1/3,2/3")));
    fabric.configure(
        balancer,
        new Balancer.Settings(
            List.of("dst=10.0.0.100 proto=udp dport=53 to=10.0.0.5,10.0.0.2"), 1000, 3));
    fabric.advance(Duration.ofSeconds(5));
    fabric.desireTableMissRules();
  }

  @AfterAll
  void close() {
    fabric.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "h1 to h4 tcp/80: denied            | DENIED  | a rule of acl on switch 0000000000000001",
        "h4 to h1 tcp/80: allowed           | ALLOWED | arrives at 0000000000000001/1",
        "fd00::1 to fd00::4 tcp/80: allowed | DENIED  | line 1 of the firewall",
        "h1 to h4 tcp/22: denied            | ALLOWED | fd00::1 to fd00::4: arrives",
        "h1 to 10.0.0.4 tcp/22: denied      | DENIED  | a rule of acl",
        "h3 to 00:00:00:00:00:06: allowed   | ALLOWED | arrives at 0000000000000002/3",
        "h1 to h3 udp/1: denied             | DENIED  | the receiver is in another segment",
        "h6 to h1 ip/47: denied                | DENIED  | the receiver is in another segment",
        "h4 to 10.0.0.100 udp/53: allowed   | ALLOWED | arrives at",
        "h1 to 10.0.0.100 udp/53: allowed   | DENIED  | a rule of acl",
        "h1 to 10.0.0.100 udp/53: denied    | ALLOWED | arrives at 0000000000000002/2",
        "h1 to 10.0.0.101 udp/53: denied    | UNKNOWN | no host or service is known",
        "h3 to 10.0.0.100 udp/53: denied    | DENIED  | the sender is in a segment",
        "h5 to 10.0.0.100 udp/53: allowed   | DENIED  | back to the port",
        "h1 to h4 tcp/23: denied            | ALLOWED | fe80::200:ff:fe00:1",
        "h1 to h4 tcp/24: allowed           | ALLOWED | arrives",
        "h9 to h1: denied                   | UNKNOWN | host 10.0.0.9 is not known"
      })
  void shouldSayWhatBecomesOfTrafficAndWhy(String line, Trace.Outcome outcome, String reason) {
    long before = fabric.applied();

    Trace result =
        Expectation.parse(line).test(PacketTracer.ofDesiredRules(fabric.network().view(), true));

    assertThat(result.reason()).contains(reason);
    assertThat(result.outcome()).isEqualTo(outcome);
    assertThat(fabric.applied()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "h1 h2: denied              | must be like 'h1 to h5 tcp/80: denied'",
        "h1 to h2 tcp/80: denid     | not 'denid'. Did you mean denied?",
        "h1 to h2 tpc/80: denied    | Did you mean tcp?",
        "h1 to h2 tcp: denied       | tcp and udp need a port",
        "h1 to h2 tcp/70000: denied | from 1 to 65535, not 70000",
        "h1 to h2 80: denied        | write tcp/80 or udp/80",
        "web to h2: denied          | 'web' is not a host",
        "h1 to 10.0.0.0/8: denied   | '10.0.0.0/8' is not a host"
      })
  void shouldPointAtMistakes(String line, String reason) {
    assertThatThrownBy(() -> Expectation.parse(line)).hasMessageContaining(reason);
  }
}
