package io.vantage.devtools.e2e;

import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork.PingReport;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Pings between a few pairs of distant hosts of an emulated network, until they are stopped. */
public final class EmulatedPings {
  /** As long as the ping of a real host waits: on a busy machine, an answer is late, not lost. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Queue<CompletableFuture<Void>> pings = new ConcurrentLinkedQueue<>();

  public EmulatedPings(EmulatedNetwork network, Duration interval) {
    List<EmulatedHost> hosts = network.hosts();
    int half = hosts.size() / 2;
    Runnable round =
        () -> {
          for (int i = 0; i < Math.min(4, half); i++) {
            pings.add(hosts.get(i).ping(hosts.get(i + half).address(), PATIENCE));
          }
        };
    var unused = timer.scheduleAtFixedRate(round, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
  }

  public PingReport stop() {
    timer.shutdown();
    ClusterProcesses.await(
        "the last pings",
        PATIENCE.multipliedBy(2),
        () -> timer.isTerminated() && pings.stream().allMatch(CompletableFuture::isDone));
    long received = pings.stream().filter(ping -> !ping.isCompletedExceptionally()).count();
    return new PingReport(pings.size(), received, received, List.of());
  }
}
