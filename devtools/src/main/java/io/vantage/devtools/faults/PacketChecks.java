package io.vantage.devtools.faults;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.net.InetAddresses;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.Intents;
import io.vantage.apps.router.RouterApp;
import io.vantage.apps.support.Neighbours;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.devtools.faults.Fault.Kind;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Field;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.network.topology.HostKey;
import io.vantage.path.Constraints;
import io.vantage.runtime.apps.Apps;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks with packets that the network fails closed and fails static (docs/concepts/guarantees.md).
 * It has a host of its own on each switch. Neighbours in the ring are in different subnets, so
 * their traffic is routed. A protected intent joins one of the other pairs.
 */
final class PacketChecks {
  /** The port of the hosts, which no fault touches. */
  static final int PORT = 4;

  private static final int ALLOWED = 7000;
  private static final int DENIED = 666;
  private static final int DENIED_LATER = 667;
  private static final long INTERVAL_MILLIS = 100;

  /**
   * Ample time for the cables of the ring, but not for a detour through a controller that has a
   * fault.
   */
  private static final long DELIVERY_MILLIS = 20;

  /** After one of these faults, a lost packet is not the fault of the controllers. */
  private static final List<Kind> LOSING_PACKETS =
      List.of(
          Kind.RESTART_SWITCH,
          Kind.PULL_CABLE,
          Kind.SILENT_LINK,
          Kind.FLAP,
          Kind.SWITCH_DROPS_RULES);

  private record Datagram(int sender, int receiver, int port) {
    @Override
    public String toString() {
      return "a datagram from switch %d to UDP port %d at switch %d"
          .formatted(sender + 1, port, receiver + 1);
    }
  }

  private final World world;
  private final List<FaultySwitch> switches;
  private final Multiset<Datagram> arrivals = HashMultiset.create();

  PacketChecks(World world, SwitchRing ring) {
    this.world = world;
    this.switches = ring.switches;
    hosts()
        .forEach(host ->
            switches
                .get(host)
                .tap(
                    PORT,
                    bytes -> EthernetFrame.parse(bytes).ifPresent(frame -> receive(host, frame))));
    switches.forEach(sw -> sw.onLoop(this::onLoop));
  }

  private Stream<Integer> hosts() {
    return IntStream.range(0, switches.size()).boxed();
  }

  private static MacAddress mac(int host) {
    return new MacAddress(0x0e00_0000_0001L + host);
  }

  private static InetAddress address(int host) {
    return InetAddresses.forString("10.1.%d.%d".formatted(host % 2, 1 + host));
  }

