package io.vantage.runtime.hosts;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.SwitchHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a host replies to a peer. The rules cannot show that, because it depends on the
 * host's own routes, ARP cache and firewall.
 *
 * <p>The master of the host's switch sends it a ping or a TCP SYN with the peer's IP address. A
 * short-lived rule takes the reply to the controller, so the peer notices nothing. If the peer
 * pings the host at the same moment, it may lose a reply. Thread-safe and non-blocking.
 */
public final class ReplyProbes {
  private static final Rpc<Request, Response> PROBE =
      Rpc.of("probe-reply", Request.class, Response.class);
  private static final int ATTEMPTS = 4;
  private static final Duration INTERVAL = Duration.ofMillis(400);
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  /** The client's TCP port in a probe. It is above those that Linux gives to real clients. */
  public static final int CLIENT_PORT = 64_999;

  /**
   * What to send.
   *
   * @param address the address of the host
   * @param tcpPort the port for a SYN over IPv4, or 0 for a ping
   */
  public record Request(
      Host host, InetAddress address, InetAddress peer, int tcpPort, int peerPort) {
    private TransportHeader.Icmp echo(boolean isReply) {
      return new TransportHeader.Icmp(
          peer instanceof Inet4Address ? (isReply ? 0 : 8) : (isReply ? 129 : 128), 0);
    }

    private byte[] frame() {
      return tcpPort > 0
          ? segment(0, TcpSegment.SYN)
          : Frames.icmp(
              host.mac(), Frames.CONTROLLER, host.vlan(), peer, address, echo(false), new byte[12]);
    }

    private byte[] segment(int sequence, int flags) {
      return Frames.tcp(
          host.mac(),
          Frames.CONTROLLER,
          host.vlan(),
          peer,
          address,
          new TcpSegment(peerPort, tcpPort, sequence, 0, flags));
    }

    private Match replies() {
      boolean v4 = peer instanceof Inet4Address;
      Match ip =
          Match.of(
              Field.IN_PORT.is(host.location().port()),
              v4 ? MatchField.IPV4 : MatchField.IPV6,
              Field.IP_SRC.is(IpPrefix.of(address)),
              Field.IP_DST.is(IpPrefix.of(peer)));
      return tcpPort > 0
          ? ip.and(MatchField.TCP, Field.TCP_SRC.is(tcpPort), Field.TCP_DST.is(peerPort))
          : ip.and(
              v4 ? MatchField.ICMP : MatchField.ICMPV6,
              (v4 ? Field.ICMPV4_TYPE : Field.ICMPV6_TYPE).is(echo(true).type()));
    }
  }

  /**
   * What a host has replied.
   *
   * @param nextHop the MAC address to which it has sent the reply
   * @param isReset whether it has refused the TCP connection
   */
  public record Reply(MacAddress nextHop, boolean isReset) {}

  private record Response(Optional<Reply> reply) {}

  private final MasteredSwitches switches;

  /** The running probes, by the rules that capture their replies. */
  private final Map<FlowKey, CompletableFuture<Optional<Reply>>> pending =
      new ConcurrentHashMap<>();

  public ReplyProbes(MasteredSwitches switches) {
    this.switches = switches;
  }

  public void start() {
    PROBE.serve(
        switches.masters.cluster().messaging(),
        (from, request) -> probeAsMaster(request).thenApply(Response::new));
  }

  /**
   * Completes with the reply, or with empty if there is none within 1.6 seconds. It fails if the
   * probe could not be sent.
   */
  public CompletableFuture<Optional<Reply>> probe(Request request) {
    return switches
        .masters
        .call(request.host.location().dpid(), PROBE, request, TIMEOUT)
        .thenApply(Response::reply);
  }

  private CompletableFuture<Optional<Reply>> probeAsMaster(Request request) {
    SwitchHandle sw = switches.active(request.host.location().dpid()).orElseThrow();
    FlowRule capture =
        FlowRule.on(sw.id())
            .table(0)
            .priority(TableLayout.PROBE_PRIORITY)
            .match(request.replies())
            .output(PortNumbers.CONTROLLER)
            .hardTimeoutSeconds((int) TIMEOUT.toSeconds())
            .build();
    checkState(sw.installEphemeral(capture), "switch %s is busy", sw.id());
    CompletableFuture<Optional<Reply>> reply =
        pending.computeIfAbsent(capture.key(), key -> new CompletableFuture<>());
    List<Action> toHost = List.of(new Action.Output(request.host.location().port()));
    var _ =
        sw.channel
            .sendAndConfirm(List.of())
            .thenRun(() -> repeat(() -> sw.packetOut(request.frame(), toHost), ATTEMPTS, reply));
    return reply
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((result, error) -> {
          pending.remove(capture.key(), reply);
          sw.removeEphemeral(capture);
          if (request.tcpPort > 0) {
            sw.packetOut(request.segment(1, TcpSegment.RST), toHost);
          }
        });
  }

  private static void repeat(
      Runnable send, int attempts, CompletableFuture<Optional<Reply>> reply) {
    if (attempts == 0) {
      reply.complete(Optional.empty());
    } else if (!reply.isDone()) {
      send.run();
      var _ = Async.after(INTERVAL).thenRun(() -> repeat(send, attempts - 1, reply));
    }
  }

  /** Consumes the reply to a probe. Returns false for any other packet. */
  public boolean consume(PacketIn packet) {
    if (pending.isEmpty()) {
      return false;
    }
    PacketFields fields = new PacketFields(packet);
    for (var probe : pending.entrySet()) {
      if (probe.getKey().dpid().equals(packet.dpid()) && fields.meets(probe.getKey().match())) {
        boolean isReset =
            fields.meets(MatchField.TCP) && fields.meets(Field.TCP_FLAGS.parse("+rst"));
        return probe
            .getValue()
            .complete(
                Optional.of(new Reply(new MacAddress(EthernetHeader.dst(packet.data())), isReset)));
      }
    }
    return false;
  }
}
