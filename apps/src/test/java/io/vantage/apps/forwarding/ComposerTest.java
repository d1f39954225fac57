package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.FailStaticTest.announce;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.verification.Expectation;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An app asks for packets for which the app "forwarding" has rules. */
class PacketRequestsTest {
  private final List<ConnectPoint> seenAt = new ArrayList<>();
  private boolean claims;
  private final App watcher =
      new InternalApp() {
        @Override
        public String name() {
          return "watcher";
        }

        @Override
        public void start(InternalContext context) {
          context.onPacketIn(
              Match.of(MatchField.IPV4, MatchField.UDP, Field.UDP_DST.is(53)),
              (packet, from) -> seenAt.add(packet.receivedAt()) && claims);
        }
      };

  @ParameterizedTest
  @EnumSource(names = {"OF_1_0", "OF_1_3"})
  void shouldDeliverARequestedPacketOnceWhereItEntersUntilTheAppStops(OpenFlowVersion version) {
    try (Fabric fabric = new Fabric(watcher, new Forwarding())) {
      fabric.addSwitch(1, 2, version);
      fabric.addSwitch(2, 2, version);
      fabric.connect(at(1, 2), at(2, 2));
      FakeHost client = fabric.addHost(1, at(1, 1));
      FakeHost server = fabric.addHost(2, at(2, 1));
      announce(fabric, List.of(client, server));

      client.sendUdp(server, 53);
      client.sendUdp(server, 80);
      fabric.rest();
      claims = true;
      client.sendUdp(server, 53);
      fabric.rest();

      assertThat(seenAt).containsExactly(at(1, 1), at(1, 1));
      assertThat(server.heardUdp(client, 53)).isEqualTo(1);

      fabric.desireTableMissRules();
      assertThat(
              Expectation.parse("10.0.0.1 to 10.0.0.2 udp/53: allowed")
                  .test(PacketTracer.ofDesiredRules(fabric.network().view(), true))
                  .toString())
          .contains("unless an app drops it");

      fabric.stop(watcher);
      fabric.rest();
      fabric.loseControllerAfter(0);
      client.sendUdp(server, 53);
      fabric.rest();

      assertThat(server.heardUdp(client, 53)).isEqualTo(2);
    }
  }
}
