package io.vantage.runtime;

import io.vantage.model.ConnectPoint;
import io.vantage.model.PacketIn;
import io.vantage.northbound.Switch;
import java.util.List;

/**
 * Floods packets along the spanning tree. It implements the flood methods of {@link Switch}.
 * Thread-safe.
 */
record Flooder(Edges edges, PacketRouter router, FloodRules rules, UnicastFloods unicastFloods) {
  boolean flood(PacketIn packet, SwitchHandle sw) {
    if (sw.ports.blocksFloodsFrom(packet.inPort())) {
      return sw.packetOut(packet, List.of()); // frees the switch's buffer
    }
    boolean sent = sw.packetOut(packet, sw.ports.floodActions(packet.inPort()));
    if (sent) {
      sw.ports
          .undecidedPorts(packet.receivedAt())
          .forEach(port -> router.floodWhenDecided(port, packet.data()));
    }
    return sent;
  }

  void floodMulticast(PacketIn packet, SwitchHandle sw) {
    if (floodOrRedeliver(packet, sw)) {
      rules.onFlooded(packet, sw);
    }
  }

  void floodUnicast(PacketIn packet, SwitchHandle sw) {
    unicastFloods.announce(packet, () -> floodOrRedeliver(packet, sw));
  }

  boolean continueFlood(PacketIn packet, SwitchHandle sw) {
    ConnectPoint ingress = packet.receivedAt();
    boolean getsCopies =
        !edges.paths().isEdge(ingress)
            && (!sw.ports.blocksFloodsFrom(packet.inPort()) || edges.isShared(ingress));
    boolean isCopy = getsCopies && unicastFloods.takeCopy(packet);
    if (isCopy) {
      floodOrRedeliver(packet, sw);
    }
    return isCopy;
  }

  /** Floods a packet, or gives it to the switch's next master if the leader has just changed. */
  private boolean floodOrRedeliver(PacketIn packet, SwitchHandle sw) {
    boolean flooded = flood(packet, sw);
    if (!flooded && !sw.isActive()) {
      router.redeliver(packet);
    }
    return flooded;
  }
}
