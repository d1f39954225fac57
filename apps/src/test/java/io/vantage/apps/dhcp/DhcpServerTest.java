package io.vantage.apps.dhcp;

import static io.vantage.kit.Fabric.at;
import static io.vantage.model.packet.DhcpMessage.REQUESTED_ADDRESS;
import static io.vantage.model.packet.DhcpMessage.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.DhcpMessage;
import io.vantage.model.packet.DhcpMessage.Kind;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DhcpServerTest {
  private static final DhcpSettings SETTINGS =
      new DhcpSettings(
          "10.0.9.0/24",
          "10.0.9.10",
          "10.0.9.13",
          "10.0.9.1",
          "10.0.9.2",
          "10.0.9.3",
          600,
          List.of());
  private static final long OURS = Ipv4.parse("server", "10.0.9.1");
  private static final long FIRST = Ipv4.parse("first", "10.0.9.10");

  private final DhcpServer app = new DhcpServer();
  private final Fabric fabric = new Fabric(app, new Forwarding());

  @BeforeEach
  void configure() {
    fabric.configure(app, SETTINGS);
    fabric.rest();
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  /** Hosts at two switches that are connected. */
  private List<DhcpClient> clients(int number) {
    fabric.addSwitch(1, 9);
    fabric.addSwitch(2, 9);
    fabric.connect(at(1, 9), at(2, 9));
    List<DhcpClient> clients = new ArrayList<>();
    for (int i = 1; i <= number; i++) {
      clients.add(new DhcpClient(fabric.addHost(i, at(1 + i % 2, i))));
    }
    return clients;
  }

  private DhcpMessage answer(DhcpClient client, int transaction) {
    fabric.until("an answer", () -> client.answer(transaction).isPresent());
    return client.answer(transaction).orElseThrow();
  }

  private DhcpMessage discover(DhcpClient client) {
    return answer(client, client.say(Kind.DISCOVER, Map.of()));
  }

  private DhcpMessage select(DhcpClient client, long address) {
    return answer(
        client, client.say(Kind.REQUEST, Map.of(REQUESTED_ADDRESS, address, SERVER, OURS)));
  }

  private long lease(DhcpClient client) {
    long offered = Ipv4.number(discover(client).yours());
    DhcpMessage given = select(client, offered);
    assertThat(given.kind()).isEqualTo(Kind.ACK);
    assertThat(Ipv4.number(given.yours())).isEqualTo(offered);
    return offered;
  }

  @Test
  void shouldKeepAFifthOfThePoolFromSpoofedClientsOfOnePort() {
    fabric.configure(
        app,
        new DhcpSettings(
            "10.0.9.0/24", "10.0.9.10", "10.0.9.59", "10.0.9.1", "", "", 600, List.of()));
    List<DhcpClient> clients = clients(2);
    DhcpClient forger = clients.get(0);
    fabric.rest();

    List<Integer> requests = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      forger.host().take(new MacAddress(0x100 + i));
      requests.add(forger.say(Kind.REQUEST, Map.of(REQUESTED_ADDRESS, FIRST + i)));
    }
    fabric.rest();

    assertThat(requests).filteredOn(each -> answer(forger, each).kind() == Kind.ACK).hasSize(41);
    assertThat(lease(clients.get(1))).isGreaterThan(FIRST + 40);
  }

  @Test
  void shouldNotCommitARenewalForEachPacket() {
    DhcpClient client = clients(1).get(0);
    long address = lease(client);
    fabric.rest();
    long before = fabric.applied();

    for (int i = 0; i < 2 * DhcpServer.BURST; i++) {
      client.renew(address);
      fabric.advance(Duration.ofMillis(1));
    }

    assertThat(fabric.applied() - before).isLessThan(DhcpServer.BURST + 100);
  }

  @Test
  void shouldGiveAnAddressWithAllThatBelongsToIt() {
    DhcpClient client = clients(1).get(0);

    DhcpMessage offer = discover(client);
    DhcpMessage given = select(client, Ipv4.number(offer.yours()));

    assertThat(offer.kind()).isEqualTo(Kind.OFFER);
    assertThat(given.kind()).isEqualTo(Kind.ACK);
    assertThat(given.yours()).isEqualTo(offer.yours());
    assertThat(given.address(SERVER)).map(Ipv4::number).contains(OURS);
    assertThat(given.address(DhcpMessage.SUBNET_MASK)).contains(Ipv4.of(0xffff_ff00L));
    assertThat(given.address(DhcpMessage.ROUTER)).contains(Ipv4.of(OURS + 1));
    assertThat(given.address(DhcpMessage.DNS)).contains(Ipv4.of(OURS + 2));
    assertThat(seconds(given, DhcpMessage.LEASE_SECONDS)).isEqualTo(600);
    assertThat(seconds(given, DhcpMessage.RENEWAL_SECONDS)).isEqualTo(300);
    assertThat(seconds(given, DhcpMessage.REBINDING_SECONDS)).isEqualTo(525);
  }

  private static long seconds(DhcpMessage message, int code) {
    return message.address(code).map(Ipv4::number).orElse(-1L);
  }

  @Test
  void shouldGiveEveryClientAnotherAddressUntilNoneIsLeft() {
    List<DhcpClient> clients = clients(5);
    Set<Long> given = new HashSet<>();
    for (DhcpClient client : clients.subList(0, 4)) {
      given.add(lease(client));
    }

    int late = clients.get(4).say(Kind.DISCOVER, Map.of());
    fabric.rest();

    assertThat(given).containsExactlyInAnyOrder(FIRST, FIRST + 1, FIRST + 2, FIRST + 3);
    assertThat(clients.get(4).answers(late)).isEmpty();
  }

  @Test
  void shouldRenewAndGiveTheSameAddressAgain() {
    DhcpClient client = clients(1).get(0);
    long address = lease(client);

    assertThat(answer(client, client.renew(address)).kind()).isEqualTo(Kind.ACK);
    client.release(address);
    fabric.rest();
    assertThat(lease(client)).isEqualTo(address);
  }

  @Test
  void shouldGiveWhatWasReleasedToAnother() {
    List<DhcpClient> clients = clients(5);
    List<Long> given = new ArrayList<>();
    clients.subList(0, 4).forEach(client -> given.add(lease(client)));

    clients.get(2).release(given.get(2));
    fabric.rest();

    assertThat(lease(clients.get(4))).isEqualTo(given.get(2));
    assertThat(answer(clients.get(2), clients.get(2).renew(given.get(2))).kind())
        .isEqualTo(Kind.NAK);
  }

  @Test
  void shouldRefuseTheAddressOfAnotherAndOneThatIsNotItsOwnToGive() {
    List<DhcpClient> clients = clients(2);
    long taken = lease(clients.get(0));

    assertThat(select(clients.get(1), taken).kind()).isEqualTo(Kind.NAK);
    assertThat(select(clients.get(1), FIRST + 100).kind()).isEqualTo(Kind.NAK);
    int stranger = clients.get(1).say(Kind.REQUEST, Map.of(REQUESTED_ADDRESS, 99L));
    assertThat(answer(clients.get(1), stranger).kind())
        .as("from another network")
        .isEqualTo(Kind.NAK);
  }

  @Test
  void shouldKeepSilentWhenTheClientTakesAnotherServersOffer() {
    DhcpClient client = clients(1).get(0);
    long offered = Ipv4.number(discover(client).yours());

    int other = client.say(Kind.REQUEST, Map.of(REQUESTED_ADDRESS, offered, SERVER, OURS + 7));
    fabric.rest();

    assertThat(client.answers(other)).isEmpty();
  }

  @Test
  void shouldNotGiveAnAddressThatAHostHasAlready() {
    List<DhcpClient> clients = clients(4);
    FakeHost settled = clients.get(3).host();
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(settled.mac(), 0, Set.of(Ipv4.of(FIRST)), settled.location(), 1)));

    for (DhcpClient client : clients.subList(0, 3)) {
      assertThat(lease(client)).isNotEqualTo(FIRST);
    }
    assertThat(select(clients.get(0), FIRST).kind()).isEqualTo(Kind.NAK);
  }

  @Test
  void shouldGiveAnotherAddressToAClientThatFindsItsAddressInUse() {
    DhcpClient client = clients(1).get(0);
    long address = lease(client);

    client.say(Kind.DECLINE, Map.of(REQUESTED_ADDRESS, address, SERVER, OURS));
    fabric.rest();

    assertThat(lease(client)).isNotEqualTo(address);
  }

  @Test
  void shouldMakeTheHostKnownAndAnswerForTheServer() {
    DhcpClient client = clients(1).get(0);
    long address = lease(client);
    fabric.until("the host to be known", () -> fabric.known(client.host()).isPresent());

    client.host().send(Frames.arpRequest(client.host().mac(), Ipv4.of(address), Ipv4.of(OURS), 0));
    fabric.until("the server's address", () -> client.host().heardArp(Arp.REPLY) == 1);

    assertThat(fabric.known(client.host()).orElseThrow().addresses()).contains(Ipv4.of(address));
  }

  @Test
  void shouldNotAnswerAtAPortThatMayTurnOutToBeALink() {
    DhcpClient client = clients(1).get(0);
    fabric.unsettle(client.host().location());

    int unheard = client.say(Kind.DISCOVER, Map.of());
    fabric.rest();
    assertThat(client.answers(unheard)).isEmpty();

    fabric.settle(client.host().location());
    assertThat(discover(client).kind()).isEqualTo(Kind.OFFER);
  }

  @Test
  void shouldLeaveARenewalAtAnotherServerToTheNextApp() {
    List<DhcpClient> clients = clients(2);
    FakeHost server = clients.get(1).host();
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(server.mac(), 0, Set.of(), server.location(), 1)));

    int renewal = clients.get(0).renewAt(server.mac(), FIRST);
    fabric.until("the other server to hear it", () -> server.received().size() == 1);

    assertThat(clients.get(0).answers(renewal)).isEmpty();
  }

  @Test
  void shouldDoNothingUntilASubnetIsSet() {
    try (Fabric other = new Fabric(new DhcpServer())) {
      other.addSwitch(1, 2);
      DhcpClient client = new DhcpClient(other.addHost(1, at(1, 1)));

      int unheard = client.say(Kind.DISCOVER, Map.of());
      other.rest();

      assertThat(client.answers(unheard)).isEmpty();
    }
  }

  @Test
  void shouldAnswerAClientThatHasAnAddressOfItsOwn() {
    DhcpClient client = clients(1).get(0);

    DhcpMessage answer = answer(client, client.say(Kind.INFORM, Map.of()));

    assertThat(answer.kind()).isEqualTo(Kind.ACK);
    assertThat(answer.yours().isAnyLocalAddress()).isTrue();
    assertThat(answer.options()).doesNotContainKey(DhcpMessage.LEASE_SECONDS);
    assertThat(answer.address(DhcpMessage.ROUTER)).isEqualTo(Optional.of(Ipv4.of(OURS + 1)));
  }

  @Test
  void shouldServeEachPortFromItsOwnPool() {
    fabric.configure(
        app,
        new DhcpSettings(
            "10.0.9.0/24",
            "10.0.9.10",
            "10.0.9.10",
            "",
            "10.0.9.1",
            "",
            600,
            List.of("ports=2/1 subnet=10.0.8.0/24 first=10.0.8.5 last=10.0.8.5 router=10.0.8.1")));
    List<DhcpClient> clients = clients(2);
    fabric.rest();

    assertThat(discover(clients.get(0)).yours().getHostAddress()).isEqualTo("10.0.8.5");
    assertThat(lease(clients.get(1))).isEqualTo(FIRST);
    assertThat(answer(clients.get(1), clients.get(1).renew(FIRST)).kind()).isEqualTo(Kind.ACK);
  }
}
