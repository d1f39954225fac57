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

/** One life of a cluster: its plan, its outcome, and the checks at its end. */
final class FaultRun {
  private static final Duration START = Duration.ofMinutes(1);

  private static final Duration RECOVERY = Duration.ofSeconds(10);

  /** The same after a restart of all replicas, when unwanted rules stay for 20 s. */
  private static final Duration RESTART = Duration.ofSeconds(25);

  /** A port that has flapped must be calm for up to 6 s, and again after a change of master. */
  private static final Duration DAMPING = Duration.ofSeconds(12);

  /** Futile repairs pause for up to 16 s, and two comparisons follow. */
  private static final Duration BRAKE = Duration.ofSeconds(26);

  private static final Duration GLANCE = Duration.ofMillis(200);
  private static final Duration SILENCE = Duration.ofSeconds(4);

  /** Longest time for which undeliverable packets wait; some claim addresses of others. */
  private static final Duration HELD = Duration.ofSeconds(6);

  /** Longer than the deadline of a change. */
  private static final Duration ANSWERS = Duration.ofSeconds(3);

  /**
   * Time until new hosts are known. A leader may just be moving, and a false claim that a cut had
   * held up may have taken their addresses, until they speak again.
   */
  private static final Duration NEW_HOSTS = Duration.ofSeconds(2);

  private static final long MAX_STORED_BYTES = 4 << 20;
  private static final long SPEAK_MILLIS = 300;

