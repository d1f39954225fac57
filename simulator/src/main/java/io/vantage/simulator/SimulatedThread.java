package io.vantage.simulator;

import java.util.ArrayDeque;
import java.util.Queue;

/** A thread of simulated code, which runs one task after another on its machine. */
final class SimulatedThread {
  final Machine machine;

  /** The object that simulated code sees as its current thread. It is never started. */
  final Thread javaThread;

  /** The time in nanoseconds to wait for the disk before the next task. */
  long diskWaitNanos;

  final long id;
  private final Queue<Runnable> tasks;
  private boolean busy;

  /**
   * Creates a thread.
   *
   * @param tasks the queue from which it takes its tasks. The threads of a pool share one.
   */
  SimulatedThread(Machine machine, Thread javaThread, Queue<Runnable> tasks) {
    this.machine = machine;
    this.javaThread = javaThread;
    this.tasks = tasks;
    this.id = machine.simulation.nextThread();
  }

  SimulatedThread(Machine machine, Thread javaThread) {
    this(machine, javaThread, new ArrayDeque<>());
  }

  void add(Runnable task) {
    tasks.add(task);
    machine.queued(tasks.size());
    wake();
  }

  boolean isBusy() {
    return busy;
  }

  boolean hasBacklog() {
    return tasks.size() > 1;
  }

  /** Requests a core if there is work. */
  void wake() {
    if (!busy && !tasks.isEmpty()) {
      busy = true;
      machine.ready(this);
    }
  }

  /**
   * Runs the next task. The machine has already waited for the task's CPU time, so this call takes
   * no simulated time.
   */
  void runOne() {
    Runnable task = tasks.poll();
    if (task != null) {
      machine.simulation.runAs(this, task);
    }
    busy = false;
    wake();
  }
}
