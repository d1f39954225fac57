package io.vantage.openflow.session;

import com.google.common.collect.Comparators;
import com.google.common.math.LongMath;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Runs the periodic work for all switches of a replica, such as link probes and comparisons of
 * rules. Thread-safe.
 *
 * <p>The pacer has a clock of its own, which advances in steps of 100 ms. It takes a step only when
 * the tasks of the previous step have run. So a busy replica does its periodic work less often,
 * instead of piling it up, and no timeout on this clock expires because the replica itself was
 * late. The tasks of a step share one wake-up of their thread, which costs more than most of the
 * tasks.
 */
public final class Pacer {
  /** The time between two calls of {@link #step}. */
  public static final Duration STEP = Duration.ofMillis(100);

  /** Each kind of periodic task runs for at most this many switches a second. */
  private static final int SWITCHES_PER_SECOND = 200;

  private record Task(SwitchLoop loop, Runnable code) {}

  private final IntSupplier switches;
  private final AtomicInteger unfinished = new AtomicInteger();

  /** The waiting tasks, by the number of their step. Guarded by this. */
  private final Map<Long, List<Task>> tasksByStep = new HashMap<>();

  private volatile long step;

  /**
   * Creates a pacer, whose owner must call {@link #step} periodically.
   *
   * @param switches returns the number of switches in the whole network, so that all replicas use
   *     the same periods
   */
  public Pacer(IntSupplier switches) {
    this.switches = switches;
  }

  /**
   * Returns the time on the pacer's clock. It starts at 0, and is never faster than a real clock.
   */
  public long millis() {
    return step * STEP.toMillis();
  }

  /**
   * Returns the period of a task that runs for every switch. It is longer than requested in a large
   * network, so that the cost of an idle network has a limit. For example, 3 seconds become 5 with
   * 1,000 switches.
   */
  public Duration stretch(Duration period) {
    return Comparators.max(period, Duration.ofSeconds(switches.getAsInt() / SWITCHES_PER_SECOND));
  }

  /** Runs a task on a loop, when the pacer's clock has advanced by the delay. */
  public synchronized void after(Duration delay, SwitchLoop loop, Runnable task) {
    tasksByStep
        .computeIfAbsent(step + steps(delay), first -> new ArrayList<>())
        .add(new Task(loop, task));
  }

  /**
   * Runs a task periodically, until the loop ends.
   *
   * @param period is asked again before each run
   * @param phase any number. Tasks with different phases are spread over the period, and tasks with
   *     the same phase run together, so that their messages share a packet.
   */
  public void every(Supplier<Duration> period, int phase, SwitchLoop loop, Runnable task) {
    long steps = steps(period.get());
    after(
        STEP.multipliedBy(steps - Math.floorMod(step + phase, steps)),
        loop,
        () -> {
          every(period, phase, loop, task);
          task.run();
        });
  }

  private static long steps(Duration time) {
    return Math.max(1, LongMath.divide(time.toMillis(), STEP.toMillis(), RoundingMode.CEILING));
  }

  /**
   * Advances the clock and starts the tasks that are due, unless earlier ones are still waiting for
   * their thread.
   */
  public void step() {
    if (unfinished.get() == 0) {
      List<Task> due = advance();
      unfinished.set(due.size());
      due.forEach(task -> task.loop.run(task.code, unfinished::decrementAndGet));
    }
  }

  private synchronized List<Task> advance() {
    step++;
    return Objects.requireNonNullElse(tasksByStep.remove(step), List.of());
  }
}
