package io.vantage.seer.measurement;

import com.google.common.collect.ImmutableSet;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.Load;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Measures this replica (the component "MC" in the SEER paper). The round trips to other replicas
 * come from the heartbeats, and the results travel with them (ADR 66). The {@link Telemetry} goes
 * only to the replicas that read it, and the much smaller {@link Vitals} go to all.
 *
 * <p>The agent looks at its measurements once per period while there are requests. But it reports
 * only twice a second, unless there is {@linkplain Measurements#hasNews news}, or the strategy
 * learns from every sample. It runs on its own thread. Its memory and message size are limited,
 * whatever the load.
 */
public final class Agent {
  public static final Rpc<Telemetry, Rpc.Empty> TELEMETRY =
      Rpc.of("seer/telemetry", Telemetry.class);
  public static final Rpc<Vitals, Rpc.Empty> VITALS = Rpc.of("seer/vitals", Vitals.class);

  /** The interval of reports without news, and of measurements without requests. */
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(500);

  /** After news, reports stay frequent for this long, so that the elector can see it last. */
  private static final Duration FOLLOW_UP = Duration.ofMillis(600);

  /** Who reads the telemetry. */
  public enum Audience {
    /** SEER is off, so the agent measures nothing. */
    NOBODY,
    ELECTOR,

    /** The strategy {@linkplain io.vantage.seer.placement.Strategy#learns learns} everywhere. */
    ALL_REPLICAS
  }

  private final Cluster cluster;
  private final RequestCounters traffic;
  private final Load.Probe load;
  private final SicknessDetector detector;
  private final Supplier<Audience> audience;
  private final Measurements measurements;
  private final ScheduledExecutorService thread;

  /**
   * The samples since the last tick. They are queued, so that the thread does not wake up for every
   * sample.
   */
  private final Queue<Runnable> samples = new ConcurrentLinkedQueue<>();

  private Optional<Leadership> elector = Optional.empty();
  private Set<ReplicaId> accused = Set.of();
  private long activeNanos = System.nanoTime() - IDLE_INTERVAL.toNanos();
  private long newsNanos = System.nanoTime() - FOLLOW_UP.toNanos();
  private long reportedNanos = activeNanos;

  /**
   * Creates the agent.
   *
   * @param detector decides whom this replica accuses
   */
  public Agent(
      Cluster cluster,
      RequestCounters traffic,
      Load.Probe load,
      SicknessDetector detector,
      Supplier<Audience> audience) {
    this.cluster = cluster;
    this.traffic = traffic;
    this.load = load;
    this.detector = detector;
    this.audience = audience;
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
    repeat(guard.apply(() -> tick(period)), period);
  }

  private void repeat(Runnable tick, Duration period) {
    // Slow down only after a while, because the commits also end when their leader falls sick.
    boolean isActive = System.nanoTime() - activeNanos < IDLE_INTERVAL.toNanos();
    long delayNanos = cluster.alignWithHeartbeat(isActive ? period : IDLE_INTERVAL).toNanos();
    Async.tryExecute(
        task -> thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS),
        () -> {
          tick.run();
          repeat(tick, period);
        });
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
    if (audience.get() == Audience.NOBODY || !cluster.isOperational()) {
      traffic.takeReports();
      elector = Optional.empty();
      return;
    }
    measurements.load(now / 1e6, load.sample());
    measurements.roundTrips(now / 1e6, cluster.takeRoundTrips());
    measurements.flushTime(cluster.flushTime().toNanos() / 1e6);
    if (hasNewElector() || measurements.hasNews() || detector.hasNews() || accusesALeader()) {
      newsNanos = now;
    }
    boolean hasRequests = !traffic.isQuiet();
    boolean isUrgent = now - newsNanos < FOLLOW_UP.toNanos();
    if (hasRequests || isUrgent) {
      activeNanos = now;
    }
    // Allow for the jitter of the timer, which would otherwise add a whole period.
    boolean isDue = now - reportedNanos > IDLE_INTERVAL.toNanos() - period.toNanos() / 2;
    if (isUrgent || isDue || (hasRequests && audience.get() == Audience.ALL_REPLICAS)) {
      reportedNanos = now;
      report(now / 1e6);
    }
  }

  /** A takeover needs fresh accusations until it has succeeded. */
  private boolean accusesALeader() {
    return !accused.isEmpty()
        && cluster.partitions().values().stream()
            .anyMatch(log -> log.leadership().leader().filter(accused::contains).isPresent());
  }

  private void report(double nowMillis) {
    Telemetry telemetry = measurements.take(nowMillis);
    Vitals vitals = detector.assess(cluster.local(), telemetry, nowMillis);
    accused = vitals.accused();
    VITALS.piggyback(cluster.messaging(), cluster.ids(), vitals);
    TELEMETRY.piggyback(cluster.messaging(), readers(), telemetry);
  }

  /** This replica is always among the readers, so that its own status shows what it measures. */
  private Collection<ReplicaId> readers() {
    return audience.get() == Audience.ALL_REPLICAS
        ? cluster.ids()
        : ImmutableSet.of(
            cluster.local(), elector.flatMap(Leadership::leader).orElse(cluster.local()));
  }

  /**
   * Returns whether another replica has become the elector (the replica that chooses the leaders).
   * It does not know the switches, so all are reported again.
   */
  private boolean hasNewElector() {
    Optional<Leadership> before = elector;
    elector = Optional.of(cluster.partition(PartitionId.SYSTEM).leadership());
    if (elector.equals(before)) {
      return false;
    }
    measurements.switches.reportAllAgain();
    return true;
  }

  public void close() {
    thread.shutdownNow();
  }
}
