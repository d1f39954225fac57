package io.vantage.southbound;

import io.vantage.model.MacAddress;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import java.util.List;

/** A message to a switch that has no reply, except possibly an error. */
public sealed interface SwitchMessage {
  /**
   * Adds or deletes one flow rule, with strict matching.
   *
   * @param notifyRemoval whether the switch reports when the rule expires or is deleted
   */
  record FlowMod(Command command, FlowRule rule, boolean notifyRemoval) implements SwitchMessage {
    /** OFPFC_ADD (which replaces a rule of the same key) and OFPFC_DELETE_STRICT. */
    public enum Command {
      ADD,
      DELETE
    }
  }

  /**
   * Deletes the flow rules of all tables whose cookie equals {@code cookie} in the bits of {@code
   * mask}. OpenFlow 1.0 can only delete {@link #ALL}.
   */
  record DeleteByCookie(long cookie, long mask) implements SwitchMessage {
    public static final DeleteByCookie ALL = new DeleteByCookie(0, 0);
  }

  /**
   * Sends a packet out of the switch.
   *
   * @param bufferId the switch's buffer that holds the packet, in which case {@code data} is empty,
   *     or {@code PacketIn.NO_BUFFER}
   * @param inPort the port on which the packet arrived, or {@code PortNumbers.CONTROLLER}
   */
  // The array is not copied, for speed.
  record PacketOut(int bufferId, int inPort, List<Action> actions, byte[] data)
      implements SwitchMessage {}

  /**
   * Lets a paused packet go on with all of its state (NXT_RESUME of Open vSwitch).
   *
   * @param packet has a continuation. The registers of its context replace those that it had
   */
  record Resume(PacketIn packet) implements SwitchMessage {}

  /** Adds, changes or deletes a group. */
  record GroupMod(Command command, Group group) implements SwitchMessage {}

  /** Adds, changes or deletes a meter. */
  record MeterMod(Command command, Meter meter) implements SwitchMessage {}

  /**
   * Enables or disables a port, and leaves the rest of its configuration unchanged.
   *
   * @param mac the port's address. The switch checks it, because the port number may have been
   *     reused.
   */
  record PortMod(int port, MacAddress mac, boolean enabled) implements SwitchMessage {}

  /** The operation on a group or meter, in the order of their numbers in OpenFlow. */
  enum Command {
    ADD,
    MODIFY,
    DELETE
  }
}
