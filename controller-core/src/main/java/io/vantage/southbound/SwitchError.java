package io.vantage.southbound;

/**
 * An OFPT_ERROR message from a switch.
 *
 * @param text the names of the type and code in the specification, for example {@code
 *     OFPET_FLOW_MOD_FAILED/OFPFMFC_TABLE_FULL}
 * @param kind what the error means. Unlike the numbers, it is the same in all OpenFlow versions.
 */
public record SwitchError(int type, int code, String text, Kind kind) {
  /** The errors that Vantage handles in a special way. */
  public enum Kind {
    /** The switch and the controller could not agree on a connection. */
    HELLO_FAILED,
    /** The controller has the slave role, so it may not change the switch. */
    IS_SLAVE,
    /** A role request had an older generation ID than the switch has seen. */
    STALE_GENERATION,
    /** The flow table has no room for the rule. */
    TABLE_FULL,
    /** The message refers to a port that the switch does not have. */
    BAD_PORT,
    /** The group or meter to be added exists already. */
    ALREADY_EXISTS,
    /** The group or meter to be modified does not exist. */
    NOT_FOUND,
    /** The group cannot be deleted, because another group refers to it. */
    GROUP_IN_USE,
    /** An action needs a header that the match does not require. */
    MATCH_INCONSISTENT,
    /** Any other error. */
    OTHER
  }

  /** Returns the text, with advice if the name of the error does not explain it. */
  public String explanation() {
    return kind == Kind.MATCH_INCONSISTENT
        ? text
            + " (an action needs a header that the match does not require. For example, dec_ttl needs ip, and pop_vlan needs dl_vlan=N or vlan_vid=any)"
        : text;
  }
}
