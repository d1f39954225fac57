package io.vantage.apps;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.intent.AppIntents;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.Intents;
import io.vantage.datapath.Frame;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Fragmenter;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.Purpose;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.MatchText;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.AppTables;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.Switch;
import io.vantage.path.Constraints;
import io.vantage.runtime.composition.Conflicts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each app of a user behaves beside others as it does alone. All packets enter one switch at port
 * 1.
 */
class CompositionTest {
  private static final DatapathId SWITCH = new DatapathId(1);

  /** The host at this port gets the packets that no app drops or forwards. */
  private static final int RECEIVER = 2;

  private final Fabric fabric = new Fabric(new Fragments(), new Intents(), new Forwarding());
  private final List<FakeHost> hosts = new ArrayList<>();
  private final Multiset<String> handled = HashMultiset.create();
  private final List<String> errors = new ArrayList<>();

  /**
   * An app that is written as lines. A line is a rule as for ovs-ofctl, which may begin with
   * "ephemeral", a handler such as "handle udp,udp_dst=7 drop", or a watcher such as "watch udp".
   */
  private final class Scripted implements App {
    private final String name;
    private final List<String> lines;
    private UnaryOperator<FlowRule.Builder> label = rule -> rule;

    Scripted(String name, String... lines) {
      this.name = name;
      this.lines = List.of(lines);
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void start(AppContext context) {
      context.onError(refusal -> errors.add(refusal.error()));
      for (String line : lines) {
        String[] words = line.split(" ", 3);
        if (words[0].equals("handle")) {
          context.onPacketIn(
              MatchText.parse(words[1], TargetSwitch.ANY),
              (packet, from) -> decide(words[2], packet, from));
        } else if (words[0].equals("watch")) {
          context.watchPackets(
              MatchText.parse(words[1], TargetSwitch.ANY),
              copy -> {
                handled.add(name);
                Arrays.fill(copy.data(), (byte) 0);
              });
        } else if (words[0].equals("unmatched")) {
          context.onPacketIn((packet, from) ->
              new PacketFields(packet).meets(MatchField.UDP) && decide(words[1], packet, from));
        } else if (words[0].equals("meter")) {
          var _ =
              context.putMeter(
                  new Meter(
                      SWITCH,
                      Integer.parseInt(words[1]),
                      Meter.Unit.PACKETS_PER_SECOND,
                      1,
                      1,
                      name));
        } else if (words[0].equals("ephemeral")) {
          context
              .switchOf(SWITCH)
              .orElseThrow()
              .installEphemeral(RuleText.parse(SWITCH, words[1]).build());
        } else {
          var _ =
              context
                  .addFlows(List.of(label.apply(RuleText.parse(SWITCH, line)).build()))
                  .exceptionally(error -> {
                    errors.add(error.getMessage());
                    return List.of();
                  });
        }
      }
    }

    private boolean decide(String decision, PacketIn packet, Switch from) {
      handled.add(name);
      handled.add(name + " with the cookie " + packet.cookie());
      if (decision.matches("\\d")) {
        from.packetOut(packet, Integer.parseInt(decision));
      }
      return !decision.equals("pass");
    }
  }

  private void connect(OpenFlowVersion version) {
    fabric.addSwitch(1, 5, version);
    IntStream.rangeClosed(1, 5).forEach(port -> hosts.add(fabric.addHost(port, at(1, port))));
    fabric.advance(Duration.ofSeconds(1));
    hosts.forEach(host -> host.send(Frames.announcement(host.mac(), host.address(), 0)));
    fabric.advance(Duration.ofSeconds(1));
  }

  private Scripted start(String name, String... lines) {
    return start(new Scripted(name, lines));
  }

