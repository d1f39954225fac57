package io.vantage.runtime.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.concurrent.TimeSource;
import io.vantage.kit.DefaultSettings;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.delivery.ForwardedPacket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostLearningTest {
  private static final Duration MOMENT = Duration.ofMillis(100);
  private static final PartitionId P1 = PartitionId.data(1);
  private static final MacAddress A = new MacAddress(0xa);
  private static final MacAddress B = new MacAddress(0xb);

  /** Nothing is committed until it passes. */
  private final VirtualTime time = new VirtualTime();

  private final TestNetwork network = TestNetwork.withPartitions(1, Optional.of(time));
  private final DatapathId dpid = network.connect(1, P1, 4);

  /** The broadcast frames that were forwarded to another replica. */
  private final List<byte[]> broadcasts = new ArrayList<>();

  /** It is master of no switch, so no host answers. */
  private final Dispatcher dispatcher =
      new Dispatcher(
          network.cluster(),
          network.network(),
          new Paths(() -> network.view().topology()),
          port -> true,
          new DefaultSettings(),
          new TimeSource(time.clock(), time::nanoTime, factory -> time.another()));

  private final HostLearning hosts = dispatcher.hosts;

  @BeforeEach
  void addAnotherReplica() {
    ReplicaId other = new ReplicaId("r2");
    network.cluster().addMember(other);
    network.cluster().answer(other, "dispatch", (from, message) -> hear(message));
  }

  private CompletableFuture<byte[]> hear(byte[] message) {
    ForwardedPacket forwarded = ForwardedPacket.DELIVER.requestFormat().decode(message);
    broadcasts.add(((ForwardedPacket.Broadcast) forwarded).frame());
    return CompletableFuture.completedFuture(ForwardedPacket.DELIVER.responseFormat().encode(true));
  }

  @AfterEach
  void close() {
    dispatcher.close();
    network.close();
  }

  @Test
  void shouldLearnAHostOnceAndGiveItsAddressToItsNewOwner() {
    InetAddress address = InetAddresses.forString("10.0.0.1");
    long before = network.cluster().partition(P1).appliedIndex();
    for (int i = 0; i < 50; i++) {
      learn(A, address, 1);
    }
    time.advance(MOMENT);
    assertThat(network.view().topology().host(A, 0)).isPresent();
    learn(A, address, 1);
    assertThat(network.cluster().partition(P1).appliedIndex() - before).isEqualTo(1);
    assertThat(broadcasts).isEmpty();

    learn(B, address, 2);

    time.advance(MOMENT);
    assertThat(network.view().topology().host(A, 0).orElseThrow().addresses())
        .as("the owner could not be probed, so it gets a second chance")
        .containsExactly(address);
    time.advance(Duration.ofSeconds(1));
    assertThat(network.view().topology().host(A, 0).orElseThrow().addresses()).isEmpty();
    assertThat(network.view().topology().host(B, 0).orElseThrow().addresses())
        .containsExactly(address);
    assertThat(broadcasts).containsExactly(Frames.announcement(B, address, 0));
  }

  /** As of a virtual server that moves to another machine. */
  @Test
  void shouldGiveManyAddressesToTheirNewOwnerAtOnce() {
    List<InetAddress> addresses =
        IntStream.rangeClosed(1, 10).mapToObj(i -> InetAddresses.forString("10.0.0." + i)).toList();
    addresses.forEach(address -> learn(A, address, 1));
    time.advance(MOMENT);

    addresses.forEach(address -> learn(B, address, 2));

    time.advance(MOMENT.multipliedBy(3).plusSeconds(1));
    assertThat(network.view().topology().host(A, 0).orElseThrow().addresses()).isEmpty();
    assertThat(network.view().topology().host(B, 0).orElseThrow().addresses())
        .containsExactlyInAnyOrderElementsOf(addresses);
  }

  @Test
  void shouldKeepAsManyAddressesAsItHasRoomFor() {
    for (int i = 1; i <= 40; i++) {
      learn(A, InetAddresses.forString("10.0.0." + i), 1);
      time.advance(MOMENT.multipliedBy(5));
    }
    assertThat(network.view().topology().host(A, 0).orElseThrow().addresses())
        .hasSize(32)
        .contains(InetAddresses.forString("10.0.0.40"));
  }

  @Test
  void shouldKeepAllAddressesThatPacketsRevealAtOnce() {
    InetAddress one = InetAddresses.forString("10.0.0.1");
    InetAddress two = InetAddresses.forString("fe80::1");

    learn(A, Set.of(), 1);
    learn(A, one, 1);
    learn(A, two, 1);
    learn(A, Set.of(), 1);

    time.advance(MOMENT);
    assertThat(network.view().topology().host(A, 0).orElseThrow().addresses())
        .containsExactlyInAnyOrder(one, two);
  }

  @Test
  void shouldGoOnWithWhatPacketsRevealedMeanwhileWhenACommandIsRefused() {
    InetAddress address = InetAddresses.forString("10.0.0.1");

    learn(A, Set.of(), 5); // which the switch does not have
    learn(A, address, 1);

    time.advance(MOMENT.multipliedBy(2));
    assertThat(network.view().topology().host(A, 0).orElseThrow().addresses())
        .containsExactly(address);
  }

  @Test
  void shouldNotSubmitCommandsAsFastAsTheyAreRefused() {
    long before = network.cluster().partition(P1).appliedIndex();
    for (int i = 1; i <= 20; i++) {
      learn(A, InetAddresses.forString("10.0.0." + i), 5); // which the switch does not have
      time.advance(Duration.ofMillis(1));
    }
    assertThat(network.cluster().partition(P1).appliedIndex() - before).isEqualTo(1);

    time.advance(MOMENT);
    assertThat(network.cluster().partition(P1).appliedIndex() - before).isEqualTo(2);
    time.advance(MOMENT.multipliedBy(2));
    assertThat(network.cluster().partition(P1).appliedIndex() - before).isEqualTo(2);
  }

  @Test
  void shouldCommitLittleForTwoSilentHostsThatClaimOneAddress() {
    InetAddress address = InetAddresses.forString("10.0.0.1");

    assertThat(commandsFor(i -> learn(i % 2 == 0 ? A : B, address, 1 + i % 2))).isLessThan(10);
    assertThat(broadcasts).hasSizeLessThan(4);
  }

  @Test
  void shouldCommitLittleForOneHostAtTwoPorts() {
    assertThat(commandsFor(i -> learn(A, Set.of(), 1 + i % 2))).isLessThan(15);
  }

  @Test
  void shouldCommitLittleForAHostThatMakesUpAddresses() {
    assertThat(commandsFor(i -> learn(A, InetAddresses.fromInteger(1 + i), 1))).isLessThan(32 + 15);
  }

  /** Returns the commands that 500 packets in 5 s cause. */
  private long commandsFor(IntConsumer packet) {
    long before = network.cluster().partition(P1).appliedIndex();
    for (int i = 0; i < 500; i++) {
      packet.accept(i);
      time.advance(Duration.ofMillis(10));
    }
    return network.cluster().partition(P1).appliedIndex() - before;
  }

  @Test
  void shouldLearnAtOtherPortsWhileOneExceedsItsRateLimit() {
    for (int i = 0; i < 2 * HostLearning.BURST; i++) {
      learn(new MacAddress(0x100 + i), Set.of(), 1);
    }
    learn(A, Set.of(), 2);
    time.advance(MOMENT);

    assertThat(at(1)).hasSize(HostLearning.BURST);
    assertThat(at(2)).containsExactly(A);
  }

  @Test
  void shouldPushOutHostsOfTheFullPortOnlyAndNeitherItsOldestNorItsNewest() {
    learn(B, Set.of(), 2);
    int each = 32;
    int room = HostLearning.MAX_PER_PORT / each;
    for (int i = 1; i <= 2 * room; i++) {
      IntStream numbers = IntStream.range(i * each, (i + 1) * each);
      learn(
          new MacAddress(0x100 + i),
          numbers.mapToObj(InetAddresses::fromInteger).collect(Collectors.toSet()),
          1);
      time.advance(Duration.ofMillis(1));
    }

    hosts.enforceHostLimit();
    time.advance(MOMENT);

    assertThat(at(1))
        .hasSize(room)
        .contains(new MacAddress(0x101), new MacAddress(0x100 + 2 * room));
    assertThat(at(2)).containsExactly(B);
  }

  private List<MacAddress> at(int port) {
    return network.view().topology().hostsAt(new ConnectPoint(dpid, port)).stream()
        .map(Host::mac)
        .toList();
  }

  private void learn(MacAddress mac, InetAddress address, int port) {
    learn(mac, Set.of(address), port);
  }

  private void learn(MacAddress mac, Set<InetAddress> addresses, int port) {
    hosts.learn(new Host(mac, 0, addresses, new ConnectPoint(dpid, port), 1));
  }

  @Test
  void shouldSearchForAHostInTheVlansOfOtherHosts() {
    InetAddress address = InetAddresses.forString("10.0.0.2");
    network.apply(
        new NetworkCommand.UpdateHost(new Host(A, 30, Set.of(), new ConnectPoint(dpid, 1), 0)));

    dispatcher.probes().search(address);

    assertThat(broadcasts)
        .containsExactly(
            Frames.whoHas(MacAddress.BROADCAST, address, 0),
            Frames.whoHas(MacAddress.BROADCAST, address, 30));
  }
}
