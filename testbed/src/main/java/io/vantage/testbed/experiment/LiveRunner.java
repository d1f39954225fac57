package io.vantage.testbed.experiment;

import com.google.common.collect.Iterables;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.MacAddress;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.measurement.MachineLoad;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.PartitionApi;
import io.vantage.server.api.PartitionApi.PartitionResponse;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.experiment.Run.LeaderPeriod;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.wan.Wan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.math3.stat.StatUtils;

/**
 * Runs experiments with injected delays on a live cluster with one partition. Each request adds a
 * flow rule through the REST API of its replica. Not thread-safe.
 *
 * @param switches the datapath IDs of the switches, which must be connected
 */
record LiveRunner(ClusterProcesses cluster, List<DatapathId> switches, Wan wan) implements Runner {
  private static final PartitionId PARTITION = PartitionId.data(1);

  private static final int MAX_ROUNDS = 6;

  /**
   * The warm-up ends when the delay has stopped falling, which is when a round's delay is above
   * this fraction of the previous round's delay.
   */
  private static final double STEADY_FRACTION = 0.9;

  private static final long LEAD_IN_NANOS = 500_000_000;
  private static final long WATCH_MILLIS = 100;
  private static final long RETRY_NANOS = 10_000_000;
  private static final long TIMEOUT_SECONDS = 60;

  /** The CPU utilisation above which replicas, switches and clients delay each other. */
  private static final double BUSY_UTILISATION = 0.95;

  /**
   * The maximum number of requests in flight. Further requests wait, which counts as part of their
   * delay.
   */
  private static final int MAX_IN_FLIGHT = 64;

  /**
   * The number of different rules. It is small, so that late runs do not find larger flow tables
   * than early runs.
   */
  private static final int DISTINCT_RULES = 1_000;

  private static final long FIRST_ADDRESS = 0x020e_0000_0000L;

  /**
   * Warms up the JIT compilers of the replicas. It serves requests under every leader until the
   * delay stops falling, and then once with each strategy.
   *
   * @param seconds the length of a measured run, which also limits the warm-up of each leader
   */
  void warmUp(Cell cell, double seconds) throws IOException, InterruptedException {
    Experiment warmUp = cell.warmUp();
    double rounds = Math.min(MAX_ROUNDS, seconds / warmUp.trace().endSeconds());
    double previousDelay = Double.POSITIVE_INFINITY;
    for (int round = 0; round < rounds; round++) {
      double roundDelay = 0;
      for (int leader = 0; leader < warmUp.rotations(); leader++) {
        roundDelay += StatUtils.mean(run(warmUp, leader, SeerSettings.OFF).delaysMillis());
      }
      if (roundDelay > STEADY_FRACTION * previousDelay) {
        break;
      }
      previousDelay = roundDelay;
    }
    for (String strategy : cell.strategies()) {
      run(warmUp, 0, strategy);
    }
  }

  @Override
  public Run run(Experiment experiment, int rotation, String strategy)
      throws IOException, InterruptedException {
    int leader = experiment.leaders(rotation)[0];
    try {
      cluster.setStrategy(SeerSettings.OFF);
      cluster.lead(PARTITION.name(), leader);
      // SEER leaves a manually chosen leader in place for a while. Clear the record of the manual
      // transfer, so that SEER may transfer the leader.
      cluster.configure(Map.of(ManualTransfers.key(PARTITION), ""));
      cluster.setStrategy(strategy);
      return new LiveRun(experiment, leader).serve();
    } finally {
      wan.reset();
    }
  }

  private final class LiveRun {
    private final Experiment experiment;
    private final double[] delaysMillis;
    private final List<LeaderPeriod> leaderPeriods = new ArrayList<>();
    private final long begin = System.nanoTime() + LEAD_IN_NANOS;
    private final AtomicInteger failures = new AtomicInteger();
    private final MachineLoad machine = new MachineLoad();
    private final AtomicInteger busySeconds = new AtomicInteger();
    private final LongSummaryStatistics httpNanos = new LongSummaryStatistics();
    private long term;
    private int polls;

