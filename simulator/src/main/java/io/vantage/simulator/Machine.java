package io.vantage.simulator;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/**
 * A simulated process with its own CPU cores. Its threads compete for those cores. After the
 * process is killed, none of its code runs any more.
 */
public final class Machine {
  /** The resolution of the kernel's CPU accounting, which is also the period of CPU limits. */
  private static final long TICK_NANOS = 10_000_000;

  /**
   * A JVM collects garbage, loads classes and compiles them in bursts. In live experiments, these
   * take about a tenth of a replica's CPU time. A burst is harmless on a free core, but stalls a
   * process with a tenth of a core for ten times as long.
   */
  private static final double BURST_SHARE = 0.1;

  private static final double MEAN_BURST_NANOS = 10e6;

  /**
   * A task costs only this share if more are waiting for its thread, because they share the wake-up
   * and the system calls. So a real replica under a limit does the same work with less CPU time.
   */
  private static final double BACKLOG_COST = 0.6;

  final Simulation simulation;
  private final SplittableRandom random;
  private final String name;
  private final ToLongFunction<String> taskNanos;
  private final int cores;
  private final Queue<SimulatedThread> ready = new ArrayDeque<>();
  private final List<String> flushing = new ArrayList<>();
  private int idleCores;
  private boolean killed;
  private boolean frozen;
  private boolean hasBursts;
  private double contention;
  private double limit = Double.MAX_VALUE;
  private long period;
  private double usedInPeriod;
  private boolean throttled;
  private double usedNanos;
  private double usedNanosAtLastSample;
  private double ownShare;
  private long sampledAt;
  private long clockOffsetMillis;
  private double clockRate = 1;
  private long clockNanos;
  private long rateSince;
  private long flushNanos;
  private long diskIsSlowUntil;
  private long diskHangsUntil;
  private int longestQueue;
  private long owedNanos;

  /**
   * Starts a process.
   *
   * @param taskNanos returns the mean CPU time of a task, given the name of its thread
   */
  public Machine(Simulation simulation, String name, int cores, ToLongFunction<String> taskNanos) {
    this.simulation = simulation;
    this.name = name;
    this.cores = cores;
    this.idleCores = cores;
    this.taskNanos = taskNanos;
    this.random = simulation.stream(name);
  }

  /** Runs a task on a new thread of this machine. */
  public void execute(String thread, Runnable task) {
    new SimulatedThread(this, new Thread(null, null, thread)).add(task);
  }

  /**
   * Lets a competing process with a higher priority use this share of the cores from now on. It
   * occupies them at the beginning of each period of 10 ms, and tasks run only in the rest.
   *
   * @param share at least 0 and less than 1
   */
  public void contention(double share) {
    if (share < 0 || share >= 1) {
      throw new IllegalArgumentException("contention must be 0 to less than 1, not " + share);
    }
    contention = share;
  }

  /**
   * Limits the process to this many cores from now on, as a Linux cgroup does. In each period of 10
   * ms, the process stops when it has used its share.
   */
  public void limit(double share) {
    if (!(share > 0)) {
      throw new IllegalArgumentException("limit must be more than 0, not " + share);
    }
    limit = share;
  }

  /** Adds the bursts of work of a JVM's garbage collector and compiler to the tasks. */
  public void enableBursts() {
    hasBursts = true;
  }

  /** Returns the number of cores that the process may use. */
  public double allowedCores() {
    return Math.min(cores, limit);
  }

  /**
   * Makes the current task more expensive. The next task of this machine waits for the additional
   * CPU time.
   */
  public void spend(Duration cpuTime) {
    owedNanos += cpuTime.toNanos();
  }

  /**
   * Returns the CPU utilisation since the last call, from 0 to 1, including that of other
   * processes. The value is as imprecise as the kernel's, which counts in ticks of 10 ms.
   */
  public double utilisation() {
    long elapsed = simulation.now() - sampledAt;
    if (elapsed <= 0) {
      return contention;
    }
    double ownCores = (usedNanos - usedNanosAtLastSample) / elapsed;
    ownShare = Math.min(1, ownCores / allowedCores());
    sampledAt = simulation.now();
    usedNanosAtLastSample = usedNanos;
    double ticks = Math.max(1, (double) elapsed * cores / TICK_NANOS);
    double totalShare = contention + ownCores / cores;
    double counted = Math.floor(totalShare * ticks + random.nextDouble()) / ticks;
    return Math.min(1, Math.max(counted, ownShare));
  }

  /** Returns the part of the last {@link #utilisation} that this process used itself. */
  public double ownShare() {
    return ownShare;
  }

  /**
   * Stops or resumes all threads, as a long garbage collection or a paused VM does. On resuming,
   * the tasks that became due in the meantime run at once, in random order.
   */
  public void freeze(boolean on) {
    boolean resumes = frozen && !on;
    frozen = on;
    if (resumes) {
      List<SimulatedThread> due = new ArrayList<>(ready);
      Collections.shuffle(due, new Random(random.nextLong()));
      ready.clear();
      ready.addAll(due);
      dispatch();
    }
  }

  /** Sets the wall clock forward or back. */
  public void jump(Duration by) {
    clockOffsetMillis += by.toMillis();
  }

  /**
   * Makes all clocks and timers of this machine run faster or slower from now on.
   *
   * @param rate the number of seconds that they advance in one simulated second
   */
  public void drift(double rate) {
    clockNanos = nanos();
    rateSince = simulation.now();
    clockRate = rate;
  }

  /** Makes each flush take this long, until the duration has passed. */
  public void slowDisk(Duration flush, Duration duration) {
    flushNanos = flush.toNanos();
    diskIsSlowUntil = simulation.now() + duration.toNanos();
  }

