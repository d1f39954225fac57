package io.vantage.runtime;

import com.google.common.base.Ascii;
import io.vantage.concurrent.Async;
import io.vantage.model.PacketIn;
import io.vantage.northbound.App;
import io.vantage.northbound.PacketHandler;
import io.vantage.southbound.WarningLimiter;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * One app on this replica. Failures of its code are counted, logged at a bounded rate, and
 * contained.
 *
 * <p>An isolated app is called only on its own thread; others get packets on the event loops of
 * switches and events on the partitions' threads.
 */
final class AppRuntime implements AutoCloseable {
  private static final Duration START_DEADLINE = Duration.ofSeconds(10);
  private static final Duration STOP_DEADLINE = Duration.ofSeconds(1);
  private static final int LONGEST_ERROR = 500;

  final String name;
  final Apps.Isolation isolation;
  final boolean isolated;
  final boolean takesAllPackets;
  final AppThread thread;
  final RuntimeContext context;
  final Dispatcher dispatcher;

  final LongAdder packets = new LongAdder();
  final LongAdder passedBy = new LongAdder();
  final LongAdder events = new LongAdder();
  final LongAdder missedEvents = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder late = new LongAdder();
  private final LongAdder busyNanos = new LongAdder();
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
  private final WarningLimiter log =
      new WarningLimiter(LoggerFactory.getLogger(AppRuntime.class), 1, Duration.ofMinutes(1));

  /** What the names of the app's own classes begin with. */
  private final String ownCode;

  private volatile Optional<AppFailure> lastFailure = Optional.empty();

  /** Empty once the app is suspended, so that its memory can be freed. */
  private volatile Optional<App> app;

  private volatile Optional<String> suspended = Optional.empty();

  AppRuntime(App app, Dispatcher dispatcher, Apps.Isolation isolation) {
    this.app = Optional.of(app);
    this.name = app.name();
    this.isolation = isolation;
    this.isolated = isolation == Apps.Isolation.OWN_THREAD;
    this.takesAllPackets = app.takesAllPackets();
    this.dispatcher = dispatcher;
    String home = app.getClass().getPackageName();
    this.ownCode = home.isEmpty() ? app.getClass().getName() : home + ".";
    this.thread = new AppThread(this, dispatcher.time);
    this.context = new RuntimeContext(this, dispatcher);
  }

  boolean runs(App instance) {
    return app.filter(instance::equals).isPresent();
  }

  /** Records an exception that a remote app has reported. */
  void failedRemotely(String during, String error) {
    failures.increment();
    lastFailure = Optional.of(new AppFailure(dispatcher.time.clock().instant(), during, error, ""));
    log.warn("app {} failed on {}: {}", name, during, error);
  }

  /** Counts a packet that a remote app has not answered in time. */
  void passedLate() {
    late.increment();
    passedBy.increment();
  }

  /** Returns the app, unless it is suspended. */
  Optional<App> instance() {
    return app;
  }

  boolean isSuspended() {
    return suspended.isPresent();
  }

  /**
   * Starts the app; blocks until it has registered what it wants.
   *
   * @throws AppFailedException if it fails or takes too long; the caller must then close it
   */
  void start() {
    if (!call("start", each -> each.start(context), START_DEADLINE)) {
      throw new AppFailedException(name, "was stopped while it started");
    }
  }

