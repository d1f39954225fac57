package io.vantage.kit;

import io.vantage.model.DatapathId;
import io.vantage.model.packet.EthernetHeader;
import java.util.HashMap;
import java.util.Map;

/** A learning switch that no controller knows. */
final class UnmanagedSwitch {
  private final DatapathId id;
  private final int ports;
  private final Fabric fabric;
  private final Map<Long, Integer> learned = new HashMap<>();

  UnmanagedSwitch(DatapathId id, int ports, Fabric fabric) {
    this.id = id;
    this.ports = ports;
    this.fabric = fabric;
  }

  void receive(int inPort, byte[] frame) {
    learned.put(EthernetHeader.src(frame), inPort);
    Integer known = learned.get(EthernetHeader.dst(frame));
    for (int port = 1; port <= ports; port++) {
      if (port != inPort && (known == null || known == port)) {
        fabric.emit(id, port, frame);
      }
    }
  }
}
