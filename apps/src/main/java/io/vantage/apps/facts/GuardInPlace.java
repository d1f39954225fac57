package io.vantage.apps.facts;

import io.vantage.model.DatapathId;
import io.vantage.network.topology.HostKey;

/** This switch has confirmed the rule for a {@link GuardedHost}. */
public record GuardInPlace(HostKey host, DatapathId dpid) {}
