package io.vantage.server.rest;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.rule.FlowKey;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.server.admin.SwitchConnections;
import io.vantage.server.admin.SwitchConnectivity;
import io.vantage.southbound.SwitchChannel;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The connections of a replica that no switch has reached. Tests override what they need. */
class NoSwitches implements SwitchConnections {
  @Override
  public SwitchConnectivity connectivity(DatapathId dpid) {
    return new SwitchConnectivity(List.of(), List.of(), Optional.empty(), Optional.empty(), false);
  }

  @Override
  public Optional<SwitchChannel> channel(DatapathId dpid) {
    return Optional.empty();
  }

  @Override
  public Optional<GatewaySwitch> gateway(DatapathId dpid) {
    return Optional.empty();
  }

  @Override
  public CompletableFuture<Counters<FlowCounters>> rules(
      DatapathId dpid, List<FlowKey> only, boolean fresh) {
    return CompletableFuture.completedFuture(new Counters<>(Instant.EPOCH, List.of()));
  }

  @Override
  public CompletableFuture<List<PortCounters>> portCounters(DatapathId dpid) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    return false;
  }

  @Override
  public List<String> restoreAlarms() {
    return List.of();
  }

  @Override
  public List<String> versionAlarms() {
    return List.of();
  }

  @Override
  public CompletableFuture<List<String>> pendingWork() {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public Captures captures() {
    return new Captures(Clock.systemUTC());
  }
}
