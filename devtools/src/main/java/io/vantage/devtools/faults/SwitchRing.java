package io.vantage.devtools.faults;

import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.reachability.SwitchRelays;
import io.vantage.server.Controller;
import io.vantage.simulator.Simulation;
import io.vantage.southbound.SwitchListener;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A ring of simulated switches with hosts. Every switch connects to every running replica. */
final class SwitchRing {
  private static final int SWITCHES = 4;
  private static final int PORTS = 3;

  static final int EAST = 1;
  static final int WEST = 2;

  final List<FaultySwitch> switches = new ArrayList<>();
  final SimulatedHosts hosts;
  private final List<MastershipChecker> masters = new ArrayList<>();
  private final Map<SwitchListener, Controller> controllers = new HashMap<>();

  SwitchRing(Simulation simulation, RunHistory history) {
    ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    SplittableRandom random = simulation.random("switches");
    for (int number = 1; number <= SWITCHES; number++) {
      MastershipChecker master =
          new MastershipChecker(new DatapathId(number), controllers::get, history::violation);
      Duration distance = Duration.ofNanos(500_000L << random.nextInt(7));
      masters.add(master);
      switches.add(new FaultySwitch(time, number, PacketChecks.PORT, distance, random, master));
    }
    for (int i = 0; i < SWITCHES; i++) {
      switches.get(i).wire(EAST, next(i), WEST);
    }
    hosts = new SimulatedHosts(List.copyOf(switches), simulation.random("sendSpoofedPacket"));
  }

  void connect(SimulatedReplica replica) {
    controllers.put(replica.controller().southbound(), replica.controller());
    replica
        .controller()
        .southbound()
        .setRelays((dpid, via) -> relay(dpid, replica.controller().southbound(), via));
    switches.forEach(sw -> sw.connect(replica.controller().southbound(), replica.switchLoop()));
  }

  void disconnect(SimulatedReplica replica) {
    Southbound southbound = replica.controller().southbound();
    switches.forEach(sw -> sw.disconnect(southbound));
    controllers.remove(southbound);
  }

  private CompletableFuture<Void> relay(DatapathId dpid, SwitchListener to, ReplicaId via) {
    return controllers.values().stream()
        .filter(each -> each.cluster().local().equals(via) && controllers.containsKey(to))
        .findFirst()
        .map(relay -> switches.get((int) dpid.value() - 1).relay(to, relay.southbound()))
        .orElseGet(() ->
            new CompletableFuture<Void>()
                .orTimeout(SwitchRelays.OPEN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Returns a replica that relays a switch to its master. */
  Optional<ReplicaId> relayingReplica() {
    return switches.stream()
        .flatMap(sw -> sw.relayingReplica().stream())
        .map(southbound -> controllers.get(southbound).cluster().local())
        .findFirst();
  }

  /** Silently cuts a replica off from all switches, or connects it again. */
  void setControlCut(SimulatedReplica replica, boolean isCut) {
    switches.forEach(sw -> sw.cut(replica.controller().southbound(), isCut));
  }

  private FaultySwitch next(int number) {
    return switches.get((number + 1) % switches.size());
  }

  /** Unplugs the cable from a switch to the next one, or plugs it in again. */
  void setCable(int number, boolean pluggedIn) {
    switches.get(number).setPort(EAST, pluggedIn);
    next(number).setPort(WEST, pluggedIn);
  }

  /** Brings one port of a switch up or down. The other end of its link does not notice. */
  void setPort(int number, int port, boolean up) {
    switches.get(number).setPort(1 + port % PORTS, up);
  }

  /** Makes the link from a switch to the next one drop all frames, or carry them again. */
  void setSilent(int number, boolean bothWays, boolean silent) {
    next(number).setSilent(WEST, silent);
    switches.get(number).setSilent(EAST, silent && bothWays);
  }

  void restartSwitch(int number) {
    masters.get(number).forget();
    switches.get(number).restart();
  }

  /** Returns the links between the switches, in both directions. */
  List<Link> links() {
    List<Link> links = new ArrayList<>();
    for (int number = 0; number < switches.size(); number++) {
      Link link = new Link(switches.get(number).at(EAST), next(number).at(WEST));
      links.add(link);
      links.add(link.reversed());
    }
    return links;
  }
}
