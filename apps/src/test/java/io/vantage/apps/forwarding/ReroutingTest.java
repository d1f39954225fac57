package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
import io.vantage.model.Stage;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommands;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.path.Path;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rules of {@link Forwarding} when the network changes below them. */
class ReroutingTest {
  private final Fabric fabric = new Fabric(new Forwarding());

  @AfterEach
  void close() {
    fabric.close();
  }

  @Test
  void shouldRerouteAroundACutLink() {
    List<FakeHost> hosts = fabric.ring(4);
    fabric.introduce(hosts.get(0), hosts.get(1));
    hosts.get(0).tell(hosts.get(1), "short way");
    fabric.rest();
    assertThat(fabric.rules(3)).isEmpty();
    long misses = fabric.misses();

    fabric.cut(at(1, 2), at(2, 1));
    fabric.rest();
    hosts.get(0).tell(hosts.get(1), "long way");
    hosts.get(1).tell(hosts.get(0), "and back");
    fabric.rest();

    assertThat(hosts.get(1).heard("long way")).isEqualTo(1);
    assertThat(hosts.get(0).heard("and back")).isEqualTo(1);
    assertThat(fabric.misses()).as("new rules carry both").isEqualTo(misses);
    assertThat(fabric.rules(3)).hasSize(2);
    assertThat(fabric.rules(2)).as("no rule of the old way is left").hasSize(2);
  }

  @Test
  void shouldTakeANewLinkAtOnceWhenTheOnlyOneWasLost() {
    fabric.addSwitch(1, 3);
    fabric.addSwitch(2, 3);
    fabric.connect(at(1, 1), at(2, 1));
    FakeHost a = fabric.addHost(1, at(1, 3));
    FakeHost b = fabric.addHost(2, at(2, 3));
    fabric.introduce(a, b);
    fabric.cut(at(1, 1), at(2, 1));
    fabric.advance(Duration.ofSeconds(6));

    fabric.connect(at(1, 2), at(2, 2));
    fabric.advance(Duration.ofMillis(100));

    a.tell(b, "again");
    fabric.rest();
    assertThat(b.heard("again")).isEqualTo(1);
  }

  @Test
  void shouldRerouteAlsoAfterAStormOfEvents() {
    List<FakeHost> hosts = fabric.ring(4);
    fabric.introduce(hosts.get(0), hosts.get(1));
    fabric.cut(at(1, 2), at(2, 1));
    fabric.until("the long way", () -> fabric.rules(3).size() == 2);
    fabric.rest();
    fabric.cut(at(2, 2), at(3, 1));
    for (int i = 0; i < 2_000; i++) {
      fabric.network().apply(known(new MacAddress(0x0200_0001_0000L + i), at(4, 5)));
      fabric.advance(Duration.ofNanos(1));
    }
    fabric.mend(at(1, 2), at(2, 1));
    fabric.until("the short way", () -> fabric.rules(1).stream().anyMatch(r -> outputs(r, 2)));
    fabric.mend(at(2, 2), at(3, 1));
    fabric.rest();

    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofMillis(100));

