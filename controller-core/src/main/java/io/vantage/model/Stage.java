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
   * Decides which segment a packet belongs to. At the edge, it tags the packet with the segment's
   * VLAN.
   */
  SEGMENTS,
  /**
   * Decides which host serves a virtual address. It comes after the segments, because packets are
   * sent to that host directly from here.
   */
  SERVICES,
  /** Decides where the packet goes. */
  FORWARDING
}
