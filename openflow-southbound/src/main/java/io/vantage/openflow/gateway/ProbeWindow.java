package io.vantage.openflow.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.openflow.discovery.SwitchDiscovery;
import io.vantage.openflow.protocol.Events;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.TableDump;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Runs link discovery on a switch only for a few seconds after any port or switch has appeared.
 * Probes need a rule, and show in the counters of ports. So at all other times, the switch has
 * nothing that is not its controller's. Confined to the switch's event loop.
 */
final class ProbeWindow {
  private static final long COOKIE = 0x5641_4e54_4147_4521L;

  /**
   * The time for all switches to get their rule. An earlier probe could be flooded by the
   * controller's rules.
   */
  private static final Duration LEAD_TIME = Duration.ofMillis(500);

  private static final Duration LENGTH = Duration.ofSeconds(3);
  private static final int RULE_SECONDS = 5;

  private final SwitchContext context;
  private final SwitchDiscovery discovery;
  private final Supplier<List<Port>> ports;
  private int openWindows;
  private boolean isOpening;

  ProbeWindow(SwitchContext context, SwitchDiscovery discovery, Supplier<List<Port>> ports) {
    this.context = context;
    this.discovery = discovery;
    this.ports = ports;
    discovery.pause();
  }

  /** Starts or extends the window. */
  void open() {
    if (isOpening) {
      return;
    }
    isOpening = true;
    openWindows++;
    renewRule();
    context.after(
        LEAD_TIME,
        () -> {
          isOpening = false;
          discovery.resumeAsGuest(ports.get());
        });
    context.after(
        LENGTH,
        () -> {
          if (--openWindows == 0) {
            discovery.pause();
          }
        });
  }

  /**
   * Writes the rule for probes if the window is open, for example because the controller may have
   * deleted it.
   */
  void renewRule() {
    if (openWindows > 0 && context.isMaster()) {
      FlowRule rule =
          FlowRule.on(context.dpid())
              .table(0)
              .priority(0xffff)
              .match(MatchField.LLDP, Field.ETH_DST.is(SwitchDiscovery.GUEST_ADDRESS))
              .output(PortNumbers.CONTROLLER)
              .hardTimeoutSeconds(RULE_SECONDS)
              .cookie(COOKIE)
              .build();
      context.channel().send(new FlowMod(FlowMod.Command.ADD, rule, false));
    }
  }

  /** Removes the rule for probes from a message, if that lists rules. */
  static ByteBuf withoutProbeRule(byte[] message) {
    return TableDump.filter(Unpooled.wrappedBuffer(message), cookie -> cookie != COOKIE);
  }

  /** Returns whether a message is the packet-in of a probe. */
  boolean isProbe(byte[] message) {
    if (message[MessageType.TYPE_INDEX] != MessageType.PACKET_IN) {
      return false;
    }
    byte[] frame = Events.packetIn(Unpooled.wrappedBuffer(message), context.dpid()).data();
    return SwitchDiscovery.isProbe(frame)
        && EthernetHeader.dst(frame) == SwitchDiscovery.GUEST_ADDRESS.value();
  }
}
