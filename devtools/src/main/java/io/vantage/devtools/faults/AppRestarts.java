package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.server.Controller;
import io.vantage.server.apps.supervisor.BadAppException;
import io.vantage.simulator.Machine;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Stops the {@link GuardApp} and starts it again while a replica is paused. The replica then wakes
 * up with the belief that the app is stopped. Once the switches have confirmed the rules of the new
 * run, nothing may remove them.
 */
final class AppRestarts {
  private static final long POLL_MILLIS = 50;

  /** The longest pause. It ends earlier if the app has its rules again. */
  static final long MAX_PAUSE_MILLIS = 6_000;

  /** The longest time between the stop and the pause. */
  private static final int MAX_LEAD_MILLIS = 2;

  /** The time that a replica gets after its pause to do harm, before the next restart may begin. */
  private static final long WATCH_MILLIS = 1_500;

  private final World world;
  private final SwitchRing ring;

  /** The revisions of the confirmed rules. It is empty from a stop until the next confirmation. */
  private final Map<FlowKey, Long> confirmed = new HashMap<>();

  /** Stays true after a request has failed, because that request may still take effect. */
  private boolean isBusy;

  private boolean isInstalled;

  AppRestarts(World world, SwitchRing ring) {
    this.world = world;
    this.ring = ring;
  }

  void inject(Fault fault, FaultInjector faults) {
    if (isBusy) {
      return;
    }
    isBusy = true;
    ReplicaId paused = faults.replica(fault.one());
    Runnable restart = () -> whenInForce(paused, () -> stop(paused, fault, faults));
    if (isInstalled) {
      restart.run();
    } else {
      isInstalled = true;
      world.history.add(GuardApp.NAME + " is installed at " + paused);
      request(paused, AppRestarts::install, restart);
      world.after(0, this::watch);
    }
  }

  private static CompletableFuture<?> install(Controller api) {
    try {
      return api.apps().install(GuardApp.jar());
    } catch (BadAppException | UncheckedIOException e) {
      return CompletableFuture.failedFuture(e); // The disk may be broken.
    }
  }

  private void stop(ReplicaId paused, Fault fault, FaultInjector faults) {
    confirmed.clear();
    request(
        paused,
        api -> api.apps().setRunning(GuardApp.NAME, false),
        () ->
            world.duringLoad(fault.other() % MAX_LEAD_MILLIS, () -> pause(paused, fault, faults)));
  }

  private void pause(ReplicaId paused, Fault fault, FaultInjector faults) {
    Machine machine = world.cluster.machine(paused);
    faults.during(
        fault.withMillis(MAX_PAUSE_MILLIS), "while " + paused + " is frozen", machine::freeze);
    ReplicaId other = world.links.others(paused).stream().findFirst().orElse(paused);
    Runnable resume =
        () -> {
          world.history.add(GuardApp.NAME + " has its rules again, and " + paused + " goes on");
          machine.freeze(false);
          world.duringLoad(WATCH_MILLIS, () -> isBusy = false);
        };
    when(
        other,
        view -> rules(view).findAny().isEmpty(),
        () ->
            request(
                other,
                api -> api.apps().setRunning(GuardApp.NAME, true),
                () -> whenInForce(other, resume)));
  }

  private void request(
      ReplicaId at, Function<Controller, CompletableFuture<?>> request, Runnable then) {
    ready(at)
        .ifPresent(replica ->
            replica.call(
                0,
                api ->
                    request
                        .apply(api)
                        .whenComplete((_, error) -> {
                          if (error == null) {
                            world.duringLoad(0, then);
                          } else {
                            world.history.add(
                                "a request for "
                                    + GuardApp.NAME
                                    + " fails: "
                                    + Throwables.getRootCause(error));
                          }
                        })));
  }

  private void whenInForce(ReplicaId at, Runnable then) {
    when(
        at,
        view ->
            rules(view).filter(entry -> entry.state() == FlowState.ADDED).count()
                == ring.switches.size(),
        () -> {
          NetworkView view = ready(at).orElseThrow().controller().network().view();
          rules(view).forEach(entry -> confirmed.put(entry.rule().key(), entry.revision()));
          then.run();
        });
  }

  private void when(ReplicaId at, Predicate<NetworkView> condition, Runnable then) {
    if (ready(at)
        .filter(replica -> condition.test(replica.controller().network().view()))
        .isPresent()) {
      then.run();
    } else {
      world.duringLoad(POLL_MILLIS, () -> when(at, condition, then));
    }
  }

  /** A rule that was removed and added again has a later revision too. */
  private void watch() {
    for (SimulatedReplica replica : List.copyOf(world.cluster.running())) {
      if (replica.isReady() && world.history.isClean()) {
        rules(replica.controller().network().view())
            .filter(entry ->
                entry.revision() > confirmed.getOrDefault(entry.rule().key(), Long.MAX_VALUE))
            .findFirst()
            .ifPresent(entry ->
                world.history.violation(
                    "the rule of the running app %s on switch %s was removed"
                        .formatted(GuardApp.NAME, entry.rule().dpid())));
      }
    }
    world.duringLoad(POLL_MILLIS, this::watch);
  }

  private Stream<FlowEntry> rules(NetworkView view) {
    return ring.switches.stream()
        .flatMap(sw ->
            view.flows(sw.id(), entry -> entry.rule().owner().equals(GuardApp.NAME)).stream());
  }

  private Optional<SimulatedReplica> ready(ReplicaId id) {
    return world.cluster.replica(id).filter(SimulatedReplica::isReady);
  }
}
