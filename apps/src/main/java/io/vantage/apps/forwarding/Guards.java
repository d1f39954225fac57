package io.vantage.apps.forwarding;

import io.vantage.apps.facts.GuardInPlace;
import io.vantage.apps.facts.GuardedHost;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.Recomputation;
import java.util.Optional;

/** Knows the packets that another app must handle before they reach their host. Thread-safe. */
record Guards(Facts<GuardedHost> hosts, Facts<GuardInPlace> inPlace) implements Input {
  Guards(AppContext context) {
    this(new Facts<>(context, GuardedHost.class), new Facts<>(context, GuardInPlace.class));
  }

  @Override
  public void watch(AppContext context, Recomputation rules) {
    hosts.affecting((fact, outdated) -> outdated.request(fact.host())).watch(context, rules);
    inPlace.affecting((fact, outdated) -> outdated.request(fact.host())).watch(context, rules);
  }

  /** Returns the packets that a switch must not deliver to a host directly. */
  Optional<Match> packets(DatapathId dpid, Host host) {
    return host.location().dpid().equals(dpid)
        ? hosts.all().stream()
            .filter(each -> each.host().equals(HostKey.of(host)))
            .map(GuardedHost::packets)
            .findFirst()
        : Optional.empty();
  }

  boolean isInPlace(Host host) {
    return inPlace.all().contains(new GuardInPlace(HostKey.of(host), host.location().dpid()));
  }
}
