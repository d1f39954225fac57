package io.vantage.apps.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.vantage.apps.facts.VirtualAddress;
import io.vantage.apps.support.SettingLine;
import io.vantage.kit.Fabric;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficSelectorTest {
  private static TrafficSelector traffic(String line) {
    return TrafficSelector.of(SettingLine.parse(line, TrafficSelector.KEYS));
  }

  private static List<String> matches(String line, boolean exactly) {
    AtomicReference<NamedHosts> hosts = new AtomicReference<>();
    App app =
        new InternalApp() {
          @Override
          public String name() {
            return "test";
          }

          @Override
          public void start(InternalContext context) {
            hosts.set(new NamedHosts(context));
          }
        };
    try (Fabric fabric = new Fabric(app)) {
      fabric.addSwitch(1, 2);
      Set<InetAddress> addresses =
          Stream.of("10.0.0.1", "10.0.0.11", "fd00::1")
              .map(InetAddresses::forString)
              .collect(Collectors.toSet());
      fabric
          .network()
          .apply(
              new NetworkCommand.UpdateHost(
                  new Host(new MacAddress(1), 0, addresses, Fabric.at(1, 1), 1)));
      return traffic(line).matches(hosts.get(), exactly).stream()
          .map(match ->
              match.fields().stream().map(MatchField::toString).collect(Collectors.joining(" ")))
          .map(text ->
              text.replace("eth_type=0x0800", "v4")
                  .replace("eth_type=0x86dd", "v6")
                  .replace("00:00:00:00:00:01", "M")
                  .replace(VirtualAddress.SHARED_MAC.toString(), "R"))
          .toList();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "src=10.0.0.9 dst=10.0.1.0/24 proto=tcp dport=80 | v4 ip_proto=6 ip_src=10.0.0.9 ip_dst=10.0.1.0/24 tcp_dst=80",
        "proto=udp dport=53     | v4 ip_proto=17 udp_dst=53; v6 ip_proto=17 udp_dst=53",
        "proto=icmp             | v4 ip_proto=1",
        "proto=icmpv6           | v6 ip_proto=58",
        "src=::/0               | v6",
        "src=10.0.0.1           | v4 ip_src=10.0.0.1; eth_src=M v4; eth_src=M v6",
        "dst=fd00::1            | eth_dst=R v4 ip_dst=10.0.0.1; eth_dst=R v4 ip_dst=10.0.0.11; eth_dst=M v4; v6 ipv6_dst=fd00::1; eth_dst=M v6",
        "dst=10.0.0.1/32        | v4 ip_dst=10.0.0.1",
        "ip=10.0.0.1            | v4 ip_src=10.0.0.1; v4 ip_dst=10.0.0.1",
        "host=00:00:00:00:00:01 | eth_src=M v4; eth_src=M v6; eth_dst=R v4 ip_dst=10.0.0.1; eth_dst=R v4 ip_dst=10.0.0.11; eth_dst=M v4; eth_dst=R v6 ipv6_dst=fd00::1; eth_dst=M v6"
      })
  void shouldMatchAllAddressesOfAHostUnlessAPrefixIsGiven(String line, String expected) {
    assertThat(String.join("; ", matches(line, false))).isEqualTo(expected);
  }

  /** The host may be a router. */
  @Test
  void shouldAllowOnlyAddressesThatAHostHasConfirmed() {
    assertThat(matches("src=10.0.0.1", true))
        .containsExactly(
            "v4 ip_src=10.0.0.1", "eth_src=M v4 ip_src=10.0.0.11", "eth_src=M v6 ipv6_src=fd00::1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "source=10.0.0.1           | unknown key 'source'. Known: dport, dst, host, ip, proto",
        "dprot=80 | unknown key 'dprot'. Did you mean dport?",
        "proto=tpc | not tpc. Did you mean tcp?",
        "host=10.0.0.0/24 | For a prefix, write ip=",
        "host=10.0.0.1 dst=10.0.0.2 | cannot be combined",
        "src=10.0.0.1 src=10.0.0.2 | src is given twice",
        "src=10.0.0                | src: '10.0.0'",
        "src=10.0.0.0/33           | src: prefix length 33",
        "src=10.0.0.0/8 dst=::/0   | both be IPv4 or both IPv6",
        "dport=80                  | need proto=tcp or proto=udp",
        "proto=icmp dport=80       | need proto=tcp or proto=udp",
        "proto=tcp dport=65536     | dport must be a whole number from 0 to 65535, or a range such as 6000-6063, not 65536",
        "proto=tcp dport=http      | dport must be a whole number from 0 to 65535, or a range such as 6000-6063, not http",
        "proto=ipx                 | proto must be tcp, udp, icmp, icmpv6 or a number",
        "proto=256                 | proto must be tcp, udp, icmp, icmpv6 or a number",
        "src=::/0 proto=icmp       | proto=icmp is for IPv4 only",
        "ip=10.0.0.1 proto=58      | icmpv6 for IPv6 only"
      })
  void shouldNameTheKeyAndTheRuleOfWhatItRefuses(String line, String reason) {
    assertThatThrownBy(() -> traffic(line))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void shouldNameTheLineOfASettingThatIsWrong() {
    Function<String, TrafficSelector> reader = TrafficSelectorTest::traffic;

    assertThatThrownBy(
            () -> SettingLine.parseAll("rules", List.of("src=10.0.0.1", "dport=1"), 5, reader))
        .hasMessageStartingWith("rules[1]: 'dport=1': sport and dport need");
    assertThatThrownBy(() -> SettingLine.parseAll("rules", List.of("", "", ""), 2, reader))
        .hasMessage("rules: at most 2 lines, not 3");
    assertThatThrownBy(
            () -> SettingLine.parseAll("rules", Arrays.asList("src=::1", null), 2, reader))
        .hasMessage("rules[1]: must be a string");
  }
}
