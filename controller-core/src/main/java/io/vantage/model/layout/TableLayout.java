package io.vantage.model.layout;

/**
 * Lists how the built-in apps share a switch: the priorities of their rules, their bits in the
 * metadata field, and their ranges of group and meter IDs. {@link Stage} lists the tables.
 *
 * <p>A switch with a single table holds the rules of all stages in it, so the priorities are also
 * ordered across stages.
 */
public final class TableLayout {
  // Priorities, from lowest to highest. Rules that users add have priority 100 by default.

  /** The first of nine priorities of the app "forwarding". */
  public static final int DESTINATION_PRIORITY = 1;

  /** The priority of the apps "reactive" and "learning-switch". */
  public static final int FORWARDING_PRIORITY = 10;

  public static final int INTENT_PRIORITY = 50;

  /** The first of four priorities for the frames to and from the router. */
  public static final int ROUTER_PRIORITY = 60;

  /** The priority of the rules that send apps the packets that they have requested. */
  public static final int REQUEST_PRIORITY = 90;

  /**
   * The priority for the virtual addresses of the load balancer, in the table of {@link
   * Stage#SERVICES}.
   */
  public static final int SERVICE_PRIORITY = 100;

  /** The rules of an access list, a rate limit or a mirror are above this priority. */
  public static final int POLICY_FLOOR_PRIORITY = 20_000;

  /** The highest priority for the rules of an access list, a rate limit or a mirror. */
  public static final int POLICY_TOP_PRIORITY = 30_000;

  /**
   * The priority of the rules that let a packet skip the limits and mirrors during its second pass
   * through the tables, which happens after the load balancer has rewritten the packet.
   */
  public static final int SECOND_PASS_PRIORITY = POLICY_TOP_PRIORITY + 1;

  /**
   * The priority of the rules that drop frames which could evade a policy, for example with two
   * VLAN tags.
   */
  public static final int EVASION_PRIORITY = POLICY_TOP_PRIORITY + 2;

  /**
   * The first of three priorities that pass packets to the connection tracker, for an access list.
   */
  public static final int TRACKING_PRIORITY = POLICY_TOP_PRIORITY + 3;

  /**
   * The first of two priorities that translate packets from the outside, before any policy sees
   * them.
   */
  public static final int NAT_PRIORITY = TRACKING_PRIORITY + 3;

  /** Added to the priority of a policy rule to get that of its copy for the second pass. */
  public static final int SECOND_PASS_OFFSET = SECOND_PASS_PRIORITY - POLICY_FLOOR_PRIORITY;

  /**
   * The last of the priorities, one per stage, that stop a switch which does not enforce a denial.
   */
  public static final int BLOCK_PRIORITY = 39_987;

  /** The last of twelve priorities that send IP fragments to the controller, two per stage. */
  public static final int FRAGMENT_PRIORITY = 39_999;

  /**
   * The priority of the rules that send link probes and the replies of probed hosts to the
   * controller.
   */
  public static final int PROBE_PRIORITY = 40_000;

  /** The priority of the rules that lead those replies through the table of segments first. */
  public static final int SEGMENT_PROBE_PRIORITY = PROBE_PRIORITY + 1;

  /** The first of four priorities for the detours around links. */
  public static final int DETOUR_PRIORITY = 44_000;

  /** The first of four priorities that carry mirrored copies to another switch. */
  public static final int REMOTE_MIRROR_PRIORITY = 45_000;

  /**
   * The first of sixteen priorities that check the addresses of senders, before anything else sees
   * their frames.
   */
  public static final int PORT_SECURITY_PRIORITY = 50_000;

  /** The third of eight priorities of the app "segments" in its own table. */
  public static final int SEGMENT_PRIORITY = 65_530;

  /**
   * The priority of the rule that sends outgoing frames to the egress table, the last table of the
   * switch.
   */
  public static final int EGRESS_PRIORITY = 65_535;

  // Tables that no Stage numbers by its position.

  /** The first of five tables that hold the users' tables 0 to 4 while a policy needs these. */
  public static final int MOVED_TABLES = 52;

  /** The table in which a packet's way through the {@link #MOVED_TABLES} ends. */
  public static final int END_OF_MOVED_TABLES = 57;

  /** The table of {@link Stage#RECHECK}. */
  public static final int RECHECK_TABLE = 58;

  /** The last table of Open vSwitch, whose rules send checked frames out of their ports. */
  public static final int EGRESS_TABLE = 253;

  /** Returns whether a table is one that the policies need besides the first five. */
  public static boolean isKeptForPolicies(int table) {
    return (table >= MOVED_TABLES && table <= Stage.RECEIVERS.number()) || table == EGRESS_TABLE;
  }

  // Metadata bits.

  /** Marks a fragment whose IP protocol and TCP or UDP ports are in metadata bits 0 to 39. */
  public static final long FRAGMENT_BIT = 1L << 40;

  /** Marks a packet that the load balancer has rewritten and resubmitted. */
  public static final long SECOND_PASS_BIT = 1L << 41;

  /** Marks a frame on its way to the egress table. Its output port is in bits 0 to 31. */
  public static final long EGRESS_BIT = 1L << 42;

  /** Marks a requested packet that no app has claimed, and that continues through the tables. */
  public static final long RESUMED_BIT = 1L << 43;

  /** The bits that the rules of users must not set. */
  public static final long RESERVED_METADATA =
      FRAGMENT_BIT | SECOND_PASS_BIT | EGRESS_BIT | RESUMED_BIT;

  // The first ID of each range of groups and meters.

  public static final int EGRESS_GROUPS = 0x2000_0000;

  public static final int PROTECTION_GROUPS = 1_000_000_000; // The last digits are the port.
  public static final int SERVICE_GROUPS = 0x4000_0000;
  public static final int INTENT_GROUPS = 0x8000_0000;
  public static final int LIMIT_METERS = 60_001;

  private TableLayout() {}
}