    assertThat(fabric.rules(3)).as("the long way, at once").hasSize(2);
  }

  @Test
  void shouldRemoveRulesOfTheOldWayThatComeLate() {
    List<FakeHost> hosts = fabric.ring(4);
    fabric.introduce(hosts.get(0), hosts.get(1));
    List<FlowRule> old = List.copyOf(fabric.rules(2));
    fabric.cut(at(1, 2), at(2, 1));
    fabric.until("the long way", () -> fabric.rules(3).size() == 2);
    fabric.rest();
    List<FlowKey> now = keys(List.copyOf(fabric.rules(2)));
    List<FlowRule> late = old.stream().filter(rule -> !now.contains(rule.key())).toList();

    NetworkCommands.addFlows(late).forEach(fabric.network()::apply);
    fabric.advance(Duration.ofSeconds(3));

    assertThat(fabric.rules(2)).hasSize(2).doesNotContainAnyElementsOf(late);
    assertThat(fabric.rules(3)).hasSize(2);
  }

  @Test
  void shouldLeaveRulesAloneThatItCannotHaveMade() {
    List<FakeHost> hosts = fabric.ring(4);
    fabric.introduce(hosts.get(0), hosts.get(1));
    Action output = new Action.Output(2);
    List<FlowRule> strange =
        List.of(
            strange(hosts, 100),
            strange(hosts, 101, new Action.PopVlan()),
            strange(hosts, 102, new Action.SetField(Field.ETH_DST.is(MacAddress.ZERO)), output),
            strange(hosts, 103, output, new Action.ToGroup(1)));
    fabric.network().apply(NetworkCommands.addFlows(strange).toArray(NetworkCommand[]::new));

    fabric.cut(at(1, 2), at(2, 1));
    fabric.until("the long way", () -> fabric.rules(3).size() == 2);
    fabric.rest();

    assertThat(fabric.rules(1)).hasSize(2 + strange.size()).containsAll(strange);
  }

  /** A rule of the first two hosts, in the name of the app, for packets from a port of switch 1. */
  private static FlowRule strange(List<FakeHost> hosts, int inPort, Action... actions) {
    return FlowRule.on(at(1, 2).dpid())
        .match(
            Field.IN_PORT.is(inPort),
            Field.ETH_SRC.is(hosts.get(0).mac()),
            Field.ETH_DST.is(hosts.get(1).mac()))
        .actions(actions)
        .owner("forwarding")
        .build();
  }

  @Test
  void shouldRerouteThousandsOfPairsAroundACutLink() {
    fabric.ring(3);
    int pairs = 2_000;
    List<FlowRule> rules = new ArrayList<>();
    List<NetworkCommand> hosts = new ArrayList<>();
    MacAddress dst = new MacAddress(0x0200_0001_0000L);
    hosts.add(known(dst, at(2, Fabric.HOST_PORT)));
    Path path =
        new Path(
            at(1, Fabric.HOST_PORT),
            at(2, Fabric.HOST_PORT),
            List.of(new Link(at(1, 2), at(2, 1))));
    for (int i = 1; i <= pairs; i++) {
      MacAddress src = new MacAddress(dst.value() + i);
      hosts.add(known(src, at(1, Fabric.HOST_PORT)));
      rules.addAll(rules(new HostPair(src, dst, 0), path));
    }
    fabric.network().apply(hosts.toArray(NetworkCommand[]::new));
    fabric.network().apply(NetworkCommands.addFlows(rules).toArray(NetworkCommand[]::new));
    fabric.until("all rules", () -> fabric.rules(1).size() == pairs);

    fabric.cut(at(1, 2), at(2, 1));

    fabric.until("the long way", () -> fabric.rules(3).size() == pairs);
    fabric.until("the old way to go", () -> fabric.rules(2).size() == pairs);
    fabric.rest();
    assertThat(fabric.rules(1)).hasSize(pairs).allMatch(rule -> outputs(rule, 1));
    assertThat(fabric.rules(2))
        .hasSize(pairs)
        .allMatch(rule -> rule.match().get(Field.IN_PORT).orElseThrow().number() == 2);
  }

  @Test
  void shouldStillRerouteAfterThousandsOfHostsHaveComeAtOnce() {
    List<FakeHost> hosts = fabric.ring(4);
    fabric.introduce(hosts.get(0), hosts.get(1));
    fabric.cut(at(1, 2), at(2, 1));
    fabric.cut(at(4, 2), at(1, 1)); // leaves rules for which there is no other way
    NetworkCommand[] others = new NetworkCommand[2_000];
    Arrays.setAll(others, i -> known(new MacAddress(0x1000 + i), at(3, Fabric.HOST_PORT)));
    fabric.network().apply(others);
    fabric.mend(at(1, 2), at(2, 1));
    fabric.mend(at(4, 2), at(1, 1));
    fabric.advance(Duration.ofMinutes(1));
    fabric.introduce(hosts.get(1), hosts.get(0));

    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofMillis(100));

    assertThat(fabric.rules(3)).hasSize(2);
  }

  private List<FlowRule> rules(HostPair pair, Path path) {
    Topology topology = fabric.network().view().topology();
    return pair.rules(path, topology, "forwarding", TableLayout.FORWARDING_PRIORITY);
  }

  @Test
  void shouldMoveRulesFromTableZeroToTheForwardingTable() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.introduce(hosts.get(0), hosts.get(1));
    List<FlowRule> right = List.copyOf(fabric.rules(1));
    List<FlowRule> old = right.stream().map(ReroutingTest::inTableZero).toList();
    NetworkCommands.removeFlows(keys(right)).forEach(fabric.network()::apply);
    NetworkCommands.addFlows(old).forEach(fabric.network()::apply);
    fabric.rest(); // so that the switch has the old ones, unless they have been replaced already

    fabric.until(
        "the right rules only", () -> Set.copyOf(fabric.rules(1)).equals(Set.copyOf(right)));
    assertThat(right).allMatch(rule -> rule.table() == Stage.FORWARDING.ordinal());
  }

  private static List<FlowKey> keys(List<FlowRule> rules) {
    return rules.stream().map(FlowRule::key).toList();
  }

  private static FlowRule inTableZero(FlowRule rule) {
    return FlowRule.on(rule.dpid())
        .priority(rule.priority())
        .match(rule.match())
        .actions(rule.actions())
        .idleTimeoutSeconds(rule.idleTimeoutSeconds())
        .owner(rule.owner())
        .build();
  }

  private static boolean outputs(FlowRule rule, int port) {
    return rule.actions().equals(List.of(new Action.Output(port)));
  }

  private static NetworkCommand known(MacAddress mac, ConnectPoint place) {
    return new NetworkCommand.UpdateHost(new Host(mac, 0, Set.of(), place, 1));
  }

  @Test
  void shouldKeepOldRulesWhenNewOnesAreNotCommitted() {
    AtomicBoolean refuse = new AtomicBoolean();
    AtomicInteger refused = new AtomicInteger();
    try (Fabric other = new Fabric(new Refusing(new Forwarding(), refuse, refused))) {
      List<FakeHost> hosts = other.ring(3);
      other.introduce(hosts.get(0), hosts.get(1));
      assertThat(other.rules(1)).hasSize(2);
      var before = List.copyOf(other.rules(1));

      refuse.set(true);
      other.cut(at(1, 2), at(2, 1));
      other.until("a refusal", () -> refused.get() > 0);
      other.rest();
      assertThat(other.rules(1)).containsExactlyInAnyOrderElementsOf(before);

      refuse.set(false);
      other.until("another try", () -> other.rules(3).size() == 2);
    }
  }

  /** Gives an app a context whose {@code addFlows} fails while told so. */
  private record Refusing(App app, AtomicBoolean refuse, AtomicInteger refused) implements App {
    @Override
    public String name() {
      return app.name();
    }

    @Override
    public void start(AppContext context) {
      app.start(
          (AppContext)
              Proxy.newProxyInstance(
                  AppContext.class.getClassLoader(),
                  new Class<?>[] {AppContext.class},
                  (proxy, method, arguments) -> {
                    if (refuse.get() && method.getName().equals("addFlows")) {
                      refused.incrementAndGet();
                      return CompletableFuture.failedFuture(new IllegalStateException("refused"));
                    }
                    return method.invoke(context, arguments);
                  }));
    }
  }

  @Test
  void shouldKeepRulesWhileThereIsNoOtherWay() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.introduce(hosts.get(0), hosts.get(1));

    fabric.network().apply(new NetworkCommand.DisconnectSwitch(at(2, 1).dpid()));
    fabric.rest();

    assertThat(fabric.rules(1)).hasSize(2);
    hosts.get(0).tell(hosts.get(1), "still there");
    fabric.until("the packet", () -> hosts.get(1).heard("still there") == 1);
  }

  @Test
  void shouldTouchNoRulesBeforeTheWholeNetworkIsKnownAgain() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.introduce(hosts.get(0), hosts.get(1));
    Host there = fabric.known(hosts.get(1)).orElseThrow();

    fabric.network().cluster().comeBack(false);
    fabric
        .network()
        .apply(new NetworkCommand.RemoveHost(at(2, 1).dpid(), there.mac(), 0, Long.MAX_VALUE));
    fabric.advance(Duration.ofSeconds(6));
    assertThat(fabric.rules(1)).hasSize(2);

    fabric.network().cluster().comeBack(true);
    fabric.until("a look at the rules", () -> fabric.rules(1).size() < 2);
  }

  @Test
  void shouldReplaceARuleThatSendsPacketsBackWhereTheyCameFrom() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.introduce(hosts.get(0), hosts.get(2));
    FlowRule right =
        fabric.rules(2).stream()
            .filter(rule -> rule.match().get(Field.IN_PORT).orElseThrow().number() == 1)
            .findFirst()
            .orElseThrow();
    FlowRule wrong =
        FlowRule.on(right.dpid())
            .table(right.table())
            .priority(right.priority())
            .match(right.match().fields().toArray(MatchField[]::new))
            .output(1)
            .idleTimeoutSeconds(right.idleTimeoutSeconds())
            .owner(right.owner())
            .build();
    NetworkCommands.addFlows(List.of(wrong)).forEach(fabric.network()::apply);
    fabric.until("the wrong rule", () -> fabric.rules(2).contains(wrong));

    hosts.get(1).askFor(hosts.get(0)); // a host comes to light: time for a look
    fabric.until("the right rule", () -> fabric.rules(2).contains(right));
    hosts.get(0).tell(hosts.get(2), "hello");
    fabric.rest();

    assertThat(hosts.get(2).heard("hello")).isEqualTo(1);
  }
}
