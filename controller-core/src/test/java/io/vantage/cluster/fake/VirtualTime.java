package io.vantage.cluster.fake;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Time that passes only when a test says so: a scheduler whose tasks run on the test's thread, in
 * order of time and then of submission.
 */
public final class VirtualTime extends AbstractExecutorService implements ScheduledExecutorService {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private final Line line;
  private final Consumer<Throwable> failed;
  private boolean shutdown;

  /**
   * The tasks that became due while another task of this scheduler was blocked. It is null
   * otherwise.
   */
  private List<Task<?>> postponed;

  /** What schedulers of one time have in common. */
  private static final class Line {
    private final PriorityQueue<Task<?>> tasks =
        new PriorityQueue<>(
            Comparator.<Task<?>>comparingLong(t -> t.atNanos).thenComparingLong(t -> t.number));
    private long nowNanos;
    private long submitted;
    private VirtualTime running;
  }

  public VirtualTime() {
    this(new Line(), error -> {});
  }

  private VirtualTime(Line line, Consumer<Throwable> failed) {
    this.line = line;
    this.failed = failed;
  }

  /** Another scheduler in the same time, which can be shut down by itself. */
  public VirtualTime another() {
    return another(error -> {});
  }

  /** Returns another executor, which also reports each task that fails. */
  public VirtualTime another(Consumer<Throwable> failed) {
    return new VirtualTime(line, failed);
  }

  public void advance(Duration duration) {
    long end = line.nowNanos + duration.toNanos();
    while (!line.tasks.isEmpty() && line.tasks.peek().atNanos <= end) {
      step();
    }
    line.nowNanos = Math.max(line.nowNanos, end);
  }

  /** Lets time pass until the condition holds, at most {@code limit}. Returns how long it took. */
  public Duration until(BooleanSupplier condition, Duration limit) {
    long start = line.nowNanos;
    while (!condition.getAsBoolean()) {
      if (line.tasks.isEmpty() || line.tasks.peek().atNanos > start + limit.toNanos()) {
        throw new AssertionError("not within " + limit + " of virtual time");
      }
      step();
    }
    return Duration.ofNanos(line.nowNanos - start);
  }

  private void step() {
    Task<?> task = line.tasks.remove();
    line.nowNanos = Math.max(line.nowNanos, task.atNanos);
    VirtualTime outer = line.running;
    line.running = task.scheduler();
    if (line.running.postponed == null) {
      task.run();
    } else {
      line.running.postponed.add(task);
    }
    line.running = outer;
  }

  /**
   * Lets time pass for all schedulers except that of the caller, as if its thread were waiting for
   * a future.
   */
  public void block(Future<?> future, Duration limit) {
    VirtualTime blocked = line.running == null ? another() : line.running;
    blocked.postponed = new ArrayList<>();
    try {
      until(future::isDone, limit);
    } finally {
      line.tasks.addAll(blocked.shutdown ? List.of() : blocked.postponed);
      blocked.postponed = null;
    }
  }

  /** Nanoseconds that have passed since the beginning. */
  public long nanoTime() {
    return line.nowNanos;
  }

  public Clock clock() {
    return new Clock() {
      @Override
      public ZoneId getZone() {
        return ZoneOffset.UTC;
      }

      @Override
      public Clock withZone(ZoneId zone) {
        return this;
      }

      @Override
      public Instant instant() {
        return START.plusNanos(line.nowNanos);
      }
    };
  }

  @Override
  public void execute(Runnable command) {
    schedule(command, 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
    return enqueue(new Task<>(command, unit.toNanos(delay), 0));
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
    return enqueue(new Task<>(callable, unit.toNanos(delay)));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable command, long initial, long period, TimeUnit unit) {
    return enqueue(new Task<>(command, unit.toNanos(initial), unit.toNanos(period)));
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable command, long initial, long delay, TimeUnit unit) {
    return scheduleAtFixedRate(command, initial, delay, unit);
  }

  private <V> Task<V> enqueue(Task<V> task) {
    if (shutdown) {
      throw new RejectedExecutionException("shut down");
    }
    line.tasks.add(task);
    return task;
  }

  @Override
  public void shutdown() {
    shutdown = true;
    line.tasks.removeIf(task -> task.scheduler() == this);
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return shutdown;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return shutdown;
  }

  private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private final long periodNanos;
    private long number = line.submitted++;
    private long atNanos;

    private VirtualTime scheduler() {
      return VirtualTime.this;
    }

    Task(Runnable command, long delayNanos, long periodNanos) {
      super(command, null);
      this.atNanos = line.nowNanos + Math.max(0, delayNanos);
      this.periodNanos = periodNanos;
    }

    Task(Callable<V> callable, long delayNanos) {
      super(callable);
      this.atNanos = line.nowNanos + Math.max(0, delayNanos);
      this.periodNanos = 0;
    }

    @Override
    protected void setException(Throwable error) {
      super.setException(error);
      failed.accept(error);
    }

    @Override
    public void run() {
      if (periodNanos == 0) {
        super.run();
      } else if (!isCancelled() && runAndReset() && !shutdown) {
        atNanos = line.nowNanos + periodNanos;
        number = line.submitted++;
        line.tasks.add(this);
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(atNanos - line.nowNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }
}