  /** Announces the hosts, and configures the router, the access list and the intent. */
  void setUp() {
    hosts()
        .forEach(host ->
            switches.get(host).receive(PORT, Frames.announcement(mac(host), address(host), 0)));
    Intent intent =
        new Intent.HostToHost(
            new IntentId(1),
            new HostKey(mac(0), 0),
            new HostKey(mac(2), 0),
            Constraints.NONE,
            /* protect= */ true);
    StateKey key = new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), "protected");
    world
        .cluster
        .running()
        .iterator()
        .next()
        .call(
            0,
            api ->
                Stream.of(
                        new NetworkCommand.SetConfiguration(
                            Apps.settingsKey("router"),
                            "{\"subnets\":[\"10.1.0.254/24\",\"10.1.1.254/24\"]}"),
                        denial(DENIED),
                        new NetworkCommand.PutState(
                            api.network().view().partitionOf(key),
                            key,
                            IntentCodec.encode(intent),
                            NetworkCommand.PutState.ANY_VERSION))
                    .forEach(api.network()::submit));
  }

  private static NetworkCommand denial(int... ports) {
    return new NetworkCommand.SetConfiguration(
        Apps.settingsKey("acl"),
        IntStream.of(ports)
            .mapToObj("\"deny proto=udp dport=%d\""::formatted)
            .collect(Collectors.joining(",", "{\"rules\":[", "]}")));
  }

  /** Returns the change that {@link #problemsOfLaterDenial} checks. */
  static NetworkCommand laterDenial() {
    return denial(DENIED, DENIED_LATER);
  }

  List<String> problemsOfLaterDenial() {
    return probe(DENIED_LATER, 0);
  }

  /** Tries all pairs of hosts, and returns what is wrong. It lets a little time pass. */
  List<String> problems() {
    return Stream.of(probe(ALLOWED, 1), probe(DENIED, 0)).flatMap(List::stream).toList();
  }

  private List<String> probe(int port, int expectedCopies) {
    world.simulation.sleep(Duration.ofMillis(DELIVERY_MILLIS));
    Supplier<List<String>> result = sendAll(port, expectedCopies);
    world.simulation.sleep(Duration.ofMillis(DELIVERY_MILLIS));
    return result.get();
  }

  /**
   * Returns what is wrong between the two hosts of the protected intent. It lets a little time
   * pass.
   */
  List<String> problemsOfIntent() {
    var _ = probe(ALLOWED, 1);
    return Stream.of(new Datagram(0, 2, ALLOWED), new Datagram(2, 0, ALLOWED))
        .filter(each -> arrivals.count(each) != 1)
        .map(each -> each + " is not protected")
        .toList();
  }

  /**
   * Starts the checks that run during the faults. A denied datagram meets every state of every
   * switch, however short.
   */
  void start() {
    for (FaultySwitch sw : switches) {
      List.of(SwitchRing.EAST, SwitchRing.WEST)
          .forEach(port -> sw.tap(port, frame -> checkNotDenied(sw, frame)));
    }
    hosts()
        .forEach(host ->
            switches
                .get(host)
                .afterEachChange(
                    change -> send(new Datagram(host, (host + 2) % switches.size(), DENIED))));
    world.after(0, this::stream);
  }

  /** Watches the links, because the receiver's switch would hide that the sender's has failed. */
  private void checkNotDenied(FaultySwitch sw, byte[] frame) {
    if (new PacketFields(0, 0, frame).meets(Field.UDP_DST.is(DENIED))
        && switchesKeepRules()
        && world.history.isClean()) {
      world.history.violation("not fail closed: a denied datagram passes switch " + sw.id());
    }
  }

  private void stream() {
    if (mustDeliver()) {
      Supplier<List<String>> result = sendAll(ALLOWED, 1);
      world.after(
          DELIVERY_MILLIS,
          () ->
              result.get().stream()
                  .filter(any -> mustDeliver())
                  .limit(1)
                  .forEach(problem -> world.history.violation("not fail static: " + problem)));
      world.duringLoad(INTERVAL_MILLIS, this::stream);
    }
  }

  private boolean mustDeliver() {
    return LOSING_PACKETS.stream().noneMatch(world.history::has);
  }

  /** No controller can help it if a switch drops single rules. */
  private boolean switchesKeepRules() {
    return !world.history.has(Kind.SWITCH_DROPS_RULES);
  }

  /**
   * Sends a datagram between all pairs. The result lists those that have not arrived as often as
   * expected.
   */
  private Supplier<List<String>> sendAll(int port, int expectedCopies) {
    List<Datagram> all =
        hosts()
            .flatMap(from ->
                hosts().filter(to -> !to.equals(from)).map(to -> new Datagram(from, to, port)))
            .toList();
    arrivals.removeAll(all);
    all.forEach(this::send);
    return () ->
        all.stream()
            .filter(each -> arrivals.count(each) != expectedCopies)
            .map(each -> each + " arrives " + arrivals.count(each) + " times")
            .toList();
  }

  /** The UDP source port names the sender. */
  private void send(Datagram datagram) {
    boolean isSwitched = datagram.sender % 2 == datagram.receiver % 2;
    switches
        .get(datagram.sender)
        .receive(
            PORT,
            Frames.udp(
                isSwitched ? mac(datagram.receiver) : RouterApp.MAC,
                mac(datagram.sender),
                0,
                new Frames.Endpoint(address(datagram.sender), datagram.sender),
                new Frames.Endpoint(address(datagram.receiver), datagram.port),
                new byte[8]));
  }

  private void receive(int host, EthernetFrame frame) {
    if (frame.payload() instanceof Payload.Arp arp
        && arp.operation() == Payload.Arp.REQUEST
        && arp.targetAddress().equals(address(host))) {
      switches.get(host).receive(PORT, Neighbours.answer(frame, mac(host)));
    } else if (frame.payload() instanceof Payload.Ip ip
        && ip.dst().equals(address(host))
        && ip.transport() instanceof TransportHeader.Ports ports) {
      arrivals.add(new Datagram(ports.src(), host, ports.dst()));
    }
  }

  private void onLoop(byte[] frame) {
    if (new MacAddress(EthernetHeader.dst(frame)).isMulticast()
        && switchesKeepRules()
        && world.history.isClean()) {
      world.history.violation("a flooded frame circles");
    }
  }
}