  /**
   * The outcome of a plan.
   *
   * @param story faults that really happened
   * @param happened number of times, by kind of fault
   * @param trace hash of all events
   */
  record Outcome(
      Plan plan,
      List<String> violations,
      List<String> story,
      Map<String, Integer> happened,
      int answered,
      int failed,
      int leaderships,
      int restores,
      double seconds,
      long trace) {
    /**
     * Returns the outcome of a life that did not finish, for example because a task never returned.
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
  private final InvariantChecker witness;
  private final World world;
  private final ApiClients callers;
  private final Story story;
  private final MemberChanges members;
  private final BackupChecks backups;
  private final Faults faults;
  private long loadEnd;

  private FaultRun(Plan plan, Simulation simulation, Path directory) {
    this.plan = plan;
    this.simulation = simulation;
    this.witness = new InvariantChecker(simulation, plan.longestFreeze());
    this.story = new Story(simulation);
    this.world = new World(simulation, plan, directory, witness, story);
    this.callers = new ApiClients(world, witness);
    this.members = new MemberChanges(world, story, witness, id -> callers.callAt(id, loadEnd));
    this.backups = new BackupChecks(world, witness, callers, story);
    this.faults = new Faults(world, story, members, backups, plan.partitions());
  }

  /**
   * Runs a plan.
   *
   * @param scratch parent of a temporary directory, preferably in memory
   * @param steps receives all events, a line each
   * @throws IllegalStateException if this JVM cannot simulate
   */
  static Outcome run(Plan plan, Path scratch, Optional<Consumer<String>> steps) throws Exception {
    Path directory = Files.createTempDirectory(scratch, "hunt-");
    try (Simulation simulation = new Simulation(plan.seed())) {
      steps.ifPresent(simulation::record);
      try {
        return simulation.run(() -> new FaultRun(plan, simulation, directory).live());
      } catch (RuntimeException | Error stuck) {
        return Outcome.stuck(plan, stuck);
      }
    } finally {
      Scratch.delete(directory);
    }
  }

  private Outcome live() {
    world.cluster.ids().forEach(world::launch);
    if (isServedWithin(START)) {
      long begin = simulation.now();
      loadEnd = begin + Plan.LOAD_MILLIS * 1_000_000;
      world.disturb(plan.noisy());
      world.cluster.ids().forEach(id -> callers.callAt(id, loadEnd));
      speak(0, loadEnd);
      for (Fault fault : plan.faults()) {
        simulation.sleep(Duration.ofNanos(begin + fault.atMillis() * 1_000_000 - simulation.now()));
        faults.happen(fault);
      }
      simulation.sleep(Duration.ofNanos(loadEnd - simulation.now()));
      recover();
    }
    return new Outcome(
        plan,
        List.copyOf(witness.violations()),
        story.lines(),
        story.faults(),
        callers.answered(),
        callers.failed(),
        witness.leaderships(),
        witness.restores(),
        simulation.now() / 1e9,
        simulation.trace());
  }

  /** Lets one host after the other speak. */
  private void speak(int host, long until) {
    if (simulation.now() < until) {
      world.hosts.speak(host % world.switches.size());
      if (simulation.now() < until - HELD.toNanos()) {
        world.hosts.sendSpoofedPacket();
      }
      simulation.at(simulation.now() + SPEAK_MILLIS * 1_000_000, () -> speak(host + 1, until));
    }
  }

  // ---- the end

  private void recover() {
    story.tell("all faults end");
    world.cluster.network().heal();
    world.disturb(false);
    faults.endAll();
    world.cluster.ids().forEach(world::launch);
    members.finish();
    Duration limit = story.has(Fault.Kind.BLACKOUT) ? RESTART : RECOVERY;
    limit = story.has(Fault.Kind.FLAP) ? limit.plus(DAMPING) : limit;
    if (isServedWithin(story.has(Fault.Kind.FORGETFUL_SWITCH) ? limit.plus(BRAKE) : limit)) {
      serve();
    }
    world.cluster.running().stream()
        .filter(SimulatedReplica::isReady)
        .forEach(
            replica ->
                callers
                    .lost(replica.controller().network().view())
                    .forEach(what -> witness.violation(replica.id() + " has lost " + what)));
    if (witness.violations().isEmpty() && backups.restoreAtLast()) {
      isServedWithin(RECOVERY); // the switches have the restored rules
    }
    world.cluster.running().forEach(this::checkBounds);
    world.cluster.running().stream().filter(SimulatedReplica::isReady).forEach(this::checkAlarms);
  }

  /**
   * Checks that new hosts are known once they have spoken, and that everybody can change
   * everything.
   */
  private void serve() {
    world.hosts.join();
    world.cluster.running().forEach(callers::callAll);
    SimulatedReplica any = world.cluster.running().iterator().next();
    any.call(
        0,
        controller ->
            controller.cluster().partitions().values().forEach(PartitionLog::compareStates));
    simulation.sleep(ANSWERS);
    callers.checkAnswers();
    isServedWithin(NEW_HOSTS);
  }

  /** A state that differed, or an update that was skipped, is a defect: nothing here causes it. */
  private void checkAlarms(SimulatedReplica replica) {
    for (PartitionLog log : replica.controller().cluster().partitions().values()) {
      log.alarms()
          .forEach(it -> witness.violation(replica.id() + " " + log.id() + ": " + it.what()));
    }
  }

  private void checkBounds(SimulatedReplica replica) {
    long stored = simulation.disk().size(world.cluster.disk(replica.id()));
    if (stored > MAX_STORED_BYTES) {
      witness.violation(replica.id() + " stores " + stored + " bytes");
    }
    world.checkQueues(replica.id());
  }

  /** Waits until everything is as it should be; reports a violation if that takes too long. */
  private boolean isServedWithin(Duration limit) {
    long end = simulation.now() + limit.toNanos();
    long speaks = simulation.now();
    List<String> gaps = ServiceChecks.gaps(world);
    while (simulation.now() < end && !gaps.isEmpty()) {
      if (simulation.now() >= speaks) {
        world.hosts.speak();
        speaks += SILENCE.toNanos();
      }
      simulation.sleep(GLANCE);
      gaps = ServiceChecks.gaps(world);
    }
    gaps.forEach(gap -> witness.violation("after " + limit.toSeconds() + " s: " + gap));
    return gaps.isEmpty();
  }
}
