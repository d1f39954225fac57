package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.PartitionLog;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs one fault-injection test. It starts a simulated cluster, injects the faults of a {@link
 * Plan} under load, and checks that the cluster recovers.
 */
final class FaultRun {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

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

  /**
   * The outcome of a run.
   *
   * @param history the faults that were injected, and their consequences
   * @param faultCounts how often each kind of fault was injected
   * @param runHash a hash of all events of the simulation
   */
  record Outcome(
      Plan plan,
      List<String> violations,
      List<String> history,
      Map<String, Integer> faultCounts,
      int answered,
      int failed,
      int leadersElected,
      int snapshotsRestored,
      double seconds,
      long runHash) {
    /**
     * Returns the outcome of a run that did not finish, for example because a task never returned.
     */
    static Outcome stuck(Plan plan, Throwable cause) {
      String why = Throwables.getStackTraceAsString(cause);
      List<String> planned = plan.faults().stream().map(Fault::toString).toList();
      return new Outcome(plan, List.of(why), planned, Map.of(), 0, 0, 0, 0, 0, 0);
    }

    boolean isClean() {
      return violations.isEmpty();
    }
  }

  private final Plan plan;
  private final Simulation simulation;
  private final InvariantChecker checker;
  private final World world;
  private final ApiClients clients;
  private final RunHistory history;
  private final MemberChanges members;
  private final BackupChecks backups;
  private final FaultInjector faults;
  private long loadEnd;

  private FaultRun(Plan plan, Simulation simulation, Path directory) {
    this.plan = plan;
    this.simulation = simulation;
    this.checker = new InvariantChecker(simulation, plan.longestFreeze());
    this.history = new RunHistory(simulation);
    this.world = new World(simulation, plan, directory, checker, history);
    this.clients = new ApiClients(world, checker);
    this.members = new MemberChanges(world, history, checker, id -> clients.callAt(id, loadEnd));
    this.backups = new BackupChecks(world, checker, clients, history);
    this.faults = new FaultInjector(world, history, members, backups, plan.partitions());
  }

  /**
   * Runs a plan.
   *
   * @param scratch the directory in which a temporary directory is created, preferably in memory
   * @param steps receives one line for each event of the simulation
   * @throws IllegalStateException if this JVM cannot run simulations
   */
  static Outcome run(Plan plan, Path scratch, Optional<Consumer<String>> steps) throws Exception {
    Path directory = Files.createTempDirectory(scratch, "fault-test-");
    try (Simulation simulation = new Simulation(plan.seed())) {
      steps.ifPresent(simulation::record);
      try {
        return simulation.run(() -> new FaultRun(plan, simulation, directory).execute());
      } catch (RuntimeException | Error stuck) {
        return Outcome.stuck(plan, stuck);
      }
    } finally {
      Scratch.delete(directory);
    }
  }

  private Outcome execute() {
    world.cluster.ids().forEach(world::launch);
    if (awaitService(START_TIMEOUT)) {
      long begin = simulation.now();
      loadEnd = begin + Plan.LOAD_MILLIS * 1_000_000;
      world.setNoise(plan.noisy());
      world.cluster.ids().forEach(id -> clients.callAt(id, loadEnd));
      sendTraffic(0, loadEnd);
      for (Fault fault : plan.faults()) {
        simulation.sleep(Duration.ofNanos(begin + fault.atMillis() * 1_000_000 - simulation.now()));
        faults.inject(fault);
      }
      simulation.sleep(Duration.ofNanos(loadEnd - simulation.now()));
      recover();
    }
    return new Outcome(
        plan,
        List.copyOf(checker.violations()),
        history.lines(),
        history.faults(),
        clients.answered(),
        clients.failed(),
        checker.leadersElected(),
        checker.snapshotsRestored(),
        simulation.now() / 1e9,
        simulation.runHash());
  }

  /** Makes the hosts send traffic in turn, until the given time. */
  private void sendTraffic(int host, long until) {
    if (simulation.now() < until) {
      world.hosts.sendTraffic(host % world.switches.size());
      if (simulation.now() < until - PACKET_QUEUE_TIME.toNanos()) {
        world.hosts.sendSpoofedPacket();
      }
      simulation.at(
          simulation.now() + TRAFFIC_INTERVAL_MILLIS * 1_000_000,
          () -> sendTraffic(host + 1, until));
    }
  }

  // ---- checks after the faults

  private void recover() {
    history.add("all faults end");
    world.cluster.network().heal();
    world.setNoise(false);
    faults.endAll();
    world.cluster.ids().forEach(world::launch);
    members.finish();
    Duration limit =
        history.has(Fault.Kind.BLACKOUT) ? BLACKOUT_RECOVERY_TIMEOUT : RECOVERY_TIMEOUT;
    limit = history.has(Fault.Kind.FLAP) ? limit.plus(FLAP_DAMPING_TIME) : limit;
    if (awaitService(
        history.has(Fault.Kind.SWITCH_DROPS_RULES) ? limit.plus(REPAIR_BACK_OFF) : limit)) {
      checkService();
    }
    world.cluster.running().stream()
        .filter(SimulatedReplica::isReady)
        .forEach(
            replica ->
                clients
                    .lost(replica.controller().network().view())
                    .forEach(what -> checker.violation(replica.id() + " has lost " + what)));
    if (checker.violations().isEmpty() && backups.restoreAfterFaults()) {
      awaitService(RECOVERY_TIMEOUT); // waits until the switches have the restored rules
    }
    world.cluster.running().forEach(this::checkDiskAndQueueSizes);
    world.cluster.running().stream().filter(SimulatedReplica::isReady).forEach(this::checkAlarms);
  }

  /** Checks that new hosts are discovered, and that every client can change every partition. */
  private void checkService() {
    world.hosts.join();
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
          .forEach(it -> checker.violation(replica.id() + " " + log.id() + ": " + it.what()));
    }
  }

  private void checkDiskAndQueueSizes(SimulatedReplica replica) {
    long stored = simulation.disk().size(world.cluster.disk(replica.id()));
    if (stored > MAX_STORED_BYTES) {
      checker.violation(replica.id() + " stores " + stored + " bytes");
    }
    world.checkQueues(replica.id());
  }

  /**
   * Waits until the {@link ServiceChecks} pass, and reports a violation if they do not pass in
   * time.
   */
  private boolean awaitService(Duration limit) {
    long end = simulation.now() + limit.toNanos();
    long nextTraffic = simulation.now();
    List<String> problems = ServiceChecks.problems(world);
    while (simulation.now() < end && !problems.isEmpty()) {
      if (simulation.now() >= nextTraffic) {
        world.hosts.sendTraffic();
        nextTraffic += ANNOUNCE_INTERVAL.toNanos();
      }
      simulation.sleep(POLL_INTERVAL);
      problems = ServiceChecks.problems(world);
    }
    problems.forEach(problem -> checker.violation("after " + limit.toSeconds() + " s: " + problem));
    return problems.isEmpty();
  }
}