  /**
   * Calls the app where its code runs, and waits until it is done.
   *
   * @return false if this thread was interrupted before that
   */
  private boolean call(String what, Consumer<App> code, Duration deadline) {
    if (!isolated) {
      app.ifPresent(code);
      return true;
    }
    try {
      thread.call(() -> app.ifPresent(code), deadline);
      return true;
    } catch (ExecutionException e) {
      throw new AppFailedException(name, "failed to " + what + ": " + e.getCause(), e.getCause());
    } catch (TimeoutException e) {
      throw new AppFailedException(
          name, "did not " + what + " within " + deadline.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    context.close();
    if (app.isPresent()) {
      guarded(
          "stop",
          () -> call("stop", each -> context.stopTasks.forEach(Runnable::run), STOP_DEADLINE));
    }
    end();
  }

  /** Packets still queued for the app go to the apps that run now. */
  private void end() {
    thread.close().forEach(waiting -> dispatcher.redeliver(waiting.packet()));
  }

  /** Stops calling the app, but keeps it in the list of apps. */
  synchronized void suspend(String reason) {
    if (suspended.isEmpty()) {
      suspended = Optional.of(reason);
      context.close();
      context.settings = Optional.empty();
      end();
      Optional<App> ended = app;
      app = Optional.empty();
      dispatcher.apps.suspended(name, reason);
      ended.ifPresent(this::release);
    }
  }

  /** It may have opened sockets and started threads of its own. */
  private void release(App ended) {
    Runnable stop =
        () -> {
          thread.awaitEnd(STOP_DEADLINE);
          guarded("stop", () -> context.stopTasks.forEach(Runnable::run));
        };
    try {
      Async.daemon("stop-" + name, stop).start();
    } catch (OutOfMemoryError e) {
      failed("stop", e); // it may have used up the threads
    }
  }

  /**
   * Offers a packet.
   *
   * @return true if the app has handled the packet, or will decide about it on its own thread
   */
  boolean offer(PacketIn packet, SwitchHandle from) {
    if (context.handlers.isEmpty()) {
      return false;
    }
    if (!isolated) {
      return handle(packet, from);
    }
    boolean taken =
        thread.packet(new AppThread.Waiting(packet, from, dispatcher.nanoTime.getAsLong()));
    if (!taken) {
      passedBy.increment();
    }
    return taken;
  }

  /**
   * Offers a packet on the app's thread. If the app was stopped while the packet waited, the packet
   * goes to the apps that run now.
   *
   * @return whether the packet is settled, or else to be passed on
   */
  boolean settle(AppThread.Waiting waiting) {
    if (context.handlers.isEmpty() || !waiting.from().acts()) {
      dispatcher.redeliver(waiting.packet());
      return true;
    }
    return handle(waiting.packet(), waiting.from());
  }

  void passOn(AppThread.Waiting waiting) {
    dispatcher.apps.offerAfter(this, waiting.packet(), waiting.from());
  }

  private boolean handle(PacketIn packet, SwitchHandle from) {
    packets.increment();
    long start = dispatcher.nanoTime.getAsLong();
    try {
      for (PacketHandler handler : context.handlers) {
        if (handler.handle(packet, from)) {
          return true;
        }
      }
    } catch (RuntimeException | Error e) {
      caught("a packet-in", e);
    } finally {
      took(dispatcher.nanoTime.getAsLong() - start);
    }
    return false;
  }

  /** Passes on a packet that this app is late with. */
  void passBy(AppThread.Waiting waiting) {
    passedBy.increment();
    passOn(waiting);
  }

  /**
   * Calls the app's code.
   *
   * @param what the reason, such as "a task"
   */
  void guarded(String what, Runnable code) {
    long start = dispatcher.nanoTime.getAsLong();
    try {
      code.run();
    } catch (RuntimeException | Error e) {
      caught(what, e);
    } finally {
      took(dispatcher.nanoTime.getAsLong() - start);
    }
  }

  /** Only an app with its own thread can be identified as the cause of a JVM error. */
  private void caught(String what, Throwable thrown) {
    boolean ofTheJvm = thrown instanceof Error && !isMistake(thrown);
    if (ofTheJvm && !isolated) {
      throw (Error) thrown;
    }
    failed(what, thrown);
    if (thrown instanceof OutOfMemoryError) {
      suspend("it ran out of memory");
    }
  }

  private static boolean isMistake(Throwable thrown) {
    return thrown instanceof LinkageError
        || thrown instanceof AssertionError
        || thrown instanceof StackOverflowError;
  }

  /** Records a call that has returned. */
  private void took(long nanos) {
    busyNanos.add(nanos);
    longestNanos.accumulate(nanos);
    if (nanos > AppThread.BUDGET_NANOS) {
      late.increment();
    }
  }

  /** Records an exception of the app's code, and logs it at a bounded rate. */
  private void failed(String during, Throwable thrown) {
    failures.increment();
    lastFailure = Optional.of(describe(during, thrown));
    log.warn("app {} failed on {}", name, during, thrown);
  }

  /** The JVM omits message and trace of frequent exceptions; they are copied from the last one. */
  private AppFailure describe(String during, Throwable thrown) {
    Optional<AppFailure> alike =
        lastFailure
            .filter(before -> thrown.getStackTrace().length == 0 && thrown.getMessage() == null)
            .filter(before -> before.error().startsWith(thrown.getClass().getName()));
    String text = Ascii.truncate(thrown.toString(), LONGEST_ERROR, " ...");
    return new AppFailure(
        dispatcher.time.clock().instant(),
        during,
        alike.map(AppFailure::error).orElse(text),
        alike.map(AppFailure::place).orElseGet(() -> place(thrown)));
  }

  private String place(Throwable thrown) {
    return Arrays.stream(thrown.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith(ownCode))
        .findFirst()
        .map(StackTraceElement::toString)
        .orElse("");
  }

  /** Counts the call that is still running, too: it may never return. */
  AppStatistics statistics() {
    long currentNanos = thread.currentNanos();
    return new AppStatistics(
        packets.sum(),
        passedBy.sum(),
        events.sum(),
        missedEvents.sum(),
        failures.sum(),
        lastFailure,
        late.sum() + (currentNanos > AppThread.BUDGET_NANOS ? 1 : 0),
        busyNanos.sum() + currentNanos,
        Math.max(longestNanos.get(), currentNanos),
        currentNanos,
        thread.allocatedBytes(),
        suspended);
  }
}
