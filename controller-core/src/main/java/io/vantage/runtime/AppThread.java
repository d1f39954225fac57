package io.vantage.runtime;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.model.PacketIn;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The thread of one app. Every app's tasks run on its own thread; an isolated app also gets its
 * packets and events there, so that it can block neither a switch nor the log. Queues are bounded
 * in length and, for packets, in waiting time: see {@link #letGo}. Events that do not fit are
 * dropped; behind those that did, each affected listener is told to read the view again.
 *
 * <p>Thread-safe.
 */
final class AppThread {
  /** A call that takes longer is late. */
  static final long BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_TASKS = 1024;
  private static final int MAX_PACKETS = 1024;
  private static final int MAX_EVENTS = 10_000;
  private static final long IDLE = 0;

  private final AppRuntime app;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService worker;
  private final BlockingQueue<Waiting> packets = new ArrayBlockingQueue<>(MAX_PACKETS);

  /** The packet that the app is handling, unless it has been let go; null if there is none. */
  private final AtomicReference<Waiting> current = new AtomicReference<>();

  /** Whether a task that handles the next packet is queued; there is never more than one. */
  private final AtomicBoolean nextIsDue = new AtomicBoolean();

  /** Room for further events and tasks. */
  private final Semaphore events = new Semaphore(MAX_EVENTS);

  private final Semaphore tasks = new Semaphore(MAX_TASKS);
  private volatile long busySinceNanos = IDLE;
  private volatile long threadId;

  /** A packet that waits for the app since this time on the thread's clock. */
  record Waiting(PacketIn packet, SwitchHandle from, long sinceNanos) {}

  /**
   * @param time provides the clock that detects late calls, and the thread
   */
  AppThread(AppRuntime app, TimeSource time) {
    this.app = app;
    this.nanoTime = time.nanoTime();
    this.worker =
        time.threads()
            .apply(
                task -> {
                  Thread thread = Async.daemon("app-" + app.name, task);
                  threadId = thread.getId();
                  return thread;
                });
  }

  boolean isClosed() {
    return worker.isShutdown();
  }

  /** Returns the bytes that the thread has allocated since its start; 0 if unknown. */
  long allocatedBytes() {
    return threadId > 0
            && ManagementFactory.getThreadMXBean()
                instanceof com.sun.management.ThreadMXBean threads
            && threads.isThreadAllocatedMemorySupported()
        ? Math.max(0, threads.getThreadAllocatedBytes(threadId))
        : 0;
  }

  /**
   * Queues a packet for the app.
   *
   * @return false if the app is late or too many packets wait: it does not get this one
   */
  boolean packet(Waiting packet) {
    if (isLate() || headIsLate() || !packets.offer(packet)) {
      return false;
    }
    handleNext();
    return !isClosed() || !packets.remove(packet);
  }

  /** After the end, the packets go to whoever has closed this, or back to their senders. */
  private void handleNext() {
    if (nextIsDue.compareAndSet(false, true)) {
      execute(this::next);
    }
  }

  private void next() {
    nextIsDue.set(false);
    Waiting packet = packets.poll();
    if (!packets.isEmpty()) {
      handleNext(); // behind the events and tasks that have come before
    }
    if (packet != null) {
      handle(packet);
    }
  }

  private void handle(Waiting packet) {
    current.set(packet);
    boolean settled = false;
    try {
      settled = app.settle(packet);
    } finally {
      boolean stillOurs = current.compareAndSet(packet, null);
      if (stillOurs && !settled) {
        app.passOn(packet);
      }
    }
  }

  /** Returns whether the current call has exceeded the time budget. */
  private boolean isLate() {
    return currentNanos() > BUDGET_NANOS;
  }

  /** Returns how long the current call has been running; 0 if there is none. */
  long currentNanos() {
    long since = busySinceNanos;
    return since == IDLE ? 0 : nanoTime.getAsLong() - since;
  }

  /** Returns whether a packet has waited longer than the budget, even if each call is short. */
  private boolean headIsLate() {
    Waiting head = packets.peek();
    return head != null && nanoTime.getAsLong() - head.sinceNanos() > BUDGET_NANOS;
  }

  /**
   * Passes on the packet that the app is late with, and those that have waited too long. What the
   * app finally decides about the first one is ignored.
   */
  void letGo() {
    Waiting running = current.get();
    if (running != null && isLate() && current.compareAndSet(running, null)) {
      app.passBy(running);
    }
    while (isLate() || headIsLate()) {
      Waiting next = packets.poll();
      if (next == null) {
        return;
      }
      app.passBy(next);
    }
  }

  /**
   * Subscribes a listener.
   *
   * @param listener called on this thread; must not throw
   */
  NetworkView.Subscription follow(NetworkView view, NetworkListener listener) {
    Set<PartitionId> missed = ConcurrentHashMap.newKeySet();
    return view.subscribe(
        (partition, index, event) -> {
          // What follows a missed event is covered by reading the view again.
          if (!missed.contains(partition) && events.tryAcquire()) {
            execute(
                () -> {
                  events.release();
                  listener.onEvent(partition, index, event);
                });
            return;
          }
          app.missedEvents.increment();
          if (missed.add(partition)) {
            execute(
                () -> {
                  missed.remove(partition); // first: whatever comes from now on is told anew
                  listener.onEvent(partition, 0, new NetworkEvent.PartitionRestored(partition));
                });
          }
        });
  }

  /** Runs code soon, unless closed first; the caller must limit how often. */
  void execute(Runnable code) {
    Async.tryExecute(worker, () -> timed(code));
  }

  /**
   * Runs a task after a delay, unless closed first.
   *
   * @throws OverloadedException if too many tasks are waiting
   */
  void schedule(Duration delay, Runnable task) {
    Runnable once =
        () -> {
          tasks.release();
          timed(task);
        };
    admit(() -> worker.schedule(once, delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  /**
   * Runs a task periodically until closed; it must not throw.
   *
   * @throws OverloadedException if too many tasks are waiting
   */
  void every(Duration period, Runnable task) {
    long nanos = period.toNanos();
    admit(
        () -> worker.scheduleWithFixedDelay(() -> timed(task), nanos, nanos, TimeUnit.NANOSECONDS));
  }

  private void admit(Runnable scheduling) {
    if (!tasks.tryAcquire()) {
      throw new OverloadedException(MAX_TASKS + " tasks of app " + app.name + " wait already");
    }
    try {
      scheduling.run();
    } catch (RejectedExecutionException e) {
      tasks.release();
    }
  }

  /**
   * Runs code on the app's thread and waits until it is done.
   *
   * @throws TimeoutException if it is not done by the deadline
   * @throws ExecutionException if it failed
   */
  void call(Runnable code, Duration deadline)
      throws TimeoutException, ExecutionException, InterruptedException {
    try {
      worker.submit(() -> timed(code)).get(deadline.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      throw new ExecutionException("the app has been stopped", e);
    }
  }

  /** Waits until the last call has returned after {@link #close}, but not longer than this. */
  void awaitEnd(Duration deadline) {
    var unused = Uninterruptibles.awaitTerminationUninterruptibly(worker, deadline);
  }

  private void timed(Runnable code) {
    busySinceNanos = nanoTime.getAsLong() | 1;
    try {
      code.run();
    } finally {
      busySinceNanos = IDLE;
    }
  }

  /**
   * Ends the thread, interrupting it if it is busy; nothing more is called.
   *
   * @return packets that were waiting or being handled; they now belong to the caller
   */
  List<Waiting> close() {
    worker.shutdownNow();
    List<Waiting> left = new ArrayList<>();
    Optional.ofNullable(current.getAndSet(null)).ifPresent(left::add);
    packets.drainTo(left);
    return left;
  }
}
