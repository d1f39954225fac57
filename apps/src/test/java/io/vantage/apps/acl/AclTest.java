package io.vantage.apps.acl;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.Neighbours;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.TaggedFrames;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.store.NetworkCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclTest {
  private static final int WEB = 80;
  private static final int NAMES = 53;

  private final Acl acl = new Acl();
  private final Fabric fabric = new Fabric(acl);

  @AfterEach
  void close() {
    fabric.close();
  }

  private void configure(String switches, String... rules) {
    fabric.configure(acl, new Acl.Settings(List.of(rules), switches));
  }

  /** Those of the first table, except for frames with two tags and neighbour discovery. */
  private List<FlowRule> rules(long dpid) {
    return fabric.rules(dpid).stream()
        .filter(rule -> rule.table() == 0)
        .filter(rule -> rule.priority() != 30_002 && !Neighbours.DISCOVERY.contains(rule.match()))
        .toList();
  }

  @Test
  void shouldNotBeEvadedByASecondTag() {
    fabric.addSwitch(1, 2);
    FakeHost a = fabric.addHost(1, at(1, 1));
    FakeHost b = fabric.addHost(2, at(1, 2));
    configure("edge", "deny dst=10.0.0.2/32");
    fabric.advance(Duration.ofSeconds(1));
    Frames.Endpoint to = new Frames.Endpoint(b.address(), WEB);
    byte[] tagged =
        Frames.udp(b.mac(), a.mac(), 7, new Frames.Endpoint(a.address(), 1), to, new byte[0]);

    a.send(TaggedFrames.withPriorityTag(tagged));
    fabric.rest();

    assertThat(fabric.misses()).isZero();
  }

  private void awaitRules(long dpid, int number) {
    fabric.until(number + " rules", () -> rules(dpid).size() == number);
  }

  /** How many of two packets, to ports 80 and 53, the first stage of switch 1 lets pass. */
  private List<Integer> passing(FakeHost from, FakeHost to) {
    return List.of(passes(from, to, WEB), passes(from, to, NAMES));
  }

  /** Nothing is forwarded here, so what passes comes to the controller. */
  private int passes(FakeHost from, FakeHost to, int port) {
    fabric.rest();
    long before = fabric.misses();
    from.sendUdp(to, port);
    fabric.rest();
    return (int) (fabric.misses() - before);
  }

  /** No port is without a link then. */
  @Test
  void shouldGuardHostsBehindAPlainSwitchWithTwoUplinks() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 2);
    fabric.connect(at(1, 2), at(2, 2));
    fabric.join(9, 3, at(1, 1), at(2, 1));
    FakeHost host = fabric.addHost(1, at(9, 3));
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(host.mac(), 0, Set.of(host.address()), at(1, 1), 1)));

    configure("edge", "deny src=10.0.0.1 dst=10.0.0.2");

    awaitRules(1, 1);
    awaitRules(2, 1);
  }

  @Test
  void shouldLetTheFirstRuleThatMatchesDecide() {
    fabric.addSwitch(1, 3);
    FakeHost a = fabric.addHost(1, at(1, 1));
    FakeHost b = fabric.addHost(2, at(1, 2));
    FakeHost c = fabric.addHost(3, at(1, 3));
    configure(
        "edge",
        "allow src=10.0.0.1 dst=10.0.0.2 proto=udp dport=80",
        "deny src=10.0.0.0/31 dst=10.0.0.2");
    awaitRules(1, 2);

    assertThat(passing(a, b)).as("the web only").containsExactly(1, 0);
    assertThat(passing(a, c)).containsExactly(1, 1);
    assertThat(passing(b, a)).as("the way back").containsExactly(1, 1);
    assertThat(passes(c, b, WEB)).as("another source").isOne();
    long before = fabric.misses();
    a.askFor(b);
    fabric.rest();
    assertThat(fabric.misses()).as("ARP").isEqualTo(before + 1);
  }

  @Test
  void shouldFollowItsSettings() {
    fabric.addSwitch(1, 2);
    FakeHost a = fabric.addHost(1, at(1, 1));
    FakeHost b = fabric.addHost(2, at(1, 2));
    configure("edge", "deny");
    awaitRules(1, 2); // IPv4 and IPv6
    assertThat(passing(a, b)).containsExactly(0, 0);

    configure("edge", "deny proto=udp dport=80");
    fabric.until("the port", () -> passes(a, b, NAMES) == 1);
    assertThat(passing(a, b)).containsExactly(0, 1);

    configure("edge");
    awaitRules(1, 0);
    assertThat(passing(a, b)).containsExactly(1, 1);
  }

  @Test
  void shouldBeWhereHostsAreOrEverywhere() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 2);
    fabric.addSwitch(3, 2);
    fabric.connect(at(1, 2), at(2, 1));
    fabric.connect(at(2, 2), at(3, 1));
    configure("edge", "deny dst=10.0.0.9");
    awaitRules(1, 1);
    awaitRules(3, 1);
    fabric.rest();
    assertThat(rules(2)).isEmpty();

    configure("all", "deny dst=10.0.0.9");
    awaitRules(2, 1);

    configure("edge", "deny dst=10.0.0.9");
    awaitRules(2, 0);
  }

  /** The first packets after it comes up would pass before the rules are back. */
  @Test
  void shouldStayWhileTheOnlyPortWithAHostIsDown() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 1);
    fabric.connect(at(1, 2), at(2, 1));
    configure("edge", "deny dst=10.0.0.9");
    awaitRules(1, 1);

    fabric.unplug(at(1, 1));
    fabric.advance(Duration.ofSeconds(10));

    assertThat(rules(1)).hasSize(1);
  }

  /** A switch carries out one change after the other, and long lists take several commits. */
  @Test
  void shouldNeverLetPassWhatBothTheOldAndTheNewListDeny() {
    fabric.addSwitch(1, 2);
    FakeHost a = fabric.addHost(1, at(1, 1));
    FakeHost b = fabric.addHost(2, at(1, 2));
    Frames.Endpoint from = new Frames.Endpoint(a.address(), 1000);
    Frames.Endpoint to = new Frames.Endpoint(b.address(), WEB);
    PacketFields packet =
        new PacketFields(1, 0, Frames.udp(b.mac(), a.mac(), 0, from, to, new byte[0]));
    configure("edge", "deny dst=10.0.0.2", "allow src=10.0.0.1", "allow dst=10.0.0.3");
    awaitRules(1, 3);
    Map<FlowKey, FlowRule> table = new HashMap<>();
    rules(1).forEach(rule -> table.put(rule.key(), rule));
    List<FlowRule> met = new ArrayList<>();
    fabric
        .network()
        .view()
        .subscribe((partition, index, event) -> {
          if (event instanceof NetworkEvent.FlowChanged changed
              && changed.entry().rule().table() == 0) {
            FlowRule rule = changed.entry().rule();
            if (changed.entry().state() == FlowState.PENDING_REMOVE) {
              table.remove(rule.key());
            } else {
              table.put(rule.key(), rule);
            }
            table.values().stream()
                .filter(each -> packet.meets(each.match()))
                .max(Comparator.comparingInt(FlowRule::priority))
                .ifPresent(met::add);
          }
        });

    configure("edge", "allow src=10.0.0.7", "allow src=10.0.0.8", "deny src=10.0.0.1", "allow");
    fabric.rest();

    assertThat(met).hasSizeGreaterThan(6).allMatch(rule -> rule.gotoTable().isEmpty());
  }

  @Test
  void shouldCoverASwitchThatComesLater() {
    configure("edge", "deny dst=10.0.0.9", "allow", "deny");
    fabric.addSwitch(1, 1);
    awaitRules(1, 5);

    assertThat(rules(1))
        .allMatch(rule -> rule.table() == 0 && rule.actions().isEmpty())
        .extracting(FlowRule::gotoTable)
        .containsOnly(OptionalInt.empty(), OptionalInt.of(1));
  }

  @Test
  void shouldPutBackWhatSomebodyRemoved() {
    fabric.addSwitch(1, 1);
    configure("edge", "deny dst=10.0.0.9");
    awaitRules(1, 1);
    FlowRule rule = rules(1).iterator().next();

    NetworkCommands.removeFlows(List.of(rule.key())).forEach(fabric.network()::apply);
    fabric.rest();

    awaitRules(1, 1);
    assertThat(rules(1)).containsExactly(rule);
  }

  @Test
  void shouldLeaveTheSwitchesToTheReplicaThatLeadsTheCluster() {
    fabric.addSwitch(1, 1);
    fabric.network().cluster().lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r2")));
    configure("edge", "deny dst=10.0.0.9");
    fabric.advance(Duration.ofMinutes(1));
    assertThat(rules(1)).isEmpty();

    fabric.network().cluster().lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r1")));
    awaitRules(1, 1);
  }

  @Test
  void shouldKeepItsRulesWhileItCannotReadItsSettings() {
    record Older() {}
    fabric.addSwitch(1, 1);
    fabric.configure(acl, new Older());
    FlowRule rule = FlowRule.on(at(1, 1).dpid()).table(0).priority(7).owner(acl.name()).build();
    NetworkCommands.addFlows(List.of(rule)).forEach(fabric.network()::apply);

    fabric.advance(Duration.ofMinutes(1));
    assertThat(rules(1)).containsExactly(rule);

    configure("edge", "deny dst=10.0.0.9");
    fabric.until("the new rule", () -> !rules(1).contains(rule));
    assertThat(rules(1)).hasSize(1);
  }

  @Test
  void shouldBlockASwitchForAsLongAsItCannotEnforceADenial() {
    fabric.addSwitch(1, 2, OpenFlowVersion.OF_1_0);

    configure("edge", "allow dst=10.0.0.2", "deny dst=10.0.0.0/24");
    awaitRules(1, 1);
    assertThat(rules(1)).allMatch(rule -> rule.drops() && ClosedSwitch.isClosedBy(rule));

    configure("edge", "allow dst=10.0.0.2");
    awaitRules(1, 0);
  }

  @Test
  void shouldRenumberALineWithoutSendingItsRuleAgain() {
    fabric.addSwitch(1, 2);
    configure("edge", "deny src=10.0.1.0/24");
    fabric.advance(Duration.ofSeconds(1));
    NetworkView view = fabric.network().view();
    FlowEntry before =
        view.flows(new DatapathId(1), entry -> RuleList.isPolicyRule(entry.rule())).get(0);

    configure("edge", "deny src=10.0.2.0/24", "deny src=10.0.1.0/24");
    fabric.advance(Duration.ofSeconds(1));

    FlowEntry after = view.flow(before.rule().key()).orElseThrow();
    assertThat(after.rule().purpose().text())
        .isEqualTo("line 2 of the firewall, 'deny src=10.0.1.0/24'");
    assertThat(after.revision()).isEqualTo(before.revision());
  }

  @Test
  void shouldTouchOnlyTheLinesThatDiffer() {
    fabric.addSwitch(1, 2);
    List<String> lines = new ArrayList<>();
    IntStream.range(0, 100).forEach(line -> lines.add("deny dst=10.1." + line + ".0/24"));
    configure("edge", lines.toArray(String[]::new));
    awaitRules(1, 100);
    Set<FlowKey> touched = new HashSet<>();
    fabric
        .network()
        .view()
        .subscribe((partition, index, event) -> {
          if (event instanceof NetworkEvent.FlowChanged changed
              && changed.entry().state() != FlowState.ADDED) {
            touched.add(changed.entry().rule().key());
          }
        });

    lines.add(0, lines.remove(99));
    lines.add(50, "allow dst=10.2.0.0/16");
    configure("edge", lines.toArray(String[]::new));
    fabric.advance(Duration.ofSeconds(10));

    assertThat(touched).as("one rule moved in three tables, and one added in two").hasSize(8);
  }

  @Test
  void shouldBeginNoChangeBeforeTheSwitchHasConfirmedTheLastOne() {
    fabric.addSwitch(1, 2);
    fabric.confirm(false);
    configure("edge", "deny dst=10.0.0.0/24");
    awaitRules(1, 1);
    List<FlowRule> first = List.copyOf(rules(1));

    configure("edge", "deny dst=10.0.1.0/24");
    fabric.advance(Duration.ofSeconds(20));
    assertThat(rules(1)).containsExactlyElementsOf(first);

    fabric.until("the end of its patience", () -> !rules(1).containsAll(first));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "edge | permit src=10.0.0.1 | rules[0]: 'permit src=10.0.0.1': must say allow, allow reply or deny",
        "edge | src=10.0.0.1        | must say allow, allow reply or deny, not ''",
        "edge | deny h2 h3          | Hosts need keys",
        "edge | allow deny          | must say allow, allow reply or deny, not 'allow deny'",
        "edge | deny to=10.0.0.1    | rules[0]: 'deny to=10.0.0.1': unknown key 'to'",
        "some | deny                | switches: must be edge or all, not some"
      })
  void shouldRefuseSettingsThatItCannotRead(String switches, String rule, String reason) {
    assertThatThrownBy(() -> new Acl.Settings(List.of(rule), switches))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
