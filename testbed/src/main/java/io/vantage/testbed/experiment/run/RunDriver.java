package io.vantage.testbed.experiment.run;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.cli.strategy.PythonStrategy;
import io.vantage.server.cli.strategy.StrategyFailedException;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Injection;
import io.vantage.testbed.experiment.plan.RecordedDelays;
import io.vantage.testbed.experiment.plan.RequestLoad;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.plan.StrategyFile;
import io.vantage.testbed.experiment.run.Run.LeaderPeriod;
import io.vantage.testbed.topology.TopologySpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Plays a schedule on a testbed, and measures the response times. It uses only the JDK's clock and
 * executors, so the same code drives a live run and a simulated one.
 */
final class RunDriver {
  /** SEER runs this long before the first request, as it would in a cluster that is not new. */
  private static final double LEAD_IN_SECONDS = 2;

  /**
   * An unanswered request is repeated after this time, which then doubles, as for a SYN of TCP (RFC
   * 6298).
   */
  private static final Duration FIRST_RETRY = Duration.ofMillis(1000);

  private static final Duration MAX_RETRY = Duration.ofMinutes(2);

  /** How long to wait for answers after the last request. */
  private static final double DRAIN_SECONDS = 20;

  /** The interval of the packets that measure the time without service. */
  private static final double PROBE_SECONDS = 0.002;

  private static final double ANNOUNCEMENT_SECONDS = 60;
  private static final long POLL_MILLIS = 100;

  /** New ports carry traffic only when link discovery has found them to have no link. */
  private static final long DISCOVERY_MILLIS = 1_500;

  /** SEER's status is sampled once a second, or less often if that would exceed this number. */
  private static final int MAX_SAMPLES = 600;

  /** Keeps the samples away from the whole seconds, at which disturbances begin. */
  private static final double SAMPLE_OFFSET_SECONDS = 0.9;

  private static final MovesRequest NO_MOVES = new MovesRequest(List.of(), List.of());

  private final Schedule schedule;
  private final RunRecorder recorder;
  private final ScheduledExecutorService sampler = Async.thread("experiment-samples");
  private final Experiment experiment;
  private final Testbed testbed;
  private final Optional<HostTraffic> hosts;
  private final Map<Integer, Double> delaysMillis = new ConcurrentHashMap<>();

  /** The failures that only the return of their link has ended. */
  private final Set<Integer> unrepaired = ConcurrentHashMap.newKeySet();

  private final List<LeaderPeriod> leaderPeriods = new ArrayList<>();
  private final Map<Integer, Integer> leaders = new HashMap<>();
  private final ScheduledExecutorService sender = Async.thread("experiment-requests");

  /** Injections have a thread of their own, because some of them take a while. */
  private final ScheduledExecutorService injector = Async.thread("experiment-injections");

  private final Disturbances disturbances;
  private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
  private volatile long zeroNanos;

  RunDriver(Schedule schedule, Testbed testbed) {
    this.schedule = schedule;
    this.experiment = schedule.experiment();
    this.testbed = testbed;
    this.recorder = new RunRecorder(experiment.sites());
    this.disturbances = new Disturbances(experiment, testbed);
    this.hosts =
        experiment.load().usesSwitches()
            ? Optional.of(new HostTraffic(schedule, this::answered))
            : Optional.empty();
  }

  /**
   * Runs with a strategy of the experiment.
   *
   * @param python the process of the strategy, if it is written in Python
   */
  Run run(List<Integer> firstLeaders, String strategy, Optional<PythonStrategy> python)
      throws InterruptedException, IOException {
    StrategyFile file = experiment.strategyFiles().get(strategy);
    if (python.isPresent()) {
      return run(firstLeaders, python.get()::decide);
    } else if (file == null) {
      return play(firstLeaders, strategy);
    }
    testbed.install(strategy, file.jar());
    Run run = play(firstLeaders, strategy);
    testbed.stateOfApp(strategy).forEach(RunDriver::requireHealthy);
    return run;
  }

  /** Runs with a strategy outside the replicas. Its first exception ends the run. */
  Run run(List<Integer> firstLeaders, Function<RoundResponse, MovesRequest> strategy)
      throws InterruptedException {
    testbed.decideWith(round -> {
      try {
        return failure.get() == null ? strategy.apply(round) : NO_MOVES;
      } catch (RuntimeException e) {
        failure.compareAndSet(null, e);
        return NO_MOVES;
      }
    });
    return play(firstLeaders, RemoteStrategy.NAME);
  }

