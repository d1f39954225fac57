package io.vantage.apps.traffic;

import io.vantage.apps.forwarding.HostPair;
import io.vantage.model.MacAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The traffic that a switch sends over its links.
 *
 * @param ports kbit/s by port, for ports with significant load
 * @param pairLoads the traffic of each host pair at the congested ports, highest rate first
 */
record LinkLoad(Map<Integer, Long> ports, List<PairLoad> pairLoads) {
  /** The load of a switch without significant traffic. */
  static final LinkLoad NONE = new LinkLoad(Map.of(), List.of());

  /** The traffic that one pair of hosts sends out of a port. */
  record PairLoad(int port, HostPair pair, long kbps) {}

  /** Returns a text such as {@code 2=950000 2/00:00:00:00:00:01/00:00:00:00:00:02/0=480000}. */
  String text() {
    return Stream.concat(
            ports.entrySet().stream().map(port -> port.getKey() + "=" + port.getValue()),
            pairLoads.stream().map(LinkLoad::text))
        .collect(Collectors.joining(" "));
  }

  private static String text(PairLoad pairLoad) {
    HostPair pair = pairLoad.pair();
    return "%d/%s/%s/%d=%d"
        .formatted(pairLoad.port(), pair.src(), pair.dst(), pair.vlan(), pairLoad.kbps());
  }

  /** Parses the output of {@link #text}. */
  static LinkLoad parse(String text) {
    Map<Integer, Long> ports = new TreeMap<>();
    List<PairLoad> pairLoads = new ArrayList<>();
    for (String word : text.isEmpty() ? new String[0] : text.split(" ")) {
      String[] parts = word.split("[/=]");
      int port = Integer.parseInt(parts[0]);
      long kbps = Long.parseLong(parts[parts.length - 1]);
      if (parts.length == 2) {
        ports.put(port, kbps);
      } else {
        MacAddress src = MacAddress.parse(parts[1]);
        MacAddress dst = MacAddress.parse(parts[2]);
        pairLoads.add(new PairLoad(port, new HostPair(src, dst, Integer.parseInt(parts[3])), kbps));
      }
    }
    return new LinkLoad(ports, pairLoads);
  }
}
