package io.vantage.apps.forwarding.protection;

import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import java.util.Optional;

/**
 * The fast-failover group of a port.
 *
 * @param usesLink whether the port itself is the first choice. It is not if the controller knows
 *     that the link has failed, which the switch may not have noticed
 */
public record Failover(ConnectPoint port, boolean usesLink, Optional<Detour> detour) {}
