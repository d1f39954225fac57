package io.vantage.apps.support;

import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.MatchField;
import io.vantage.model.Nat;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Builds the actions and conditions for the connection tracker of Open vSwitch. Each switch has two
 * zones of its own, one for the access list and one for NAT, because all bridges of a machine share
 * one table of connections.
 */
public record Tracking(DatapathId dpid) {
  public static final MatchField UNTRACKED = Field.CT_STATE.parse("-trk");

  /** Matches the replies within a known connection, including ICMP errors. */
  public static final MatchField REPLY = Field.CT_STATE.parse("+trk+rpl-inv");

  private int accessZone() {
    return 2 + 2 * (int) Long.remainderUnsigned(dpid.value(), 0x7fff);
  }

  /** Returns whether an action uses one of the two zones. */
  public boolean isOurs(Action.Conntrack action) {
    return action.zone() == accessZone() || action.zone() == accessZone() + 1;
  }

  /** Looks up a packet's connection for the access list, and continues in a table. */
  public Action lookUp(int table) {
    return action(false, accessZone(), OptionalInt.of(table), Optional.empty());
  }

  /** Remembers a packet's connection, so that the access list recognises its replies. */
  public Action remember() {
    return action(true, accessZone(), OptionalInt.empty(), Optional.empty());
  }

  /** Replaces a packet's source address. */
  public Action translateSource(InetAddress address) {
    return action(true, accessZone() + 1, OptionalInt.empty(), Optional.of(Nat.source(address)));
  }

  /**
   * Remembers a connection that the outside has opened, so that {@link #translateSource} leaves its
   * replies alone.
   */
  public Action exemptFromNat() {
    return action(true, accessZone() + 1, OptionalInt.empty(), Optional.empty());
  }

  /** Restores the destination of a reply to {@link #translateSource}, and continues in a table. */
  public Action translateBack(int table) {
    return action(false, accessZone() + 1, OptionalInt.of(table), Optional.of(Nat.EXISTING));
  }

  private static Action action(boolean commit, int zone, OptionalInt table, Optional<Nat> nat) {
    return new Action.Conntrack(commit, /* force= */ false, zone, table, nat, List.of());
  }
}
