package io.vantage.runtime;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Repeater;
import io.vantage.concurrent.TimeSource;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.network.Fence;
import io.vantage.network.FencedNetwork;
import io.vantage.network.KnownLinks;
import io.vantage.network.Network;
import io.vantage.network.NetworkView;
import io.vantage.network.SharedPorts;
import io.vantage.path.FloodTree;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.FailClosed;
import io.vantage.runtime.apps.MemoryGuard;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.flooding.Edges;
import io.vantage.runtime.flooding.LoopAlarms;
import io.vantage.runtime.hosts.HostAging;
import io.vantage.runtime.hosts.HostLearning;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic work of the apps' runtime on one timer, which sleeps while nothing waits. */
final class Housekeeping {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * A larger network gets its spanning tree updated less often, because each update visits all
   * links.
   */
  private static final int SWITCHES_PER_TICK = 500;

  /** A change must be noticed well before the forward delay of the {@link FloodTree} has passed. */
  private static final int MAX_TICKS_PER_TREE = 3;

  private final Cluster cluster;
  private final NetworkView view;
  private final Edges edges;
  private final SharedPorts sharedPorts;
  private final KnownLinks knownLinks;
  private final LoopAlarms loops;
  private final ScheduledExecutorService timer;
  private final Repeater ticker;
  private final MemoryGuard memory = MemoryGuard.ofHeap();
  private final WarningLimiter log = new WarningLimiter(LOG, 1, Duration.ofMinutes(1));
  private volatile Optional<Parts> started = Optional.empty();
  private long ticks;
  private boolean areLinksChanging;

  /** The parts that exist only later, because they may wake this timer. */
  record Parts(PacketRouter router, Apps apps, HostAging aging, HostLearning hosts) {}

  Housekeeping(
      Cluster cluster,
      Network network,
      Edges edges,
      SharedPorts sharedPorts,
      ScheduledExecutorService timer,
      TimeSource time) {
    this.cluster = cluster;
    this.view = network.view();
    this.edges = edges;
    this.sharedPorts = sharedPorts;
    this.knownLinks =
        new KnownLinks(
            new FencedNetwork(
                network, () -> List.of(Fence.ofLeader(cluster.partition(PartitionId.SYSTEM)))),
            time.clock());
    this.loops = new LoopAlarms(network, edges, time.clock());
    this.timer = timer;
    this.ticker = new Repeater(timer, TICK, () -> started.map(this::tick).orElse(false));
  }

  void start(Parts parts) {
    started = Optional.of(parts);
    timer.scheduleWithFixedDelay(() -> everySecond(parts), 1, 1, TimeUnit.SECONDS);
  }

  /** Says that there may be work which cannot wait for a second. Thread-safe. */
  void wake() {
    ticker.wake();
  }

  /** Does the work that cannot wait for a second, and returns whether any is left. */
  private boolean tick(Parts parts) {
    long ticksPerTree =
        Math.min(MAX_TICKS_PER_TREE, 1 + view.assignments().size() / SWITCHES_PER_TICK);
    if (++ticks % ticksPerTree == 0) {
      attempt("follow the links", this::followLinks);
    }
    attempt("deliver waiting packets", parts.router::retry);
    attempt("check the memory", () -> checkMemory(parts.apps));
    attempt("release the packets of late apps", parts.apps::releaseLatePackets);
    return ticks % ticksPerTree != 0
        || areLinksChanging
        || parts.router.hasWaiting()
        || parts.apps.hasIsolated();
  }

  private void followLinks() {
    boolean isRecording =
        cluster.isOperational()
            && cluster.partition(PartitionId.SYSTEM).isUpToDateLeader()
            && knownLinks.update();
    areLinksChanging = edges.floodTree().isChanging() || isRecording;
  }

  /** These tasks share one timer, because waking the thread costs more than they do. */
  private void everySecond(Parts parts) {
    attempt("record unmanaged switches", () -> sharedPorts.check(edges.discovery()::medium));
    attempt("report loops", loops::check);
    attempt("age out hosts", parts.aging::tick);
    attempt("store the filters that fail closed", () -> FailClosed.storeFiltersOf(parts.apps));
    attempt("limit the number of hosts per port", parts.hosts::enforceHostLimit);
    if (tick(parts)) {
      ticker.wake();
    }
  }

  private void checkMemory(Apps apps) {
    if (!apps.sampleAllocation()) {
      memory.pauseChecks();
    }
    if (apps.hasIsolated() && memory.isMemoryLow()) {
      apps.suspendTopAllocator(
          "this replica is running out of memory, and this app allocates most");
    }
  }

  private void attempt(String taskName, Runnable code) {
    try {
      code.run();
    } catch (RuntimeException | Error e) {
      // An exception would cancel the timer.
      log.warn("cannot {}", taskName, e);
    }
  }
}