  /** A failed strategy moves no leaders, which would look like a valid result. */
  private static void requireHealthy(AppOnReplica app) {
    String problem =
        app.lastFailure()
            .map(last -> last.error() + (last.frame().isEmpty() ? "" : " at " + last.frame()))
            .orElse(app.late().orElse(0L) > 0 ? "a call took longer than 100 ms" : app.reason());
    if (!problem.isEmpty() && app.state() != AppOnReplica.State.UNKNOWN) {
      throw new StrategyFailedException(problem);
    }
  }

  /**
   * Returns how long all requests together have waited so far, including those that are still
   * unanswered.
   */
  double waitedSeconds() {
    return IntStream.range(0, schedule.requests().size())
            .mapToDouble(
                request -> delaysMillis.getOrDefault(request, Math.max(0, ageMillis(request))))
            .sum()
        / 1e3;
  }

  private Run play(List<Integer> firstLeaders, String strategy) throws InterruptedException {
    try {
      if (hosts.isPresent()) {
        introduce(hosts.get());
      }
      Map<Long, Integer> assignments = testbed.assignments();
      for (int partition = 0; partition < firstLeaders.size(); partition++) {
        testbed.lead(partition, firstLeaders.get(partition));
        recordLeader(
            -experiment.warmUpSeconds() - LEAD_IN_SECONDS, partition, firstLeaders.get(partition));
      }
      testbed.setStrategy(strategy);
      disturbances.replay(RecordedDelays.BEFORE_START);
      start();
      recorder.assignments(now(), assignments);
      if (!strategy.equals(SeerSettings.OFF)) {
        keepSampling(SAMPLE_OFFSET_SECONDS - Math.ceil(experiment.warmUpSeconds()));
      }
      while (now() < experiment.seconds()) {
        pause();
        testbed
            .leaders()
            .forEach((partition, leader) ->
                recordLeader(Math.min(now(), experiment.seconds()), partition, leader));
      }
      while (delaysMillis.size() < schedule.requests().size()
          && now() < experiment.seconds() + DRAIN_SECONDS) {
        pause();
      }
      return result(assignments);
    } finally {
      sender.shutdownNow();
      injector.shutdownNow();
      sampler.shutdownNow();
    }
  }

