package io.vantage.apps.forwarding.plan;

import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.HostKey;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** What the replicas have told the switches so far, and what the switches have confirmed. */
public interface Installed {
  /**
   * What a switch has been told last.
   *
   * @param isPending whether it has yet to confirm that. It may then still do what it was told
   *     before, which is not known any more
   */
  record Order<T>(T value, boolean isPending) {}

  /** Who has rules that send frames to the fast-failover group of a port. */
  enum GroupUse {
    NOBODY,
    OWN_RULES,
    OTHERS_ONLY
  }

  /**
   * Returns the roles of a switch's ports, by port number. If the rule of a port is being removed,
   * or was meant for an earlier port with that number, its role is {@code NONE} and pending.
   */
  SortedMap<Integer, Order<PortRole>> roles(DatapathId dpid);

  /** Returns whether a switch has yet to confirm the role of one of its ports. */
  default boolean isPending(ConnectPoint port) {
    Order<PortRole> role = roles(port.dpid()).get(port.port());
    return role != null && role.isPending();
  }

  /**
   * Returns the ports by which a switch sends the frames for a host, or empty if it has no rule for
   * them. A rule without ports sends them to the controller.
   */
  Optional<Order<List<Integer>>> route(SwitchInfo sw, HostKey host);

  /** Returns the time until which frames for a host may be on a path that was just changed. */
  Optional<Long> drainingUntilNanos(HostKey host);

  /** Returns false if a switch is sure to ask the controller about frames for unknown hosts. */
  boolean mayFloodUnknownHosts(DatapathId dpid);

  /** Returns the use of a port's fast-failover group, or empty if the port has none. */
  Optional<GroupUse> groupUse(ConnectPoint port);

  /** Returns whether the group of a detour's link leads into that direction of the detour. */
  boolean isChosen(Detour detour);

  /** Returns a switch that has not confirmed its rules for one direction of a detour. */
  Optional<DatapathId> unconfirmedSwitch(Detour detour);

  /** Returns whether a switch may still have a rule of any detour. */
  boolean isOnDetour(DatapathId dpid);

  /** Returns when a switch has last got, lost or confirmed such a rule. */
  long detoursChangedNanos();

  /** Returns whether a switch has the rules that drop the frames of unknown detours. */
  boolean dropsStrayTags(DatapathId dpid);
}
