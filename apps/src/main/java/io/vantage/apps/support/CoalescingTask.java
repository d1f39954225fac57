package io.vantage.apps.support;

import io.vantage.network.NetworkEvent;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs a task on the app's thread shortly after it is requested. Requests that arrive before the
 * task starts are merged into one run. Thread-safe.
 */
public final class CoalescingTask {
  private final AppContext context;
  private final Supplier<Duration> delay;
  private final Runnable task;
  private final AtomicBoolean requested = new AtomicBoolean();

  public CoalescingTask(AppContext context, Duration delay, Runnable task) {
    this(context, () -> delay, task);
  }

  public CoalescingTask(AppContext context, Supplier<Duration> delay, Runnable task) {
    this.context = context;
    this.delay = delay;
    this.task = task;
  }

  /** Requests a run after each network event that matches. */
  public void runOn(Predicate<NetworkEvent> isRelevant) {
    context.onEvent(
        (partition, index, event) -> {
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
        || event instanceof NetworkEvent.PartitionRestored;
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

  private void run() {
    requested.set(false); // first, so that a request during the task causes another run
    task.run();
  }
}
