package io.vantage.apps.support;

import io.vantage.model.DatapathId;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Nat;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the actions and conditions for the connection tracker of Open vSwitch. Each switch has
 * zones of its own, because all bridges of a machine share one table of connections.
 */
public record Tracking(DatapathId dpid) {
  public static final MatchField UNTRACKED = Field.CT_STATE.parse("-trk");

  /** Lets a stateful access list remember a packet's connection. Without one, it does nothing. */
  public static final Action REMEMBER = new Action.Resubmit(Stage.CONNECTIONS.ordinal());

  /** Matches the replies within a known connection, including ICMP errors. */
  public static final MatchField REPLY = Field.CT_STATE.parse("+trk+rpl-inv");

  /** Matches the ICMP errors about a known connection, in either direction. */
  public static final MatchField RELATED = Field.CT_STATE.parse("+trk+rel-inv");

  /** The separate sets of connections of one switch. */
  public enum Zone {
    /** The connections that the access list has allowed. */
    ALLOWED,
    /** Those of them that the router has accepted, so that their source address is not spoofed. */
    ROUTED,
    /** The connections that the outside has opened, whose replies keep their source address. */
    OPENED_OUTSIDE,
    NAT
  }

  private int number(Zone zone) {
    int count = Zone.values().length;
    return 1 + count * (int) Long.remainderUnsigned(dpid.value(), 0xffff / count) + zone.ordinal();
  }

  /** Returns whether an action uses one of the zones of this switch. */
  public boolean isOurs(Action.Conntrack action) {
    return Stream.of(Zone.values()).anyMatch(zone -> number(zone) == action.zone());
  }

  /** Looks up a packet's connection, and continues in a table. */
  public Action lookUp(Zone zone, int table) {
    return action(false, zone, OptionalInt.of(table), Optional.empty());
  }

  /** Remembers a packet's connection, so that its replies are recognised. */
  public Action remember(Zone zone) {
    return action(true, zone, OptionalInt.empty(), Optional.empty());
  }

  /** Remembers a packet's connection, and continues in a table. */
  public Action remember(Zone zone, int table) {
    return action(true, zone, OptionalInt.of(table), Optional.empty());
  }

  /** Updates a packet's connection if it is remembered already. */
  public Action refresh(Zone zone) {
    return action(false, zone, OptionalInt.empty(), Optional.empty());
  }

  /** Replaces the destination of a new connection, and continues in a table. */
  public Action translateDestination(InetAddress address, int port, int table) {
    Nat nat = new Nat(Nat.Direction.DESTINATION, List.of(address), List.of(port), Set.of());
    return action(true, Zone.NAT, OptionalInt.of(table), Optional.of(nat));
  }

  /** Tries to replace a packet's source address, and continues in a table. */
  public Action translateSource(InetAddress address, int table) {
    return action(true, Zone.NAT, OptionalInt.of(table), Optional.of(Nat.source(address)));
  }

  /** Matches the packets that were last looked up in a zone. */
  public MatchField lookedUpIn(Zone zone) {
    return Field.CT_ZONE.is(number(zone));
  }

  /** Applies the translation that a packet's connection already has, and continues in a table. */
  public Action translateBack(int table) {
    return action(false, Zone.NAT, OptionalInt.of(table), Optional.of(Nat.EXISTING));
  }

  private Action action(boolean commit, Zone zone, OptionalInt table, Optional<Nat> nat) {
    return new Action.Conntrack(commit, /* force= */ false, number(zone), table, nat, List.of());
  }
}
