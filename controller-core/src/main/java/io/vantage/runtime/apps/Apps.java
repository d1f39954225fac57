package io.vantage.runtime.apps;

import static com.google.common.collect.ImmutableMap.toImmutableMap;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.AppTables;
import io.vantage.network.Composition;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.TableClaims;
import io.vantage.network.store.NetworkCommands;
import io.vantage.northbound.App;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.AppResponse;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalApp;
import io.vantage.path.Paths;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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
 *   <li>remote apps that are {@linkplain InternalApp#isFallbackPacketHandler fallback handlers}
 *   <li>built-in apps that are fallback handlers
 * </ol>
 *
 * <p>{@link PacketOffer} combines their decisions. Apps can start and stop while packets flow.
 * Thread-safe.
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

  private static final int MAX_APPROVALS = 4096;

  public final Composer composer;
  public final TableClaims tableClaims;
  final Network network;
  final PacketRouter router;
  private final MasteredSwitches switches;
  private final AppRuntime hidden;

  /** The handlers' decisions that wait for the verdict of their switch, by their tickets. */
  private final Cache<Integer, Turn> unapproved =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_APPROVALS)
          .expireAfterWrite(Duration.ofSeconds(10))
          .build();

  private final AtomicInteger lastTicket = new AtomicInteger();
  private final TimeSource time;
  private final Function<AppRuntime, RuntimeContext> contextFactory;
  private Map<AppRuntime, Allocation> allocations = Map.of();
  public final RuleQuota quota;
  private volatile boolean closed;
  private volatile List<AppRuntime> running = List.of();
  private volatile BiConsumer<String, String> suspensionListener = (app, reason) -> {};

  /** Returns whether the app with a given name is enabled in the cluster's configuration. */
  volatile Predicate<String> isEnabled = app -> true;

  private volatile Optional<Predicate<String>> getsPackets = Optional.empty();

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
      Network network,
      MasteredSwitches switches,
      PacketRouter router,
      TimeSource time,
      Function<AppRuntime, RuntimeContext> contextFactory) {
    this.switches = switches;
    this.router = router;
    this.time = time;
    this.contextFactory = contextFactory;
    this.network = network;
    this.tableClaims = new TableClaims(network, this::runs, time.clock(), this::schedule);
    this.composer =
        new Composer(
            tableClaims,
            switches,
            () -> running.stream().map(app -> app.name),
            stage ->
                stage == Stage.FLOOD
                    ? runs(stage.owner())
                    : running.stream().anyMatch(AppRuntime::forwards));
    this.quota = new RuleQuota(network.view(), Runtime.getRuntime().maxMemory());
    this.hidden = new AppRuntime(composer, Isolation.NONE, this, time, contextFactory);
  }

  private void schedule(Duration delay, Runnable task) {
    hidden.context.schedule(delay, task);
  }

  /** Starts the {@link Composer}. Call it once, before any app starts. */
  public void start() {
    hidden.start();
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
  public void start(App app, Isolation isolation) {
    AppRuntime next = new AppRuntime(app, isolation, this, time, contextFactory);
    Optional<AppRuntime> replaced = runtime(next.name).filter(old -> old.isolated);
    Optional<AppRuntime> before;
    try {
      requireOpen(next);
      replaced.ifPresent(old -> {
        old.isBeingReplaced = true;
        removeEphemeralRules(old.name);
      });
      next.start(); // This may take long, so it must not hold the lock.
      before = put(next);
    } catch (RuntimeException | LinkageError e) {
      replaced.ifPresent(old -> old.isBeingReplaced = false);
      next.close();
      throw e instanceof AppFailedException known
          ? known
          : new AppFailedException(next.name, "failed to start: " + e, e);
    }
    before.ifPresent(AppRuntime::close);
    composer.update();
  }

  /** Starts a built-in app. */
  public void startBuiltIn(App app) {
    boolean isOrdinary = app instanceof InternalApp internal && internal.isOrdinary();
    start(app, isOrdinary ? Isolation.OWN_THREAD : Isolation.NONE);
  }

  private void requireOpen(AppRuntime next) {
    if (closed) {
      throw new AppFailedException(next.name, "cannot start because the replica is stopping");
    }
  }

  /** Returns the app that is replaced. */
  private synchronized Optional<AppRuntime> put(AppRuntime next) {
    requireOpen(next);
    List<AppRuntime> all = new ArrayList<>(running);
    Optional<AppRuntime> before = runtime(next.name);
    before.ifPresentOrElse(old -> all.set(all.indexOf(old), next), () -> all.add(next));
    all.sort(ORDER);
    running = List.copyOf(all);
    return before;
  }

  /** Stops an app if it is running. */
  public void stop(String name) {
    runtime(name).ifPresent(this::stop);
  }

  private void stop(AppRuntime app) {
    app.close();
    synchronized (this) {
      running = running.stream().filter(each -> each != app).toList();
    }
    composer.update();
  }

  /** Returns the first rules of the instance that runs under a name now. */
  public Optional<AddedRules> addedRulesOf(String name) {
    return runtime(name).map(app -> app.addedRules);
  }

  /** Returns the object of a running app. */
  public Optional<App> instanceOf(String name) {
    return runtime(name).flatMap(AppRuntime::instance);
  }

  /**
   * Returns a task that stops the app that runs under a name now. The task does nothing if that app
   * has been replaced meanwhile, for example by its next version.
   */
  public Runnable stopperOf(String name) {
    Optional<AppRuntime> started = runtime(name);
    return () -> started.filter(app -> running.contains(app)).ifPresent(this::stop);
  }

  /**
   * Returns the commands that remove the stored rules of an app, and then its groups and meters.
   */
  public static List<NetworkCommand> removalOfRules(NetworkView view, String name) {
    DesiredRules owned =
        DesiredRules.union(
            view.assignments().keySet().stream()
                .map(dpid -> DesiredRules.requestedBy(view, dpid, name))
                .toList());
    List<NetworkCommand> commands =
        new ArrayList<>(
            NetworkCommands.removeFlows(
                // Drop rules go last, so that none opens the way for another rule.
                owned.rules().stream()
                    .sorted(Comparator.comparing(FlowRule::drops))
                    .map(FlowRule::key)
                    .toList()));
    owned
        .groups()
        .forEach(group -> commands.add(new NetworkCommand.RemoveGroup(group.dpid(), group.id())));
    owned
        .meters()
        .forEach(meter -> commands.add(new NetworkCommand.RemoveMeter(meter.dpid(), meter.id())));
    return commands;
  }

  /**
   * Removes the ephemeral rules of a user's app from a switch.
   *
   * @return false if this replica is not the master, or must try again
   */
  public boolean removeEphemeralRules(String app, DatapathId dpid) {
    boolean isSent =
        switches
            .active(dpid)
            .filter(sw -> sw.removeEphemeral(Cookies.ofApp(app, 0), ~Cookies.MAX_OF_APP))
            .isPresent();
    if (!runs(app)) {
      composer.update();
    }
    return isSent;
  }

  /** Removes them from all switches of which this replica is the master. */
  public void removeEphemeralRules(String app) {
    switches.handles.keySet().forEach(dpid -> removeEphemeralRules(app, dpid));
  }

  /**
   * Returns a rule that was read from a switch as its app has added it, if it is an ephemeral one.
   */
  public FlowRule asAdded(FlowRule found) {
    long cookie = Cookies.withoutTag(found.cookie());
    return Cookies.isOfAnApp(cookie)
        ? AppTables.all(network.view()).values().stream()
            .filter(app -> Cookies.isOf(app, cookie))
            .findAny()
            .map(app ->
                Composition.undo(found).toBuilder()
                    .owner(app)
                    .cookie(cookie & Cookies.MAX_OF_APP)
                    .build())
            .orElse(found)
        : found;
  }

  /** Counts a packet that a remote app has not answered in time. */
  public void countLateCall(String app) {
    runtime(app).ifPresent(each -> each.lateCalls.increment());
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

  /** Withholds packets from the apps that fail a test, until {@link #offerPacketsToAll}. */
  public void offerPacketsOnlyTo(Predicate<String> test) {
    getsPackets = Optional.of(test);
  }

  public void offerPacketsToAll() {
    getsPackets = Optional.empty();
  }

  private List<AppRuntime> receivers() {
    Optional<Predicate<String>> test = getsPackets;
    return test.isEmpty()
        ? running
        : running.stream().filter(app -> test.get().test(app.name)).toList();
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
  public <T> Optional<CompletableFuture<T>> serve(
      String name, AppRequest request, Function<AppResponse, T> encoder) {
    return runtime(name)
        .filter(app -> !app.isSuspended())
        .map(app -> AppOperation.serve(app, request, encoder));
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

  Paths paths() {
    return hidden.context.paths();
  }

  boolean hasCaughtUp() {
    return hidden.context.hasCaughtUp();
  }

  public boolean runs(String name) {
    return runtime(name).isPresent();
  }

  /** Offers a packet to one app after the other. Must be called on the switch's event loop. */
  public void offer(PacketIn packet, SwitchHandle from) {
    new PacketOffer(this, packet, from).offerTo(receivers());
  }

  /** Returns the apps that now come after the given one. */
  List<AppRuntime> after(AppRuntime app) {
    List<AppRuntime> all = receivers();
    int first = 0;
    while (first < all.size() && ORDER.compare(all.get(first), app) <= 0) {
      first++;
    }
    return all.subList(first, all.size());
  }

  /** Remembers what a handler wants to send, and returns its {@link Composition#TICKET}. */
  int awaitApproval(Turn turn) {
    int ticket = lastTicket.incrementAndGet() & ((1 << Composition.TICKET.bits()) - 1);
    unapproved.put(ticket, turn);
    return ticket;
  }

  /** Sends a handler's packet, after its switch has reported that no rule objects. */
  public void approve(PacketIn approval) {
    approval
        .context()
        .get(Composition.STATE)
        .map(state -> unapproved.asMap().remove(Composition.TICKET.read(state).intValue()))
        .filter(turn -> turn.packet.receivedAt().equals(approval.receivedAt()))
        .ifPresent(Turn::send);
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
    hidden.close();
    List<AppRuntime> all = running;
    running = List.of();
    Lists.reverse(all).forEach(AppRuntime::close);
  }

  /** Returns the running apps, and the {@link Composer}. */
  public Stream<AppRuntime> runtimes() {
    return Stream.concat(running.stream(), Stream.of(hidden));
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
    FlowCounters flow = removed.flow();
    FlowRemoved owned =
        new FlowRemoved(
            new FlowCounters(
                asAdded(flow.rule()), flow.packets(), flow.bytes(), flow.durationMillis()),
            removed.reason());
    running.forEach(app -> app.context.reports.removed(owned));
  }
}
