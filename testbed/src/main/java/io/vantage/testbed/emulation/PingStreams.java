package io.vantage.testbed.emulation;

import io.vantage.concurrent.Async;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.lab.LabNetwork.PingReport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Pings between pairs of emulated hosts at a fixed rate, until it is stopped. */
final class PingStreams implements LabNetwork.RunningPings {
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> Async.daemon("ping-streams", task));
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();
  private final Set<String> pairsWithLoss = new ConcurrentSkipListSet<>();

  PingStreams(List<EmulatedNetwork.Ping> pairs, Duration interval) {
    var _ =
        timer.scheduleAtFixedRate(
            () -> pairs.forEach(this::send), 0, interval.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void send(EmulatedNetwork.Ping ping) {
    sent.incrementAndGet();
    var _ =
        ping.send()
            .whenComplete((reply, timeout) -> {
              if (timeout == null) {
                received.incrementAndGet();
              } else {
                pairsWithLoss.add(ping.toString());
                lost.incrementAndGet();
              }
            });
  }

  @Override
  public PingReport stop() {
    timer.shutdown();
    ClusterProcesses.await(
        "the last pings",
        LabNetwork.PING_TIMEOUT.multipliedBy(2),
        () -> timer.isTerminated() && received.get() + lost.get() == sent.get());
    return new PingReport(sent.get(), received.get(), List.copyOf(pairsWithLoss));
  }
}
