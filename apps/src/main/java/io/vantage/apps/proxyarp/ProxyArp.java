package io.vantage.apps.proxyarp;

import com.google.auto.service.AutoService;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourAdvertisement;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.Switch;
import java.util.Optional;

/**
 * Answers ARP requests and IPv6 neighbour solicitations on behalf of known hosts, so that the
 * requests need not be flooded. It learns hosts from their ARP and neighbour discovery packets, and
 * leaves all other packets, including requests for unknown hosts, to the next app.
 *
 * <p>Handles each packet-in on the event loop of the switch that sent it, without a lock.
 */
@AutoService(App.class)
public final class ProxyArp implements InternalApp {

  @Override
  public String name() {
    return "proxy-arp";
  }

  @Override
  public String description() {
    return "Answers ARP requests without flooding.";
  }

  @Override
  public void start(InternalContext context) {
    Neighbours neighbours = new Neighbours(context);
    context.onPacketIn(
        PacketKind.ORDINARY, (packet, from) -> handle(packet, from, context, neighbours));
  }

  private static boolean handle(
      PacketIn packet, Switch from, InternalContext context, Neighbours neighbours) {
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    ConnectPoint ingress = packet.receivedAt();
    if (parsed.isEmpty() || !isAddressResolution(parsed.get()) || !context.isEdge(ingress)) {
      return false;
    }
    EthernetFrame frame = parsed.get();
    neighbours.learnSender(frame, ingress);
    // A unicast request checks whether a host is still there, so only the host itself may answer
    // it.
    return frame.dst().isMulticast() && neighbours.answer(frame, packet, from);
  }

  private static boolean isAddressResolution(EthernetFrame frame) {
    return frame.payload() instanceof Arp
        || (frame.payload() instanceof Ip ip
            && (ip.transport() instanceof NeighbourSolicitation
                || ip.transport() instanceof NeighbourAdvertisement));
  }
}