    LiveRun(Experiment experiment, int leader) {
      this.experiment = experiment;
      this.delaysMillis = new double[experiment.requests().size()];
      leaderPeriods.add(new LeaderPeriod(0, 0, leader));
    }

    Run serve() throws InterruptedException {
      ScheduledExecutorService clients = Executors.newScheduledThreadPool(MAX_IN_FLIGHT);
      try {
        clients.scheduleWithFixedDelay(
            this::pollLeader, LEAD_IN_NANOS / 1_000_000, WATCH_MILLIS, TimeUnit.MILLISECONDS);
        clients.scheduleAtFixedRate(this::watchMachine, 1, 1, TimeUnit.SECONDS);
        for (int i = 0; i < delaysMillis.length; i++) {
          int number = i;
          long due = begin + experiment.requests().get(i).atNanos() - System.nanoTime();
          clients.schedule(() -> request(number), due, TimeUnit.NANOSECONDS);
        }
        for (Injection injection : experiment.trace().injections()) {
          sleepUntil(injection.timeSeconds());
          wan.delay(injection.replica(), injection.value());
        }
        sleepUntil(experiment.trace().endSeconds());
        clients.shutdown();
        if (!clients.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              "requests are unanswered: the load exceeds the capacity of the replicas");
        }
        if (httpNanos.getCount() == 0) {
          throw new IllegalStateException(
              "no status request succeeded, so the HTTP overhead and the leaders are unknown");
        }
        double seconds = Math.max(busySeconds.get(), experiment.trace().endSeconds());
        return new Run(
            delaysMillis,
            leaderPeriods,
            failures.get(),
            100 * busySeconds.get() / seconds,
            httpNanos.getAverage() / 1e6,
            Double.NaN,
            Double.NaN);
      } finally {
        clients.shutdownNow();
      }
    }

    private void sleepUntil(double seconds) throws InterruptedException {
      TimeUnit.NANOSECONDS.sleep(begin + (long) (seconds * 1e9) - System.nanoTime());
    }

    /** Sends a request until it succeeds. Its delay includes all attempts. */
    private void request(int number) {
      Experiment.Request request = experiment.requests().get(number);
      FlowRule rule =
          FlowRule.on(switches.get(number % switches.size()))
              .priority(78)
              .match(Field.ETH_DST.is(new MacAddress(FIRST_ADDRESS + number % DISTINCT_RULES)))
              .owner(CommandLoad.OWNER)
              .build();
      ApiClient replica = cluster.clients().get(request.source());
      while (!Thread.currentThread().isInterrupted()) {
        try {
          CommandLoad.addRules(replica, List.of(rule), Optional.empty());
          delaysMillis[number] = (System.nanoTime() - begin - request.atNanos()) / 1e6;
          return;
        } catch (ApiException e) {
          failures.incrementAndGet();
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    }

    private void watchMachine() {
      busySeconds.addAndGet(machine.sample().cpu() > BUSY_UTILISATION ? 1 : 0);
    }

    /**
     * Records leader changes. Only a higher term counts, because the replicas learn of a change at
     * different times.
     */
    private void pollLeader() {
      try {
        PartitionApi api = cluster.api(polls++ % cluster.replicas().size(), PartitionApi.class);
        long sent = System.nanoTime();
        PartitionResponse partitionState = api.getPartition(PARTITION);
        httpNanos.accept(System.nanoTime() - sent);
        List<String> ids = cluster.replicas().stream().map(LocalReplica::id).toList();
        int leaderNumber =
            partitionState.leader().map(ReplicaId::name).map(ids::indexOf).orElse(-1);
        if (leaderNumber >= 0 && partitionState.term() > term) {
          term = partitionState.term();
          if (leaderNumber != Iterables.getLast(leaderPeriods).replica()) {
            leaderPeriods.add(new LeaderPeriod((System.nanoTime() - begin) / 1e9, 0, leaderNumber));
          }
        }
      } catch (ApiException e) {
        // The replica is busy. The next poll asks another one.
      }
    }
  }
}