  private void pause() throws InterruptedException {
    Thread.sleep(POLL_MILLIS);
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  private void introduce(HostTraffic traffic) throws InterruptedException {
    Map<Long, Integer> measured = testbed.assignments();
    // Noise puts a switch between two replicas into either partition, but all runs must start
    // alike.
    experiment
        .nearestPartitions()
        .forEach((dpid, partition) -> {
          if (!partition.equals(measured.get(dpid))) {
            testbed.assign(dpid, partition);
          }
        });
    for (int site : experiment.sites().withHosts()) {
      testbed.atSwitch(
          experiment.sites().dpid(site), datapath -> datapath.observe(traffic.observerAt(site)));
    }
    Thread.sleep(DISCOVERY_MILLIS);
    traffic.announce(testbed, /* all= */ false);
    Thread.sleep(DISCOVERY_MILLIS);
    traffic.announce(testbed, /* all= */ true);
  }

  private void start() {
    zeroNanos = System.nanoTime() + (long) (1e9 * (LEAD_IN_SECONDS + experiment.warmUpSeconds()));
    scheduleRequest(0);
    // Injections at the same time share a task, so that they keep their order.
    Multimaps.index(schedule.injections(), Injection::seconds)
        .asMap()
        .forEach((seconds, all) -> at(seconds, injector, () -> all.forEach(disturbances::inject)));
    hosts.ifPresent(traffic -> keepAnnouncing(traffic, ANNOUNCEMENT_SECONDS));
    replayAfter(RecordedDelays.BEFORE_START);
  }

  /** Returns the seconds since the end of the warm-up. */
  private double now() {
    return (System.nanoTime() - zeroNanos) / 1e9;
  }

  private void at(double seconds, ScheduledExecutorService thread, Runnable task) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
          }
        };
    var _ = thread.schedule(guarded, (long) (1e9 * (seconds - now())), TimeUnit.NANOSECONDS);
  }

  // ---- requests

  private void scheduleRequest(int request) {
    if (request < schedule.requests().size()) {
      at(
          schedule.requests().get(request).seconds(),
          sender,
          () -> {
            if (experiment.load().kind() == RequestLoad.Kind.REPAIRS) {
              failLink(request);
            } else {
              send(request, new Backoff(FIRST_RETRY, MAX_RETRY));
            }
            scheduleRequest(request + 1);
          });
    }
  }

  private void send(int request, Backoff backoff) {
    if (delaysMillis.containsKey(request)) {
      return;
    }
    if (hosts.isPresent()) {
      hosts.get().send(testbed, request);
    } else {
      var _ =
          testbed
              .write(schedule.requests().get(request).source(), request)
              .thenRun(() -> answered(request));
    }
    at(now() + backoff.next().toMillis() / 1e3, sender, () -> send(request, backoff));
  }

  /** Cuts the link of a request for a while. The messages of the replicas are not affected. */
  private void failLink(int request) {
    Schedule.Request ends = schedule.requests().get(request);
    TopologySpec.SwitchLink link =
        experiment
            .sites()
            .topology()
            .links()
            .get(experiment.sites().linkBetween(ends.source(), ends.destination()));
    testbed.setLinkState(link, false);
    at(
        now() + RequestLoad.REPAIR_INTERVAL_SECONDS / 2,
        sender,
        () -> {
          if (delaysMillis.putIfAbsent(request, ageMillis(request)) == null) {
            unrepaired.add(request);
          }
          testbed.setLinkState(link, true);
        });
    probe(request);
  }

  private void probe(int request) {
    at(
        now() + PROBE_SECONDS,
        sender,
        () -> {
          if (!delaysMillis.containsKey(request)) {
            hosts.orElseThrow().send(testbed, request);
            probe(request);
          }
        });
  }

  private void answered(int request) {
    delaysMillis.putIfAbsent(request, ageMillis(request));
  }

  private double ageMillis(int request) {
    return 1_000 * (now() - schedule.requests().get(request).seconds());
  }

  /** Keeps the controller from forgetting the receivers, which never send anything else. */
  private void keepAnnouncing(HostTraffic traffic, double seconds) {
    at(
        seconds,
        sender,
        () -> {
          traffic.announce(testbed, /* all= */ true);
          keepAnnouncing(traffic, seconds + ANNOUNCEMENT_SECONDS);
        });
  }

  private void replayAfter(double seconds) {
    Double next = experiment.recordedDelays().seconds().higher(seconds);
    if (next != null) {
      at(
          next,
          injector,
          () -> {
            disturbances.replay(next);
            replayAfter(next);
          });
    }
  }

  // ---- results

  private void keepSampling(double seconds) {
    at(
        seconds,
        sampler,
        () -> {
          testbed.sampleSeer(status -> recorder.status(seconds, status));
          recorder.assignments(seconds, testbed.assignments());
          double interval = Math.ceil(experiment.seconds() / MAX_SAMPLES);
          keepSampling(seconds + interval * Math.max(1, Math.ceil((now() - seconds) / interval)));
        });
  }

  private void recordLeader(double seconds, int partition, Integer leader) {
    if (!leader.equals(leaders.put(partition, leader))) {
      leaderPeriods.add(new LeaderPeriod(seconds, partition, leader));
    }
  }

  private Run result(Map<Long, Integer> assignments) {
    Map<Integer, Double> known = new HashMap<>(delaysMillis);
    int count = schedule.requests().size();
    Map<Long, Integer> finalAssignments = testbed.assignments();
    recorder.assignments(now(), finalAssignments);
    return new Run(
        IntStream.range(0, count)
            .mapToDouble(request -> known.getOrDefault(request, ageMillis(request)))
            .toArray(),
        IntStream.range(0, count)
            .filter(request -> !known.containsKey(request) || unrepaired.contains(request))
            .boxed()
            .collect(Collectors.toSet()),
        List.copyOf(leaderPeriods),
        assignments,
        Maps.difference(assignments, finalAssignments).entriesDiffering().size(),
        recorder.finish(leaderPeriods));
  }
}
