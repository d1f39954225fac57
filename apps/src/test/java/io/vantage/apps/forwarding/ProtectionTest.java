package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.protection.ProtectionStatus;
import io.vantage.apps.segments.Segments;
import io.vantage.apps.verification.Expectation;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.Trace;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Field;
import io.vantage.network.FactStore;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cuts links with and without the controller. {@code -Dzoo=DIRECTORY} tries its GML files in place
 * of the built-in networks.
 */
class ProtectionTest {
  private static final String RING = "1-2 2-3 3-4 4-5 5-1";
  private static final String ABILENE =
      "1-2 1-3 2-11 3-10 4-5 4-7 5-6 5-7 6-9 7-8 8-9 8-11 9-10 10-11";

  private final Acl acl = new Acl();
  private final Segments segments = new Segments();
  private final Forwarding forwarding = new Forwarding();
  private final Fabric fabric = new Fabric(acl, segments, forwarding);
  private final List<Link> links = new ArrayList<>();
  private final List<FakeHost> hosts = new ArrayList<>();

  @AfterEach
  void close() {
    fabric.close();
  }

  static Stream<Named<String>> networks() throws IOException {
    if (System.getProperty("zoo") == null) {
      return Stream.of(RING, ABILENE, "1-2 1-2 2-3 3-4 4-5 5-3")
          .map(cables -> Named.of(cables, cables));
    }
    List<Named<String>> found = new ArrayList<>();
    for (File file : new File(System.getProperty("zoo")).listFiles()) {
      found.add(
          Named.of(
              file.getName(),
              Pattern.compile("source (\\d+)\\s+target (\\d+)")
                  .matcher(Files.readString(file.toPath()))
                  .results()
                  .map(edge -> edge.group(1) + "-" + edge.group(2))
                  .collect(Collectors.joining(" "))));
    }
    return found.stream();
  }

  static Stream<Arguments> networksAndSeeds() throws IOException {
    return networks()
        .flatMap(network ->
            IntStream.range(0, Integer.getInteger("seeds", 4))
                .mapToObj(seed -> Arguments.of(network, seed)));
  }

  /**
   * Gives each switch a host at port 1. The switches are numbered in the order in which they
   * appear.
   */
  private void build(String cables) {
    List<String> ends = List.of(cables.split("[ -]"));
    List<String> names = ends.stream().distinct().toList();
    for (int i = 1; i <= names.size(); i++) {
      fabric.addSwitch(i, 1 + Collections.frequency(ends, names.get(i - 1)));
      hosts.add(fabric.addHost(i, at(i, 1)));
    }
    IntFunction<ConnectPoint> port =
        i ->
            at(
                names.indexOf(ends.get(i)) + 1,
                2 + Collections.frequency(ends.subList(0, i), ends.get(i)));
    for (int i = 0; i < ends.size(); i += 2) {
      links.add(new Link(port.apply(i), port.apply(i + 1)));
    }
    links.forEach(link -> fabric.connect(link.from(), link.to()));
    converge();
    FailStaticTest.announce(fabric, hosts);
    converge();
  }

  private void converge() {
    fabric.advance(Duration.ofSeconds(1));
    for (int i = 0; i < 30 && !fabric.pendingWork().isEmpty(); i++) {
      fabric.advance(Duration.ofSeconds(1));
    }
    assertThat(fabric.pendingWork()).isEmpty();
  }

  private void denyPort7() {
    fabric.configure(
        acl, new Acl.Settings(List.of("allow reply", "deny proto=udp dport=7"), "edge"));
    converge();
  }

  /**
   * Sends between all hosts. Returns how often each allowed frame has arrived, and checks that no
   * denied one has.
   */
  private List<Long> arrivals(boolean withBroadcasts) {
    List<Long> counts = new ArrayList<>();
    for (FakeHost sender : hosts) {
      hosts.forEach(host -> host.received().clear());
      List<FakeHost> others = hosts.stream().filter(host -> host != sender).toList();
      others.forEach(other -> List.of(7, 8).forEach(port -> sender.sendUdp(other, port)));
      sender.broadcastText("all");
      fabric.advance(Duration.ofMillis(1));
      assertThat(sender.heard("all")).isZero();
      for (FakeHost other : others) {
        assertThat(other.heardUdp(sender, 7)).isZero();
        counts.add(other.count("udp,udp_dst=8,eth_dst=" + other.mac()));
        if (withBroadcasts) {
          counts.add(other.heard("all"));
        }
      }
    }
    return counts;
  }

  private List<ProtectionStatus> status() {
    return ProtectionStatus.ofAllLinks(fabric.network().view(), Optional.empty());
  }

