package io.vantage.runtime.delivery;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Iterables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.counters.PortSample;
import io.vantage.network.NetworkView;
import io.vantage.path.LinkMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Measures the current load of all links, but only while somebody asks for it. Each master reads
 * the port counters of its own switches, and nothing is committed. Thread-safe.
 */
public final class LinkLoads {
  private static final Rpc<Rpc.Empty, Loads> READ =
      Rpc.of("link-loads", Rpc.Empty.class, Loads.class);
  private static final Duration FIRST_INTERVAL = Duration.ofMillis(250);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration LINGER_TIME = Duration.ofSeconds(30);

  /** A load is the mean over two intervals. */
  private static final int SAMPLES = 3;

  private record Load(ConnectPoint port, long receivedKbps) {}

  private record Loads(List<Load> all) {}

  private final Cluster cluster;
  private final NetworkView view;
  private final MasteredSwitches switches;
  private final ScheduledExecutorService timer;
  private final LongSupplier nanoTime;

  // Used on the timer's thread only.
  private final Map<DatapathId, Queue<PortSample>> samples = new HashMap<>();
  private final Set<DatapathId> unanswered = new HashSet<>();
  private Optional<CompletableFuture<Void>> firstLoads = Optional.empty();
  private long askedNanos;

  public LinkLoads(
      Cluster cluster,
      NetworkView view,
      MasteredSwitches switches,
      ScheduledExecutorService timer,
      LongSupplier nanoTime) {
    this.cluster = cluster;
    this.view = view;
    this.switches = switches;
    this.timer = timer;
    this.nanoTime = nanoTime;
  }

  public void start() {
    READ.serve(
        cluster.messaging(),
        (from, empty) ->
            CompletableFuture.supplyAsync(this::ask, timer)
                .thenCompose(ready -> ready)
                .thenApplyAsync(ready -> localLoads(), timer));
  }

  /**
   * Returns the metrics with the current loads. A link whose switch does not answer keeps its
   * stored load.
   */
  public CompletableFuture<LinkMetrics> currentMetrics() {
    return READ.callAll(cluster, Rpc.EMPTY, TIMEOUT)
        .thenApply(answers ->
            LinkMetrics.of(view)
                .withLoads(
                    answers.values().stream()
                        .flatMap(each -> each.all.stream())
                        .collect(Collectors.toMap(Load::port, Load::receivedKbps, Math::max))));
  }

  private CompletableFuture<Void> ask() {
    askedNanos = nanoTime.getAsLong();
    if (firstLoads.isEmpty()) {
      CompletableFuture<Void> ready = new CompletableFuture<>();
      firstLoads = Optional.of(ready);
      var _ = readCounters();
      after(FIRST_INTERVAL, () -> readCounters().thenRun(() -> ready.complete(null)));
      after(FIRST_INTERVAL.plus(INTERVAL), this::repeat);
    }
    return firstLoads.get();
  }

  private void repeat() {
    firstLoads.orElseThrow().complete(null);
    if (nanoTime.getAsLong() - askedNanos > LINGER_TIME.toNanos()) {
      firstLoads = Optional.empty();
      samples.clear();
    } else {
      var _ = readCounters();
      after(INTERVAL, this::repeat);
    }
  }

  private void after(Duration delay, Runnable task) {
    timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<Void> readCounters() {
    return Async.allOf(
        switches.handles.values().stream()
            .filter(sw -> sw.isActive() && unanswered.add(sw.id()))
            .map(this::readCounters)
            .toList());
  }

  private CompletableFuture<PortSample> readCounters(SwitchHandle sw) {
    return sw.channel
        .portStatistics()
        .thenApply(ports -> PortSample.of(ports, nanoTime.getAsLong()))
        .whenCompleteAsync(
            (sample, error) -> {
              unanswered.remove(sw.id());
              if (error == null) {
                samples.computeIfAbsent(sw.id(), id -> EvictingQueue.create(SAMPLES)).add(sample);
              }
            },
            timer);
  }

  private Loads localLoads() {
    samples
        .values()
        .forEach(recent ->
            recent.removeIf(sample -> nanoTime.getAsLong() - sample.nanos() > TIMEOUT.toNanos()));
    samples.values().removeIf(Queue::isEmpty);
    List<Load> loads = new ArrayList<>();
    samples.forEach((dpid, recent) -> {
      PortSample last = Iterables.getLast(recent);
      view.topology().linksTo(dpid).stream()
          .map(Link::to)
          .filter(port -> last.counters().containsKey(port.port()))
          .forEach(port ->
              last.ratesSince(recent.element(), port.port())
                  .ifPresent(rates ->
                      loads.add(new Load(port, Math.round(rates.receivedBitsPerSecond() / 1000)))));
    });
    return new Loads(loads);
  }
}
