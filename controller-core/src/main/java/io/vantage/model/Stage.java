package io.vantage.model;

/**
 * The purpose of a flow table. Packets pass the stages in this order.
 *
 * <p>Each stage has its own table, because a packet matches only one rule per table, so policies
 * that shared a table would hide each other. {@link SwitchInfo#table} returns the table number of a
 * stage.
 */
public enum Stage {
  /** Decides which packets may pass. It also holds the rules that capture discovery probes. */
  ACCESS,
  /** Limits how much traffic may pass. */
  LIMITS,
  /** Copies traffic to mirror ports. */
  MIRRORS,
  /**
   * Decides which segment (an isolated group of hosts, see the app "segments") a packet belongs to.
   * At an edge port, this table tags the packet with the segment's VLAN.
   */
  SEGMENTS,
  /**
   * Decides which host serves a virtual address of the load balancer. This table comes after {@link
   * #SEGMENTS}, because it sends packets directly to that host.
   */
  SERVICES,
  /** Decides where the packet goes. */
  FORWARDING
}
