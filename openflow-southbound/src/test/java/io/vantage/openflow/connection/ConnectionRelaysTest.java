package io.vantage.openflow.connection;

import static io.vantage.Timeouts.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Action;
import io.vantage.network.TestNetwork;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.openflow.session.SwitchLoop;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A switch that is connected to r1, and r2 that uses the connection, over real sockets. */
class ConnectionRelaysTest {
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final ReplicaId R2 = new ReplicaId("r2");
  private static final DatapathId DPID = new DatapathId(7);
  private static final int ECHO_REQUEST = 2;

  private Side owner = new Side(R1, ServerTest.settings());
  private final Side leader = new Side(R2, ServerTest.settings());
  private RawSwitch sw;

  /** What deadlines are divided by. */
  private volatile int haste = 1;

  /** A replica; whatever it asks the other one is answered on the same thread. */
  private final class Side implements ClusterMessaging {
    final ReplicaId id;
    final Map<String, Handler> handlers = new ConcurrentHashMap<>();
    final RecordingListener listener = new RecordingListener();
    final OpenFlowServer server;
    final Reachability reachability;
    final ConnectionRelays relays;

    Side(ReplicaId id, OpenFlowSettings settings) {
      this.id = id;
      this.server = new OpenFlowServer(settings, listener);
      VirtualTime time = new VirtualTime();
      reachability =
          new Reachability(
              TestNetwork.withPartitions(1, Optional.of(time)).cluster(),
              new SwitchLoop(time, "all"),
              any -> {},
              any -> {});
      relays =
          new ConnectionRelays(
              server, id, this, (replica, switchId) -> replica.equals(R2), reachability);
    }

    @Override
    public CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration timeout) {
      return (id.equals(R1) ? leader : owner)
          .handlers
          .get(subject)
          .apply(id, payload)
          .copy()
          .orTimeout(timeout.toMillis() / haste, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handle(String subject, Handler handler) {
      handlers.put(subject, handler);
    }
  }

  @BeforeEach
  void connect() throws Exception {
    InetSocketAddress address = owner.server.start();
    sw = new RawSwitch(address).handshake13(DPID.value());
    owner.listener.connected();
  }

  @AfterEach
  void close() throws IOException {
    sw.close();
    owner.server.close();
    leader.server.close();
  }

  private SwitchChannel open() throws Exception {
    var unused = leader.relays.open(DPID, R1);
    sw.handshake13(DPID.value());
    return leader.listener.connected();
  }

  @Test
  void shouldServeASwitchByTheConnectionOfAnotherReplica() throws Exception {
    SwitchChannel channel = open();

    assertThat(owner.listener.next().detail()).asString().startsWith("r2 controls it");
    assertThat(channel.isRelayed()).isTrue();
    CompletableFuture<Duration> echo = channel.echo();
    RawSwitch.Frame request = sw.read(ECHO_REQUEST);
    while (request.xid() == -1) { // of r1, which goes on measuring
      request = sw.read(ECHO_REQUEST);
    }
    sw.send(4, MessageType.ECHO_REPLY, request.xid(), "");
    assertThat(resultOf(echo)).isPositive();
  }

  @Test
  void shouldNotTearAMessageThatIsHalfReadWhenTheConnectionIsRelayed() throws Exception {
    byte[] packet =
        RawSwitch.message(4, MessageType.PACKET_IN, 0, RawSwitch.packetIn13("", "00".repeat(60)));
    sw.raw(Arrays.copyOf(packet, 20));
    var unused = leader.relays.open(DPID, R1);
    owner.listener.next();
    sw.raw(Arrays.copyOfRange(packet, 20, packet.length));
    sw.handshake13(DPID.value());

    leader.listener.connected();

    Awaitility.await().until(() -> leader.listener.packets.size() == 1);
  }

  @Test
  void shouldServeItsConnectionAgainWhenItIsGivenBack() throws Exception {
    SwitchChannel channel = open();
    owner.listener.next();

    channel.close("given back");
    sw.handshake13(DPID.value());

    assertThat(owner.listener.connected().isRelayed()).isFalse();
    assertThat(leader.listener.next().what()).isEqualTo("disconnected");
  }

  @Test
  @Tag("slow")
  void shouldRelayAConnectionForLongerThanItsOwnSwitchesMayBeSilent() throws Exception {
    sw.close();
    owner.server.close();
    Duration timeout = Duration.ofMillis(500);
    owner = new Side(R1, ServerTest.echoAfter(timeout, timeout));
    connect();
    open();

    assertThat(leader.listener.events.poll(2, TimeUnit.SECONDS)).isNull();
  }

  /** As the timeout of a switch whose datapath ID was in use does, if it comes late. */
  @Test
  void shouldNotCloseAConnectionThatItHasRelayed() throws Exception {
    Connection own = owner.server.ownConnection(DPID).orElseThrow();
    open();

    own.close("another switch has its datapath id");

    assertThat(leader.listener.events.poll(1, TimeUnit.SECONDS)).isNull();
  }

  @Test
  @Tag("slow")
  void shouldKnowASwitchThatConnectsAgainWhileItsOldConnectionIsRelayed() throws Exception {
    owner.reachability.connected(DPID);
    open();
    owner.listener.next();

    try (RawSwitch again = new RawSwitch((InetSocketAddress) sw.socket.getRemoteSocketAddress())) {
      again.handshake13(DPID.value());
      owner.listener.connected();
      owner.reachability.connected(DPID);
      assertThat(sw.isClosedByServer()).isTrue();
      assertThat(leader.listener.next().what()).isEqualTo("disconnected");

      assertThat(owner.reachability.of(DPID)).containsExactly(R1);
    }
  }

  @Test
  void shouldContinueTheRelayWhileTheSwitchIsSlowToReadButNotBeyondItsEnd() throws Exception {
    SwitchChannel channel = open();
    haste = 10;
    fill(channel);
    assertThat(leader.listener.events.poll(1, TimeUnit.SECONDS)).isNull();

    sw.close();

    assertThat(leader.listener.next().what()).isEqualTo("disconnected");
  }

  /** Sends as much as all buffers on the way hold. */
  private static void fill(SwitchChannel channel) {
    SwitchMessage packet =
        new SwitchMessage.PacketOut(-1, 1, List.of(new Action.Output(1)), new byte[60_000]);
    for (int round = 0; round < 50; round++) {
      while (channel.send(packet)) {}
      LockSupport.parkNanos(10_000_000);
    }
  }

  @Test
  void shouldShowAConnectionAsRelayedThoughAnotherRequestForItCameTooLate() throws Exception {
    owner.reachability.connected(DPID);
    Runnable twoAtOnce =
        () -> {
          var unused = leader.relays.open(DPID, R1);
          unused = leader.relays.open(DPID, R1);
        };
    owner.server.ownConnection(DPID).orElseThrow().eventLoop().execute(twoAtOnce);
    sw.handshake13(DPID.value());
    leader.listener.connected();

    assertThat(owner.reachability.relay(DPID)).contains(R1);
  }

  @Test
  void shouldEndTheRelayWithTheConnection() throws Exception {
    open();

    sw.close();

    assertThat(leader.listener.next().what()).isEqualTo("disconnected");
  }
}