  private Scripted start(Scripted app) {
    if (hosts.isEmpty()) {
      connect(OpenFlowVersion.OF_1_3);
    }
    fabric.install(app);
    fabric.advance(Duration.ofSeconds(1));
    return app;
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private byte[] datagram(int port) {
    FakeHost from = hosts.get(0);
    FakeHost to = hosts.get(RECEIVER - 1);
    return Frames.udp(
        to.mac(),
        from.mac(),
        0,
        new Frames.Endpoint(from.address(), 5000),
        new Frames.Endpoint(to.address(), port),
        new byte[8]);
  }

  /** Sends a datagram to a UDP port, and returns the ports of the switch by which it has left. */
  private List<Integer> send(int port) {
    hosts.forEach(host -> host.received().clear());
    hosts.get(0).send(datagram(port));
    fabric.advance(Duration.ofMillis(10));
    return hosts.stream()
        .flatMap(
            host -> Collections.nCopies((int) host.count("udp"), host.location().port()).stream())
        .toList();
  }

  private List<FlowCounters> rulesOf(String app) {
    int table = AppTables.of(fabric.network().view(), app).orElseThrow();
    return fabric.datapath(1).flowStatistics().stream()
        .filter(each -> each.rule().table() == table && each.rule().owner().equals(app))
        .toList();
  }

  private long counted(String app) {
    return rulesOf(app).stream().mapToLong(FlowCounters::packets).sum();
  }

  @Test
  void shouldGiveAnAppThatRunsAloneExactlyItsRulesEvenAfterAnotherHasLeft() {
    start(
        "a", "udp,actions=dec_ttl,output:3", "tcp,actions=drop", "ephemeral icmp,actions=output:4");
    Supplier<List<String>> actions =
        () -> Lists.transform(rulesOf("a"), each -> ActionText.text(each.rule()));
    assertThat(actions.get()).containsExactlyInAnyOrder("dec_ttl,output:3", "drop", "output:4");

    fabric.stop(start("b", "udp,actions=count"));
    fabric.advance(Duration.ofSeconds(1));

    assertThat(actions.get()).containsExactlyInAnyOrder("dec_ttl,output:3", "drop", "output:4");
  }

  @Test
  void shouldLeaveNoRuleBehindTheLastApp() {
    connect(OpenFlowVersion.OF_1_3);
    List<FlowRule> before = fabric.datapath(1).rules();

    List.of(
            start("a", "handle udp pass", "ephemeral udp,actions=output:3"),
            start("b", "udp,actions=drop"))
        .forEach(fabric::stop);
    fabric.advance(Duration.ofSeconds(1));

    assertThat(fabric.datapath(1).rules()).containsExactlyInAnyOrderElementsOf(before);
  }

  /** Both orders of the names, and both orders of starting. */
  static Stream<Arguments> orders() {
    return Stream.of(true, false)
        .flatMap(
            isFirst -> Stream.of(Arguments.of("a", "b", isFirst), Arguments.of("b", "a", isFirst)));
  }

  private void startBoth(boolean isFirst, Scripted one, Scripted other) {
    start(isFirst ? one : other);
    start(isFirst ? other : one);
  }

  @ParameterizedTest
  @MethodSource("orders")
  void shouldCountAndCopyWhatAMeterOfAnotherAppDrops(
      String limiter, String watcher, boolean isFirst) {
    startBoth(
        isFirst,
        new Scripted(limiter, "meter 7", "udp,actions=meter:7,allow"),
        new Scripted(watcher, "udp,actions=output:5,allow"));

    assertThat(send(7)).containsExactly(RECEIVER, 5);
    assertThat(send(7)).containsExactly(5);
    assertThat(counted(watcher)).isEqualTo(2);
  }

  @ParameterizedTest
  @MethodSource("orders")
  void shouldMeterWhatAHandlerOfAnotherAppForwards(String limiter, String router, boolean isFirst) {
    startBoth(
        isFirst,
        new Scripted(limiter, "meter 7", "udp,actions=meter:7,allow"),
        new Scripted(router, "handle udp 3"));

    assertThat(send(7)).containsExactly(3);
    assertThat(send(7)).isEmpty();
    assertThat(handled.count(router)).isEqualTo(2);
  }

  @ParameterizedTest
  @MethodSource("orders")
  void shouldLetARuleThatAsksItsHandlerDropBesideAnAppThatForwards(
      String firewall, String router, boolean isFirst) {
    startBoth(
        isFirst,
        new Scripted(firewall, "cookie=9,udp,udp_dst=7,actions=controller", "unmatched drop"),
        new Scripted(router, "udp,actions=output:3"));

    assertThat(send(7)).isEmpty();
    assertThat(send(8)).containsExactly(3);
    assertThat(handled.count(firewall + " with the cookie 9")).isEqualTo(1);
    assertThat(List.of(counted(firewall), counted(router))).containsExactly(1L, 2L);
  }

  @Test
  void shouldGiveACopyOnlyToItsAppAndNotForwardIt() {
    start("a", "udp,actions=controller,allow", "unmatched pass");
    assertThat(send(7)).containsExactly(RECEIVER);

    start("b", "unmatched 3");

    assertThat(send(7)).containsExactly(RECEIVER);
    assertThat(List.of(handled.count("a"), handled.count("b"))).containsExactly(2, 0);
  }

  @Test
  void shouldLetAnIntentForwardWhatAnAppAllowsOrOnlyMisses() {
    start(
        "firewall",
        "priority=1,actions=drop",
        "udp,udp_dst=7,actions=allow",
        "udp,udp_dst=8,actions=drop");
    assertThat(List.of(send(7), send(8), send(9)))
        .containsExactly(List.of(RECEIVER), List.of(), List.of());

    fabric.install(
        new App() {
          @Override
          public String name() {
            return "steer";
          }

          @Override
          public void start(AppContext context) {
            var _ =
                new AppIntents(context)
                    .put(
                        "path",
                        id ->
                            new Intent.PointToPoint(
                                id,
                                at(1, 1),
                                at(1, 5),
                                Match.of(MatchField.IPV4),
                                Constraints.NONE,
                                false));
          }
        });
    fabric.advance(Duration.ofSeconds(2));

    assertThat(List.of(send(7), send(8), send(9)))
        .containsExactly(List.of(5), List.of(), List.of(5));
  }

  @Test
  void shouldWarnOnceWithBothRulesIfTwoAppsForwardDifferently() {
    Conflicts conflicts = new Conflicts(fabric.network().network());
    start("b", "ephemeral udp,actions=output:4", "tcp,actions=output:4");
    start("c", "tcp,actions=output:4", "icmp,actions=output:5");
    assertThat(conflicts.all()).isEmpty();

    start("a", "udp,udp_dst=7,actions=output:3", "udp,udp_dst=8,actions=output:3");

    assertThat(conflicts.all())
        .singleElement()
        .extracting(Conflicts.Conflict::message)
        .asString()
        .contains("actions=output:3' of a wins over", "udp actions=output:4' of b");
  }

  @Test
  void shouldDropFragmentsAsTheirWholePacket() {
    start("a", "udp,actions=output:3");
    start("b", "udp,udp_dst=7,actions=drop");
    FakeHost from = hosts.get(0);

    for (int port : List.of(7, 8)) {
      Fragmenter.split(
              Frames.udp(
                  hosts.get(1).mac(),
                  from.mac(),
                  0,
                  new Frames.Endpoint(from.address(), 5000),
                  new Frames.Endpoint(hosts.get(1).address(), port),
                  new byte[2000]))
          .forEach(from::send);
      fabric.rest();
    }

    assertThat(hosts.get(2).count("ip")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ephemeral "})
  void shouldRefuseASecondAppWhoseRuleWouldShareATableAndPackets(String kind) {
    connect(OpenFlowVersion.OF_1_0);
    start("a", "udp,udp_dst=7,actions=drop");

    start("b", kind + "priority=40000,udp,actions=output:3", kind + "tcp,actions=output:3");

    assertThat(errors)
        .singleElement()
        .asString()
        .contains("cannot be combined with the rule", "of a on switch");
    assertThat(send(7)).isEmpty();
  }

  @Test
  void shouldRemoveEphemeralRulesThatWouldHideALaterAppInASharedTable() {
    connect(OpenFlowVersion.OF_1_0);
    start("b", "ephemeral priority=40000,udp,actions=output:3");

    start("a", "udp,udp_dst=7,actions=drop");

    assertThat(send(7)).isEmpty();
  }

  @Test
  void shouldStoreEveryEphemeralRuleThatDrops() {
    start(
        "a",
        "ephemeral priority=1,actions=drop",
        "ephemeral udp,actions=drop",
        "ephemeral tcp,actions=output:3");

    assertThat(
            fabric
                .network()
                .view()
                .flows(new DatapathId(1), entry -> entry.rule().owner().equals("a")))
        .hasSize(2)
        .allMatch(entry -> entry.rule().drops());
  }

  @Test
  void shouldReuseTheTablesOfAppsThatHaveGoneAndSayWhenAllAreTaken() {
    List<Scripted> apps =
        IntStream.rangeClosed(0, AppStage.FIRST_YIELDING - AppStage.FIRST_OWN)
            .mapToObj(i -> start("app" + i, "udp,actions=count"))
            .toList();
    assertThat(errors).singleElement().asString().contains("no flow table is free for app30");
    assertThat(send(7)).containsExactly(RECEIVER);
    assertThat(counted("app0")).isEqualTo(counted("app29")).isEqualTo(1);

    fabric.stop(apps.get(3));
    fabric.advance(
        Duration.ofSeconds(4)); // A table stays with its app for this long after a claim.
    start("late", "udp,actions=drop");

    assertThat(send(7)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"udp,udp_dst=7,actions=drop", "handle udp,udp_dst=7 drop"})
  void shouldNeitherPassADeniedPacketNorLoseAnotherWhileOtherAppsComeAndGo(String denial) {
    start("m", denial);
    hosts.forEach(host -> host.received().clear());
    AtomicInteger sent = new AtomicInteger();
    fabric.afterEachRule(() -> {
      sent.incrementAndGet();
      List.of(7, 8).forEach(port -> fabric.datapath(1).receive(1, Frame.of(datagram(port))));
    });

    for (String name : List.of("a", "z")) {
      for (String line :
          List.of("udp,actions=output:3", "ephemeral udp,actions=output:3", "handle udp 3")) {
        start(name, line);
        start("m", denial);
        fabric.stop(start(name, line));
        fabric.advance(Duration.ofSeconds(1));
      }
    }

    assertThat(hosts.stream().mapToLong(host -> host.count("udp,udp_dst=7")).sum()).isZero();
    assertThat(hosts.stream().mapToLong(host -> host.count("udp,udp_dst=8")).sum())
        .isEqualTo(sent.get())
        .isGreaterThan(100);
  }

  // ---- the state of a packet

  /** Drops the datagrams to port 7 that open a connection. */
  private static final String[] STATEFUL_FIREWALL = {
    "priority=80,ip,ct_state=-trk,actions=ct(table=5)",
    "priority=80,udp,udp_dst=7,ct_state=+trk+new,actions=drop"
  };

  @ParameterizedTest
  @ValueSource(strings = {"udp,udp_dst=9,actions=count", "handle udp pass"})
  void shouldLetAnAppThatRunsAloneTrackConnections(String other) {
    start("firewall", STATEFUL_FIREWALL[0], STATEFUL_FIREWALL[1], other);

    assertThat(List.of(send(7), send(8))).containsExactly(List.of(), List.of(RECEIVER));
  }

  @Test
  void shouldLetAnAppThatRunsAloneReturnFromItsOwnPipeline() {
    start(
        "firewall",
        "ip,ct_state=-trk,actions=goto_table:60",
        "table=60,ip,actions=ct(table=5)",
        STATEFUL_FIREWALL[1]);

    assertThat(List.of(send(7), send(8))).containsExactly(List.of(), List.of(RECEIVER));
  }

  @ParameterizedTest
  @MethodSource("orders")
  void shouldKeepTheStateOfAConnectionWhileAHandlerHasThePacket(
      String firewall, String other, boolean isFirst) {
    startBoth(
        isFirst, new Scripted(firewall, STATEFUL_FIREWALL), new Scripted(other, "handle udp pass"));

    assertThat(List.of(send(7), send(8))).containsExactly(List.of(), List.of(RECEIVER));
  }

  @ParameterizedTest
  @MethodSource("orders")
  void shouldTrackConnectionsBesideAnAppThatForwards(
      String firewall, String router, boolean isFirst) {
    startBoth(
        isFirst,
        new Scripted(firewall, STATEFUL_FIREWALL),
        new Scripted(router, "udp,actions=output:3"));

    assertThat(List.of(send(7), send(8))).containsExactly(List.of(), List.of(3));
  }

  // ---- watchers

  @ParameterizedTest
  @EnumSource(names = {"OF_1_0", "OF_1_3"})
  void shouldGiveEachWatcherOneCopyThatItCannotChange(OpenFlowVersion version) {
    connect(version);
    start("a", "watch udp");
    start("b", "watch udp,udp_dst=7");

    assertThat(List.of(send(7), send(8))).containsOnly(List.of(RECEIVER));
    assertThat(List.of(handled.count("a"), handled.count("b"))).containsExactly(2, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "handle udp pass", "udp,actions=count"})
  void shouldCopyAPacketOnceWhateverTheOtherAppsDo(String third) {
    start("watcher", "watch udp");
    start("firewall", STATEFUL_FIREWALL);
    if (!third.isEmpty()) {
      start("third", third);
    }

    assertThat(List.of(send(7), send(8))).containsExactly(List.of(), List.of(RECEIVER));
    assertThat(handled.count("watcher")).isEqualTo(2);
  }

  @Test
  void shouldNotChangeTheRulesOfAnAppForAWatcherNorLeaveAnyBehind() {
    start("a", "ephemeral idle_timeout=60,udp,actions=output:3");
    List<FlowRule> before = fabric.datapath(1).rules();

    Scripted watcher = start("b", "watch udp");
    assertThat(fabric.datapath(1).rules()).containsAll(before);
    assertThat(send(7)).containsExactly(3);
    assertThat(handled.count("b")).isOne();

    fabric.stop(watcher);
    fabric.advance(Duration.ofSeconds(1));
    assertThat(fabric.datapath(1).rules()).containsExactlyInAnyOrderElementsOf(before);
  }

  // ---- a model of the promise

  private static final List<String> MATCHES = List.of("udp", "udp,udp_dst=7", "udp,udp_dst=8");
  private static final List<String> EFFECTS =
      List.of(
          "drop",
          "allow",
          "output:5,allow",
          "output:3",
          "output:4",
          "handle drop",
          "handle pass",
          "handle 3",
          "handle 4");

  /** A rule or a handler of the model. A handler has the priority 90. */
  private record Line(String match, int priority, String effect, boolean isEphemeral) {
    boolean isHandler() {
      return effect.startsWith("handle");
    }

    String text() {
      return isHandler()
          ? effect.replace("handle", "handle " + match)
          : (isEphemeral ? "ephemeral " : "")
              + "priority="
              + priority
              + ","
              + match
              + ",actions="
              + effect;
    }
  }

  private static List<Line> randomLines(Random random) {
    Map<Integer, Line> byPriority = new TreeMap<>(Comparator.reverseOrder());
    for (int i = random.nextInt(3); i >= 0; i--) {
      String effect = EFFECTS.get(random.nextInt(EFFECTS.size()));
      int priority =
          effect.startsWith("handle") ? TableLayout.REQUEST_PRIORITY : 35 + 50 * random.nextInt(4);
      byPriority.put(
          priority,
          new Line(MATCHES.get(random.nextInt(3)), priority, effect, random.nextBoolean()));
    }
    return List.copyOf(byPriority.values());
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("sets", 40));
  }

  /** The purposes are random too, because they must not decide anything. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldTreatPacketsAsTheModelOfThePromiseDoes(int seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    SortedMap<String, List<Line>> apps = new TreeMap<>();
    List<String> names = Arrays.asList("a", "b", "c", "d");
    Collections.shuffle(names, random);
    for (String name : names.subList(0, 1 + random.nextInt(4))) {
      apps.put(name, randomLines(random));
      Scripted app =
          new Scripted(name, apps.get(name).stream().map(Line::text).toArray(String[]::new));
      app.label =
          rule ->
              rule.purpose(
                  new Purpose(Purpose.Kind.values()[random.nextInt(5)], "(moved from priority 7)"));
      start(app);
    }
    for (int port : List.of(7, 8, 9)) {
      Map<String, Long> before = Maps.toMap(apps.keySet(), this::counted);
      handled.clear();
      List<Integer> left = send(port);
      List<String> effects = new ArrayList<>();
      apps.forEach((name, lines) -> {
        List<Line> matching =
            lines.stream()
                .filter(line -> line.match.equals("udp") || line.match.endsWith("=" + port))
                .toList();
        Optional<Line> deciding =
            matching.stream().filter(line -> !line.effect.equals("handle pass")).findFirst();
        deciding.ifPresent(line -> effects.add(line.effect));
        assertThat(handled.count(name))
            .as("calls of %s in %s", name, apps)
            .isEqualTo(matching.stream().limit(1).filter(Line::isHandler).count());
        assertThat(counted(name) - before.get(name))
            .as("counters of %s in %s", name, apps)
            .isEqualTo(deciding.filter(line -> !line.isHandler()).stream().count());
      });
      Stream<Integer> copies = effects.stream().filter("output:5,allow"::equals).map(copy -> 5);
      int winner =
          effects.stream()
              .filter(effect -> effect.matches(".*[34]"))
              .map(effect -> effect.endsWith("3") ? 3 : 4)
              .findFirst()
              .orElse(RECEIVER);
      boolean isDropped = effects.stream().anyMatch(effect -> effect.endsWith("drop"));
      assertThat(left)
          .as("port %s with %s", port, apps)
          .isEqualTo(Stream.concat(Stream.of(winner).filter(any -> !isDropped), copies).toList());
    }
  }

  @Test
  void shouldNotRestartAHardTimeoutWhenAnotherAppStops() {
    Scripted counter = start("counter", "udp,actions=count");
    start("ban", "udp,udp_dst=7,hard_timeout=10,actions=drop");
    fabric.advance(Duration.ofSeconds(5));

    fabric.stop(counter);

    fabric.advance(Duration.ofSeconds(2));
    assertThat(send(7)).isEmpty();
    fabric.advance(Duration.ofSeconds(4));
    assertThat(send(7)).containsExactly(RECEIVER);
  }
}
