package io.vantage.server.cli;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Purpose;
import io.vantage.network.NetworkCommand;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.apps.PortNameMigration;
import io.vantage.server.rest.TestApi;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the command line with names in place of IDs. */
class NameCommandsTest {
  private final TestApi api = new TestApi();

  @AfterEach
  void close() {
    api.close();
  }

  private Run run(String words) {
    return Run.execute((words + " --url " + api.url()).split(" "));
  }

  @Test
  void shouldShowAndAcceptNamesButKeepTheIdsInJson() {
    run("name set switch 1 core");
    run("name set port core/2 uplink");
    run("name set table 20 mine");
    run("name set host 127.0.0.1 web");

    assertThat(run("flow add core table=mine,ip,actions=output:uplink").out())
        .startsWith("committed");
    assertThat(run("flow list core").out()).containsPattern("core +20 mine +32768 +ip +output:2");
    assertThat(run("link list").out()).contains("core/uplink");
    assertThat(run("host list").out()).containsPattern("web .* core/eth1");
    assertThat(run("switch list --json").out()).contains("\"0000000000000001\"", "\"core\"");
    assertThat(api.get("/api/v1/switches/core").path("id").asString())
        .isEqualTo("0000000000000001");
  }

  @Test
  void shouldListTheCandidatesOfAnUnknownOrAmbiguousName() {
    run("name set switch 1 core");

    assertThat(run("flow list cor").err()).contains("no switch is named 'cor'", "Known: core");
    assertThat(run("link set eth2 --weight 2").err())
        .contains("ambiguous", "core/eth2, 0000000000000002/2");
  }

  @Test
  void shouldSetACapacityOfLessThanOneMegabit() {
    run("link set 1/2 --capacity 0.3");

    assertThat(run("link list").out()).containsPattern(" 0\\.0 +0\\.3 +1\n");
  }

  @Test
  void shouldNotSuggestASimilarPortForThatOfAnotherSwitch() {
    run("name set port 1/1 s1-eth1");
    run("name set port 2/1 s2-eth1");

    assertThat(run("flow add 1 ip,actions=output:s2-eth1").err())
        .contains("'s2-eth1' is not a port of this switch, which has eth1")
        .doesNotContain("Did you mean");
  }

  @Test
  void shouldWarnOfARuleThatAMoreGeneralOneShadows() {
    run("flow add 1 ip,actions=output:2");

    assertThat(run("flow add 1 --match tcp --actions drop").err()).contains("has no effect");
    assertThat(run("flow add 1 udp,actions=drop").err()).contains("may have no effect");
    assertThat(run("flow add 1 priority=33000,icmp,actions=drop").err())
        .doesNotContain("no effect");
  }

  @Test
  void shouldKeepAFirewallAsItIsWhenAHostIsRenamed() {
    run("name set host 127.0.0.1 web");
    api.send("POST", "/api/v1/apps/acl/settings", "{\"rules\": [\"deny dst=web\"]}");

    run("name remove host web");

    assertThat(api.get("/api/v1/apps/acl/settings").path("rules").get(0).asString())
        .isEqualTo("deny dst=web@00:00:00:00:00:0a");
  }

