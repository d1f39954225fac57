package io.vantage.apps.facts;

import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.HostKey;

/**
 * Some packets must not reach this host as they are. The publisher catches them in the table of
 * {@link Stage#DESTINATIONS} on the host's switch, so they must wait until there is a {@link
 * GuardInPlace}.
 */
public record GuardedHost(HostKey host, Match packets) {}
