package io.vantage.apps.limits;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitsTest {
  private final Limits limits = new Limits();
  private final Fabric fabric = new Fabric(limits);
  private long sightings;

  @AfterEach
  void close() {
    fabric.close();
  }

  private void configure(String... lines) {
    fabric.configure(limits, new Limits.Settings(List.of(lines)));
  }

  private void awaitRules(long dpid, int number) {
    fabric.until(number + " rules", () -> rules(dpid).size() == number);
  }

  /** Without those for fragments, and for frames with two tags. */
  private List<FlowRule> rules(long dpid) {
    return fabric.rules(dpid).stream()
        .filter(rule -> rule.match().get(Field.METADATA).isEmpty() && rule.meter().isPresent())
        .toList();
  }

  private List<Meter> meters(long dpid) {
    return fabric.network().view().meters(at(dpid, 1).dpid()).stream()
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(MeterEntry::meter)
        .toList();
  }

  private void learn(FakeHost host) {
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(host.mac(), 0, Set.of(host.address()), host.location(), ++sightings)));
  }

  @Test
  void shouldLimitAHostWhereItIsAttachedAndFollowIt() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 2);
    fabric.connect(at(1, 2), at(2, 2));
    FakeHost host = fabric.addHost(1, at(1, 1));
    configure("host=10.0.0.1 kbps=1000 burst=200");
    learn(host);
    awaitRules(1, 6);

    assertThat(meters(1)).containsExactly(meter(1, 0, 1000, 200));
    assertThat(rules(1))
        .allMatch(rule -> rule.meter().equals(OptionalInt.of(TableLayout.LIMIT_METERS)))
        .allMatch(rule -> rule.table() == 1 && rule.gotoTable().equals(OptionalInt.of(2)))
        .as("both ways, in both families")
        .extracting(FlowRule::match)
        .contains(
            Match.of(MatchField.IPV6, Field.ETH_SRC.is(host.mac())),
            Match.of(MatchField.IPV6, Field.ETH_DST.is(host.mac())));
    assertThat(rules(2)).isEmpty();

    fabric.move(host, at(2, 1));
    learn(host);

    awaitRules(2, 6);
    awaitRules(1, 0);
    fabric.until("the meter to follow", () -> meters(1).isEmpty() && meters(2).size() == 1);
  }

  @Test
  void shouldFollowAHostIntoASegmentBeforeItsOldPlaceIsForgotten() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 2);
    FakeHost host = fabric.addHost(1, at(1, 1));
    configure("host=10.0.0.1 kbps=1000 burst=200");
    learn(host);
    awaitRules(1, 6);

    Host moved = new Host(host.mac(), 10, Set.of(host.address()), at(2, 1), ++sightings);
    fabric.network().apply(new NetworkCommand.UpdateHost(moved));

    awaitRules(2, 6);
  }

  private static Meter meter(long dpid, int index, long kbps, long burst) {
    int id = TableLayout.LIMIT_METERS + index;
    return new Meter(at(dpid, 1).dpid(), id, Meter.Unit.KBPS, kbps, burst, "limits");
  }

  @Test
  void shouldLimitTrafficOnEverySwitchWithPortsToHosts() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 1);
    fabric.addSwitch(3, 1);
    fabric.connect(at(1, 2), at(2, 1));
    configure("dst=10.0.1.0/24 kbps=500", "proto=udp kbps=100");

    awaitRules(1, 3);
    awaitRules(3, 3);

    assertThat(meters(3)).containsExactlyInAnyOrder(meter(3, 0, 500, 0), meter(3, 1, 100, 0));
    assertThat(rules(2)).as("a switch with links only").isEmpty();
    assertThat(rules(3))
        .extracting(FlowRule::priority)
        .as("the first limit of the list applies")
        .containsExactlyInAnyOrder(29_000, 28_992, 28_992);
  }

  @Test
  void shouldChangeARateByAnotherMeter() {
    fabric.addSwitch(1, 1);
    configure("proto=udp kbps=100");
    awaitRules(1, 2);
    List<FlowKey> before = rules(1).stream().map(FlowRule::key).toList();

    configure("proto=udp kbps=200");

    fabric.until("the new rate", () -> meters(1).equals(List.of(meter(1, 1, 200, 0))));
    assertThat(rules(1)).extracting(FlowRule::key).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void shouldLeaveOtherLimitsAloneWhenOneIsPutInFront() {
    fabric.addSwitch(1, 1);
    configure("ip=10.0.0.3 kbps=9000");
    awaitRules(1, 2);
    List<FlowRule> before = rules(1);

    configure("dst=10.0.0.1/32 kbps=1", "ip=10.0.0.3 kbps=9000");
    awaitRules(1, 3);

    assertThat(rules(1)).containsAll(before);
    assertThat(meters(1)).containsExactly(meter(1, 0, 9000, 0), meter(1, 1, 1, 0));
  }

  @Test
  void shouldStillLimitAHostThatComesBackWithAnotherAddress() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 2);
    FakeHost host = fabric.addHost(1, at(1, 1));
    configure("host=10.0.0.1 kbps=1000");
    learn(host);
    awaitRules(1, 6);
    fabric.network().apply(new NetworkCommand.RemoveHost(fabric.known(host).orElseThrow()));
    awaitRules(1, 0);

    fabric
        .network()
        .apply(new NetworkCommand.UpdateHost(new Host(host.mac(), 0, Set.of(), at(2, 1), 9)));

    awaitRules(2, 6);
  }

  @Test
  void shouldLeaveASwitchWithOneTableAlone() {
    fabric.addSwitch(1, 1, OpenFlowVersion.OF_1_0);

    configure("dst=10.0.0.1 kbps=100");
    fabric.advance(Duration.ofSeconds(1));

    assertThat(fabric.network().view().flows(at(1, 1).dpid())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "host=10.0.0.1               | limits[0]: 'host=10.0.0.1': kbps is missing",
        "host=10.0.0.1 kbps=0        | kbps must be a whole number from 1 to 100000000, not 0",
        "host=10.0.0.0/24 kbps=1     | For a prefix, write ip=",
        "host=::1 kbps=1.5           | kbps must be a whole number from 1 to 100000000, not 1.5",
        "kbps=1                      | must have at least one of dport, dst, host, ip",
        "limit host=10.0.0.1 kbps=1  | 'limit' is not KEY=VALUE",
        "host=10.0.0.1 kbps=1 rate=2 | unknown key 'rate'. Known: burst, dport, dst, host, ip"
      })
  void shouldRefuseSettingsThatItCannotRead(String line, String reason) {
    assertThatThrownBy(() -> new Limits.Settings(List.of(line)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
