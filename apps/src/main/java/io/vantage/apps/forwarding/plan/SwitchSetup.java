package io.vantage.apps.forwarding.plan;

import io.vantage.apps.forwarding.protection.Failover;
import java.util.List;
import java.util.SortedMap;

/**
 * What a switch should do now, apart from its routes towards hosts.
 *
 * @param roles the roles of the ports that have a flood rule, by port number
 * @param groups the fast-failover groups of the ports
 * @param floodsUnknownHosts whether the switch floods the frames for which it has no route
 */
public record SwitchSetup(
    SortedMap<Integer, PortRole> roles, List<Failover> groups, boolean floodsUnknownHosts) {}
