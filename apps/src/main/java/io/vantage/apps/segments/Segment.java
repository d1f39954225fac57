package io.vantage.apps.segments;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Findings;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.MacAddress;
import io.vantage.network.names.PortRef;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A virtual layer-2 network. Its hosts can reach each other, but no host outside the segment.
 *
 * @param vlan VLAN ID of its frames inside the network and on trunks, or 0 for any free one
 * @param ports ports whose untagged frames belong to it
 * @param trunks ports that carry its frames with their tag
 * @param hosts hosts whose untagged frames belong to it, at any port
 */
record Segment(
    String name, int vlan, Set<PortRef> ports, Set<PortRef> trunks, Set<MacAddress> hosts) {
  static final int MAX_VLAN = 4094;

  private static final Set<String> KEYS = Set.of("ports", "trunks", "hosts", "vlan");

  Segment {
    checkArgument(
        !ports.isEmpty() || !trunks.isEmpty() || !hosts.isEmpty(),
        "must have ports, trunks or hosts");
    checkArgument(trunks.isEmpty() || vlan != 0, "trunks need vlan, the VLAN ID of their tags");
  }

  /**
   * Parses a line such as {@code sales ports=1/1,2/1 trunks=3/4 vlan=10}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  static Segment parse(String text) {
    SettingLine line = SettingLine.parse(text, KEYS);
    if (line.words().size() != 1 || line.words().get(0).isEmpty()) {
      throw new IllegalArgumentException("must have one word without '=', the segment's name");
    }
    return new Segment(
        line.words().get(0),
        line.number("vlan", 1, MAX_VLAN).orElse(0),
        line.set("ports", SettingLine::parsePortRef),
        line.set("trunks", SettingLine::parsePortRef),
        line.set("hosts", Segment::parseHost));
  }

  private static MacAddress parseHost(String text) {
    MacAddress host = MacAddress.parse(text);
    checkArgument(!host.isMulticast(), "%s is a multicast address, not that of a host", text);
    return host;
  }

  /** Checks the segment against the network. */
  void check(Findings findings) {

    for (PortRef port : new TreeSet<>(Stream.concat(ports.stream(), trunks.stream()).toList())) {

      findings
          .findPort(port)
          .flatMap(findings::peerPortOf)
          .ifPresent(peer ->
              findings.warn(
                  "port "
                      + port
                      + " has a link to "
                      + peer
                      + ". Links carry all segments, so it belongs to none of them"));
    }
    hosts.stream()
        .sorted()
        .filter(host -> findings.topology().hostsWith(host).isEmpty())
        .forEach(host ->
            findings.warn(
                "host " + host + " is not known. It gets no frames until it has sent one"));
  }
}
