package io.vantage.runtime.hosts;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.network.KnownLinks;
import io.vantage.network.Network;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Switch;
import io.vantage.runtime.flooding.Edges;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Finds a host that has been plugged into the port of a failed link, and then forgets that link.
 * Thread-safe and non-blocking.
 *
 * <p>One frame proves nothing, because a returning link may pass it before the first link probe.
 * There are two proofs:
 *
 * <ul>
 *   <li>The host answers an ARP request or neighbour solicitation of the controller, which our
 *       switches never pass on. The controller asks for the addresses that appear at the port. To
 *       find a silent host, it also repeats the questions that other hosts flood.
 *   <li>A host that is known nowhere else keeps sending, although the link's other switch probes in
 *       vain. This finds a host without an address, such as a DHCP client.
 * </ul>
 */
public final class ReusedPorts {
  private static final Duration QUESTION_INTERVAL = Duration.ofMillis(500);

  /** Link discovery finds a working link within this time. */
  private static final Duration MIN_SENDING_TIME = Duration.ofSeconds(3);

  private static final Duration MAX_SENDING_TIME = Duration.ofMinutes(2);
  private static final int MAX_REMEMBERED = 1024;

  private final Network network;
  private final Edges edges;
  private final ExpiringSet<Question> asked;
  private final ExpiringSet<Sender> senders;
  private final ExpiringSet<Sender> newSenders;
  private final ExpiringSet<Link> forgotten;

  private record Question(ConnectPoint port, InetAddress address, int vlan) {}

  private record Sender(ConnectPoint port, MacAddress mac) {}

  public ReusedPorts(Network network, Edges edges, LongSupplier nanoTime) {
    this.network = network;
    this.edges = edges;
    asked = new ExpiringSet<>(MAX_REMEMBERED, QUESTION_INTERVAL, nanoTime);
    senders = new ExpiringSet<>(MAX_REMEMBERED, MAX_SENDING_TIME, nanoTime);
    newSenders = new ExpiringSet<>(MAX_REMEMBERED, MIN_SENDING_TIME, nanoTime);
    forgotten = new ExpiringSet<>(MAX_REMEMBERED, QUESTION_INTERVAL, nanoTime);
  }

  /** Looks at a packet-in. That costs next to nothing unless its switch has such a port. */
  public void inspect(PacketIn packet, Switch from) {
    Topology topology = network.view().topology();
    if (topology.failedLinks().isEmpty()) {
      return;
    }
    for (Link link : topology.failedLinksFrom(packet.dpid())) {
      if (edges.mayBeReused(link.from())) {
        EthernetFrame.parse(packet.data())
            .filter(frame -> !Frames.isOwn(frame.src()) && !isOfPort(frame.src(), link, topology))
            .ifPresent(frame -> {
              if (link.from().port() == packet.inPort()) {
                heard(frame, link, topology, from);
              } else if (frame.dst().isMulticast()) {
                frame.requestedAddress().ifPresent(address -> ask(link, address, frame, from));
              }
            });
      }
    }
  }

  /** The operating system of a switch sends a few frames from each port that comes up. */
  private static boolean isOfPort(MacAddress mac, Link link, Topology topology) {
    return Stream.of(link.from(), link.to())
        .map(topology.ports()::get)
        .anyMatch(port -> port != null && port.mac().equals(mac));
  }

  private void heard(EthernetFrame frame, Link link, Topology topology, Switch from) {
    if (frame.dst().equals(Frames.CONTROLLER) || keepsSending(frame.src(), link, topology)) {
      if (forgotten.add(link)) {
        var _ = network.submit(KnownLinks.forget(link, network.view()));
      }
    } else {
      frame.sourceAddress().ifPresent(address -> ask(link, address, frame, from));
    }
  }

  private boolean keepsSending(MacAddress mac, Link link, Topology topology) {
    Sender sender = new Sender(link.from(), mac);
    if (senders.add(sender)) {
      newSenders.add(sender);
    }
    return senders.contains(sender)
        && !newSenders.contains(sender)
        && topology.connected().contains(link.to().dpid())
        && topology.hostsWith(mac).stream().noneMatch(host -> topology.isUp(host.location()));
  }

  private void ask(Link link, InetAddress address, EthernetFrame cause, Switch from) {
    if (asked.add(new Question(link.from(), address, cause.vlan()))) {
      from.packetOut(
          Frames.whoHas(MacAddress.BROADCAST, address, cause.vlan()),
          List.of(new Action.Output(link.from().port())));
    }
  }
}
