package io.vantage.testbed.emulation;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Ints;
import io.netty.channel.EventLoop;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.datapath.Frame;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.Icmp;
import io.vantage.testbed.topology.TopologySpec;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * An emulated host with one IPv4 address. It answers ARP and ICMP echo requests, and can ping other
 * hosts.
 *
 * <p>Public methods are thread-safe. The state is confined to the event loop of the host's switch.
 */
public final class EmulatedHost {
  private static final Duration ARP_RETRY = Duration.ofMillis(250);
  private static final Duration MAX_ARP_RETRY = Duration.ofSeconds(2);
  private static final int ICMP = 1;
  private static final int ECHO_REQUEST = 8;
  private static final int ECHO_REPLY = 0;
  private static final int ECHO_BYTES = 64;
  private static final int KEPT_FRAMES = 1_000;
  private static final AtomicLong NEXT_TAG = new AtomicLong(1L << 62);

  /** The offset of the sequence number in an IPv4 packet with an ICMP echo message. */
  private static final int ECHO_SEQUENCE = 26;

  private final MacAddress mac;
  private final InetAddress address;
  private final EventLoop loop;
  private final Consumer<Frame> uplink;
  private final Map<InetAddress, MacAddress> neighbours = new HashMap<>();
  private final ListMultimap<InetAddress, CompletableFuture<Void>> arpRequests =
      ArrayListMultimap.create();

  /** The pings that have no reply yet, by sequence number. */
  private final Map<Integer, CompletableFuture<Void>> pings = new HashMap<>();

  /** The test packets on their way to this host, by the unique tag at the end of their frame. */
  private final Map<Long, CompletableFuture<Void>> expected = new ConcurrentHashMap<>();

  private final Queue<byte[]> received = EvictingQueue.create(KEPT_FRAMES);
  private int sequence;

  /**
   * Creates a host.
   *
   * @param uplink receives the frames that this host sends, on the event loop
   */
  EmulatedHost(TopologySpec.HostNode node, EventLoop loop, Consumer<Frame> uplink) {
    this.mac = new MacAddress(node.mac());
    this.address = IpPrefix.address(Ints.toByteArray(node.ipv4()));
    this.loop = loop;
    this.uplink = uplink;
  }

  public InetAddress address() {
    return address;
  }

  /**
   * Sends one ICMP echo request, after resolving the address if necessary.
   *
   * @return a future that completes with the reply, or with a {@link TimeoutException}
   */
  public CompletableFuture<Void> ping(InetAddress to, Duration timeout) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    loop.execute(() ->
        resolve(
            to,
            answer,
            new Backoff(ARP_RETRY, MAX_ARP_RETRY),
            resolvedMac -> {
              sequence = sequence + 1 & 0xffff;
              pings.put(sequence, answer);
              send(echo(ECHO_REQUEST, resolvedMac, to, sequence));
            }));
    return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Sends one ARP request, even if the address is already known. If the controller answers ARP
   * requests, this causes a packet-in.
   *
   * @return a future that completes with the next reply for that address, or with a {@link
   *     TimeoutException}
   */
  public CompletableFuture<Void> requestArp(InetAddress to, Duration timeout) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    loop.execute(() -> {
      arpRequests.get(to).removeIf(CompletableFuture::isDone);
      arpRequests.put(to, answer);
      send(Frames.arpRequest(mac, address, to, 0));
    });
    return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Announces this host with an ARP reply to the controller, which avoids a broadcast. */
  public void announce() {
    loop.execute(() -> send(Frames.arpReply(mac, address, Frames.CONTROLLER, address, 0)));
  }

