package io.vantage.model;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * An action on matching packets (OpenFlow 1.3, section A.2.5). Actions are applied in list order.
 * Actions with at most one numeric argument are also listed in {@link ActionType#ALL}.
 */
public sealed interface Action {
  /**
   * Sends the packet out of a port. See {@link PortNumbers} for the reserved ports.
   *
   * @param maxLength the number of bytes to send if the port is {@link PortNumbers#CONTROLLER}. For
   *     other ports it is always {@link #WHOLE_PACKET}.
   */
  record Output(int port, int maxLength) implements Action {
    public static final int WHOLE_PACKET = 0xffff;

    public Output {
      maxLength = port == PortNumbers.CONTROLLER ? maxLength : WHOLE_PACKET;
    }

    public Output(int port) {
      this(port, WHOLE_PACKET);
    }
  }

  /** Sends the packet to a group. Not supported by OpenFlow 1.0. */
  record ToGroup(int group) implements Action {
    private static final long MAX = 0xffffff00L;

    public ToGroup {
      checkArgument(Integer.toUnsignedLong(group) <= MAX, "group numbers end at %s", MAX);
    }
  }

  /** Overwrites a header field. The value must not have a mask. */
  record SetField(MatchField field) implements Action {}

  /** Adds a VLAN tag of this Ethernet type, {@code 0x8100} or {@code 0x88a8}. */
  record PushVlan(int etherType) implements Action {
    public PushVlan {
      checkArgument(
          etherType == 0x8100 || etherType == 0x88a8, "the type must be 0x8100 or 0x88a8");
    }
  }

  /** Removes the outer VLAN tag. */
  record PopVlan() implements Action {}

  record SetQueue(int queue) implements Action {}

  record DecrementTtl() implements Action {}
}