  /** Blocks all flushes for this long, starting now. */
  public void hangDisk(Duration duration) {
    diskHangsUntil = simulation.now() + duration.toNanos();
  }

  /** Records the length of a queue of tasks for one thread or pool. */
  void queued(int tasks) {
    longestQueue = Math.max(longestQueue, tasks);
  }

  /** Returns the largest number of tasks that have waited for one thread or pool so far. */
  public int longestQueue() {
    return longestQueue;
  }

  /** Ends the process at once, whatever it is doing. */
  public void kill() {
    killed = true;
    ready.clear();
  }

  /**
   * Returns a new process that replaces this killed one. It has the same clock, disk speed and CPU
   * contention.
   */
  public Machine next() {
    Machine next = new Machine(simulation, name, cores, taskNanos);
    next.contention = contention;
    next.limit = limit;
    next.hasBursts = hasBursts;
    next.sampledAt = simulation.now();
    next.clockOffsetMillis = clockOffsetMillis;
    next.clockRate = clockRate;
    next.clockNanos = nanos();
    next.rateSince = simulation.now();
    next.flushNanos = flushNanos;
    next.diskIsSlowUntil = diskIsSlowUntil;
    next.diskHangsUntil = diskHangsUntil;
    return next;
  }

  public boolean isKilled() {
    return killed;
  }

  /** Returns a seed for the given source of random numbers. */
  long seed(String source) {
    return simulation.stream(name + " " + source).nextLong();
  }

  /** Returns the time since the start of the simulation, by the clock of this machine. */
  long nanos() {
    return clockNanos + (long) ((simulation.now() - rateSince) * clockRate);
  }

  /**
   * Returns how much simulated time passes while this machine's clock advances by the given time.
   */
  long toSimulatedNanos(long nanos) {
    return clockRate == 1 ? nanos : (long) (nanos / clockRate);
  }

  /**
   * Blocks the caller for the time of a flush. A thread that holds a lock waits after its task
   * instead, because the whole simulation would stop if another thread needed that lock.
   */
  void awaitDisk(SimulatedThread thread) {
    long now = simulation.now();
    long slowed = Math.min(thread.diskWaitNanos + flushNanos, diskIsSlowUntil - now);
    long nanos = Math.max(0, Math.max(slowed, diskHangsUntil - now));
    if (nanos == 0 || killed || holdsLock()) {
      thread.diskWaitNanos = nanos;
    } else {
      thread.diskWaitNanos = 0;
      dispatch();
      flushing.add(thread.javaThread.getName());
      simulation.sleep(Duration.ofNanos(nanos));
      flushing.remove(thread.javaThread.getName());
    }
  }

  /** Returns whether a thread with this name waits for the disk in the middle of a task. */
  public boolean isFlushing(String thread) {
    return flushing.contains(thread);
  }

  private static boolean holdsLock() {
    long[] self = {Thread.currentThread().threadId()};
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(self, true, false)[0];
    return info.getLockedMonitors().length > 0;
  }

  long wallNanos() {
    return nanos() + 1_000_000 * clockOffsetMillis;
  }

  void ready(SimulatedThread thread) {
    if (thread.diskWaitNanos > 0) {
      long until = simulation.now() + thread.diskWaitNanos;
      thread.diskWaitNanos = 0;
      simulation.at(until, () -> ready(thread));
    } else if (!killed) {
      ready.add(thread);
      dispatch();
    }
  }

  private void dispatch() {
    while (idleCores > 0 && !frozen && !ready.isEmpty() && mayRun()) {
      SimulatedThread next = ready.poll();
      idleCores--;
      simulation.at(simulation.now() + taskDurationNanos(next), () -> runTask(next));
    }
  }

  /**
   * Returns whether the CPU limit allows a task in this period. If not, it schedules a retry in the
   * next period.
   */
  private boolean mayRun() {
    long currentPeriod = simulation.now() / TICK_NANOS;
    if (currentPeriod > period) {
      usedInPeriod = Math.max(0, usedInPeriod - (currentPeriod - period) * limit * TICK_NANOS);
      period = currentPeriod;
    }
    if (usedInPeriod < limit * TICK_NANOS) {
      return true;
    }
    if (!throttled) {
      throttled = true;
      simulation.at(
          (period + 1) * TICK_NANOS,
          () -> {
            throttled = false;
            dispatch();
          });
    }
    return false;
  }

  /** Returns how long a task takes once it has a core. */
  private long taskDurationNanos(SimulatedThread thread) {
    long mean = taskNanos.applyAsLong(thread.javaThread.getName());
    if (mean == 0) {
      return 0;
    }
    double work = mean * (0.5 + random.nextDouble()) * (thread.hasBacklog() ? BACKLOG_COST : 1);
    if (hasBursts && random.nextDouble() < BURST_SHARE * work / MEAN_BURST_NANOS) {
      work += MEAN_BURST_NANOS * random.nextExponential();
    }
    work += owedNanos;
    owedNanos = 0;
    usedNanos += work;
    usedInPeriod += work;
    return (long) (contention == 0 ? work : nanosBesideCompetitor(work));
  }

  private double nanosBesideCompetitor(double work) {
    double occupied = contention * TICK_NANOS;
    long phase = simulation.now() % TICK_NANOS;
    double interruptions =
        Math.floor((Math.max(0, phase - occupied) + work) / (TICK_NANOS - occupied));
    return Math.max(0, occupied - phase) + work + interruptions * occupied;
  }

  private void runTask(SimulatedThread thread) {
    idleCores++;
    if (killed) {
      return;
    }
    if (frozen) {
      ready.add(thread);
    } else {
      thread.runOne();
      dispatch();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
