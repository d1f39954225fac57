package io.vantage.model;

/**
 * The purpose of a flow table, in the order in which packets pass the tables. Each stage has its
 * own table because a packet matches only one rule per table: policies that shared a table would
 * hide each other. {@link SwitchInfo#table} returns the number of that table on a switch.
 */
public enum Stage {
  /** Which packets may pass. Also holds the rules that capture probes. */
  ACCESS,
  /** How much traffic may pass. */
  LIMITS,
  /** Which traffic is copied. */
  MIRRORS,
  /** Which segment a packet belongs to: at the edge it is tagged with the VLAN of its segment. */
  SEGMENTS,
  /**
   * Which host serves packets for a virtual address, one that no host has. Follows the segments
   * because packets leave for that host directly from here.
   */
  SERVICES,
  /** Where the packet goes. */
  FORWARDING
}
