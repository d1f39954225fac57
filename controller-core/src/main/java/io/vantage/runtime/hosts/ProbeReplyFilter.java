package io.vantage.runtime.hosts;

import io.vantage.model.Host;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.network.names.DeclaredHost;
import java.util.List;

/**
 * Decides whether to believe a reply to one of the {@link HostProbes}. Thread-safe.
 *
 * <p>These replies bypass the rules of users, so that a rule such as {@code arp,actions=flood}
 * cannot hide a host. But a host on a blocked port must not use that way to take over an address.
 * So a reply that a stored rule would have dropped can only confirm a known or declared host.
 */
public record ProbeReplyFilter(NetworkView view) {

  /**
   * Returns whether a reply counts. The host has the location and address that the reply claims.
   */
  boolean accepts(PacketIn reply, Host host) {
    if (hasRival(host)) {
      return !wouldBeDropped(reply);
    }
    // The cheapest check comes first, because nearly all replies come from known hosts.
    return HostProbes.isKnown(host, view.topology()) || !wouldBeDropped(reply) || isDeclared(host);
  }

  /** Returns whether another host in the same VLAN has the address too. */
  private boolean hasRival(Host host) {
    return host.addresses().stream()
        .flatMap(address -> view.topology().hostsWith(address).stream())
        .anyMatch(other -> other.vlan() == host.vlan() && !other.mac().equals(host.mac()));
  }

  private boolean isDeclared(Host host) {
    return DeclaredHost.all(view).stream()
        .anyMatch(
            declared ->
                declared.mac().equals(host.mac())
                    && declared.port().equals(host.location())
                    && declared.address().filter(host.addresses()::contains).isPresent());
  }

  /**
   * Follows the reply from table to table. It does not follow rewrites, groups or resubmissions.
   */
  private boolean wouldBeDropped(PacketIn reply) {
    PacketFields fields = new PacketFields(reply);
    List<FlowEntry> matching =
        view.flows(
            reply.dpid(), entry -> fields.meets(entry.rule().match()) && applies(entry.rule()));
    int table = 0;
    for (FlowEntry entry : matching) {
      FlowRule rule = entry.rule();
      if (rule.table() >= table) {
        if (rule.gotoTable().isEmpty()) {
          return rule.actions().isEmpty();
        }
        table = rule.gotoTable().getAsInt();
      }
    }
    return false;
  }

  /**
   * Returns false for the rules of the bypass itself, and for those of the segments, which the
   * reply has passed already. The app "forwarding" drops frames only to prevent loops.
   */
  private static boolean applies(FlowRule rule) {
    return !rule.match().equals(Frames.TO_CONTROLLER)
        && !(rule.table() == Stage.SEGMENTS.ordinal()
            && rule.owner().equals(Stage.SEGMENTS.owner()))
        && !rule.owner().equals(Stage.SOURCES.owner());
  }
}
