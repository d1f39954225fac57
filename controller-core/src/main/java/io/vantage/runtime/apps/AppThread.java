package io.vantage.runtime.apps;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.OverloadedException;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.TimeSource;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Runs the code of one app on a thread of its own. Every app runs its scheduled tasks here. An
 * isolated app, such as one installed from a jar, also gets its packets and events here. So such an
 * app cannot block a switch's event loop or a partition's apply thread.
 *
 * <p>All queues are bounded. Packets also have a maximum waiting time (see {@link
 * #releaseLatePackets}). An {@link EventQueue} merges the events that do not fit. Thread-safe.
 */
final class AppThread {
  /** A call that takes longer than this is late. */
  static final long LATE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_TASKS = 1024;
  private static final int MAX_PACKETS = 1024;
  private static final int MAX_EVENTS = 10_000;
  private static final long IDLE = 0;

  private final AppRuntime app;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService worker;
  private final BlockingQueue<Waiting> packets = new ArrayBlockingQueue<>(MAX_PACKETS);

  /**
   * The packet that the app is handling. It is null if there is none, or if the packet has been
   * released to the next app.
   */
  private final AtomicReference<Waiting> currentPacket = new AtomicReference<>();

  /** Whether a task that handles the next packet is queued. There is never more than one. */
  private final AtomicBoolean isNextScheduled = new AtomicBoolean();

  /** The free capacity of the event queue. */
  private final Semaphore eventPermits = new Semaphore(MAX_EVENTS);

  /** The calls of watchers. Only one is scheduled at a time, so that packets can overtake them. */
  private final BlockingQueue<Runnable> copies = new ArrayBlockingQueue<>(MAX_PACKETS);

  private final AtomicBoolean isNextCopyScheduled = new AtomicBoolean();

  /** The free capacity of the task queue. */
  private final Semaphore taskPermits = new Semaphore(MAX_TASKS);

  private volatile long busySinceNanos = IDLE;
  private volatile long threadId;
  private volatile Thread current;

  /**
   * A queued packet.
   *
   * @param sinceNanos the time at which it was queued
   * @param isAwaited whether it {@linkplain Turn#isAwaited goes on} if the app is late
   */
  record Waiting(Turn turn, long sinceNanos, boolean isAwaited) {
    long timeoutNanos() {
      return isAwaited ? LATE_AFTER_NANOS : Turn.LAST_APP_DEADLINE.toNanos();
    }
  }

  /**
   * Creates the thread of an app.
   *
   * @param time provides the clock that detects late calls, and the thread
   */
  AppThread(AppRuntime app, TimeSource time) {
    this.app = app;
    this.nanoTime = time.nanoTime();
    this.worker =
        time.threads()
            .apply(task -> {
              Thread thread = Async.daemon("app-" + app.name, task);
              threadId = thread.threadId();
              return thread;
            });
  }

  /** Returns whether the caller runs on this thread. */
  boolean isCurrent() {
    return current == Thread.currentThread();
  }

  void beforeWait(Future<?> future) {
    app.time.beforeWait().accept(future);
  }

  boolean isClosed() {
    return worker.isShutdown();
  }

  /**
   * Returns the number of bytes that the thread has allocated since its start, or 0 if that is
   * unknown.
   */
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
   * @return false if the app does not get the packet, because its queue is full, or because it is
   *     late and would hold up others
   */
  boolean enqueue(Turn turn) {
    Waiting packet = new Waiting(turn, nanoTime.getAsLong(), !turn.failsClosed && turn.isAwaited());
    if ((packet.isAwaited && (isLate() || isOldestPacketLate())) || !packets.offer(packet)) {
      return false;
    }
    scheduleNext();
    return !isClosed() || !packets.remove(packet);
  }

  /**
   * Schedules the handling of the next packet. If the thread has been closed, nothing happens, and
   * {@link #close} or {@link #enqueue} returns the packet to its caller.
   */
  private void scheduleNext() {
    if (isNextScheduled.compareAndSet(false, true)) {
      execute(this::handleNext);
    }
  }

  private void handleNext() {
    isNextScheduled.set(false);
    Waiting packet = packets.poll();
    if (!packets.isEmpty()) {
      scheduleNext(); // runs after the events and tasks that are already queued
    }
    if (packet != null) {
      handle(packet);
    }
  }

  private void handle(Waiting packet) {
    currentPacket.set(packet);
    try {
      app.handleQueued(packet.turn);
    } finally {
      currentPacket.set(null);
    }
  }

  /** Returns whether the current call has been running for too long. */
  private boolean isLate() {
    return currentNanos() > LATE_AFTER_NANOS;
  }

  /** Returns how long the current call has been running, or 0 if there is none. */
  long currentNanos() {
    long since = busySinceNanos;
    return since == IDLE ? 0 : nanoTime.getAsLong() - since;
  }

  /** Returns whether a packet has waited too long, which can happen even if each call is short. */
  private boolean isOldestPacketLate() {
    Waiting head = packets.peek();
    return head != null && waitedNanos(head) > LATE_AFTER_NANOS;
  }

  private long waitedNanos(Waiting packet) {
    return nanoTime.getAsLong() - packet.sinceNanos;
  }

  /**
   * Lets packets go on without this app if it is too slow. If that includes the packet that is
   * being handled, this app's result for it is ignored.
   */
  void releaseLatePackets() {
    Waiting running = currentPacket.get();
    // The time in the queue does not count here. Otherwise, an overloaded app would finish nothing.
    if (running != null
        && currentNanos() > running.timeoutNanos()
        && currentPacket.compareAndSet(running, null)) {
      running.turn.skip();
    }
    for (Waiting queued : packets) {
      if (isOverdue(queued) && packets.remove(queued)) {
        queued.turn.skip();
      }
    }
  }

  private boolean isOverdue(Waiting packet) {
    return waitedNanos(packet) > packet.timeoutNanos() || (packet.isAwaited && isLate());
  }

  /**
   * Subscribes a listener to the view.
   *
   * @param listener is called on this thread, and must not throw
   */
  NetworkView.Subscription subscribe(NetworkView view, NetworkListener listener) {
    return view.subscribe(new EventQueue(view, app, eventPermits, listener));
  }

  /**
   * Runs code soon, unless this thread is closed first. The caller must limit the number of calls.
   */
  void execute(Runnable code) {
    Async.tryExecute(worker, () -> runTimed(code));
  }

  /**
   * Runs a task after a delay, unless closed first.
   *
   * @throws OverloadedException if too many tasks are waiting
   */
  void schedule(Duration delay, Runnable task) {
    Runnable once =
        () -> {
          taskPermits.release();
          runTimed(task);
        };
    scheduleIfRoom(() -> worker.schedule(once, delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  /**
   * Runs a task periodically until this thread is closed. The task must not throw.
   *
   * @throws OverloadedException if too many tasks are waiting
   */
  void every(Duration period, Runnable task) {
    long nanos = period.toNanos();
    scheduleIfRoom(() ->
        worker.scheduleWithFixedDelay(() -> runTimed(task), nanos, nanos, TimeUnit.NANOSECONDS));
  }

  private void scheduleIfRoom(Runnable scheduling) {
    if (!taskPermits.tryAcquire()) {
      throw new OverloadedException(MAX_TASKS + " tasks of app " + app.name + " wait already");
    }
    try {
      scheduling.run();
    } catch (RejectedExecutionException e) {
      taskPermits.release();
    }
  }

  /**
   * Runs code on the app's thread and waits until it is done.
   *
   * @throws TimeoutException if it is not done within the timeout
   * @throws ExecutionException if it failed
   */
  void call(Runnable code, Duration timeout)
      throws TimeoutException, ExecutionException, InterruptedException {
    try {
      Future<?> done = worker.submit(() -> runTimed(code));
      app.time.beforeWait().accept(done);
      done.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      throw new ExecutionException("the app has been stopped", e);
    }
  }

  /** Waits until the last call has returned after {@link #close}, but not longer than this. */
  void awaitEnd(Duration timeout) {
    var _ = Uninterruptibles.awaitTerminationUninterruptibly(worker, timeout);
  }

  void runTimed(Runnable code) {
    // Set the lowest bit, so that the value never equals IDLE.
    busySinceNanos = nanoTime.getAsLong() | 1;
    current = Thread.currentThread();
    try {
      code.run();
    } finally {
      busySinceNanos = IDLE;
      current = null;
    }
  }

  /**
   * Ends the thread, and interrupts it if it is busy. No further code is run.
   *
   * @return the packets that were waiting or being handled, which the caller must pass on
   */
  List<Waiting> close() {
    worker.shutdownNow();
    List<Waiting> remaining = new ArrayList<>();
    Optional.ofNullable(currentPacket.getAndSet(null)).ifPresent(remaining::add);
    packets.drainTo(remaining);
    return remaining;
  }

  /** Queues an event for the app. If too many are queued, it is counted as missed. */
  void executeEvent(Runnable delivery) {
    if (eventPermits.tryAcquire()) {
      execute(() -> {
        eventPermits.release();
        delivery.run();
      });
    } else {
      app.missedEvents.increment();
    }
  }

  /** Queues the call of a watcher. Returns false if too many are queued. */
  boolean executeCopy(Runnable call) {
    boolean isQueued = copies.offer(call);
    scheduleNextCopy();
    return isQueued;
  }

  private void scheduleNextCopy() {
    if (!copies.isEmpty() && isNextCopyScheduled.compareAndSet(false, true)) {
      execute(() -> {
        Optional.ofNullable(copies.poll()).ifPresent(Runnable::run);
        isNextCopyScheduled.set(false);
        scheduleNextCopy();
      });
    }
  }
}
