package io.vantage.server.remote;

import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.northbound.Switch;
import java.util.List;

/** A command that a remote app sends directly to a switch, without a commit. */
public sealed interface SwitchCommand {
  DatapathId dpid();

  /** A packet-out. If its only action is to flood, it follows the spanning tree. */
  record SendPacket(PacketIn packet, List<Action> actions) implements SwitchCommand {
    private static final List<Action> FLOOD = List.of(new Action.Output(PortNumbers.FLOOD));

    @Override
    public DatapathId dpid() {
      return packet.dpid();
    }

    boolean sendTo(Switch to) {
      return actions.equals(FLOOD) ? to.flood(packet) : to.packetOut(packet, actions);
    }
  }

  /** Installs an ephemeral rule. */
  record InstallRule(FlowRule rule) implements SwitchCommand {
    @Override
    public DatapathId dpid() {
      return rule.dpid();
    }
  }

  /** Removes an ephemeral rule. */
  record RemoveRule(FlowKey key) implements SwitchCommand {
    @Override
    public DatapathId dpid() {
      return key.dpid();
    }

    boolean sendTo(Switch to) {
      return to.removeEphemeral(
          FlowRule.on(dpid())
              .table(key.table())
              .priority(key.priority())
              .match(key.match())
              .build());
    }
  }

  /** Removes the app's ephemeral rules, even after the app has gone. */
  record ClearRules(DatapathId dpid) implements SwitchCommand {}
}
