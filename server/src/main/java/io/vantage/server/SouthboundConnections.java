package io.vantage.server;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.rule.FlowKey;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.runtime.Convergence;
import io.vantage.server.admin.SwitchConnections;
import io.vantage.server.admin.SwitchConnectivity;
import io.vantage.server.backup.RestoreGate;
import io.vantage.server.switches.SwitchCounters;
import io.vantage.southbound.SwitchChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Gives the administration access to the switches of the southbound. */
record SouthboundConnections(
    Southbound southbound,
    RestoreGate gate,
    SwitchCounters counters,
    Convergence convergence,
    Supplier<List<String>> refusedVersions,
    Captures captures)
    implements SwitchConnections {
  @Override
  public SwitchConnectivity connectivity(DatapathId dpid) {
    Reachability reachability = southbound.reachability();
    return new SwitchConnectivity(
        reachability.live(dpid),
        reachability.lost(dpid),
        reachability.relay(dpid),
        southbound.duplicates.alarm(dpid),
        reachability.isUnresponsive(dpid));
  }

  @Override
  public Optional<SwitchChannel> channel(DatapathId dpid) {
    return southbound.channel(dpid);
  }

  @Override
  public Optional<GatewaySwitch> gateway(DatapathId dpid) {
    return southbound.gateway(dpid);
  }

  @Override
  public CompletableFuture<Counters<FlowCounters>> rules(
      DatapathId dpid, List<FlowKey> only, boolean fresh) {
    return counters.rules(dpid, only, fresh);
  }

  @Override
  public CompletableFuture<List<PortCounters>> portCounters(DatapathId dpid) {
    return counters.ports(dpid);
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    return southbound.reachability().isSilent(replica);
  }

  @Override
  public List<String> restoreAlarms() {
    return gate.alarms();
  }

  @Override
  public List<String> versionAlarms() {
    return refusedVersions.get();
  }

  @Override
  public CompletableFuture<List<String>> pendingWork() {
    return convergence.pendingWork();
  }
}
