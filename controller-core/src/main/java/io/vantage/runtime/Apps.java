package io.vantage.runtime;

import static com.google.common.collect.ImmutableMap.toImmutableMap;

import com.google.common.collect.Lists;
import io.vantage.model.PacketIn;
import io.vantage.northbound.App;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The apps that run on this replica, in the order in which packets are offered to them: installed
 * and remote ones first, by name, so that they can override the built-in ones; then those in
 * starting order, with the apps that take all packets last, remote ones before built-in ones. Apps
 * can start and stop while packets flow. Thread-safe; methods that change something exclude each
 * other.
 */
public final class Apps implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Apps.class);

  /** Prefix of the keys in the shared configuration that belong to apps. */
  public static final String KEY_PREFIX = "app.";

  private static final Comparator<AppRuntime> ORDER =
      Comparator.comparingInt(Apps::rank)
          .thenComparing(app -> app.isolation == Isolation.NONE ? "" : app.name);

  /** Decay of past allocations per tenth of a second: half remains after seven seconds. */
  private static final double REMEMBERED = 0.99;

  private final Dispatcher dispatcher;
  private Map<AppRuntime, Appetite> appetites = Map.of();
  private boolean closed;
  private volatile List<AppRuntime> running = List.of();
  private volatile BiConsumer<String, String> suspended = (app, reason) -> {};

  /** Tells whether the cluster wants an app, by name. */
  volatile Predicate<String> wanted = app -> true;

  /** The threads on which an app's code runs. */
  public enum Isolation {
    /** The event loops of switches and the threads of partitions; for trusted code. */
    NONE,
    /** A thread of its own. */
    OWN_THREAD,
    /** As with {@link #NONE}, but the code only stands in for an app in another process. */
    OTHER_PROCESS
  }

  private static int rank(AppRuntime app) {
    return switch (app.isolation) {
      case OWN_THREAD -> 0;
      case OTHER_PROCESS -> app.takesAllPackets ? 2 : 0;
      case NONE -> app.takesAllPackets ? 3 : 1;
    };
  }

  Apps(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** Returns the key of an app's settings in the configuration that the cluster shares. */
  public static String settingsKey(String app) {
    return KEY_PREFIX + app + ".settings";
  }

  /**
   * Starts an app in place of any of the same name, which gets packets until the new one has
   * started.
   *
   * @throws AppFailedException if it does not start; the apps that were running continue
   */
  public synchronized void start(App app, Isolation isolation) {
    AppRuntime next = new AppRuntime(app, dispatcher, isolation);
    try {
      if (closed) {
        throw new AppFailedException(next.name, "comes when all are being stopped");
      }
      next.start();
    } catch (RuntimeException | LinkageError e) {
      next.close();
      throw e instanceof AppFailedException known
          ? known
          : new AppFailedException(next.name, "failed to start: " + e, e);
    }
    List<AppRuntime> all = new ArrayList<>(running);
    Optional<AppRuntime> before = runtime(next.name);
    before.ifPresentOrElse(old -> all.set(all.indexOf(old), next), () -> all.add(next));
    all.sort(ORDER);
    running = List.copyOf(all);
    before.ifPresent(AppRuntime::close);
  }

  /** Stops an app if it is running. */
  public synchronized void stop(String name) {
    runtime(name)
        .ifPresent(
            app -> {
              app.close();
              running = running.stream().filter(each -> each != app).toList();
              dispatcher.floodRules.removeAll();
            });
  }

  /** Stops an app, unless another one has taken its place. */
  public synchronized void stop(App app) {
    runtime(app.name()).filter(each -> each.runs(app)).ifPresent(each -> stop(each.name));
  }

  /**
   * Offers a packet that a remote app has taken to the apps after it; thread-safe.
   *
   * @param late whether the app has not answered in time
   */
  public void passOn(String app, PacketIn packet, boolean late) {
    Optional<AppRuntime> before = runtime(app);
    Optional<SwitchHandle> from = dispatcher.router.acting(packet.dpid());
    if (before.isEmpty() || from.isEmpty()) {
      dispatcher.redeliver(packet);
      return;
    }
    if (late) {
      before.get().passedLate();
    }
    offerAfter(before.get(), packet, from.get());
  }

  /** Records an exception in the process of a remote app. */
  public void failed(String app, String during, String error) {
    runtime(app).ifPresent(each -> each.failedRemotely(during, error));
  }

  /** Returns whether any running app could be the one that fills the memory. */
  boolean hasIsolated() {
    return running.stream().anyMatch(app -> app.isolated && !app.isSuspended());
  }

  /**
   * Records what the isolated apps allocate; must be called periodically, by one thread.
   *
   * @return false if one of them has ended since the last call, so that memory is about to be freed
   */
  boolean watchAllocation() {
    Map<AppRuntime, Appetite> next = new HashMap<>();
    for (AppRuntime app : running) {
      if (app.isolated && !app.isSuspended()) {
        long now = app.thread.allocatedBytes();
        Appetite before = appetites.getOrDefault(app, new Appetite(now, 0));
        next.put(app, new Appetite(now, REMEMBERED * before.recent() + now - before.total()));
      }
    }
    boolean allThere = next.keySet().containsAll(appetites.keySet());
    appetites = next;
    return allThere;
  }

  /**
   * The memory that an app allocates.
   *
   * @param recent bytes, with older ones weighted less
   */
  private record Appetite(long total, double recent) {}

  /** Suspends the isolated app that has recently allocated most; it has to be started again. */
  void suspendGreediest(String reason) {
    appetites.entrySet().stream()
        .filter(entry -> !entry.getKey().isSuspended() && entry.getValue().recent() > 0)
        .max(Comparator.comparingDouble(entry -> entry.getValue().recent()))
        .ifPresent(entry -> entry.getKey().suspend(reason));
  }

  /** Sets the listener that gets the name of a suspended app and the reason; it must not block. */
  public void onSuspended(BiConsumer<String, String> listener) {
    suspended = listener;
  }

  /**
   * Sets what tells whether the cluster wants an app, by name. One that it has stopped may still
   * run here for a moment, above all after a restart, but does not act for the cluster any more.
   */
  public void setWanted(Predicate<String> newWanted) {
    wanted = newWanted;
  }

  void suspended(String name, String reason) {
    LOG.warn("app {} gets no more calls here: {}", name, reason);
    suspended.accept(name, reason);
  }

  /** Returns the statistics of all apps, in the order in which packets are offered to them. */
  public Map<String, AppStatistics> statistics() {
    return running.stream().collect(toImmutableMap(app -> app.name, AppRuntime::statistics));
  }

  /** Returns the default settings of an app; empty if it is not running or has none. */
  public Optional<Record> defaultSettings(String name) {
    return runtime(name).flatMap(app -> app.context.settings).map(found -> found.defaults);
  }

  /** Returns a way to call an app, if it runs and is of this type. */
  public <S> Optional<AppCaller<S>> caller(String name, Class<S> type) {
    return runtime(name)
        .filter(app -> app.instance().filter(type::isInstance).isPresent())
        .map(app -> new AppCaller<>(app, type));
  }

  private Optional<AppRuntime> runtime(String name) {
    return running.stream().filter(app -> app.name.equals(name)).findFirst();
  }

  /** Offers a packet to one app after the other; must be called on the switch's event loop. */
  void offer(PacketIn packet, SwitchHandle from) {
    for (AppRuntime app : running) {
      if (app.offer(packet, from)) {
        return;
      }
    }
  }

  /** Offers a packet to the apps that now come after the given one; thread-safe. */
  void offerAfter(AppRuntime before, PacketIn packet, SwitchHandle from) {
    from.onEventLoop(
        () -> {
          if (!from.acts()) {
            dispatcher.redeliver(packet);
            return;
          }
          for (AppRuntime app : running) {
            if (ORDER.compare(app, before) > 0 && app.offer(packet, from)) {
              return;
            }
          }
        });
  }

  /** Passes on the packets that are waiting for late apps. */
  void letGo() {
    for (AppRuntime app : running) {
      app.thread.letGo();
    }
  }

  /** Stops all apps, the last one first. */
  @Override
  public synchronized void close() {
    closed = true;
    List<AppRuntime> all = running;
    running = List.of();
    Lists.reverse(all).forEach(AppRuntime::close);
  }
}
