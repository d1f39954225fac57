package io.vantage.northbound;

import io.vantage.network.KnownLinks;
import io.vantage.network.NetworkEvent;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs a task on the app's thread shortly after it is requested. Requests that arrive before the
 * task starts are merged into one run. Thread-safe.
 */
public final class CoalescingTask {
  private static final long NANOS_PER_100_SWITCHES = Duration.ofMillis(10).toNanos();
  private static final long BURST_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private final InternalContext context;
  private final Supplier<Duration> delay;
  private final Runnable task;
  private final AtomicBoolean requested = new AtomicBoolean();

  public CoalescingTask(InternalContext context, Duration delay, Runnable task) {
    this(context, () -> delay, task);
  }

  public CoalescingTask(InternalContext context, Supplier<Duration> delay, Runnable task) {
    this.context = context;
    this.delay = delay;
    this.task = task;
  }

  /**
   * Returns a task that takes at most a tenth of the thread's time when it is requested
   * continuously, unless it would have to pause for over a second. A short burst of runs is not
   * slowed down. In a large network, each run waits a little, so that it serves all events of one
   * change.
   */
  public static CoalescingTask paced(InternalContext context, Duration minDelay, Runnable task) {

    AtomicLong restedAtNanos = new AtomicLong(context.nanoTime());
    return new CoalescingTask(
        context,
        () ->
            Duration.ofNanos(
                Math.max(
                    minDelay.toNanos()
                        + context.network().assignments().size() / 100 * NANOS_PER_100_SWITCHES,
                    restedAtNanos.get() - context.nanoTime() - BURST_NANOS)),
        () -> {
          long start = context.nanoTime();
          task.run();
          long debt = Math.max(0, restedAtNanos.get() - start) + 10 * (context.nanoTime() - start);
          restedAtNanos.set(
              Math.min(start + debt, context.nanoTime() + BURST_NANOS + MAX_PAUSE_NANOS));
        });
  }

  /** Requests a run after each network event that matches. */
  public void runOn(Predicate<NetworkEvent> isRelevant) {
    context.onEvent((partition, index, event) -> {
      if (isRelevant.test(event)) {
        request();
      }
    });
  }

  /** Returns whether switches, ports, links or hosts may have changed. */
  public static boolean isTopologyChange(NetworkEvent event) {
    return event instanceof NetworkEvent.SwitchChanged
        || event instanceof NetworkEvent.PortChanged
        || event instanceof NetworkEvent.LinkChanged
        || event instanceof NetworkEvent.HostChanged
        || KnownLinks.forgottenBy(event).isPresent();
  }

  /**
   * Requests a run. The request is lost if too many tasks of the app are waiting, so an important
   * task should also run periodically.
   */
  public void request() {
    if (requested.compareAndSet(false, true)) {
      try {
        context.schedule(delay.get(), this::run);
      } catch (RuntimeException e) {
        requested.set(false);
      }
    }
  }

  /** Returns whether a run has been requested, and has not started yet. */
  public boolean isRequested() {
    return requested.get();
  }

  private void run() {
    requested.set(false); // first, so that a request during the task causes another run
    task.run();
  }
}
