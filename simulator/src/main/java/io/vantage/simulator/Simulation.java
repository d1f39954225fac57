package io.vantage.simulator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A simulated world with its own clock. Everything that happens is an event in one queue. The clock
 * jumps from one event to the next, so waiting takes no real time. Simulated code runs on real
 * threads, called {@linkplain Carrier carriers}, but only on one at a time. When that code blocks,
 * another carrier continues with the next event.
 *
 * <pre>{@code
 * events, by time          carriers, of which one has the turn
 * 10 ms  task of r1  --->  carrier 1 runs it until it blocks on a future
 * 12 ms  task of r2  --->  carrier 2 runs it; it completes the future
 *                          carrier 1 continues the first task
 * }</pre>
 *
 * <p>All methods except {@link #run} and {@link #close} are for simulated code only.
 */
public final class Simulation implements AutoCloseable {
  /**
   * The real time after which a step counts as stuck. The usual cause is that the step waits for a
   * lock that is held by blocked code. The limit is generous, because one step may load many
   * classes on a busy machine.
   */
  private static final int STUCK_SECONDS = 180;

  /**
   * The CPU time of a task outside any machine. If it were zero, a client that always has a request
   * in flight would stop the clock.
   */
  private static final long TASK_NANOS_OUTSIDE_MACHINES = 50_000;

  /** A future that is never done. */
  static final Future<?> NEVER = new CompletableFuture<>();

  /** An action that runs at a given time, unless a future is done by then. */
  private record Event(long at, long number, Future<?> unless, Runnable what)
      implements Comparable<Event> {
    boolean isObsolete() {
      return unless.isDone();
    }

    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
    }
  }

  /** A piece of blocked code, with the carrier that holds its stack. */
  private record Wait(
      SimulatedThread thread, Carrier carrier, BooleanSupplier until, long deadline) {
    boolean isOver(long now) {
      return !thread.machine.isKilled() && (now >= deadline || until.getAsBoolean());
    }
  }

  private final long seed;
  private final PriorityQueue<Event> events = new PriorityQueue<>();

  /**
   * The queue size at which obsolete events, such as timeouts of answered requests, are removed.
   */
  private int purgeThreshold = 100;

  private final Map<String, SplittableRandom> streams = new HashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private final Deque<Carrier> idle = new ArrayDeque<>();
  private final Semaphore ended = new Semaphore(0);
  private final SimulatedThread root;
  private final Disk disk;
  private SimulatedThread current;
  private Runnable main;
  private Consumer<String> recorder;
  private Consumer<Machine> observer = machine -> {};
  private Throwable failure;
  private long eventsSoFar;
  private long threadsSoFar;
  private long now;
  private long runHash;
  private volatile long steps;
  private volatile boolean closed;
  private volatile boolean isPaused;

  /** Creates a simulation at time 0. */
  public Simulation(long seed) {
    Rewriter.install();
    this.seed = seed;
    this.runHash = seed;
    Machine outside =
        new Machine(this, "outside", Integer.MAX_VALUE, thread -> TASK_NANOS_OUTSIDE_MACHINES);
    this.root = new SimulatedThread(outside, new Thread(null, null, "main"));
    this.current = root;
    this.disk = new Disk(random("disk"));
  }

  /** Returns the simulation that the caller runs in, if any. */
  public static Optional<Simulation> current() {
    return Thread.currentThread() instanceof Carrier carrier
        ? Optional.of(carrier.simulation)
        : Optional.empty();
  }

  // ---- called from outside

  /**
   * Runs code in this simulation, outside any machine, until it returns. Time then stops. Only one
   * real thread may call this at a time.
   *
   * @throws IllegalStateException if the simulation fails or is stuck. The cause is a {@link
   *     NotSimulatedError} if the code has used something that is not simulated.
   */
  public <T> T run(Callable<T> code) throws Exception {
    FutureTask<T> outcome = new FutureTask<>(code);
    main = outcome;
    carrier().giveTurn();
    for (long before = steps; !ended.tryAcquire(STUCK_SECONDS, TimeUnit.SECONDS); before = steps) {
      if (steps == before && !isPaused) {
        throw new IllegalStateException("the simulation is stuck at " + now + " ns" + stacks());
      }
    }
    if (failure != null) {
      throw new IllegalStateException("the simulation failed at " + now + " ns", failure);
    }
    try {
      return outcome.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (Exception) e.getCause();
    }
  }

  /** Terminates all code that is still blocked, and closes its files. */
  @Override
  public void close() {
    closed = true;
    List<Carrier> left = new ArrayList<>(idle);
    waits.forEach(wait -> left.add(wait.carrier()));
    for (Carrier carrier : left) {
      carrier.giveTurn();
      try {
        carrier.join(1000);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    disk.close();
  }

  private static String stacks() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach((thread, stack) -> {
          if (thread instanceof Carrier) {
            text.append("\n").append(thread).append(' ').append(thread.getState());
            Arrays.stream(stack).forEach(frame -> text.append("\n  at ").append(frame));
          }
        });
    return text.toString();
  }

  // ---- time

  /** Returns the nanoseconds since the start. */
  public long now() {
    return now;
  }

  /**
   * Runs code that waits for the real world. The clock stands still, and the step does not count as
   * stuck.
   */
  public void pauseFor(Runnable code) {
    isPaused = true;
    try {
      code.run();
    } finally {
      steps++;
      isPaused = false;
    }
  }

  /** Blocks the caller for the given simulated time. */
  public void sleep(Duration time) {
    await(() -> false, time.toNanos());
  }

  /**
   * Blocks the caller until a condition holds or the timeout has passed, and returns whether it
   * holds.
   */
  boolean await(BooleanSupplier until, long nanos) {
    if (closed || current.machine.isKilled()) {
      throw new KilledError();
    }
    if (until.getAsBoolean()) {
      return true;
    }
    long deadline =
        nanos > Long.MAX_VALUE - now
            ? Long.MAX_VALUE
            : now + current.machine.toSimulatedNanos(Math.max(nanos, 0));
    if (deadline < Long.MAX_VALUE) {
      at(deadline, () -> {});
    }
    SimulatedThread before = current;
    Carrier self = (Carrier) Thread.currentThread();
    waits.add(new Wait(current, self, until, deadline));
    carrier().giveTurn();
    self.awaitTurn();
    if (closed) {
      throw new KilledError();
    }
    current = before;
    return until.getAsBoolean();
  }

  /** Schedules an event. It runs on no machine, so it takes no CPU time and must not block. */
  public void at(long time, Runnable what) {
    at(time, NEVER, what);
  }

  /** Schedules an event that does not happen if the future is done by then. */
  void at(long time, Future<?> unless, Runnable what) {
    if (events.size() > purgeThreshold) {
      events.removeIf(Event::isObsolete);
      purgeThreshold = 2 * events.size() + 100;
    }
    events.add(new Event(Math.max(time, now), ++eventsSoFar, unless, what));
  }

  // ---- randomness

  /**
   * Returns a new stream of random numbers. Each user has its own stream, so that drawing from one
   * stream does not affect the others.
   *
   * @param source the name of the user, such as "disk"
   */
  public SplittableRandom random(String source) {
    return new SplittableRandom(mix(seed, source.hashCode()));
  }

  /** Returns the random stream of a source, and continues it if it has been used before. */
  SplittableRandom stream(String source) {
    return streams.computeIfAbsent(source, this::random);
  }

  /** Returns the disks of all machines. */
  public Disk disk() {
    return disk;
  }

  // ---- machines

  /** Returns the machine that the caller runs on. */
  public Machine here() {
    return current.machine;
  }

  SimulatedThread thread() {
    return current;
  }

  long nextThread() {
    return ++threadsSoFar;
  }

  // ---- trace

  /** Records each step, to find where two runs of the same seed diverge. */
  public void record(Consumer<String> steps) {
    recorder = steps;
  }

  /**
   * Sets an observer that is called after each task, with the machine that has run it. The observer
   * takes no time, must not block, and cannot flush a file.
   */
  public void afterEachTask(Consumer<Machine> newObserver) {
    observer = newObserver;
  }

  /** Returns a hash of all events so far. Equal seeds give equal hashes. */
  public long runHash() {
    return runHash;
  }

  /**
   * Adds an event to the {@link #runHash} and to the recorded steps, such as the arrival of a
   * message.
   *
   * @param what values whose hash codes are the same in every JVM
   */
  public void trace(Object... what) {
    runHash = mix(mix(runHash, now), Arrays.hashCode(what));
    if (recorder != null) {
      String text = Arrays.stream(what).map(String::valueOf).collect(Collectors.joining(" "));
      recorder.accept(
          String.format(
              "%.6f %s %s: %s", now / 1e9, current.machine, current.javaThread.getName(), text));
    }
  }

  private static long mix(long one, long other) {
    long hash = (one ^ other) * 0x9E3779B97F4A7C15L;
    return (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
  }

  /** Ends the simulation at the next step. Only the first failure is reported. */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  // ---- carriers

  private Carrier carrier() {
    return idle.isEmpty() ? new Carrier(this) : idle.pop();
  }

  /** Processes events on the carrier that has the turn, until blocked code can continue. */
  void work(Carrier self) {
    while (!closed) {
      if (main != null) {
        Runnable code = main;
        main = null;
        runAs(root, code);
        finish(self);
        continue;
      }
      Optional<Wait> resumable = failure == null ? nextResumable() : Optional.empty();
      if (resumable.isPresent()) {
        waits.remove(resumable.get());
        idle.push(self);
        resumable.get().carrier().giveTurn();
        self.awaitTurn();
      } else if (failure != null || events.isEmpty()) {
        fail(new IllegalStateException("deadlock: all threads wait, and no event is scheduled"));
        finish(self);
      } else {
        Event event = events.poll();
        if (!event.isObsolete()) {
          now = event.at;
          current = root;
          guarded(event.what);
        }
      }
    }
  }

  private Optional<Wait> nextResumable() {
    for (Wait wait : waits) {
      if (wait.isOver(now)) {
        return Optional.of(wait);
      }
    }
    return Optional.empty();
  }

  private void finish(Carrier self) {
    idle.push(self);
    ended.release();
    self.awaitTurn();
  }

  void runAs(SimulatedThread thread, Runnable task) {
    SimulatedThread before = current;
    current = thread;
    trace("runs", thread.id);
    steps++;
    guarded(task);
    current = root;
    disk.withoutFlushes(() -> guarded(() -> observer.accept(thread.machine)));
    current = before;
  }

  private void guarded(Runnable code) {
    try {
      code.run();
    } catch (KilledError killed) {
      if (closed) {
        throw killed;
      }
    } catch (Throwable e) {
      fail(e);
    }
  }
}
