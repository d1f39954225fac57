package io.vantage.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.text.ActionText;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests what the comparison with Open vSwitch in the module "apps" does not reach. */
class ConnectionTrackerTest {
  private static final String CLIENT = "10.0.0.1:5000";
  private static final String SERVER = "192.0.2.9:53";

  private final ConnectionTracker tracker = new ConnectionTracker();

  private static Endpoint endpoint(String text) {
    HostAndPort parsed = HostAndPort.fromString(text);
    return new Endpoint(InetAddresses.forString(parsed.getHost()), parsed.getPort());
  }

  private static PacketFields udp(String from, String to) {
    MacAddress mac = new MacAddress(1);
    return new PacketFields(
        1, 0, Frames.udp(mac, mac, 0, endpoint(from), endpoint(to), new byte[0]));
  }

  private PacketFields track(String action, PacketFields packet) {
    return tracker.track((Action.Conntrack) ActionText.parseList(action).get(0), packet, 0);
  }

  private static void assertState(PacketFields packet, String state) {
    assertThat(packet.low(Field.CT_STATE)).isEqualTo(Field.CT_STATE.parse(state).value());
  }

  @Test
  void shouldKnowAConnectionOnlyInItsZoneAndUntilItIsIdle() {
    track("ct(commit,zone=1)", udp(CLIENT, SERVER));

    assertState(track("ct(zone=2)", udp(SERVER, CLIENT)), "+trk+new");
    tracker.expire(Duration.ofSeconds(29).toNanos());
    assertState(track("ct(zone=1)", udp(SERVER, CLIENT)), "+trk+est+rpl");
    tracker.expire(Duration.ofSeconds(31).toNanos());
    assertState(track("ct(zone=1)", udp(SERVER, CLIENT)), "+trk+new");
  }

  @Test
  void shouldGiveAnotherPortToASecondClientWithTheSamePort() {
    String nat = "ct(commit,nat(src=192.0.2.1))";
    assertThat(track(nat, udp(CLIENT, SERVER)).low(Field.UDP_SRC)).isEqualTo(5000);

    long port = track(nat, udp("10.0.0.2:5000", SERVER)).low(Field.UDP_SRC);

    PacketFields reply = track("ct(nat)", udp(SERVER, "192.0.2.1:" + port));
    assertThat(reply.frame()).isEqualTo(udp(SERVER, "10.0.0.2:5000").frame());
    assertState(reply, "+trk+est+rpl+dnat");
  }

  @Test
  void shouldTranslateADestinationAndItsReplies() {
    PacketFields request = track("ct(commit,nat(dst=10.0.0.7:5353))", udp(CLIENT, SERVER));
    PacketFields reply = track("ct(nat)", udp("10.0.0.7:5353", CLIENT));

    assertThat(request.frame()).isEqualTo(udp(CLIENT, "10.0.0.7:5353").frame());
    assertThat(reply.frame()).isEqualTo(udp(SERVER, CLIENT).frame());
  }

  @Test
  void shouldKeepAMarkUntilTheOtherSideTakesTheConnectionOver() {
    track("ct(commit,exec(set_field:7->ct_mark))", udp(CLIENT, SERVER));
    assertThat(track("ct(zone=0)", udp(SERVER, CLIENT)).low(Field.CT_MARK)).isEqualTo(7);

    assertState(track("ct(commit,force)", udp(SERVER, CLIENT)), "+trk+new");

    PacketFields reply = track("ct(zone=0)", udp(CLIENT, SERVER));
    assertState(reply, "+trk+est+rpl");
    assertThat(reply.low(Field.CT_MARK)).isZero();
  }
}
