package io.vantage.devtools.faults;

import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs whole controllers with apps, a ring of switches with hosts, and clients of the API. */
final class ControllerWorkload implements Workload {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration SET_UP_TIME = Duration.ofSeconds(2);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The recovery timeout after all replicas have restarted. It is longer, because leftover rules
   * then stay on the switches for 20 s.
   */
  private static final Duration BLACKOUT_RECOVERY_TIMEOUT = Duration.ofSeconds(25);

  /**
   * Extra recovery time after a port has flapped. The port is not used until it has been stable for
   * up to 6 s, and a change of master restarts that wait.
   */
  private static final Duration FLAP_DAMPING_TIME = Duration.ofSeconds(12);

  /**
   * Extra time after a switch has dropped rules. Repairs back off for up to 16 s, and then two
   * comparisons of the switch's rules are needed.
   */
  private static final Duration REPAIR_BACK_OFF = Duration.ofSeconds(26);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration ANNOUNCE_INTERVAL = Duration.ofSeconds(4);

  /**
   * The longest time for which the controller queues undeliverable packets. Spoofed packets stop
   * this long before the load ends, so that none is still queued afterwards.
   */
  private static final Duration PACKET_QUEUE_TIME = Duration.ofSeconds(6);

  /** The time to wait for responses, which is longer than the timeout of a change. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The time in which new hosts must be discovered. It allows for a leader transfer, and for a
   * delayed spoofed packet that takes a host's address until the host sends again.
   */
  private static final Duration HOST_DISCOVERY_TIMEOUT = Duration.ofSeconds(2);

  private static final long MAX_STORED_BYTES = 4 << 20;
  private static final long TRAFFIC_INTERVAL_MILLIS = 300;

  private final World world;
  private final Simulation simulation;
  private final RunHistory history;
  private final InvariantChecker checker;
  private final SwitchRing ring;
  private final ApiClients clients;
  private final BackupChecks backups;
  private final ControllerFaults faults;
  private final PacketChecks packets;
  private long nextAnnouncementNanos;

  ControllerWorkload(World world) {
    this.world = world;
    simulation = world.simulation;
    history = world.history;
    checker = new InvariantChecker(simulation, history, world.plan.longestDelay());
    ring = new SwitchRing(simulation, history);
    clients = new ApiClients(world, ring, checker);
    backups = new BackupChecks(world, ring, checker, clients);
    faults = new ControllerFaults(world, ring, backups);
    packets = new PacketChecks(world, ring);
  }

  @Override
  public boolean start() {
    Consumer<SimulatedReplica> created = checker::watch;
    world.start(
        new World.Processes(Optional.empty(), created.andThen(ring::connect), ring::disconnect));
    if (!awaitService(START_TIMEOUT)) {
      return false;
    }
    packets.setUp();
    simulation.sleep(SET_UP_TIME);
    if (awaitService(RECOVERY_TIMEOUT) && awaitPackets()) {
      packets.start();
      world.after(0, () -> sendTraffic(0));
    }
    return history.isClean();
  }

  @Override
  public void addClients(ReplicaId id) {
    clients.callAt(id);
  }

  @Override
  public void inject(Fault fault, FaultInjector replicaFaults) {
    faults.inject(fault, replicaFaults);
  }

  @Override
  public Requests requests() {
    return new Requests(clients.answered(), clients.failed());
  }

  /** Makes the hosts send traffic in turn, until the load ends. */
  private void sendTraffic(int host) {
    ring.hosts.sendTraffic(host % ring.switches.size());
    ring.hosts.announceTemporaryAddress(host % ring.switches.size());
    if (world.millisLeft() > PACKET_QUEUE_TIME.toMillis()) {
      ring.hosts.sendSpoofedPacket();
    }
    world.duringLoad(TRAFFIC_INTERVAL_MILLIS, () -> sendTraffic(host + 1));
  }

  // ---- checks after the faults

  @Override
  public void checkProgressOfMajority() {
    // The runs of the Raft layer check this.
  }

  @Override
  public void checkRecovery() {
    Duration limit = mayAllHaveRestarted() ? BLACKOUT_RECOVERY_TIMEOUT : RECOVERY_TIMEOUT;
    limit = history.has(Fault.Kind.FLAP) ? limit.plus(FLAP_DAMPING_TIME) : limit;
    if (awaitService(
        history.has(Fault.Kind.SWITCH_DROPS_RULES) ? limit.plus(REPAIR_BACK_OFF) : limit)) {
      checkService();
    }
    world.cluster.running().stream()
        .filter(SimulatedReplica::isReady)
        .forEach(replica ->
            clients
                .lost(replica.controller().network().view())
                .forEach(what -> history.violation(replica.id() + " has lost " + what)));
    if (history.isClean() && backups.restoreAfterFaults()) {
      awaitService(RECOVERY_TIMEOUT); // waits until the switches have the restored rules
    }
    world.cluster.running().forEach(this::checkDiskAndQueueSizes);
    world.cluster.running().stream().filter(SimulatedReplica::isReady).forEach(this::checkAlarms);
    if (history.isClean() && awaitPackets()) {
      new LastingFault(world, ring, packets).check();
    }
  }

  private boolean awaitPackets() {
    return world.awaitNo(packets::problems, RECOVERY_TIMEOUT, POLL_INTERVAL);
  }

  private boolean mayAllHaveRestarted() {
    return Stream.of(
            Fault.Kind.BLACKOUT, Fault.Kind.KILL, Fault.Kind.KILL_LEADER, Fault.Kind.LOSE_POWER)
        .anyMatch(history::has);
  }

  /** Checks that new hosts are discovered, and that every client can change every partition. */
  private void checkService() {
    ring.hosts.join();
    world.cluster.running().forEach(clients::callAll);
    SimulatedReplica any = world.cluster.running().iterator().next();
    any.call(
        0,
        controller ->
            controller.cluster().partitions().values().forEach(PartitionLog::compareStates));
    simulation.sleep(RESPONSE_TIMEOUT);
    clients.checkAnswers();
    awaitService(HOST_DISCOVERY_TIMEOUT);
  }

  /**
   * Checks that no replica has raised an alarm. An alarm reports a diverged state or a skipped
   * update, which no injected fault may cause.
   */
  private void checkAlarms(SimulatedReplica replica) {
    for (PartitionLog log : replica.controller().cluster().partitions().values()) {
      log.alarms()
          .forEach(it -> history.violation(replica.id() + " " + log.id() + ": " + it.what()));
    }
  }

  private void checkDiskAndQueueSizes(SimulatedReplica replica) {
    long stored = simulation.disk().size(world.cluster.disk(replica.id()));
    if (stored > MAX_STORED_BYTES) {
      history.violation(replica.id() + " stores " + stored + " bytes");
    }
    world.checkQueues(replica.id());
  }

  /**
   * Waits until the {@link ServiceChecks} pass, and returns whether the run is free of violations.
   */
  private boolean awaitService(Duration limit) {
    nextAnnouncementNanos = simulation.now();
    return world.awaitNo(this::problems, limit, POLL_INTERVAL);
  }

  private List<String> problems() {
    List<String> problems = ServiceChecks.problems(world, ring);
    if (!problems.isEmpty() && simulation.now() >= nextAnnouncementNanos) {
      ring.hosts.sendTraffic();
      nextAnnouncementNanos += ANNOUNCE_INTERVAL.toNanos();
    }
    return problems;
  }
}
