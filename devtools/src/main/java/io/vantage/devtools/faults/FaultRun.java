package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs one fault-injection test. It starts a simulated cluster, injects the faults of a {@link
 * Plan} under load, and checks that the cluster recovers. It stops at the first violation.
 */
final class FaultRun {
  /**
   * The outcome of a run.
   *
   * @param history the faults that were injected, and their consequences
   * @param faultCounts how often each kind of fault was injected
   * @param situations how often each situation was reached
   * @param runHash a hash of all events of the simulation
   */
  record Outcome(
      Plan plan,
      List<String> violations,
      List<String> history,
      Map<String, Integer> faultCounts,
      Map<RareSituation, Integer> situations,
      Workload.Requests requests,
      double seconds,
      long runHash) {
    /** Returns the outcome of a run that did not finish, for example because a task has thrown. */
    static Outcome aborted(Plan plan, List<String> history, String why) {
      return new Outcome(
          plan, List.of(why), history, Map.of(), Map.of(), new Workload.Requests(0, 0), 0, 0);
    }

    boolean isClean() {
      return violations.isEmpty();
    }
  }

  private final Plan plan;
  private final World world;
  private final RunHistory history;
  private final Workload workload;
  private final MemberChanges members;
  private final FaultInjector faults;

  private FaultRun(World world) {
    this.world = world;
    plan = world.plan;
    history = world.history;
    workload =
        plan.layer() == Plan.Layer.RAFT ? new RaftWorkload(world) : new ControllerWorkload(world);
    members = new MemberChanges(world, workload::addClients);
    faults = new FaultInjector(world, workload, members);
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
      RunHistory history = new RunHistory(simulation);
      try {
        return simulation.run(
            () -> new FaultRun(new World(simulation, plan, history, directory)).execute());
      } catch (RuntimeException | Error e) {
        return Outcome.aborted(plan, history.lines(), Throwables.getStackTraceAsString(e));
      }
    } finally {
      Scratch.delete(directory);
    }
  }

  private Outcome execute() {
    if (workload.start() && injectFaults()) {
      recover();
    }
    return new Outcome(
        plan,
        history.violations(),
        history.lines(),
        history.faults(),
        history.situations(),
        workload.requests(),
        world.simulation.now() / 1e9,
        world.simulation.runHash());
  }

  /** Runs the load with its faults, and returns whether there was no violation. */
  private boolean injectFaults() {
    world.beginLoad();
    world.cluster.ids().forEach(workload::addClients);
    plan.faults()
        .forEach(fault -> world.duringLoad(fault.atMillis(), () -> faults.schedule(fault)));
    while (world.millisLeft() > 0 && history.isClean()) {
      world.simulation.sleep(Duration.ofMillis(Math.min(world.millisLeft(), 500)));
    }
    return history.isClean();
  }

  private void recover() {
    history.stopWaiting();
    history.add("all faults end");
    faults.endAll();
    if (!world.hasDamagedDisk() && !members.hasBegun()) {
      workload.checkProgressOfMajority();
    }
    if (history.isClean() && members.finish()) {
      workload.checkRecovery();
    }
  }
}
