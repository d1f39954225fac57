package io.vantage.runtime;

import io.vantage.model.Action;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PacketIn;
import io.vantage.model.Stage;
import io.vantage.model.TableLayout;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.model.packet.TransportHeader.Ports;
import io.vantage.network.NetworkView;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Installs flow rules for broadcast and multicast streams, so that switches flood them without the
 * controller. When a second frame of a stream reaches the controller within a second, the switch
 * gets an ephemeral rule that floods the following ones. These rules are removed whenever the ports
 * to which the switch floods change. Thread-safe.
 */
final class FloodRules {
  private static final long COOKIE = 0x666c_6f6f_64L;
  private static final int IDLE_TIMEOUT_SECONDS = 10;
  private static final int MAX_STREAMS = 65_536;
  private static final int DHCP_SERVER_PORT = 67;

  /** Smaller values of the type field are lengths (IEEE 802.3), which OpenFlow cannot match. */
  private static final int FIRST_ETHER_TYPE = 0x600;

  private final NetworkView view;
  private final ExpiringSet<FlowKey> recentStreams;
  private final ExpiringSet<FlowKey> rulesBeingInstalled;
  private final PortRateLimiter rateLimiter;

  /** For each switch that has flood rules, the output actions that its rules were built from. */
  private final Map<SwitchHandle, List<Action>> floodPorts = new LinkedHashMap<>();

  FloodRules(NetworkView view, LongSupplier nanoTime) {
    this.view = view;
    this.recentStreams = new ExpiringSet<>(MAX_STREAMS, Duration.ofSeconds(1), nanoTime);
    this.rulesBeingInstalled = new ExpiringSet<>(MAX_STREAMS, Duration.ofMillis(200), nanoTime);
    this.rateLimiter =
        new PortRateLimiter("rules for multicast streams", 200, Duration.ofMillis(20), nanoTime);
  }

  /** Records a flooded multicast frame, and installs a rule if the frame is part of a stream. */
  void onFlooded(PacketIn packet, SwitchHandle sw) {
    Optional<FlowRule.Builder> rule =
        EthernetFrame.parse(packet.data()).flatMap(frame -> rule(frame, packet));
    if (rule.isEmpty()) {
      return;
    }
    FlowKey stream = rule.get().build().key();
    if (!recentStreams.contains(stream)) {
      recentStreams.add(stream);
    } else if (rulesBeingInstalled.add(stream) && rateLimiter.tryAcquire(packet.receivedAt())) {
      install(rule.get(), packet, sw);
    }
  }

  /**
   * Returns the rule for the frame's stream. ARP, neighbour discovery and DHCP get no rule, because
   * the apps need to see those frames.
   */
  private Optional<FlowRule.Builder> rule(EthernetFrame frame, PacketIn packet) {
    if (frame.ethType() == EthernetFrame.ARP
        || frame.ethType() < FIRST_ETHER_TYPE
        || (frame.payload() instanceof Ip ip && ip.transport() instanceof NeighbourSolicitation)) {
      return Optional.empty();
    }
    Match match =
        Match.of(
            Field.IN_PORT.is(packet.inPort()),
            Field.ETH_SRC.is(frame.src()),
            Field.ETH_DST.is(frame.dst()),
            Field.ETH_TYPE.is(frame.ethType()),
            EthernetHeader.hasPriorityTag(packet.data())
                ? MatchField.PRIORITY_TAGGED
                : Field.VLAN_VID.is(frame.vlan()));
    if (frame.dst().isBroadcast() && frame.ethType() == EthernetFrame.IPV4) {
      // The rule must match the UDP port, or it would also hide the host's next DHCP request.
      if (frame.payload() instanceof Ip ip
          && ip.protocol() == MatchField.UDP.number()
          && ip.transport() instanceof Ports udp
          && udp.dst() != DHCP_SERVER_PORT) {
        match = match.and(MatchField.UDP, Field.UDP_DST.is(udp.dst()));
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(
        FlowRule.on(packet.dpid())
            .table(view.topology().table(packet.dpid(), Stage.FORWARDING))
            .priority(TableLayout.FORWARDING_PRIORITY)
            .match(match)
            .cookie(COOKIE)
            .idleTimeoutSeconds(IDLE_TIMEOUT_SECONDS));
  }

  private synchronized void install(FlowRule.Builder rule, PacketIn packet, SwitchHandle sw) {
    List<Action> all = sw.ports.floodActions();
    List<Action> outputs =
        sw.ports.blocksFloodsFrom(packet.inPort())
            ? List.of()
            : sw.ports.floodActions(packet.inPort());
    // If the ports have changed, the outdated rules must go first.
    if (floodPorts.computeIfAbsent(sw, first -> all).equals(all)
        && sw.fitsInRule(packet.data(), outputs)) {
      sw.installEphemeral(rule.actions(outputs).build());
    }
  }

  /** Marks all rules for removal. The streams that an app still floods get new rules. */
  synchronized void removeAll() {
    floodPorts.replaceAll((sw, ports) -> List.of());
  }

  /**
   * Removes the rules of the switches whose flood ports have changed. Must be called periodically.
   */
  synchronized void removeOutdated() {
    floodPorts
        .entrySet()
        .removeIf(
            entry -> {
              SwitchHandle sw = entry.getKey();
              return !sw.isActive()
                  || (!entry.getValue().equals(sw.ports.floodActions())
                      && sw.removeEphemeral(COOKIE, -1));
            });
  }
}
