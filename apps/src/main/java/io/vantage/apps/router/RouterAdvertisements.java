package io.vantage.apps.router;

import static io.vantage.apps.router.RouterApp.MAC;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkView;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Switch;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells IPv6 hosts their prefixes and their default router (RFC 4861, section 6.2). The lifetimes
 * are long, so that hosts keep both while the controller is down. Thread-safe.
 */
final class RouterAdvertisements {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** A change is advertised several times, because the network may be changing too. */
  private static final List<Duration> FIRST_DELAYS =
      List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(4));

  private static final Match SOLICITATION =
      Match.of(MatchField.IPV6, MatchField.ICMPV6, Field.ICMPV6_TYPE.is(133));
  private static final TransportHeader.Icmp ADVERTISEMENT = new TransportHeader.Icmp(134, 0);
  private static final InetAddress ALL_NODES = InetAddresses.forString("ff02::1");
  private static final MacAddress ALL_NODES_MAC = MacAddress.parse("33:33:00:00:00:01");

  /** The longest lifetime of a default router, about 18 hours (RFC 8319). */
  private static final int ROUTER_SECONDS = 0xffff;

  private static final int PREFIX_SECONDS = (int) Duration.ofDays(7).toSeconds();

  // Each option begins with its type, and its length in units of 8 bytes.
  private static final byte[] SOURCE_ADDRESS_OPTION = {1, 1};
  private static final byte[] PREFIX_OPTION = {3, 4};
  private static final byte ON_LINK_AND_AUTONOMOUS = (byte) 0xc0;

  private final InternalContext context;
  private final PortRateLimiter rateLimiter;
  private volatile List<Subnet> advertised = List.of();
  private NetworkView.Subscription solicitations = () -> {};

  RouterAdvertisements(InternalContext context) {
    this.context = context;
    rateLimiter =
        new PortRateLimiter("router solicitations", 100, Duration.ofMillis(100), context::nanoTime);
    context.every(INTERVAL, () -> broadcast(advertised));
  }

  /** Advertises the subnets that ask for it, and withdraws those that no longer do. */
  synchronized void configure(List<Subnet> subnets) {
    List<Subnet> before = advertised;
    advertised = subnets.stream().filter(Subnet::isAdvertised).toList();
    if (!advertised.equals(before)) {
      solicitations.close();
      solicitations =
          advertised.isEmpty() ? () -> {} : context.requestPackets(SOLICITATION, dpid -> true);
      List<Subnet> changed =
          Stream.concat(before.stream(), advertised.stream()).distinct().toList();
      FIRST_DELAYS.forEach(delay -> context.schedule(delay, () -> broadcast(changed)));
    }
  }

  /**
   * Answers a router solicitation. It never claims the packet, because there may be other routers.
   */
  boolean handle(PacketIn packet, Switch from) {
    ConnectPoint port = packet.receivedAt();
    if (!advertised.isEmpty()
        && new PacketFields(packet).meets(SOLICITATION)
        && context.isEdge(port)
        && rateLimiter.tryAcquire(port)) {
      inVlan(EthernetHeader.vlan(packet.data()))
          .forEach(subnet -> context.send(port, frame(subnet)));
    }
    return false;
  }

  private void broadcast(List<Subnet> subnets) {
    if (context.leadsCluster()) {
      subnets.forEach(subnet -> context.broadcast(frame(subnet), ConnectPoint.NOWHERE));
    }
  }

  private List<Subnet> inVlan(int vlan) {
    return advertised.stream().filter(subnet -> subnet.vlan() == vlan).toList();
  }

  /**
   * Builds the message of RFC 4861, section 4.2. A lifetime of 0 withdraws a router or a prefix.
   */
  private byte[] frame(Subnet subnet) {
    int routerSeconds = inVlan(subnet.vlan()).isEmpty() ? 0 : ROUTER_SECONDS;
    int prefixSeconds = advertised.contains(subnet) ? PREFIX_SECONDS : 0;
    ByteBuffer body = ByteBuffer.allocate(52);
    body.putInt(routerSeconds)
        .putLong(0); // The hop limit, the flags and the timers stay unspecified.
    body.put(SOURCE_ADDRESS_OPTION).put(MAC.toBytes());
    body.put(PREFIX_OPTION).put((byte) subnet.prefix().length()).put(ON_LINK_AND_AUTONOMOUS);
    body.putInt(prefixSeconds)
        .putInt(prefixSeconds)
        .putInt(0)
        .put(subnet.prefix().address().getAddress());
    byte[] frame =
        Frames.icmp(
            ALL_NODES_MAC,
            MAC,
            subnet.vlan(),
            RouterApp.LINK_LOCAL,
            ALL_NODES,
            ADVERTISEMENT,
            body.array());
    return new PacketFields(0, 0, frame).with(Field.IP_TTL.is(255)).frame();
  }
}