  @ParameterizedTest
  @CsvSource({
    "mirror, mirrors, switch=1 port=eth2 to=eth1, switch=1 port=eth2@eth2 to=eth1@eth1",
    "segments, segments, a ports=s1/eth1 trunks=s1/2 vlan=5, a ports=s1/eth1@0x1/eth1 trunks=s1/2@0x1/2 vlan=5",
    "balancer, services, dst=10.0.0.100 to=web, dst=10.0.0.100 to=web@10.0.0.7",
    "balancer, services, dst=10.0.0.100 to=web*2, dst=10.0.0.100 to=web@10.0.0.7*2",
    "router, routes, 0.0.0.0/0 via=web, 0.0.0.0/0 via=web@10.0.0.7",
    "router, routes, ::/0 via=web, ::/0 via=web@fd00::7"
  })
  void shouldResolvePortsServersAndNextHopsInSettings(
      String app, String setting, String line, String stored) {
    addWeb("10.0.0.7", "fd00::7");
    api.send(
        "POST",
        "/api/v1/apps/router/settings",
        "{\"subnets\": [\"10.0.0.254/24\", \"fd00::fe/64\"]}");
    String path = "/api/v1/apps/" + app + "/settings";
    api.send("POST", path, "{\"%s\": [\"%s\"]}".formatted(setting, line));
    assertThat(api.get(path).path(setting).path(0).asString()).isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mirror   | mirrors  | switch=s1@0x1 port=eth2@2 to=eth1@1 | switch=s1@0x1 port=eth2@eth2 to=eth1@eth1",
        "segments | segments | a ports=s1/eth1@0x1/1,uplink@0x1/2  | a ports=s1/eth1@0x1/eth1,uplink@0x1/2"
      })
  void shouldLetThePortsInSettingsOfVersionOneFollowTheirNames(
      String app, String setting, String old, String migrated) {
    ScheduledExecutorService thread = Async.thread("migration");
    try {
      PortNameMigration.start(api.apps, api.network.view(), thread);

      api.submit(
          new NetworkCommand.SetConfiguration(
              Apps.settingsKey(app), "{\"%s\": [\"%s\"]}".formatted(setting, old)));

      await()
          .atMost(TIMEOUT)
          .until(() ->
              api.network.view().configuration().get(Apps.settingsKey(app)).contains(migrated));
    } finally {
      thread.shutdownNow();
    }
  }

  @Test
  void shouldStoreADisabledPortAsItWasGiven() {
    run("port disable 1 eth1");
    assertThat(run("export").out()).contains("disabled.0000000000000001.eth1");
    api.submit(new NetworkCommand.UpdatePorts(TestApi.S1, List.of(), List.of(1)));

    assertThat(run("port enable 1 eth1").out()).contains("eth1 is enabled");
    assertThat(run("export").out()).doesNotContain("disabled");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.5, 0x99, h5",
    "10.0.1.1, 0x101, h257",
    "10.0.1.1, 0x99, ''",
    "192.168.0.5, 0x5, ''"
  })
  void shouldGuessTheNamesOfAPlainMininet(String address, long mac, String name) {
    Host host =
        new Host(
            new MacAddress(mac),
            0,
            Set.of(InetAddresses.forString(address)),
            new ConnectPoint(TestApi.S1, 1),
            1);
    api.submit(new NetworkCommand.UpdateHost(host));

    assertThat(api.get("/api/v1/hosts/" + host.mac()).path("name").asString()).isEqualTo(name);
  }

  @Test
  void shouldCountTheOwnRulesThatItLeavesOut() {
    api.submit(
        new NetworkCommand.AddFlows(
            TestApi.S1,
            List.of(
                FlowRule.on(TestApi.S1)
                    .table(0)
                    .owner("forwarding")
                    .purpose(Purpose.internal("a path"))
                    .build())));

    assertThat(run("flow list").out()).contains("not shown: 1.").doesNotContain("forwarding");
    assertThat(run("flow list --all").out())
        .contains("forwarding", "a path")
        .doesNotContain("own rules");
  }

  @Test
  void shouldAcceptHostsInNat() {
    addWeb("10.0.0.7", "fd00::7");

    run("flow add 1 tcp,actions=ct(commit,nat(dst=web:80))");
    run("flow add 1 ipv6,actions=ct(commit,nat(src=web))");

    assertThat(run("flow list").out()).contains("nat(dst=10.0.0.7:80)", "nat(src=[fd00::7])");
  }

  @Test
  void shouldAcceptHostsInRulesAndRoutes() {
    addWeb("10.0.0.7", "fd00::7", "fe80::7");

    run("flow add 1 ip,nw_dst=web,actions=mod_dl_dst:web,output:1");
    run("flow add 1 --match ipv6,ipv6_src=web --actions drop");
    run("app settings router subnets=[\"10.0.0.254/24\"]");
    run("route add 10.8.0.0/16 --via web");

    assertThat(run("flow list").out())
        .contains("ip_dst=10.0.0.7", "00:00:00:00:00:07", "ipv6_src=fd00::7");
    assertThat(run("route list").out()).containsPattern("10.8.0.0/16 +10.0.0.7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "flow add 1 ip,ip_dst=web,actions=drop | web has the addresses [10.0.0.7, 10.0.0.8]",
        "flow add 1 ipv6,ipv6_dst=web,actions=drop | no IPv6 address of web is known",
        "flow add 1 ip,ip_dst=wep,actions=drop | Did you mean web?",
        "trace h1 web:80 | vantage trace h1 web tcp/80",
        "app start firewall | is called acl"
      })
  void shouldSayWhatToWriteInstead(String command, String advice) {
    addWeb("10.0.0.7", "10.0.0.8");

    assertThat(run(command).err()).contains(advice);
  }

  @Test
  void shouldAssumeTheAddressOfASilentHostInAPlainMininetAndWarn() {
    assertThat(run("flow add 1 ip,ip_dst=h42,actions=drop").err())
        .contains("cannot confirm that h42 has the address 10.0.0.42");
    assertThat(run("flow list").out()).contains("ip_dst=10.0.0.42");
  }

  @Test
  void shouldNotAppendAPortToTheIpv6AddressOfAName() {
    addWeb("fd00::7");

    api.send("POST", "/api/v1/apps/acl/settings", "{\"rules\": [\"deny dst=web:80\"]}");

    assertThat(api.get("/api/v1/apps/acl/settings").path("rules")).isEmpty();
  }

  private void addWeb(String... addresses) {
    Set<InetAddress> own =
        Stream.of(addresses).map(InetAddresses::forString).collect(Collectors.toSet());
    api.submit(
        new NetworkCommand.UpdateHost(
            new Host(new MacAddress(7), 0, own, new ConnectPoint(TestApi.S1, 1), 1)));
    run("name set host " + addresses[0] + " web");
  }
}
