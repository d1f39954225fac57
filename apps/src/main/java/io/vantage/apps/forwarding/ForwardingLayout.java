package io.vantage.apps.forwarding;

import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.OwnRules;
import java.util.Optional;

/**
 * The priorities of the app "forwarding", and the keys of its rules towards hosts. The priorities
 * are also ordered across tables, because some switches have only one.
 */
final class ForwardingLayout {

  // In the table of destinations.
  static final int TO_UNKNOWN_HOST = TableLayout.DESTINATION_PRIORITY;
  private static final int TO_HOST_IN_ANY_VLAN = TO_UNKNOWN_HOST + 1;
  private static final int TO_HOST = TO_HOST_IN_ANY_VLAN + 1;
  static final int FLOOD_FROM_PORT = TO_HOST + 1;
  static final int EXCEPTION = FLOOD_FROM_PORT + 1;

  // In the table of floods, whose outputs have the priority EXCEPTION.
  static final int NOT_FLOODED = EXCEPTION + 1;
  static final int BPDUS = NOT_FLOODED + 1;

  // In the table of sources.
  static final int UNKNOWN_SOURCE = TableLayout.DESTINATION_PRIORITY + 1;
  static final int KNOWN_SOURCE = UNKNOWN_SOURCE + 1;
  static final int UNKNOWN_ADDRESS = KNOWN_SOURCE + 1;
  static final int KNOWN_ADDRESS = UNKNOWN_ADDRESS + 1;
  static final int FROM_LINK = KNOWN_ADDRESS + 1;
  static final int ADDRESS_REQUEST = FROM_LINK + 1;
  static final int FROM_BLOCKED_LAN = Math.max(ADDRESS_REQUEST, BPDUS) + 1;
  static final int PROBES = FROM_BLOCKED_LAN + 1;

  private ForwardingLayout() {}

  /**
   * Returns a builder for the rule that carries frames towards a host. A switch with one table
   * keeps priority tags, so its rule for an untagged host ignores the VLAN.
   */
  static FlowRule.Builder ruleTo(SwitchInfo sw, HostKey host) {
    MatchField toHost = Field.ETH_DST.is(host.mac());
    return host.vlan() == 0 && !sw.hasAllTables()
        ? DesiredRules.rule(
            sw, Stage.DESTINATIONS, TO_HOST_IN_ANY_VLAN, Match.of(toHost), Purpose.NONE)
        : DesiredRules.rule(
            sw,
            Stage.DESTINATIONS,
            TO_HOST,
            Match.of(toHost, Field.VLAN_VID.is(host.vlan())),
            Purpose.NONE);
  }

  /** Returns a switch's stored rule towards a host, unless it is being removed. */
  static Optional<FlowEntry> storedRuleTo(OwnRules rules, SwitchInfo sw, HostKey host) {
    return rules.get(ruleTo(sw, host).build().key());
  }

  /**
   * Returns the host of a rule that {@link #ruleTo} has built, or empty for any other rule of the
   * app.
   */
  static Optional<HostKey> destinationOf(FlowRule rule) {
    if (rule.priority() > TO_HOST || rule.priority() == TO_UNKNOWN_HOST) {
      return Optional.empty();
    }
    int vlan = rule.match().get(Field.VLAN_VID).map(MatchField::number).orElse(0);
    return rule.match().get(Field.ETH_DST).map(to -> new HostKey(to.mac(), vlan));
  }
}
