package io.vantage.apps.forwarding;

import io.vantage.apps.facts.GuardInPlace;
import io.vantage.apps.facts.GuardedHost;
import io.vantage.apps.facts.SegmentVlan;
import io.vantage.apps.facts.VirtualAddress;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import java.util.Optional;
import java.util.stream.Stream;

/** The facts of other apps that the rules of "forwarding" depend on. Thread-safe. */
record OtherApps(
    Facts<SegmentVlan> segments,
    Facts<VirtualAddress> virtualAddresses,
    Facts<GuardedHost> guardedHosts,
    Facts<GuardInPlace> guardsInPlace)
    implements Input {

  OtherApps(InternalContext context) {
    this(
        new Facts<>(context, SegmentVlan.class),
        new Facts<>(context, VirtualAddress.class),
        new Facts<>(context, GuardedHost.class),
        new Facts<>(context, GuardInPlace.class));
  }

  @Override
  public void watch(InternalContext context, Recomputation rules) {
    Stream.of(
            segments,
            virtualAddresses,
            guardedHosts.affecting((fact, outdated) -> outdated.request(fact.host())),
            guardsInPlace.affecting((fact, outdated) -> outdated.request(fact.host())))
        .forEach(input -> input.watch(context, rules));
  }

  /** Returns the packets that another app must handle before a switch delivers them to a host. */
  Optional<Match> guardedPackets(DatapathId dpid, Host host) {
    return host.location().dpid().equals(dpid)
        ? guardedHosts.all().stream()
            .filter(each -> each.host().equals(HostKey.of(host)))
            .map(GuardedHost::packets)
            .findFirst()
        : Optional.empty();
  }

  /** Returns whether there are such packets, and the switch lacks that app's rule for them. */
  boolean awaitsGuard(DatapathId dpid, Host host) {
    return guardedPackets(dpid, host).isPresent()
        && !guardsInPlace.all().contains(new GuardInPlace(HostKey.of(host), dpid));
  }
}
