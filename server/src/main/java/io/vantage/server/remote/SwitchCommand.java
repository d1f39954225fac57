package io.vantage.server.remote;

import com.google.common.hash.Hashing;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.northbound.Switch;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A command that a remote app sends directly to a switch, without a commit. */
public sealed interface SwitchCommand {
  DatapathId dpid();

  /**
   * Sends the command. Only the switch's master can do that.
   *
   * @return false if the command is lost, as for the methods of {@link Switch}
   */
  boolean sendTo(Switch to, String app);

  /**
   * Returns the cookie of all ephemeral rules of an app. Its top bit distinguishes it from the
   * cookies of built-in apps.
   */
  static long cookie(String app) {
    int hash = Hashing.murmur3_32_fixed().hashString(app, StandardCharsets.UTF_8).asInt();
    return 1L << 47 | Integer.toUnsignedLong(hash);
  }

  /** A packet-out. If its only action is to flood, it follows the spanning tree. */
  record SendPacket(PacketIn packet, List<Action> actions) implements SwitchCommand {
    private static final List<Action> FLOOD = List.of(new Action.Output(PortNumbers.FLOOD));

    @Override
    public DatapathId dpid() {
      return packet.dpid();
    }

    @Override
    public boolean sendTo(Switch to, String app) {
      return actions.equals(FLOOD) ? to.flood(packet) : to.packetOut(packet, actions);
    }
  }

  /** Installs an ephemeral rule, whose cookie becomes that of the app. */
  record InstallRule(FlowRule rule) implements SwitchCommand {
    @Override
    public DatapathId dpid() {
      return rule.dpid();
    }

    @Override
    public boolean sendTo(Switch to, String app) {
      return to.installEphemeral(rule.withCookie(cookie(app)));
    }
  }

  /** Removes the app's ephemeral rules. */
  record ClearRules(DatapathId dpid) implements SwitchCommand {
    @Override
    public boolean sendTo(Switch to, String app) {
      return to.removeEphemeral(cookie(app), -1);
    }
  }
}