  /**
   * Sends one test packet to a host, after resolving its address if necessary.
   *
   * @return a future that completes when the packet arrives, or with a {@link TimeoutException}
   */
  CompletableFuture<Void> sendTestPacket(EmulatedHost to, TestTraffic traffic, Duration timeout) {
    CompletableFuture<Void> arrival = new CompletableFuture<>();
    long tag = NEXT_TAG.incrementAndGet();
    to.expected.put(tag, arrival);
    Consumer<MacAddress> sending =
        resolvedMac -> {
          byte[] frame = traffic.frame(mac, resolvedMac, address, to.address);
          send(ByteBuffer.allocate(frame.length + Long.BYTES).put(frame).putLong(tag).array());
        };
    loop.execute(
        () -> resolve(to.address, arrival, new Backoff(ARP_RETRY, MAX_ARP_RETRY), sending));
    return arrival
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, timedOut) -> to.expected.remove(tag));
  }

  /**
   * Returns the most recent frames that this host has received, except those from the controller.
   */
  List<byte[]> received() {
    return CompletableFuture.supplyAsync(() -> List.copyOf(received), loop).join();
  }

  void send(byte[] frame) {
    uplink.accept(Frame.of(frame));
  }

  /**
   * Resolves an address and passes it to {@code then}. ARP requests are retried with back-off until
   * {@code operation}, which needs the address, has completed or timed out.
   */
  private void resolve(
      InetAddress to, CompletableFuture<?> operation, Backoff backoff, Consumer<MacAddress> then) {
    if (operation.isDone()) {
      return;
    }
    if (neighbours.containsKey(to)) {
      then.accept(neighbours.get(to));
      return;
    }
    requestArp(to, backoff.next())
        .whenCompleteAsync((resolvedMac, timedOut) -> resolve(to, operation, backoff, then), loop);
  }

  /** Returns a frame with an ICMP echo message (RFC 792). */
  private byte[] echo(int type, MacAddress to, InetAddress toAddress, int id) {
    ByteBuffer packet = Frames.ipv4(ICMP, address, toAddress, ECHO_BYTES);
    // All other bytes are 0, which keeps the checksum simple.
    int sum = (type << 8) + id;
    // The type, the code 0, and the Internet checksum (RFC 1071).
    packet.put((byte) type).put((byte) 0).putShort((short) ~(sum + (sum >>> 16)));
    packet.putShort(ECHO_SEQUENCE, (short) id);
    return Frames.ethernet(to, mac, 0, EthernetFrame.IPV4, packet.array());
  }

  /** Handles a frame that reaches the host. Must be called on the event loop. */
  void receive(Frame frame) {
    byte[] bytes = frame.bytes();
    if (!EthernetHeader.isComplete(bytes) || EthernetHeader.isDiscovery(bytes)) {
      return;
    }
    if (EthernetHeader.src(bytes) != Frames.CONTROLLER.value()) {
      received.add(bytes);
      Optional.ofNullable(expected.get(ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES)))
          .ifPresent(arrival -> arrival.complete(null));
    }
    EthernetFrame.parse(frame.bytes())
        .filter(parsed ->
            parsed.vlan() == 0 && (parsed.dst().equals(mac) || parsed.dst().isBroadcast()))
        .ifPresent(parsed -> receive(parsed, frame.bytes()));
  }

  private void receive(EthernetFrame frame, byte[] bytes) {
    if (frame.payload() instanceof Arp arp && arp.targetAddress().equals(address)) {
      receive(arp);
    } else if (frame.payload() instanceof Ip ip
        && ip.dst().equals(address)
        && ip.transport() instanceof Icmp icmp) {
      int id = ByteBuffer.wrap(bytes).getShort(frame.payloadOffset() + ECHO_SEQUENCE) & 0xffff;
      if (icmp.type() == ECHO_REQUEST && frame.src().equals(Frames.CONTROLLER)) {
        replyToProbe(ip.src(), id);
      } else if (icmp.type() == ECHO_REQUEST) {
        send(echo(ECHO_REPLY, frame.src(), ip.src(), id));
      } else if (icmp.type() == ECHO_REPLY && pings.containsKey(id)) {
        pings.remove(id).complete(null);
      }
    }
  }

  /** A trace pings in the name of a peer. Like a real host, reply to that peer's MAC address. */
  private void replyToProbe(InetAddress peer, int id) {
    resolve(
        peer,
        Async.after(MAX_ARP_RETRY),
        new Backoff(ARP_RETRY, MAX_ARP_RETRY),
        peerMac -> send(echo(ECHO_REPLY, peerMac, peer, id)));
  }

  private void receive(Arp arp) {
    InetAddress sender = arp.senderAddress();
    neighbours.put(sender, arp.senderMac());
    if (arp.operation() == Arp.REQUEST) {
      send(Frames.arpReply(mac, address, arp.senderMac(), sender, 0));
    }
    arpRequests.removeAll(sender).forEach(answer -> answer.complete(null));
  }
}
