package io.vantage.server.remote;

import com.google.common.hash.Hashing;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.northbound.Switch;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A command that a remote app sends directly to a switch, without a commit. */
public sealed interface SwitchCommand {
  /**
   * The highest cookie that an app can choose for an ephemeral rule. The bits above it identify the
   * app.
   */
  long MAX_COOKIE = 0xff_ffff;

  DatapathId dpid();

  /**
   * Sends the command. Only the switch's master can do that.
   *
   * @return false if the command is lost, as for the methods of {@link Switch}
   */
  boolean sendTo(Switch to, String app);

  /**
   * Returns the upper bits of the cookies of an app's ephemeral rules. The top bit distinguishes
   * them from the cookies of built-in apps.
   */
  private static long tag(String app) {
    int hash = Hashing.murmur3_32_fixed().hashString(app, StandardCharsets.UTF_8).asInt();
    return 1L << 47 | (long) (hash >>> 9) << 24;
  }

  /** Returns whether a cookie belongs to an ephemeral rule of this app. */
  static boolean isOf(String app, long cookie) {
    return (cookie & ~MAX_COOKIE) == tag(app);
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

  /** Installs an ephemeral rule, whose cookie gets the tag of the app. */
  record InstallRule(FlowRule rule) implements SwitchCommand {
    @Override
    public DatapathId dpid() {
      return rule.dpid();
    }

    @Override
    public boolean sendTo(Switch to, String app) {
      return to.installEphemeral(rule.withCookie(tag(app) | rule.cookie()));
    }
  }

  /** Removes an ephemeral rule. */
  record RemoveRule(FlowKey key) implements SwitchCommand {
    @Override
    public DatapathId dpid() {
      return key.dpid();
    }

    @Override
    public boolean sendTo(Switch to, String app) {
      return to.removeEphemeral(
          FlowRule.on(dpid())
              .table(key.table())
              .priority(key.priority())
              .match(key.match())
              .build());
    }
  }

  /** Removes the app's ephemeral rules. */
  record ClearRules(DatapathId dpid) implements SwitchCommand {
    @Override
    public boolean sendTo(Switch to, String app) {
      return to.removeEphemeral(tag(app), ~MAX_COOKIE);
    }
  }
}
