package io.vantage.apps.router;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.net.InetAddresses;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.support.RouterLayout;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Field;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouterTest {
  private static final InetAddress GATEWAY = InetAddresses.forString("10.0.1.254");

  private final RouterApp router = new RouterApp();
  private final Forwarding forwarding = new Forwarding();
  private final Fabric fabric = new Fabric(router, forwarding);
  private final List<FakeHost> hosts = fabric.ring(4);
  private final FakeHost client = hosts.get(0);
  private final FakeHost server = hosts.get(2);

  @BeforeEach
  void configure() {
    client.take(InetAddresses.forString("10.0.1.1"));
    server.take(InetAddresses.forString("10.0.2.1"));
    fabric.configure(
        router,
        new RouterApp.Settings(
            List.of("10.0.1.254/24", "10.0.2.254/24", "fd00:1::fe/64"), List.of()));
    fabric.advance(Duration.ofSeconds(1));
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void route(FakeHost from, FakeHost to) {
    from.send(
        Frames.udp(
            RouterLayout.MAC,
            from.mac(),
            0,
            new Frames.Endpoint(from.address(), 5000),
            new Frames.Endpoint(to.address(), 7),
            new byte[8]));
    fabric.rest();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void shouldFindASilentReceiverAndThenRouteWithoutTheController(int maxRules) {
    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", maxRules));
    route(client, server);
    route(client, server);
    fabric.advance(Duration.ofSeconds(30));

    fabric.loseControllerAfter(0);
    route(client, server);

    assertThat(server.heardUdp(client, 7)).isEqualTo(3);
  }

  @Test
  void shouldAnswerForTheGatewaysWithoutTheController() {
    InetAddress gateway6 = InetAddresses.forString("fd00:1::fe");
    fabric.loseControllerAfter(0);

    client.send(Frames.request(client.mac(), client.address(), GATEWAY, 0));
    client.send(Frames.request(client.mac(), InetAddresses.forString("fd00:1::1"), gateway6, 0));
    fabric.rest();

    assertThat(client.neighbour(GATEWAY)).contains(RouterLayout.MAC);
    PacketFields answer = new PacketFields(0, 0, Iterables.getLast(client.received()));
    assertThat(answer.get(Field.IPV6_SRC).address()).isEqualTo(gateway6);
    assertThat(answer.get(Field.IPV6_ND_SLL).mac()).isEqualTo(RouterLayout.MAC);
  }

  @Test
  void shouldNoticeTheMoveOfAHostThatOnlyTalksToItsGateway() {
    route(client, server);

    fabric.move(client, at(2, 8));
    route(client, server);
    route(server, client);

    assertThat(client.heardUdp(server, 7)).isEqualTo(1);
  }
}