  @ParameterizedTest
  @MethodSource("networks")
  void shouldSurviveEachLinkWithoutTheController(String cables) {
    build(cables);
    denyPort7();
    Topology whole = fabric.network().view().topology();
    fabric.loseControllerAfter(0);

    for (ProtectionStatus each : status()) {
      Link link = each.link();
      if (whole
          .filterLinks(other -> !other.equals(link) && !other.equals(link.reversed()))
          .areJoined(link.from().dpid(), link.to().dpid())) {
        fabric.unwire(link.from());
        assertThat(arrivals(true)).as("%s", each).containsOnly(1L);
        fabric.wire(link.from(), link.to());
      } else {
        assertThat(each.note()).isEqualTo("there is no other path");
      }
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("networksAndSeeds")
  void shouldNotLoopIfTheControllerDiesDuringAChange(String cables, int seed) {
    SplittableRandom random = new SplittableRandom(cables.hashCode() + seed);
    Supplier<Link> anyLink = () -> links.get(random.nextInt(links.size()));
    build(cables);
    denyPort7();
    Link first = anyLink.get();
    fabric.cut(first.from(), first.to());
    fabric.advance(Duration.ofMillis(random.nextInt(1500)));
    Link second = anyLink.get();
    switch (random.nextInt(3)) {
      case 0 -> fabric.mend(first.from(), first.to());
      case 1 -> fabric.cut(second.from(), second.to());
      default -> {}
    }
    fabric.advance(Duration.ofMillis(random.nextInt(2) * random.nextInt(800)));
    fabric.loseControllerAfter(random.nextInt(5 * links.size()));
    fabric.advance(Duration.ofSeconds(1));
    fabric.loseControllerAfter(0);

    for (int i = 0; i < 5; i++) {
      assertThat(arrivals(true)).isSubsetOf(0L, 1L);
      links.forEach(link -> fabric.wire(link.from(), link.to()));
      Stream.generate(anyLink).limit(2).forEach(link -> fabric.unwire(link.from()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldStayOnTheDetourUntilTheNewPathIsReady(boolean inSegment) {
    build("1-2 2-3 3-4 4-5 5-6 6-1 1-4");
    NetworkView view = fabric.network().view();
    if (inSegment) {
      fabric.configure(
          segments, new Segments.Settings(List.of("all vlan=3000 ports=1/1,2/1,3/1,4/1,5/1,6/1")));
      view.topology()
          .connected()
          .forEach(dpid ->
              fabric
                  .network()
                  .apply(
                      LinkMeasurement.put(
                          dpid,
                          Lists.transform(
                              view.topology().linksTo(dpid),
                              link -> new LinkMeasurement(link, 0, 0, true)),
                          view)));
    }
    denyPort7();
    fabric.stall(3); // Without an order, switch 2 would send it frames that it still returns.

    fabric.cut(links.get(0).from(), links.get(0).to());

    for (int i = 0; i < 20; i++) {
      assertThat(arrivals(false)).containsOnly(1L);
      fabric.advance(Duration.ofMillis(50));
    }
  }

  @Test
  void shouldLeaveTheDetourAndProtectTheNewPaths() {
    build("1-2 2-3 3-4 4-5 5-6 6-1 1-4");
    denyPort7();

    fabric.cut(links.get(6).from(), links.get(6).to());
    for (int i = 0; i < 40; i++) {
      assertThat(arrivals(false)).containsOnly(1L);
      fabric.advance(Duration.ofMillis(50));
    }
    converge();

    assertThat(status()).hasSize(6).allMatch(each -> each.detour().size() == 5);
    assertThat(FactStore.read(fabric.network().view(), Detour.class)).hasSize(6);
  }

  @Test
  void shouldDeliverAForgedTagLikeAnyOtherVlan() {
    build(RING);
    for (Detour detour : FactStore.read(fabric.network().view(), Detour.class).keySet()) {
      FakeHost forger = hosts.get(0);
      PacketFields forged =
          new PacketFields(
                  0,
                  0,
                  Frames.ethernet(
                      MacAddress.BROADCAST, forger.mac(), detour.tag(), 0x88b5, new byte[46]))
              .with(Field.VLAN_PCP.is(2));

      forger.send(forged.frame());
      fabric.rest();

      assertThat(hosts.subList(1, 5))
          .allMatch(host -> host.count("eth_type=0x88b5,dl_vlan=" + detour.tag()) == 1);
    }
    assertThat(hosts.get(1).count("eth_type=0x88b5")).isEqualTo(5);
  }

  @Tag("slow")
  @Test
  void shouldProtectAGridOfAHundredSwitches() {
    for (int number = 1; number <= 100; number++) {
      fabric.addSwitch(number, 4);
      if (number % 10 != 1) {
        fabric.connect(Fabric.at(number - 1, 2), Fabric.at(number, 1));
      }
      if (number > 10) {
        fabric.connect(Fabric.at(number - 10, 4), Fabric.at(number, 3));
      }
    }
    fabric.advance(Duration.ofSeconds(5));

    assertThat(status()).hasSize(180).allMatch(each -> each.detour().size() == 3);
  }

  @Test
  void shouldTraceADetour() {
    build(RING);
    fabric.desireTableMissRules();

    Trace trace =
        Expectation.parse("h1 to h2: allowed")
            .test(
                PacketTracer.ofDesiredRules(fabric.network().view(), true).withLinkDown(at(1, 2)));

    assertThat(trace.outcome()).isEqualTo(Trace.Outcome.ALLOWED);
    assertThat(trace.hops())
        .extracting(hop -> hop.dpid().value())
        .containsExactly(1L, 5L, 4L, 3L, 2L);
  }

  @Test
  void shouldLeaveNothingBehindWhenItIsTurnedOff() {
    build(RING);

    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", 1000, false));
    converge();

    assertThat(fabric.groups(1)).isEmpty();
    assertThat(fabric.rules(1)).allMatch(rule -> rule.priority() < TableLayout.DETOUR_PRIORITY);
    FailStaticTest.assertAllTalk(fabric, hosts);
  }
}
