package io.vantage.runtime.apps;

import com.google.common.base.Ascii;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.TimeSource;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.packet.PacketIn;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.PacketHandler;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Runs one instance of an app on this replica. It catches the exceptions of the app's code, counts
 * them, and logs them at a limited rate.
 *
 * <p>An app is called isolated if all its code runs on its own thread, as with apps that are
 * installed from a jar. Other apps get packets on the event loops of the switches, and events on
 * the threads of the partitions.
 */
public final class AppRuntime implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_ERROR_LENGTH = 500;

  public final String name;
  final String description;
  final Apps.Isolation isolation;
  final boolean isolated;
  final boolean isFallbackPacketHandler;
  final AppThread thread;
  final OwnTable table;
  final AddedRules addedRules = new AddedRules(this);
  public final RuntimeContext context;
  final TimeSource time;
  final Apps apps;

  final LongAdder packets = new LongAdder();

  /** The packets that skipped this app, because it was too slow or its queue was full. */
  final LongAdder passedBy = new LongAdder();

  final LongAdder events = new LongAdder();
  final LongAdder missedEvents = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** The calls that took longer than {@link AppThread#LATE_AFTER_NANOS}. */
  final LongAdder lateCalls = new LongAdder();

  private final LongAdder busyNanos = new LongAdder();
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
  private final WarningLimiter log =
      new WarningLimiter(LoggerFactory.getLogger(AppRuntime.class), 1, Duration.ofMinutes(1));

  /** The common prefix of the names of the app's own classes. */
  private final String classPrefix;

  /** Whether another instance of the app is starting in the place of this one. */
  volatile boolean isBeingReplaced;

  private volatile Optional<AppFailure> lastFailure = Optional.empty();

  /** The app, or empty once it is suspended, so that its memory can be freed. */
  private volatile Optional<App> app;

  private volatile Optional<String> suspensionReason = Optional.empty();

  AppRuntime(
      App app,
      Apps.Isolation isolation,
      Apps apps,
      TimeSource time,
      Function<AppRuntime, RuntimeContext> contextFactory) {
    this.app = Optional.of(app);
    this.name = app.name();
    this.description = app.description();
    this.isolation = isolation;
    this.isolated = isolation == Apps.Isolation.OWN_THREAD;
    this.isFallbackPacketHandler =
        app instanceof InternalApp internal && internal.isFallbackPacketHandler();
    this.apps = apps;
    this.time = time;
    String appPackage = app.getClass().getPackageName();
    this.classPrefix = appPackage.isEmpty() ? app.getClass().getName() : appPackage + ".";
    this.thread = new AppThread(this, time);
    this.table = new OwnTable(apps.tableClaims, name, app.yieldsToOthers());
    this.context = contextFactory.apply(this);
  }

  /** Returns whether the app is enabled in the cluster's configuration. */
  boolean isEnabled() {
    return name.equals(Composer.OWNER) || apps.isEnabled.test(name);
  }

  /** Returns whether the app has any handler for a packet. */
  boolean wants(PacketIn packet) {
    return app.orElse(null) instanceof Turn.Taker
        || !context.registrations.handlersFor(packet).isEmpty();
  }

  /**
   * Returns whether the app has a handler for a packet, or has subscribed to it if it is remote.
   */
  boolean wouldTake(PacketIn packet) {
    return app.orElse(null) instanceof Turn.Taker remote ? remote.wants(packet) : wants(packet);
  }

  /** Records an exception that a remote app has reported. */
  void recordRemoteFailure(String during, String error) {
    failures.increment();
    lastFailure = Optional.of(new AppFailure(time.clock().instant(), during, "", error, ""));
    log.warn("app {} failed on {}: {}", name, during, error);
  }

  boolean isBuiltIn() {
    return isolation == Apps.Isolation.NONE;
  }

  /** Returns whether this is the built-in app that forwards what no other app does. */
  boolean forwards() {
    return isBuiltIn() && isFallbackPacketHandler;
  }

  /** Returns the app, unless it is suspended. */
  Optional<App> instance() {
    return app;
  }

  boolean isSuspended() {
    return suspensionReason.isPresent();
  }

  /**
   * Starts the app, and blocks until it has registered its handlers.
   *
   * @throws AppFailedException if it fails or takes too long. The caller must then close this
   *     object
   */
  void start() {
    if (isolated) {
      addedRules.begin();
    }
    if (!call("start", each -> each.start(context), START_TIMEOUT)) {
      throw new AppFailedException(name, "was stopped while it started");
    }
  }

  /**
   * Calls the app, on its own thread if the app is isolated, and waits until the call returns.
   *
   * @return false if this thread was interrupted before that
   */
  private boolean call(String purpose, Consumer<App> code, Duration timeout) {
    if (!isolated) {
      app.ifPresent(code);
      return true;
    }
    try {
      thread.call(() -> app.ifPresent(code), timeout);
      return true;
    } catch (ExecutionException e) {
      throw new AppFailedException(
          name, "failed to " + purpose + ": " + e.getCause(), e.getCause());
    } catch (TimeoutException e) {
      throw new AppFailedException(
          name, "did not " + purpose + " within " + timeout.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    context.close();
    if (app.isPresent()) {
      callSafely(
          "stop", () -> call("stop", each -> context.registrations.runStopTasks(), STOP_TIMEOUT));
    }
    closeThread();
  }

  /** Ends the app's thread. Packets that are still queued go to the apps that are running now. */
  private void closeThread() {
    thread.close().forEach(waiting -> waiting.turn().restart());
  }

  /** Stops calling the app, but keeps it in the list of apps. */
  synchronized void suspend(String reason) {
    if (suspensionReason.isEmpty()) {
      suspensionReason = Optional.of(reason);
      context.close();
      context.settings = Optional.empty();
      closeThread();

      app = Optional.empty();
      apps.notifySuspended(name, reason);
      runStopTasksInBackground();
    }
  }

  /** Runs the stop tasks of a suspended app, which may have opened sockets or started threads. */
  private void runStopTasksInBackground() {
    Runnable stop =
        () -> {
          thread.awaitEnd(STOP_TIMEOUT);
          callSafely("stop", context.registrations::runStopTasks);
        };
    try {
      Async.daemon("stop-" + name, stop).start();
    } catch (OutOfMemoryError e) {
      recordFailure("stop", e); // the app may have used up all threads
    }
  }

  /**
   * Gives the app of a user its turn.
   *
   * @return false if the app does not take it, and so will never end it
   */
  boolean offer(Turn turn) {
    if (app.orElse(null) instanceof Turn.Taker remote) {
      boolean isTaken = remote.take(turn);
      packets.add(isTaken ? 1 : 0);
      return isTaken;
    }
    boolean queued = thread.enqueue(turn);
    if (!queued) {
      passedBy.increment();
    }
    return queued;
  }

  /**
   * Handles a queued packet on the app's thread. If the app was stopped while the packet waited,
   * the packet goes to the apps that are running now.
   */
  void handleQueued(Turn turn) {
    if (context.registrations.handlersFor(turn.packet).isEmpty() || !turn.offer.from.isActive()) {
      turn.restart();
    } else {
      Switch from = new AppSwitch(turn.offer.from, context.reports, Optional.of(turn));
      turn.end(handle(turn.packet, from, turn::fail));
    }
  }

  /** Passes the copy of a packet to one of the app's watchers, and returns at once. */
  void watch(Consumer<PacketIn> watcher, PacketIn copy) {
    Runnable call = () -> callSafely("the copy of a packet", () -> watcher.accept(copy));
    if (!isolated) {
      call.run();
    } else if (!thread.executeCopy(call)) {
      log.warn("app {} misses copies of packets, because its watchers are too slow", name);
    }
  }

  /** Calls the handlers, and returns whether one has handled the packet. */
  boolean handle(PacketIn packet, Switch from) {
    return handle(packet, from, () -> {});
  }

  private boolean handle(PacketIn packet, Switch from, Runnable onFailure) {
    packets.increment();
    long start = time.nanoTime().getAsLong();
    try {
      for (PacketHandler handler : context.registrations.handlersFor(packet)) {
        if (handler.handle(packet, from)) {
          return true;
        }
      }
    } catch (RuntimeException | Error e) {
      onFailure.run();
      handleThrown("a packet-in", e);
    } finally {
      recordDuration(time.nanoTime().getAsLong() - start);
    }
    return false;
  }

  /**
   * Calls the app's code, measures the time, and catches what it throws.
   *
   * @param purpose the reason, such as "a task"
   */
  void callSafely(String purpose, Runnable code) {
    long start = time.nanoTime().getAsLong();
    try {
      code.run();
    } catch (RuntimeException | Error e) {
      handleThrown(purpose, e);
    } finally {
      recordDuration(time.nanoTime().getAsLong() - start);
    }
  }

  /**
   * Handles what the app's code has thrown. A JVM error, such as lack of memory, is rethrown,
   * because any code may have caused it. On the thread of an isolated app, it counts as a failure
   * of that app instead.
   */
  private void handleThrown(String purpose, Throwable thrown) {
    boolean isJvmError = thrown instanceof Error && !isProgrammingError(thrown);
    if (isJvmError && !isolated) {
      throw (Error) thrown;
    }
    recordFailure(purpose, thrown);
    if (thrown instanceof OutOfMemoryError) {
      suspend("it ran out of memory");
    }
  }

  private static boolean isProgrammingError(Throwable thrown) {
    return thrown instanceof LinkageError
        || thrown instanceof AssertionError
        || thrown instanceof StackOverflowError;
  }

  /** Records a call that has returned. */
  private void recordDuration(long nanos) {
    busyNanos.add(nanos);
    longestNanos.accumulate(nanos);
    if (nanos > AppThread.LATE_AFTER_NANOS) {
      lateCalls.increment();
    }
  }

  /** Records an exception of the app's code, and logs it at a bounded rate. */
  private void recordFailure(String during, Throwable thrown) {
    failures.increment();
    lastFailure = Optional.of(describe(during, thrown));
    log.warn("app {} failed on {}", name, during, thrown);
  }

  /**
   * Describes an exception. The JVM omits the message and stack trace of frequent exceptions, so
   * these are then copied from the previous failure.
   */
  private AppFailure describe(String during, Throwable thrown) {
    Optional<AppFailure> sameType =
        lastFailure
            .filter(before -> thrown.getStackTrace().length == 0 && thrown.getMessage() == null)
            .filter(before -> before.type().equals(thrown.getClass().getName()));
    String text = Ascii.truncate(thrown.toString(), MAX_ERROR_LENGTH, " ...");
    return new AppFailure(
        time.clock().instant(),
        during,
        thrown.getClass().getName(),
        sameType.map(AppFailure::error).orElse(text),
        sameType.map(AppFailure::place).orElseGet(() -> ownStackFrame(thrown)));
  }

  private String ownStackFrame(Throwable thrown) {
    return Arrays.stream(thrown.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith(classPrefix))
        .findFirst()
        .map(StackTraceElement::toString)
        .orElse("");
  }

  /**
   * Returns the statistics. They include the call that is still running, because it may never
   * return.
   */
  AppStatistics statistics() {
    long currentNanos = thread.currentNanos();
    return new AppStatistics(
        packets.sum(),
        passedBy.sum(),
        events.sum(),
        missedEvents.sum(),
        failures.sum(),
        lastFailure,
        lateCalls.sum() + (currentNanos > AppThread.LATE_AFTER_NANOS ? 1 : 0),
        busyNanos.sum() + currentNanos,
        Math.max(longestNanos.get(), currentNanos),
        currentNanos,
        thread.allocatedBytes(),
        suspensionReason);
  }

  /** Wraps a future so that the callbacks of an isolated app run on the app's thread. */
  <T> CompletableFuture<T> forApp(CompletableFuture<T> future) {
    return isolated ? new AppFuture<>(future, thread) : future;
  }
}
