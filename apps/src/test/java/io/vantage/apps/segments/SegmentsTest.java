package io.vantage.apps.segments;

import static io.vantage.kit.Fabric.at;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.acl.Acl;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.learningswitch.LearningSwitch;
import io.vantage.apps.proxyarp.ProxyArp;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.TaggedFrames;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.text.RuleText;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SegmentsTest {
  private final Segments segments = new Segments();
  private Fabric fabric;

  private int words;

  @AfterEach
  void close() {
    fabric.close();
  }

  /** Three switches in a row with four ports for hosts each, from port 1 on. */
  private void run(App... apps) {
    fabric = new Fabric(apps);
    for (int dpid = 1; dpid <= 3; dpid++) {
      fabric.addSwitch(dpid, 6);
    }
    fabric.connect(at(1, 6), at(2, 5));
    fabric.connect(at(2, 6), at(3, 5));
  }

  private void configure(String... lines) {
    fabric.configure(segments, new Segments.Settings(List.of(lines)));

    settle();
  }

  /** Waits until the rules fit the segments and all hosts that are known. */
  private void settle() {
    fabric.rest();
    fabric.until("segments to be in force", () -> !Segments.isChanging(fabric.network().view()));
    fabric.advance(Duration.ofSeconds(1));
  }

  private List<FlowRule> rulesOn(long dpid) {
    return fabric.rules(dpid).stream().filter(rule -> rule.owner().equals("segments")).toList();
  }

  /** The hosts find each other, and then hear each other. */
  private void assertTogether(FakeHost a, FakeHost b) {
    long answers = a.heardArp(Arp.REPLY);
    a.askFor(b);
    fabric.until("an answer for " + a.mac(), () -> a.heardArp(Arp.REPLY) > answers);
    for (int i = 0; i < 3; i++) {
      String word = "word " + ++words;
      a.sendText(b, word);
      fabric.until(word + " to " + b.mac(), () -> b.heard(word) == 1);
      b.sendText(a, word);
      fabric.until(word + " back to " + a.mac(), () -> a.heard(word) == 1);
    }
    assertThat(a.received()).allMatch(frame -> EthernetFrame.parse(frame).get().vlan() == 0);
  }

  /** Nothing that one host sends gets to the other, not even if it knows its address. */
  private void assertApart(FakeHost a, FakeHost b) {
    long answers = a.heardArp(Arp.REPLY);
    long before = framesExceptProbes(b);
    a.askFor(b);
    a.sendText(b, "secret");
    fabric.advance(Duration.ofSeconds(1));
    a.sendText(b, "secret");
    fabric.advance(Duration.ofSeconds(1));
    assertThat(framesExceptProbes(b))
        .as("frames from %s to %s", a.mac(), b.mac())
        .isEqualTo(before);
    assertThat(a.heardArp(Arp.REPLY)).as("answers to %s", a.mac()).isEqualTo(answers);
  }

  private static long framesExceptProbes(FakeHost host) {
    return host.received().stream()
        .filter(frame -> EthernetHeader.src(frame) != Frames.CONTROLLER.value())
        .count();
  }

  @Test
  void shouldKeepAQuietHostInItsSegmentWhileItAnswersProbes() {
    run(new Forwarding(), segments);
    configure("sales ports=1/1,3/1 vlan=10");
    assertTogether(fabric.addHost(1, at(1, 1)), fabric.addHost(2, at(3, 1)));
    fabric.advance(Duration.ofSeconds(5));
    long before = fabric.applied();

    fabric.advance(Duration.ofMinutes(1));

    assertThat(knownHosts()).hasSize(2).allMatch(host -> host.vlan() == 10);
    assertThat(fabric.applied()).isEqualTo(before);
  }

  @Test
  void shouldKeepAFrameThatAnAppSendsInTheNameOfAMemberFromOtherHosts() {
    AtomicReference<InternalContext> context = new AtomicReference<>();
    InternalApp sender =
        new InternalApp() {
          @Override
          public String name() {
            return "sender";
          }

          @Override
          public void start(InternalContext given) {
            context.set(given);
          }
        };
    run(new Forwarding(), segments, sender);
    configure("sales ports=1/1,3/1 vlan=10");
    FakeHost member = fabric.addHost(1, at(1, 1));
    FakeHost outsider = fabric.addHost(3, at(1, 3));
    FakeHost receiver = fabric.addHost(4, at(3, 3));
    assertTogether(member, fabric.addHost(2, at(3, 1)));
    assertTogether(outsider, receiver);
    fabric.advance(Duration.ofSeconds(10));

    for (FakeHost from : List.of(member, outsider)) {
      Frames.Endpoint to = new Frames.Endpoint(receiver.address(), 7);
      context
          .get()
          .send(
              receiver.location(),
              Frames.udp(
                  receiver.mac(),
                  from.mac(),
                  0,
                  new Frames.Endpoint(from.address(), 7),
                  to,
                  new byte[8]));
    }
    fabric.rest();

    assertThat(receiver.count("udp,ip_src=10.0.0.1")).isZero();
    assertThat(receiver.count("udp,ip_src=10.0.0.3")).isEqualTo(1);
  }

  @Test
  void shouldKeepSwitchingForTheActionNormalWhenAFirewallComesAndGoes() {
    Acl acl = new Acl();
    run(segments, acl);
    configure("sales ports=1/1,1/2 vlan=10");
    FlowRule normal = RuleText.parse(new DatapathId(1), "actions=normal").owner("user").build();
    fabric.network().apply(new NetworkCommand.AddFlows(normal.dpid(), List.of(normal)));
    FakeHost one = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(1, 2));
    assertTogether(one, other);

    for (List<String> lines : List.of(List.of("deny dst=10.0.0.9"), List.<String>of())) {
      fabric.configure(acl, new Acl.Settings(lines, "edge"));
      settle();
      assertTogether(one, other);
    }

    assertThat(fabric.rules(1))
        .flatMap(FlowRule::actions)
        .doesNotContain(new Action.Resubmit(Stage.RECHECK.number()));
  }

  static List<List<App>> others() {
    return List.of(List.of(new Forwarding()), List.of(new ProxyArp(), new LearningSwitch()));
  }

  @ParameterizedTest
  @MethodSource("others")
  void shouldKeepSegmentsApartWhoeverForwards(List<App> others) {
    App[] apps = new App[others.size() + 1];
    others.toArray(apps);
    apps[others.size()] = segments;
    run(apps);
    FakeHost[] sales = {fabric.addHost(1, at(1, 1)), fabric.addHost(2, at(3, 1))};
    FakeHost[] labs = {fabric.addHost(3, at(1, 2)), fabric.addHost(4, at(2, 2))};
    FakeHost[] none = {fabric.addHost(5, at(1, 3)), fabric.addHost(6, at(3, 3))};
    assertTogether(sales[0], labs[0]);
    assertTogether(none[0], sales[1]);

    configure("sales ports=1/1,3/1 vlan=10", "labs ports=1/2,2/2");

    for (FakeHost host : List.of(sales[0], labs[0])) {
      assertThat(knownHosts())
          .filteredOn(known -> known.mac().equals(host.mac()))
          .allMatch(known -> known.vlan() != 0 && known.addresses().contains(host.address()));
    }
    assertTogether(sales[0], sales[1]);
    assertTogether(labs[0], labs[1]);
    assertTogether(none[0], none[1]);
    settle();
    for (FakeHost one : List.of(sales[0], labs[1], none[0])) {
      for (FakeHost[] other : List.of(sales, labs, none)) {
        if (!List.of(other).contains(one)) {
          assertApart(one, other[0]);
          assertApart(other[1], one);
        }
      }
    }
  }

  /** The switch that delivers a host's frames does not show their sender to the other app. */
  @Test
  void shouldLeaveLastingTrafficToTheSwitchesBesideALearningSwitch() {
    run(new ProxyArp(), new LearningSwitch(), segments);
    FakeHost one = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(3, 1));
    configure("sales ports=1/1,3/1 vlan=10");
    assertTogether(one, other);
    long misses = 0;

    for (int second = 1; second <= 240; second++) {
      misses = second == 200 ? fabric.misses() : misses;
      one.sendText(other, "still there?");
      other.sendText(one, "yes");
      fabric.advance(Duration.ofSeconds(1));
    }

    assertThat(one.heard("yes")).isEqualTo(240);
    assertThat(other.heard("still there?")).isEqualTo(240);
    assertThat(fabric.misses() - misses).as("only where a rule has timed out").isLessThan(20);
  }

  @Test
  void shouldFollowAPortToAnotherSegment() {
    run(new Forwarding(), segments);
    FakeHost stays = fabric.addHost(1, at(1, 1));
    FakeHost moves = fabric.addHost(2, at(2, 1));
    FakeHost waits = fabric.addHost(3, at(3, 1));
    configure("sales ports=1/1,2/1", "labs ports=3/1");
    assertTogether(stays, moves);
    settle();
    assertApart(waits, moves);

    configure("sales ports=1/1", "labs ports=3/1,2/1");

    assertApart(stays, moves);
    assertTogether(waits, moves);
    settle();
    assertApart(moves, stays);

    configure();

    assertTogether(stays, moves);
    assertThat(rulesOn(2)).isEmpty();
    fabric.until(
        "hosts without a VLAN", () -> knownHosts().stream().allMatch(host -> host.vlan() == 0));
  }

  @Test
  void shouldKeepTheHostsOfASegmentThatIsRemovedAndPutBack() {
    run(new Forwarding(), segments);
    FakeHost one = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(2, 1));
    String sales = "sales ports=1/1,2/1 vlan=10";
    configure(sales);
    assertTogether(one, other);

    fabric.configure(segments, new Segments.Settings(List.of()));
    fabric.advance(Duration.ofMillis(500));
    fabric.configure(segments, new Segments.Settings(List.of(sales)));
    fabric.advance(Duration.ofSeconds(4));

    assertThat(knownHosts()).extracting(Host::vlan).containsExactly(10, 10);
  }

  /** Phones send such frames; they are not of another VLAN. */
  @Test
  void shouldTakeFramesWithAPriorityTagForUntagged() {
    run(new Forwarding(), segments);
    FakeHost phone = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(2, 1));
    configure("sales ports=1/1,2/1 vlan=10");
    assertTogether(phone, other);
    byte[] frame = Frames.ethernet(other.mac(), phone.mac(), 0, 0x88b5, "ring".getBytes(UTF_8));

    phone.send(TaggedFrames.withPriorityTag(frame));

    fabric.until("a call", () -> other.heard("ring") == 1);
  }

  private List<Host> knownHosts() {
    return fabric.network().view().topology().hosts();
  }

  @Test
  void shouldIdentifyHostsByTheirAddressWhereverTheyAre() {
    run(new Forwarding(), segments);
    FakeHost guest = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(2, 1));
    FakeHost sales = fabric.addHost(3, at(2, 2));
    FakeHost none = fabric.addHost(4, at(3, 2));
    configure(
        "guests hosts=00:00:00:00:00:01,00:00:00:00:00:02 vlan=20", "sales ports=2/2,3/1 vlan=10");
    other.askFor(guest);
    fabric.until("a guest to be known", () -> !knownHosts().isEmpty());
    settle();
    guest.askFor(other);
    fabric.until("the guests to be known", () -> knownHosts().size() == 2);
    settle();
    assertTogether(guest, other);
    settle();
    assertApart(guest, sales);
    assertApart(sales, other);
    assertApart(none, other);

    fabric.move(other, at(3, 1));
    other.askFor(guest);
    fabric.until("the guest to arrive", () -> placeOf(other).equals(at(3, 1)));
    settle();

    assertTogether(guest, other);
    assertApart(sales, other);
  }

  private ConnectPoint placeOf(FakeHost host) {
    return fabric.network().view().topology().host(host.mac(), 20).orElseThrow().location();
  }

  @Test
  void shouldKeepTheTagOnTrunksAndBelieveItNowhereElse() {
    run(new Forwarding(), segments);
    FakeHost desk = fabric.addHost(1, at(1, 1));
    FakeHost server = fabric.addHost(2, at(3, 1));
    FakeHost liar = fabric.addHost(3, at(2, 1));
    configure("sales ports=1/1 trunks=3/1 vlan=10", "labs ports=2/1 vlan=20");

    server.send(Frames.arpRequest(server.mac(), server.address(), desk.address(), 10));
    fabric.until("an answer", () -> server.heardArp(Arp.REPLY) == 1);
    desk.sendText(server, "hello");
    fabric.until("a word", () -> !server.received().isEmpty() && vlanOfLast(server) == 10);
    server.send(tagged(server, desk, "welcome"));
    fabric.until("an answer without a tag", () -> desk.heard("welcome") == 1);

    int before = desk.received().size();
    liar.send(tagged(liar, desk, "lie"));
    fabric.move(liar, at(2, 2));
    liar.send(tagged(liar, desk, "lie"));
    fabric.rest();
    assertThat(desk.received()).hasSize(before);
  }

  private static byte[] tagged(FakeHost from, FakeHost to, String text) {
    return Frames.ethernet(to.mac(), from.mac(), 10, 0x88b5, text.getBytes(UTF_8));
  }

  private static int vlanOfLast(FakeHost host) {
    byte[] last = host.received().get(host.received().size() - 1);
    return EthernetFrame.parse(last).orElseThrow().vlan();
  }

  static Stream<Arguments> outputs() {
    Action two = new Action.Output(2);
    Action three = new Action.Output(3);
    return IntStream.rangeClosed(0, 5)
        .boxed()
        .flatMap(table ->
            Stream.of(
                    List.of(two, three),
                    List.of(three, two),
                    List.<Action>of(new Action.Output(PortNumbers.FLOOD)),
                    List.<Action>of(new Action.ToGroup(7)))
                .flatMap(actions ->
                    Stream.of(
                        Arguments.of(table, actions, true), Arguments.of(table, actions, false))));
  }

  @ParameterizedTest
  @MethodSource("outputs")
  void shouldHoldForAnyOutputOfAnyRule(int table, List<Action> actions, boolean ruleIsFirst) {
    run(segments);
    FakeHost member = fabric.addHost(1, at(1, 1));
    FakeHost colleague = fabric.addHost(2, at(1, 2));
    FakeHost outsider = fabric.addHost(3, at(1, 3));
    FakeHost stranger = fabric.addHost(4, at(1, 4));
    DatapathId dpid = at(1, 1).dpid();
    List<Group.Bucket> buckets =
        Stream.of(2, 3)
            .map(port -> new Group.Bucket(0, PortNumbers.ANY, List.of(new Action.Output(port))))
            .toList();
    Runnable install =
        () ->
            fabric
                .network()
                .apply(
                    new NetworkCommand.PutGroup(
                        new Group(dpid, 7, Group.Type.ALL, buckets, "user")),
                    new NetworkCommand.AddFlows(
                        dpid,
                        List.of(
                            FlowRule.on(dpid)
                                .table(table)
                                .match(Field.ETH_TYPE.is(0x88b5))
                                .actions(actions)
                                .owner("user")
                                .build())));
    Runnable separate = () -> configure("sales ports=1/1,1/2 vlan=10");
    (ruleIsFirst ? List.of(install, separate) : List.of(separate, install)).forEach(Runnable::run);
    fabric.rest();

    member.broadcastText("inside");
    stranger.broadcastText("outside");
    stranger.send(tagged(stranger, colleague, "forged"));
    fabric.rest();

    int inside = table == Stage.SEGMENTS.ordinal() ? 0 : 1; // there, the rule that tags comes first
    assertThat(colleague.heard("inside")).isEqualTo(inside);
    assertThat(outsider.heard("outside")).isOne();
    assertThat(colleague.received()).hasSize(inside);
    assertThat(outsider.received()).hasSize(1);

    configure();
    member.broadcastText("everywhere");
    fabric.rest();
    assertThat(List.of(colleague.heard("everywhere"), outsider.heard("everywhere")))
        .containsOnly(1L);
    assertThat(fabric.groups(1)).extracting(Group::id).containsExactly(7);
  }

  @Test
  void shouldStayInForceForTheControllersFramesWhileItIsStopped() {
    run(new Forwarding(), segments);
    FakeHost one = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(2, 1));
    FakeHost outsider = fabric.addHost(3, at(2, 2));
    configure("sales ports=1/1,2/1");

    fabric.stop(segments);

    assertTogether(one, other);
    assertApart(one, outsider);
    assertApart(outsider, other);
  }

  @Test
  void shouldFindAHostThatReturnsToItsFormerPort() {
    run(new Forwarding(), segments);
    FakeHost roams = fabric.addHost(1, at(1, 1));
    FakeHost stays = fabric.addHost(2, at(2, 1));
    configure("guests hosts=00:00:00:00:00:01,00:00:00:00:00:02 vlan=20");
    stays.askFor(roams);
    settle();
    assertTogether(roams, stays);

    for (ConnectPoint place : List.of(at(3, 1), at(1, 1))) {
      fabric.move(roams, place);
      roams.sendText(stays, "moved");
      fabric.advance(Duration.ofSeconds(1));
      assertThat(placeOf(roams)).isEqualTo(place);
    }
  }

  @Test
  void shouldRollOutMoreMembersThanFitIntoOneEntry() {
    run(new Forwarding(), segments);
    FakeHost member = fabric.addHost(1, at(1, 1));
    FakeHost outsider = fabric.addHost(2, at(2, 1));
    String far =
        IntStream.range(1, 3000).mapToObj(port -> "77/" + port).collect(Collectors.joining(","));

    configure("sales ports=1/1," + far);

    assertApart(member, outsider);
  }

  @Test
  void shouldForwardNothingOnASwitchWithOneTable() {
    fabric = new Fabric(new Forwarding(), segments);
    fabric.addSwitch(1, 3, OpenFlowVersion.OF_1_0);
    FakeHost member = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(1, 2));
    assertTogether(member, other);
    fabric.configure(segments, new Segments.Settings(List.of("sales ports=1/1")));
    fabric.until("a blocked switch", () -> rulesOn(1).stream().anyMatch(ClosedSwitch::isClosedBy));
    fabric.until("nobody behind it", () -> fabric.known(member).isEmpty());
    fabric.rest();

    assertApart(member, other);
    assertApart(other, member);
  }

  @Test
  void shouldNotLearnAHostAgainAndAgainThatASwitchWithOneTableCannotTag() {
    fabric = new Fabric(new Forwarding(), segments);
    fabric.addSwitch(1, 3, OpenFlowVersion.OF_1_0);
    FakeHost member = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(1, 2));
    assertTogether(member, other);
    fabric.configure(
        segments, new Segments.Settings(List.of("guests hosts=00:00:00:00:00:01 vlan=20")));
    fabric.until("nobody outside", () -> fabric.known(member).isEmpty());
    fabric.advance(Duration.ofSeconds(15)); // by then, the rules of before have timed out

    long before = fabric.applied();
    for (int second = 0; second < 10; second++) {
      member.askFor(other);
      fabric.advance(Duration.ofSeconds(1));
    }

    // Only its answers to probes, every ten seconds, still count.
    assertThat(fabric.applied() - before).isLessThan(6);
    assertApart(member, other);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ports=1/1                  | segments[1]: 'ports=1/1': must have one word without '='",
        "labs                       | must have ports, trunks or hosts",
        "labs ports=1               | ports: '1' is not a port. Use SWITCH/PORT, such as 1/3",
        "labs ports=x/1             | ports: 'x' is not a datapath id",
        "labs hosts=7               | hosts: '7' is not a MAC address",
        "labs hosts=ff:ff:ff:ff:ff:ff | is a multicast address, not that of a host",
        "labs ports=1/2 vlan=4095   | vlan must be a whole number from 1 to 4094, not 4095",
        "labs trunks=1/2            | trunks need vlan",
        "labs ports=1/3 vlan=10     | vlan 10 already belongs to segment sales",
        "labs ports=1/2,1/1         | port 0000000000000001/1 already belongs to segment sales",
        "sales ports=1/2            | name sales already belongs to segment sales",
        "labs ports=1/2 vlans=4     | unknown key 'vlans'. Did you mean vlan?"
      })
  void shouldRefuseSettingsThatItCannotRead(String line, String reason) {
    fabric = new Fabric(segments);
    assertThatThrownBy(() -> new Segments.Settings(List.of("sales ports=1/1 vlan=10", line)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
