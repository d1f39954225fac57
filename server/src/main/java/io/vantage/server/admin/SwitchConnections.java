package io.vantage.server.admin;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.rule.FlowKey;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.southbound.SwitchChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reaches the switches themselves, rather than their replicated state. All methods are thread-safe
 * and never block.
 */
public interface SwitchConnections {
  /** Returns through which replicas a switch can be reached. */
  SwitchConnectivity connectivity(DatapathId dpid);

  /** Returns this replica's own connection to a switch. */
  Optional<SwitchChannel> channel(DatapathId dpid);

  /** Returns the part of a switch that an external controller attaches to. */
  Optional<GatewaySwitch> gateway(DatapathId dpid);

  /**
   * Returns the rules on a switch, as {@link io.vantage.server.switches.SwitchCounters#rules} does.
   */
  CompletableFuture<Counters<FlowCounters>> rules(
      DatapathId dpid, List<FlowKey> only, boolean fresh);

  /** Reads the port counters of a switch, whichever replica is its master. */
  CompletableFuture<List<PortCounters>> portCounters(DatapathId dpid);

  /** Returns whether a replica has stopped answering this one's reports about its switches. */
  boolean isUnreachable(ReplicaId replica);

  /** Describes the switches that this replica has refused for their OpenFlow version. */
  List<String> versionAlarms();

  /** Describes the switches that this replica leaves alone until the cluster has been restored. */
  List<String> restoreAlarms();

  /**
   * Returns what the switches have not caught up with, as {@link
   * io.vantage.runtime.Convergence#pendingWork} does.
   */
  CompletableFuture<List<String>> pendingWork();

  /** Returns the captures of this replica's OpenFlow messages. */
  Captures captures();
}
