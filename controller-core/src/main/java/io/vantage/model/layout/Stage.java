package io.vantage.model.layout;

import java.util.Optional;

/**
 * Declares the pipeline: each flow table with its name, its owner and its successor. Up to {@link
 * #CONNECTIONS}, the position of a constant is the number of its table.
 *
 * <p>Each policy has its own table, because a packet matches only one rule per table, so policies
 * that shared a table would hide each other. Switches with few tables merge all stages, so ask
 * {@link io.vantage.model.SwitchInfo#table} for the number on a given switch.
 */
public enum Stage {
  /** Decides which packets may pass. It also holds the rules that capture discovery probes. */
  ACCESS("acl"),
  /** Limits how much traffic may pass. */
  LIMITS("limits"),
  /** Copies traffic to mirror ports. */
  MIRRORS("mirror"),
  /**
   * Decides which segment (an isolated group of hosts) a packet belongs to. At an edge port, this
   * table tags the packet with the segment's VLAN.
   */
  SEGMENTS("segments"),
  /**
   * Decides which host serves a virtual address of the load balancer. This table comes after {@link
   * #SEGMENTS}, because it sends packets directly to that host.
   */
  SERVICES("balancer"),
  /**
   * Holds the rules with which operators and intents forward packets. It also stands for the
   * {@linkplain AppStage tables of apps}, which a packet passes before it leaves this stage.
   */
  FORWARDING("users"),
  /** Sends the controller a copy of a frame whose sender is new, has moved or has a new address. */
  SOURCES("forwarding"),
  /**
   * Forwards by the destination's MAC address. A packet that matches nothing goes to the
   * controller.
   */
  DESTINATIONS("forwarding"),
  /** Floods the frames that {@link #DESTINATIONS} sends here. */
  FLOOD("forwarding"),
  /**
   * Checks the source address of the packets to the router, which {@link #DESTINATIONS} sends here.
   */
  REVERSE_PATHS("router"),
  /** Chooses the next hop of the packets that have passed {@link #REVERSE_PATHS}. */
  ROUTES("router"),
  /**
   * Readdresses a frame from {@link #ROUTES} to its next hop, and returns it to {@link
   * #FORWARDING}.
   */
  NEIGHBOURS("router"),
  /** Sends a packet to the outside, unless the translation of its source address has failed. */
  NAT("router"),
  /** Remembers the connection of a packet that {@link #ACCESS} has allowed. */
  CONNECTIONS("acl"),
  /**
   * Applies the access list again to a packet that is about to leave by an edge port, if {@link
   * #ACCESS} may not have seen it in this form. It comes after the tables of all who forward,
   * because Open vSwitch counts each step back to an earlier table as a nested one.
   */
  RECHECK("acl"),
  /**
   * Keeps such a packet from the denied hosts at that port, even if it is not addressed to them.
   */
  RECEIVERS("acl");

  private final String owner;

  Stage(String owner) {
    this.owner = owner;
  }

  /** Returns the name of the built-in app that the table is for, or "users". */
  public String owner() {
    return owner;
  }

  /** Returns the number of this table on a switch that has all tables. */
  public int number() {
    return compareTo(RECHECK) < 0
        ? ordinal()
        : TableLayout.RECHECK_TABLE + ordinal() - RECHECK.ordinal();
  }

  /** Returns where a packet continues if it matches no rule, or empty if its way ends here. */
  public Optional<Stage> successor() {
    return compareTo(DESTINATIONS) < 0 ? Optional.of(values()[ordinal() + 1]) : Optional.empty();
  }

  /** Returns whether users must keep their rules out of this table while its owner runs. */
  public boolean isReserved() {
    return compareTo(FORWARDING) > 0;
  }
}
