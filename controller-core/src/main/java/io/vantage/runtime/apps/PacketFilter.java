package io.vantage.runtime.apps;

import io.vantage.model.DatapathId;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.List;

/**
 * A kind of packet-in that a handler of a remote app wants.
 *
 * @param switches empty for all switches
 * @param match {@link Match#ANY} stands for the packets that no rule forwards
 * @param failsClosed whether such a packet is dropped if the app does not answer for it
 */
public record PacketFilter(List<DatapathId> switches, Match match, boolean failsClosed) {
  public boolean appliesTo(DatapathId dpid) {
    return switches.isEmpty() || switches.contains(dpid);
  }

  public boolean takes(DatapathId dpid, PacketFields packet) {
    // A filter for all packets does not cover LLDP, which must not be forwarded.
    return appliesTo(dpid)
        && packet.meets(match)
        && (!EthernetHeader.isDiscovery(packet.frame())
            || match.fields().contains(MatchField.LLDP));
  }
}
