package io.vantage.testbed.emulation;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Ints;
import io.netty.channel.EventLoop;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.Icmp;
import io.vantage.testbed.emulation.datapath.Frame;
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
 * A host with one IPv4 address, which answers ARP and ICMP echo requests, and pings. Public methods
 * are thread-safe; its state belongs to the event loop of its switch.
 */
public final class EmulatedHost {
  private static final Duration ARP_RETRY = Duration.ofMillis(250);
  private static final int ICMP = 1;
  private static final int ECHO_REQUEST = 8;
  private static final int ECHO_REPLY = 0;
  private static final int ECHO_BYTES = 64;
  private static final int KEPT_FRAMES = 1_000;
  private static final AtomicLong MARKS = new AtomicLong(1L << 62);

  /** Offset of the sequence number in an IPv4 packet with an echo message. */
  private static final int ECHO_SEQUENCE = 26;

  private final MacAddress mac;
  private final InetAddress address;
  private final EventLoop loop;
  private final Consumer<Frame> uplink;
  private final Map<InetAddress, MacAddress> neighbours = new HashMap<>();
  private final ListMultimap<InetAddress, CompletableFuture<Void>> inquiries =
      ArrayListMultimap.create();

  /** The latest pings without an answer, by sequence number. */
  private final Map<Integer, CompletableFuture<Void>> pings = new HashMap<>();

  /** Packets that others have sent here, by the mark that follows them in their frame. */
  private final Map<Long, CompletableFuture<Void>> expected = new ConcurrentHashMap<>();

  private final Queue<byte[]> received = EvictingQueue.create(KEPT_FRAMES);
  private int sequence;

  /**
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
   * Sends one ICMP echo request, after an ARP request if need be.
   *
   * @return completes with the answer, or with a {@link TimeoutException} after the deadline
   */
  public CompletableFuture<Void> ping(InetAddress to, Duration deadline) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    loop.execute(
        () ->
            resolve(
                to,
                answer,
                0,
                known -> {
                  sequence = sequence + 1 & 0xffff;
                  pings.put(sequence, answer);
                  send(echo(ECHO_REQUEST, known, to, sequence));
                }));
    return answer.orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Sends a single ARP request, even if the address is known. Wherever a controller answers ARP,
   * that causes a packet-in.
   *
   * @return completes with the next answer for that address, or with a {@link TimeoutException}
   */
  public CompletableFuture<Void> inquire(InetAddress to, Duration deadline) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    loop.execute(
        () -> {
          inquiries.get(to).removeIf(CompletableFuture::isDone);
          inquiries.put(to, answer);
          send(Frames.arpRequest(mac, address, to, 0));
        });
    return answer.orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Makes itself known as if the controller had asked, which spares the network a broadcast. */
  public void announce() {
    loop.execute(() -> send(Frames.arpReply(mac, address, Frames.CONTROLLER, address, 0)));
  }

  /**
   * Sends one packet to a host, after an ARP request if need be.
   *
   * @return completes when it arrives, or with a {@link TimeoutException} after the deadline
   */
  CompletableFuture<Void> reach(EmulatedHost to, TestTraffic traffic, Duration deadline) {
    CompletableFuture<Void> arrival = new CompletableFuture<>();
    long mark = MARKS.incrementAndGet();
    to.expected.put(mark, arrival);
    Consumer<MacAddress> sending =
        known -> {
          byte[] frame = traffic.frame(mac, known, address, to.address);
          send(ByteBuffer.allocate(frame.length + Long.BYTES).put(frame).putLong(mark).array());
        };
    loop.execute(() -> resolve(to.address, arrival, 0, sending));
    return arrival
        .orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, late) -> to.expected.remove(mark));
  }

  /** Returns the latest frames that have reached this host, except those of the controller. */
  List<byte[]> received() {
    return CompletableFuture.supplyAsync(() -> List.copyOf(received), loop).join();
  }

  void send(byte[] frame) {
    uplink.accept(Frame.of(frame));
  }

  /** Goes on once an address is known, for which it asks less and less often until the end. */
  private void resolve(
      InetAddress to, CompletableFuture<?> end, int attempt, Consumer<MacAddress> then) {
    if (end.isDone()) {
      return;
    }
    if (neighbours.containsKey(to)) {
      then.accept(neighbours.get(to));
      return;
    }
    inquire(to, ARP_RETRY.multipliedBy(1L << Math.min(attempt, 3)))
        .whenCompleteAsync((known, late) -> resolve(to, end, attempt + 1, then), loop);
  }

  /** Returns an ICMP echo message (RFC 792), like those of ping. */
  private byte[] echo(int type, MacAddress to, InetAddress toAddress, int id) {
    ByteBuffer packet = Frames.ipv4(ICMP, address, toAddress, ECHO_BYTES);
    // All other bytes are 0, which keeps the checksum simple.
    int sum = (type << 8) + id;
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
        .filter(got -> got.vlan() == 0 && (got.dst().equals(mac) || got.dst().isBroadcast()))
        .ifPresent(got -> receive(got, frame.bytes()));
  }

  private void receive(EthernetFrame frame, byte[] bytes) {
    if (frame.payload() instanceof Arp arp && arp.targetAddress().equals(address)) {
      receive(arp);
    } else if (frame.payload() instanceof Ip ip
        && ip.dst().equals(address)
        && ip.transport() instanceof Icmp icmp) {
      int id = ByteBuffer.wrap(bytes).getShort(frame.payloadOffset() + ECHO_SEQUENCE) & 0xffff;
      if (icmp.type() == ECHO_REQUEST) {
        send(echo(ECHO_REPLY, frame.src(), ip.src(), id));
      } else if (icmp.type() == ECHO_REPLY && pings.containsKey(id)) {
        pings.remove(id).complete(null);
      }
    }
  }

  private void receive(Arp arp) {
    InetAddress sender = arp.senderAddress();
    neighbours.put(sender, arp.senderMac());
    if (arp.operation() == Arp.REQUEST) {
      send(Frames.arpReply(mac, address, arp.senderMac(), sender, 0));
    }
    inquiries.removeAll(sender).forEach(answer -> answer.complete(null));
  }
}
