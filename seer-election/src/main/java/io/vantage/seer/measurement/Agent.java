package io.vantage.seer.measurement;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Observation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Measures this replica, and sends the measurements to all replicas as telemetry (the component
 * "MC" in the SEER paper). The responses to these messages give the round-trip times between the
 * replicas. The agent runs on its own thread. Its memory and message size are limited, whatever the
 * load.
 */
public final class Agent {
  /** Receivers answer at once, because the response measures the round-trip time. */
  public static final Rpc<Telemetry, Rpc.Empty> TELEMETRY =
      Rpc.of("seer/telemetry", Telemetry.class);

  /** The interval of telemetry while there are no requests, and all replicas answer in time. */
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(500);

  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /**
   * The maximum number of telemetry messages in flight to one replica. Further ones are skipped.
   */
  private static final int MAX_IN_FLIGHT = 20;

  private final Cluster cluster;
  private final RequestCounters traffic;
  private final Load.Probe load;

  private final BooleanSupplier isOff;
  private final Measurements measurements;
  private final ScheduledExecutorService thread;

  /**
   * The samples since the last tick. They are queued, so that the thread does not wake up for every
   * sample.
   */
  private final Queue<Runnable> samples = new ConcurrentLinkedQueue<>();

  private final Map<ReplicaId, Peer> peers = new HashMap<>();
  private Optional<Leadership> elector = Optional.empty();
  private long sentNanos = System.nanoTime() - IDLE_INTERVAL.toNanos();

  private long activeNanos = sentNanos;

  private static final class Peer {
    /** Send times of the unanswered telemetry messages, oldest first. */
    private final Deque<Long> unanswered = new ArrayDeque<>();

    private int inFlight;
  }

  /**
   * Creates the agent.
   *
   * @param isOff returns whether SEER is turned off
   */
  public Agent(Cluster cluster, RequestCounters traffic, Load.Probe load, BooleanSupplier isOff) {
    this.cluster = cluster;
    this.traffic = traffic;
    this.load = load;

    this.isOff = isOff;
    this.measurements =
        new Measurements(
            traffic, id -> cluster.partition(id).leadership().isLedBy(cluster.local()));
    this.thread = Async.thread("seer-agent-" + cluster.local());
  }

  /**
   * Starts to measure.
   *
   * @param guard wraps the periodic task, so that an exception does not stop the timer
   */
  public void start(Duration period, UnaryOperator<Runnable> guard) {
    // Use a fixed delay and not a fixed rate, so that the ticks missed while the process was paused
    // do not all run at once.
    thread.scheduleWithFixedDelay(
        guard.apply(() -> tick(period)),
        period.toMillis(),
        period.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  /** Records the round-trip time of an echo to a switch. Thread-safe. */
  public void switchRtt(DatapathId dpid, Duration rtt) {
    double now = System.nanoTime() / 1e6;
    samples.add(() -> measurements.switchRtt(dpid, now, rtt.toNanos() / 1e6));
  }

  /** Forgets a switch that has disconnected. Thread-safe. */
  public void switchGone(DatapathId dpid) {
    samples.add(() -> measurements.forget(dpid));
  }

  private void tick(Duration period) {
    for (Runnable sample = samples.poll(); sample != null; sample = samples.poll()) {
      sample.run();
    }
    long now = System.nanoTime();
    if (isOff.getAsBoolean() || !cluster.isOperational()) {
      traffic.takeReports();
      elector = Optional.empty();
      return;
    }
    recordWaiting(now);
    if (!traffic.isQuiet() || measurements.isAnyReplicaFaltering()) {
      activeNanos = now;
    }
    // Slow down only after a while, because the commits also end when their leader falls sick.
    Duration interval = now - activeNanos < IDLE_INTERVAL.toNanos() ? Duration.ZERO : IDLE_INTERVAL;
    // Round the interval down to whole ticks, because the other replicas would conclude from a
    // longer interval that this replica has failed.
    long ticks = Math.max(1, interval.dividedBy(period));
    if (now - sentNanos < (ticks - 0.5) * period.toNanos()) {
      return;
    }
    sentNanos = now;
    measurements.load(now / 1e6, load.sample());
    List<ReplicaId> others = cluster.others();
    others.forEach(id -> peers.computeIfAbsent(id, added -> new Peer()));
    peers.keySet().retainAll(others);
    measurements.retain(others);
    measurements.flushTime(cluster.flushTime().toNanos() / 1e6);
    resendSwitchesToNewElector();
    Telemetry telemetry = measurements.take(now / 1e6);
    TELEMETRY.call(cluster.messaging(), cluster.local(), telemetry, DEADLINE);
    peers.forEach(
        (id, peer) -> {
          if (peer.inFlight < MAX_IN_FLIGHT) {
            send(id, peer, telemetry);
          }
        });
  }

  /** Records how long the unanswered messages to each replica have been waiting. */
  private void recordWaiting(long nowNanos) {
    // Cap the values for a dead replica, because larger ones would be dropped as invalid.
    peers.forEach(
        (id, peer) ->
            measurements.replicaWaiting(
                id,
                nowNanos / 1e6,
                peer.unanswered.stream()
                    .map(sent -> Math.min(Observation.MAX_MILLIS, (nowNanos - sent) / 1e6))
                    .toList()));
  }

  private void send(ReplicaId id, Peer peer, Telemetry telemetry) {
    long sentAtNanos = System.nanoTime();
    if (peer.unanswered.size() < MAX_IN_FLIGHT) {
      peer.unanswered.addLast(sentAtNanos);
    }
    peer.inFlight++;
    TELEMETRY
        .call(cluster.messaging(), id, telemetry, DEADLINE)
        .whenComplete(
            (answer, failure) -> {
              long end = System.nanoTime();
              samples.add(() -> onRequestEnded(id, peer, sentAtNanos, end, failure == null));
            });
  }

  /**
   * Records the end of a request. A failed request stays unanswered, so that an unreachable replica
   * counts as a distant one.
   */
  private void onRequestEnded(
      ReplicaId id, Peer peer, long sentAtNanos, long end, boolean answered) {
    peer.inFlight--;
    if (answered) {
      peer.unanswered.removeIf(sent -> sent - sentAtNanos <= 0);
      measurements.replicaRtt(id, end / 1e6, (end - sentAtNanos) / 1e6);
    }
  }

  /**
   * Reports all switches again if another replica has become the elector (the replica that chooses
   * the leaders), because the new elector may not know them.
   */
  private void resendSwitchesToNewElector() {
    Optional<Leadership> now = Optional.of(cluster.partition(PartitionId.SYSTEM).leadership());
    if (!now.equals(elector)) {
      elector = now;
      measurements.switches.reportAllAgain();
    }
  }

  public void close() {
    thread.shutdownNow();
  }
}
