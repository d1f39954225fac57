package io.vantage.runtime.apps;

import static com.google.common.collect.ImmutableMap.toImmutableMap;

import com.google.common.collect.Lists;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.northbound.App;
import io.vantage.northbound.AppRequest;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the apps that run on this replica, and offers packets to them in this order:
 *
 * <ol>
 *   <li>installed and remote apps, by name, so that they can override the built-in apps
 *   <li>built-in apps, in the order of their start
 *   <li>remote apps that are {@linkplain App#isFallbackPacketHandler fallback handlers}
 *   <li>built-in apps that are fallback handlers
 * </ol>
 *
 * <p>Apps can start and stop while packets flow. Thread-safe.
 */
public final class Apps implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Apps.class);

  /** Prefix of the keys in the shared configuration that belong to apps. */
  public static final String KEY_PREFIX = "app.";

  private static final Comparator<AppRuntime> ORDER =
      Comparator.comparingInt(Apps::rank)
          .thenComparing(app -> app.isolation == Isolation.NONE ? "" : app.name);

  /**
   * The factor by which past allocations decay every 100 ms. It halves their weight in seven
   * seconds.
   */
  private static final double ALLOCATION_DECAY = 0.99;

  /** The packets that the apps have requested. */
  public final PacketRequests requests;

  private final MasteredSwitches switches;
  private final PacketRouter router;

  private final TimeSource time;
  private final Function<AppRuntime, RuntimeContext> contextFactory;
  private Map<AppRuntime, Allocation> allocations = Map.of();
  private boolean closed;
  private volatile List<AppRuntime> running = List.of();
  private volatile BiConsumer<String, String> suspensionListener = (app, reason) -> {};

  /** Returns whether the app with a given name is enabled in the cluster's configuration. */
  volatile Predicate<String> isEnabled = app -> true;

  /** The threads on which an app's code runs. */
  public enum Isolation {
    /** The event loops of switches and the threads of partitions. This is for trusted code. */
    NONE,
    /** A thread of its own. */
    OWN_THREAD,
    /**
     * The same threads as {@link #NONE}, but the code is only a proxy for an app in another
     * process.
     */
    OTHER_PROCESS
  }

  private static int rank(AppRuntime app) {
    return switch (app.isolation) {
      case OWN_THREAD -> 0;
      case OTHER_PROCESS -> app.isFallbackPacketHandler ? 2 : 0;
      case NONE -> app.isFallbackPacketHandler ? 3 : 1;
    };
  }

  public Apps(
      MasteredSwitches switches,
      PacketRouter router,
      TimeSource time,
      Function<AppRuntime, RuntimeContext> contextFactory) {
    this.switches = switches;
    this.router = router;

    this.time = time;
    this.contextFactory = contextFactory;
    this.requests =
        new PacketRequests(
            app -> new AppRuntime(app, Isolation.NONE, this, time, contextFactory),
            stage ->
                stage == Stage.FLOOD
                    ? runtime(stage.owner()).isPresent()
                    : running.stream().anyMatch(Apps::forwards));
  }

  /** Returns the key of an app's settings in the configuration that the cluster shares. */
  public static String settingsKey(String app) {
    return KEY_PREFIX + app + ".settings";
  }

  /**
   * Starts an app. If an app with the same name is running, it gets packets until the new one has
   * started, and is then stopped.
   *
   * @throws AppFailedException if it does not start. The apps that were running then continue
   */
  public synchronized void start(App app, Isolation isolation) {
    AppRuntime next = new AppRuntime(app, isolation, this, time, contextFactory);
    try {
      if (closed) {
        throw new AppFailedException(next.name, "cannot start because the replica is stopping");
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
    requests.update();
  }

  /** Stops an app if it is running. */
  public synchronized void stop(String name) {
    runtime(name)
        .ifPresent(
            app -> {
              app.close();
              running = running.stream().filter(each -> each != app).toList();
              requests.update();
            });
  }

  /** Stops an app, unless it has already been replaced by another one with the same name. */
  public synchronized void stop(App app) {
    runtime(app.name()).filter(each -> each.runs(app)).ifPresent(each -> stop(each.name));
  }

  /**
   * Offers a packet that a remote app has not handled to the apps that follow that app. May be
   * called on any thread.
   *
   * @param late whether the app has not answered in time
   */
  public void passOn(String app, PacketIn packet, boolean late) {
    Optional<AppRuntime> before = runtime(app);
    Optional<SwitchHandle> from = switches.active(packet.dpid());
    if (before.isEmpty() || from.isEmpty()) {
      redeliver(packet);
      return;
    }
    if (late) {
      before.get().countLatePacket();
    }
    offerAfter(before.get(), packet, from.get());
  }

  /** Returns the names of the apps to which {@link #passOn} may offer this packet. */
  public Stream<String> appsAfter(String app, PacketIn packet) {
    return running.stream()
        .dropWhile(each -> !each.name.equals(app))
        .skip(1)
        .filter(each -> !each.context.registrations.handlersFor(packet).isEmpty())
        .map(each -> each.name);
  }

  /** Records an exception in the process of a remote app. */
  public void failed(String app, String during, String error) {
    runtime(app).ifPresent(each -> each.recordRemoteFailure(during, error));
  }

  /**
   * Returns whether an isolated app (one with its own thread) is running. Only such apps can be
   * suspended when memory is low.
   */
  public boolean hasIsolated() {
    return running.stream().anyMatch(app -> app.isolated && !app.isSuspended());
  }

  /**
   * Measures how much memory the isolated apps allocate. Must be called periodically, always on the
   * same thread.
   *
   * @return false if one of them has ended since the last call, so that memory is about to be freed
   */
  public boolean sampleAllocation() {
    Map<AppRuntime, Allocation> next = new HashMap<>();
    for (AppRuntime app : running) {
      if (app.isolated && !app.isSuspended()) {
        long totalBytes = app.thread.allocatedBytes();
        Allocation before = allocations.getOrDefault(app, new Allocation(totalBytes, 0));
        next.put(
            app,
            new Allocation(
                totalBytes, ALLOCATION_DECAY * before.recent() + totalBytes - before.total()));
      }
    }
    boolean noneStopped = next.keySet().containsAll(allocations.keySet());
    allocations = next;
    return noneStopped;
  }

  /**
   * The memory that an app allocates.
   *
   * @param recent the recently allocated bytes, as a sum in which older allocations count less
   */
  private record Allocation(long total, double recent) {}

  /**
   * Suspends the isolated app that has recently allocated the most memory. It stays suspended until
   * it is started again.
   */
  public void suspendTopAllocator(String reason) {
    allocations.entrySet().stream()
        .filter(entry -> !entry.getKey().isSuspended() && entry.getValue().recent() > 0)
        .max(Comparator.comparingDouble(entry -> entry.getValue().recent()))
        .ifPresent(entry -> entry.getKey().suspend(reason));
  }

  /** Sets the listener that gets the name of a suspended app and the reason. It must not block. */
  public void onSuspended(BiConsumer<String, String> listener) {
    suspensionListener = listener;
  }

  /**
   * Sets the check for whether an app is enabled in the cluster's configuration. A disabled app may
   * still run here for a moment, especially after a restart, but it must no longer act for the
   * cluster.
   */
  public void setEnabledCheck(Predicate<String> check) {
    isEnabled = check;
  }

  void notifySuspended(String name, String reason) {
    LOG.warn("app {} is suspended on this replica: {}", name, reason);
    suspensionListener.accept(name, reason);
  }

  /** Returns the statistics of all apps, in the order in which packets are offered to them. */
  public Map<String, AppStatistics> statistics() {
    return running.stream().collect(toImmutableMap(app -> app.name, AppRuntime::statistics));
  }

  /** Returns the default settings of an app, or empty if it is not running or has none. */
  public Optional<Record> defaultSettings(String name) {
    return runtime(name).flatMap(app -> app.context.settings).map(found -> found.defaults);
  }

  /** Returns what a running app says about itself. */
  public String description(String name) {
    return runtime(name).map(app -> app.description).orElse("");
  }

  /** Passes a REST request to an app, or returns empty if the app does not run. */
  public Optional<CompletableFuture<AppRequest.Response>> serve(String name, AppRequest request) {
    return runtime(name)
        .filter(app -> !app.isSuspended())
        .map(app -> AppOperation.serve(app, request));
  }

  /** Returns a caller for an app, if the app is running and implements the given type. */
  public <S> Optional<AppCaller<S>> caller(String name, Class<S> type) {
    return runtime(name)
        .filter(app -> app.instance().filter(type::isInstance).isPresent())
        .map(app -> new AppCaller<>(app, type));
  }

  private Optional<AppRuntime> runtime(String name) {
    return running.stream().filter(app -> app.name.equals(name)).findFirst();
  }

  /** Offers a packet to one app after the other. Must be called on the switch's event loop. */
  public void offer(PacketIn packet, SwitchHandle from) {
    offer(packet, from, app -> app.isolation == Isolation.NONE || !isInTransit(packet, app));
  }

  private void offer(PacketIn packet, SwitchHandle from, Predicate<AppRuntime> isDue) {
    for (AppRuntime app : running) {
      if (isDue.test(app)
          && ((forwards(app) && requests.resume(packet, from)) || app.offer(packet, from))) {
        return;
      }
    }
  }

  private static boolean forwards(AppRuntime app) {
    return app.isolation == Isolation.NONE && app.isFallbackPacketHandler;
  }

  /**
   * Returns whether a built-in app is already forwarding the packet, and only lacks a rule for it.
   * The apps of users have had their turn where the packet entered the network.
   */
  private boolean isInTransit(PacketIn packet, AppRuntime app) {
    return PacketRequests.isResumed(packet)
        || ((packet.reason() == PacketIn.NO_MATCH
                || packet.table() == Stage.DESTINATIONS.ordinal()
                || packet.table() == Stage.FLOOD.ordinal())
            && runtime(Stage.DESTINATIONS.owner()).isPresent()
            && !app.context.paths().isEntry(packet.receivedAt()));
  }

  /** Offers a packet to the apps that now come after the given one. May be called on any thread. */
  void offerAfter(AppRuntime before, PacketIn packet, SwitchHandle from) {
    from.onEventLoop(
        () -> {
          if (!from.isActive()) {
            redeliver(packet);
            return;
          }
          offer(packet, from, app -> ORDER.compare(app, before) > 0);
        });
  }

  /** Delivers a packet again from the start, to the apps and the leader that are current now. */
  void redeliver(PacketIn packet) {
    router.redeliver(packet);
  }

  /** Passes on the packets that are waiting for late apps. */
  public void releaseLatePackets() {
    for (AppRuntime app : running) {
      app.thread.releaseLatePackets();
    }
  }

  /** Stops all apps, the last one first. */
  @Override
  public synchronized void close() {
    closed = true;
    requests.close();
    List<AppRuntime> all = running;
    running = List.of();
    Lists.reverse(all).forEach(AppRuntime::close);
  }

  /** Returns the running apps, and the hidden one that maintains the rules for packet requests. */
  public Stream<AppRuntime> runtimes() {
    return Stream.concat(running.stream(), Stream.of(requests.runtime));
  }

  /** Returns whether any app listens for removed rules. */
  public boolean wantRemovals() {
    for (AppRuntime app : running) {
      if (app.context.reports.wantsRemovals()) {
        return true;
      }
    }
    return false;
  }

  public void flowRemoved(FlowRemoved removed) {
    running.forEach(app -> app.context.reports.removed(removed));
  }
}
