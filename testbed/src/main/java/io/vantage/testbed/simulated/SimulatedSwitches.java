package io.vantage.testbed.simulated;

import io.vantage.datapath.ControllerRoles;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.topology.TopologySpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The switches and links of a topology in a simulation. They forward with the same {@link Datapath}
 * as emulated switches, and each is at its own distance from each replica. Switches take no CPU
 * time.
 */
public final class SimulatedSwitches {
  private static final long EXPIRY_PERIOD_NANOS = 1_000_000_000;

  private final Simulation simulation;
  private final Map<Long, Switch> switches = new LinkedHashMap<>();
  private final Map<TopologySpec.End, TopologySpec.SwitchLink> links = new HashMap<>();

  /** Builds the network, whose switches are not connected to any replica yet. */
  public SimulatedSwitches(Simulation simulation, TopologySpec topology) {
    this.simulation = simulation;
    topology
        .switches()
        .forEach(node ->
            switches.put(
                node.datapathId(),
                new Switch(node.datapathId(), EmulatedNetwork.portsOf(node, topology))));
    topology
        .links()
        .forEach(link -> Stream.of(link.a(), link.b()).forEach(end -> links.put(end, link)));
    // Real switches do not all expire their rules at the same moment.
    SplittableRandom random = simulation.random("expiry");
    switches
        .values()
        .forEach(sw -> expireRulesAfter(random.nextLong(EXPIRY_PERIOD_NANOS), sw.datapath));
  }

  private void expireRulesAfter(long nanos, Datapath datapath) {
    simulation.at(
        simulation.now() + nanos,
        () -> {
          datapath.expire();
          expireRulesAfter(EXPIRY_PERIOD_NANOS, datapath);
        });
  }

  public Datapath datapath(long datapathId) {
    return switches.get(datapathId).datapath;
  }

  /**
   * Connects a switch to a replica.
   *
   * @param packetInCost returns the additional CPU time that a packet-in costs the replica
   */
  public void connect(
      long datapathId,
      SimulatedReplica replica,
      SimulatedConnection.Delays delays,
      Function<PacketIn, Duration> packetInCost) {
    Switch sw = switches.get(datapathId);
    new SimulatedConnection(
            simulation, sw.dpid, sw.datapath, sw.controllers, replica, delays, packetInCost)
        .open();
  }

  /** Closes the connections for which the condition holds. */
  public void disconnect(Predicate<SimulatedConnection> which) {
    switches.values().stream()
        .flatMap(sw -> sw.controllers.all().stream())
        .filter(which)
        .toList()
        .forEach(SimulatedConnection::cut);
  }

  /** Brings both ports of a link up or down. */
  public void setLinkState(TopologySpec.SwitchLink link, boolean up) {
    for (TopologySpec.End end : List.of(link.a(), link.b())) {
      Switch sw = switches.get(end.datapathId());
      Port port = sw.datapath.setPortState(end.port(), up);
      sw.controllers
          .all()
          .forEach(channel -> channel.report(listener -> listener.portChanged(channel, port)));
    }
  }

  private final class Switch implements Datapath.Outlet {
    private final DatapathId dpid;
    private final Datapath datapath;
    private final ControllerRoles<SimulatedConnection> controllers = new ControllerRoles<>();

    Switch(long datapathId, List<Port> ports) {
      this.dpid = new DatapathId(datapathId);
      this.datapath = new Datapath(dpid, ports, simulation::now, this);
    }

    @Override
    public void transmit(int port, Frame frame) {
      TopologySpec.End from = new TopologySpec.End(dpid.value(), port);
      TopologySpec.SwitchLink link = links.get(from);
      if (link != null && !frame.isLooping()) {
        TopologySpec.End to = link.a().equals(from) ? link.b() : link.a();
        Frame crossed = frame.afterHop();
        simulation.at(
            simulation.now() + link.delay().toNanos(),
            () -> datapath(to.datapathId()).receive(to.port(), crossed));
      }
    }

    @Override
    public void packetIn(PacketIn packet) {
      controllers.listening().forEach(channel -> channel.packetIn(packet));
    }

    @Override
    public void flowRemoved(FlowRemoved removed) {
      controllers
          .listening()
          .forEach(channel -> channel.report(listener -> listener.flowRemoved(channel, removed)));
    }
  }
}
