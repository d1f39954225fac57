package io.vantage.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A thread pool that runs on the machine that creates it. Outside a simulation, it is an ordinary
 * pool.
 */
public final class SimulatedExecutor extends ScheduledThreadPoolExecutor {
  private final Optional<Machine> machine = Simulation.current().map(Simulation::here);
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<SimulatedThread> workers = new ArrayList<>();
  private int pending;
  private boolean stopped;

  public SimulatedExecutor(int threads) {
    this(threads, Executors.defaultThreadFactory());
  }

  public SimulatedExecutor(int threads, ThreadFactory factory) {
    super(threads, factory);
  }

  /** Creates an executor whose handler applies only outside a simulation. */
  public SimulatedExecutor(int threads, ThreadFactory factory, RejectedExecutionHandler handler) {
    super(threads, factory, handler);
  }

  private void add(Runnable task) {
    tasks.add(task);
    machine.orElseThrow().queued(tasks.size());
    for (SimulatedThread worker : workers) {
      if (!worker.isBusy()) {
        worker.wake();
        return;
      }
    }
    if (workers.size() < getCorePoolSize()) {
      Thread javaThread = getThreadFactory().newThread(() -> {});
      SimulatedThread worker = new SimulatedThread(machine.orElseThrow(), javaThread, tasks);
      workers.add(worker);
      worker.wake();
    }
  }

  private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private final Simulation simulation =
        Simulation.current()
            .orElseThrow(() -> new NotSimulatedError("submitting a task from a real thread"));
    private final long period;
    private long due;

    /**
     * Creates a task. All times are in nanoseconds.
     *
     * @param period positive for a fixed rate, negative for a fixed delay, or 0 to run once
     */
    Task(Callable<V> work, long delay, long period) {
      super(work);
      this.period = period;
      this.due = simulation.now() + simulation.here().toSimulatedNanos(Math.max(0, delay));
    }

    Task<V> enqueue() {
      if (isShutdown()) {
        throw new RejectedExecutionException("closed");
      }
      pending++;
      if (due <= simulation.now()) {
        add(this);
      } else {
        simulation.at(due, this, this::onDue);
      }
      return this;
    }

    private void onDue() {
      if (isShutdown() && period != 0) {
        cancel(false);
      } else if (!stopped) {
        add(this);
      }
    }

    @Override
    public void run() {
      if (stopped) {
        return;
      }
      if (period == 0) {
        super.run();
      } else if (runAndReset()) {
        long now = simulation.now();
        due =
            Math.max(
                now,
                (period > 0 ? due : now) + simulation.here().toSimulatedNanos(Math.abs(period)));
        // If the pool is shut down, onDue cancels the task.
        simulation.at(isShutdown() ? now : due, this, this::onDue);
      }
    }

    @Override
    protected void done() {
      pending--;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(due - simulation.now(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
    return schedule(Executors.callable(work), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
    return machine.isEmpty()
        ? super.schedule(work, delay, unit)
        : new Task<>(work, unit.toNanos(delay), 0).enqueue();
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable work, long first, long period, TimeUnit unit) {
    return machine.isEmpty()
        ? super.scheduleAtFixedRate(work, first, period, unit)
        : repeat(work, unit.toNanos(first), unit.toNanos(period));
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable work, long first, long pause, TimeUnit unit) {
    return machine.isEmpty()
        ? super.scheduleWithFixedDelay(work, first, pause, unit)
        : repeat(work, unit.toNanos(first), -unit.toNanos(pause));
  }

  private ScheduledFuture<?> repeat(Runnable work, long first, long period) {
    return new Task<>(Executors.callable(work), first, period).enqueue();
  }

  @Override
  public List<Runnable> shutdownNow() {
    stopped = true;
    return super.shutdownNow();
  }

  @Override
  public boolean isTerminated() {
    return machine.isEmpty()
        ? super.isTerminated()
        : isShutdown()
            && (stopped || pending == 0)
            && workers.stream().noneMatch(SimulatedThread::isBusy);
  }

  @Override
  public boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
    Optional<Simulation> simulation = Simulation.current();
    return simulation.isEmpty()
        ? super.awaitTermination(time, unit)
        : simulation.get().await(this::isTerminated, unit.toNanos(time));
  }
}
