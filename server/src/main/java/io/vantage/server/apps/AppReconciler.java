package io.vantage.server.apps;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.intent.StoredIntent;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.network.FactStore;
import io.vantage.network.Fence;
import io.vantage.network.Fences;
import io.vantage.network.GatewayMode;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.runtime.apps.AppStatistics;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.FailClosed;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.apps.AppOnReplica.State;
import io.vantage.server.apps.supervisor.AppLog;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.apps.supervisor.Instance;
import io.vantage.server.apps.supervisor.Release;
import io.vantage.server.apps.supervisor.Supervisor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each app a {@link Supervisor}, and lets it check on every change of the desired state, and
 * once a second. Each installed app has a thread for that, so no app waits for another. The
 * built-in apps start quickly, and share the thread that also fetches jars and removes rules.
 */
final class AppReconciler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AppReconciler.class);
  private static final int CHECK_SECONDS = 1;
  private static final long RETRY_SECONDS = 5;
  private static final int CLEAN_CHECKS = 3;

  private final Network network;
  private final NetworkView view;
  private final Apps apps;
  final ListedApps listed;
  final Fences fences;
  private final Jars jars;
  final AppLauncher launcher;
  private final ReplicaId replica;
  private final Optional<Path> log;
  private final ScheduledExecutorService worker = Async.thread("apps");
  private final ConcurrentMap<String, Supervised> supervised = new ConcurrentHashMap<>();

  /** SHA-256 of jars that are being fetched, or could not be fetched a moment ago. */
  private final Set<String> fetching = ConcurrentHashMap.newKeySet();

  /** SHA-256 of the needed jars that no other replica could provide. */
  private final Set<String> unavailable = ConcurrentHashMap.newKeySet();

  /** For each stopped app that forwards, how many checks in a row have found none of its rules. */
  private final Multiset<String> cleanChecks = HashMultiset.create();

  /** Completes when the listed apps are stored, and the supervisors follow the cluster. */
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  /** Whether this replica had the jars of all installed apps at the last check. */
  volatile boolean hasAllJars;

  /** Tests whether the copy of a Python app on this replica waits for its turn. */
  volatile Predicate<String> standsBy = name -> false;

  /** A supervisor and its thread. */
  private final class Supervised {
    final String name;
    final Supervisor supervisor;
    final Optional<ExecutorService> ownThread;

    /** Ensures that only one check waits while a start or a stop blocks the thread. */
    private final AtomicBoolean isQueued = new AtomicBoolean();

    private final AtomicInteger dueSeconds = new AtomicInteger();
    volatile boolean isRemoved;

    /** The run of the app at the last check. */
    private Fence checkedRun;

    Supervised(String name) {
      this.name = name;
      this.checkedRun = Fence.ofApp(view, name);
      this.ownThread =
          BuiltInApps.names().contains(name)
              ? Optional.empty()
              : Optional.of(Async.thread("supervisor-" + name));
      this.supervisor =
          new Supervisor(
              name,
              replica,
              (release, onChange) -> launcher.launch(name, release, onChange),
              () -> requestCheck(0),
              network::submit);
    }

    void requestCheck(int seconds) {
      dueSeconds.accumulateAndGet(seconds, Math::max);
      if (isQueued.compareAndSet(false, true)) {
        Async.tryExecute(
            ownThread.orElse(worker),
            () -> AppLog.inContextOf(name, () -> tryStep(name, this::check)));
      }
    }

    private void check() {
      isQueued.set(false);
      Fence run = Fence.ofApp(view, name);
      Optional<DesiredApp> desired = desired(name);
      CompletableFuture<?> fenced = fences.raise(run);
      if (!run.equals(checkedRun)
          && desired.filter(DesiredApp::run).isPresent()
          && (!fenced.isDone() || fenced.isCompletedExceptionally())) {
        // The new run would rely on rules that a late removal for the last run could still delete.
        var _ = fenced.thenRun(() -> requestCheck(0));
        return;
      }
      checkedRun = run;
      boolean wasRunning = supervisor.status.filter(last -> last.desired().run()).isPresent();
      supervisor.check(desired.orElse(DesiredApp.builtIn(false)), dueSeconds.getAndSet(0));
      if (ownThread.isPresent()) {
        launcher.retainFiles(name, neededJars(desired.stream(), Stream.of(this)));
      }
      isRemoved = desired.isEmpty();
      if (isRemoved) {
        AppLog.forget(name);
      } else if (!desired.get().run() && wasRunning) {
        schedule(0, () -> reconcile(0)); // Its rules can be removed now.
      }
    }
  }

  /**
   * Creates a reconciler, which does nothing until {@link #start} is called.
   *
   * @param listed the built-in apps that run unless they have been stopped in the cluster
   * @param log this replica's log file, or empty for standard error
   */
  AppReconciler(
      ReplicaId replica,
      Network network,
      Apps apps,
      ListedApps listed,
      Jars jars,
      AppLauncher launcher,
      Optional<Path> log) {
    this.replica = replica;
    this.launcher = launcher;
    this.network = network;
    this.view = network.view();
    this.fences = new Fences(network);
    this.apps = apps;
    this.listed = listed;
    this.jars = jars;
    this.log = log;
  }

  /**
   * Starts to reconcile. Call this once, after the configured apps have started.
   *
   * @param caughtUp completes when this replica has the current desired state. Before that, it may
   *     have only an older one
   */
  void start(CompletableFuture<?> caughtUp) {
    // A configured app that failed to start is left out here, so its supervisor starts it.
    for (String name : Sets.intersection(listed.names, apps.statistics().keySet())) {
      launcher.alreadyRunning.add(name);
      supervise(name).supervisor.check(DesiredApp.builtIn(true), 0);
    }
    launcher.appsWithFiles().forEach(this::supervise); // They may have been removed meanwhile.
    apps.setEnabledCheck(this::isEnabled);
    jars.start();
    // Until its supervisor has seen the desired state, a listed app may be one that is stopped.
    apps.offerPacketsOnlyTo(
        name -> !listed.names.contains(name) || (caughtUp.isDone() && isEnabled(name)));
    var _ = caughtUp.thenRun(() -> schedule(0, this::storeListedApps));
    var _ = started.thenRun(this::subscribe);
  }

  private void storeListedApps() {
    var _ =
        listed
            .store()
            .whenComplete((done, error) -> {
              started.complete(null);
              if (error == null) {
                schedule(0, listed::remember);
              } else {
                schedule(CHECK_SECONDS, this::storeListedApps);
              }
            });
  }

  private Supervised supervise(String name) {
    return supervised.computeIfAbsent(name, Supervised::new);
  }

  private boolean isEnabled(String name) {
    return desired(name).filter(DesiredApp::run).isPresent();
  }

  private void subscribe() {
    view.subscribe((partition, index, event) -> {
      if (event instanceof NetworkEvent.ConfigurationChanged changed
          && (DesiredApp.appOf(changed.key()).isPresent()
              || changed.key().equals(GatewayMode.KEY))) {
        schedule(0, () -> reconcile(0));
      }
    });
    Runnable tick = () -> reconcile(CHECK_SECONDS);
    schedule(0, () -> worker.scheduleWithFixedDelay(tick, 0, CHECK_SECONDS, TimeUnit.SECONDS));
  }

  /** Returns whether the controller itself, or a built-in or installed app, has this name. */
  boolean isKnown(String name) {
    return name.equals(StateKey.CORE)
        || BuiltInApps.names().contains(name)
        || view.configuration().containsKey(DesiredApp.key(name));
  }

  boolean isInstalledScript(String name) {
    return desired(name).filter(DesiredApp::isPython).isPresent();
  }

  /**
   * Returns the desired state of a built-in or installed app. A built-in app is stopped while an
   * external controller owns the switches, because it would have no effect.
   */
  Optional<DesiredApp> desired(String name) {
    return requested(name)
        .map(app ->
            app.run() && app.isBuiltIn() && !name.equals(Fragments.NAME) && GatewayMode.isOn(view)
                ? app.heldBack(GatewayMode.EXPLANATION)
                : app);
  }

  /** Returns the state that users have asked for. */
  Optional<DesiredApp> requested(String name) {
    boolean isBuiltIn = BuiltInApps.names().contains(name);
    Map<String, String> configuration = view.configuration();
    return Optional.ofNullable(configuration.get(DesiredApp.key(name)))
        .flatMap(DesiredApp::parse)
        // The stored state may name a built-in app of an earlier release.
        .filter(app -> isBuiltIn || !app.isBuiltIn())
        .or(() ->
            Optional.of(DesiredApp.builtIn(listed.runsByDefault(name, configuration)))
                .filter(any -> isBuiltIn));
  }

  /** Returns the desired state of all built-in and installed apps. */
  Map<String, DesiredApp> desired() {
    Map<String, DesiredApp> all = new TreeMap<>();
    Stream.concat(
            BuiltInApps.names().stream(),
            view.configuration().keySet().stream().flatMap(key -> DesiredApp.appOf(key).stream()))
        .forEach(name -> desired(name).ifPresent(app -> all.put(name, app)));
    return all;
  }

  /** Returns the state of an app on this replica, unless it has not been checked yet. */
  Optional<Supervisor.Status> statusOf(String name) {
    return Optional.ofNullable(supervised.get(name)).flatMap(each -> each.supervisor.status);
  }

  /** Returns whether this replica runs the desired version of an app. */
  boolean runsDesiredVersion(String name) {
    return statusOf(name)
        .filter(now -> now.state() == State.RUNNING)
        .flatMap(now -> desired(name).filter(app -> app.attempt() == now.desired().attempt()))
        .isPresent();
  }

  /** Returns whether this replica may run a version of an app that is on trial, or was refused. */
  boolean mayRunUnprovenVersion(String name) {
    Optional<Release> running = statusOf(name).flatMap(Supervisor.Status::running);
    return desired(name)
        .filter(app -> app.isOnTrial() || !running.equals(Optional.of(app.release())))
        .isPresent();
  }

  /** Describes the apps whose jars this replica lacks, and cannot fetch. */
  List<String> lostJars() {
    if (unavailable.isEmpty()) {
      return List.of();
    }
    return desired().entrySet().stream()
        .filter(app -> unavailable.contains(app.getValue().release().sha256()))
        .map(app ->
            "the jar of app %s is missing or damaged, and no other replica provides it. Install the app again"
                .formatted(app.getKey()))
        .toList();
  }

  /** Returns the status of every app on this replica. */
  Map<String, AppOnReplica> status() {
    Map<String, AppStatistics> statistics = apps.statistics();
    Map<String, AppOnReplica> all = new TreeMap<>();
    // Apps that run without a desired state are remote apps.
    statistics.forEach((name, counters) ->
        all.put(name, AppOnReplica.of(State.RUNNING, 0, "", "", "", Optional.of(counters), log)));
    desired()
        .forEach((name, app) ->
            all.put(name, status(name, app, Optional.ofNullable(statistics.get(name)))));
    return all;
  }

  private AppOnReplica status(String name, DesiredApp desired, Optional<AppStatistics> statistics) {
    State before = desired.run() ? State.FETCHING : State.STOPPED;
    Supervisor.Status now =
        statusOf(name)
            .orElse(new Supervisor.Status(desired, before, Optional.empty(), desired.reason()));
    Optional<String> suspended = statistics.flatMap(AppStatistics::suspended);
    boolean isSuspended = now.state() == State.RUNNING && suspended.isPresent();
    boolean awaitsCopy = desired.isPython() && now.state() == State.RUNNING && statistics.isEmpty();
    boolean isStandby = desired.isPython() && now.state() == State.RUNNING && standsBy.test(name);
    return AppOnReplica.of(
        isSuspended ? State.SUSPENDED : awaitsCopy ? State.PENDING : now.state(),
        now.desired().attempt(),
        now.running().map(Release::version).orElse(""),
        now.running().map(Release::sha256).orElse(""),
        suspended
            .or(() -> statistics.flatMap(AppReconciler::stuckReason))
            .orElse(isStandby ? "its copy stands by" : now.reason()),
        statistics,
        log);
  }

  private static Optional<String> stuckReason(AppStatistics statistics) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(statistics.currentNanos());
    return seconds == 0
        ? Optional.empty()
        : Optional.of("a call has not returned for " + seconds + " s");
  }

  private void schedule(long seconds, Runnable task) {
    Async.tryExecute(later -> worker.schedule(later, seconds, TimeUnit.SECONDS), task);
  }

  /**
   * Brings all apps to their requested state. Must be called on the worker thread.
   *
   * @param seconds see {@link Instance#check}
   */
  private void reconcile(int seconds) {
    Map<String, DesiredApp> desired = desired();
    for (Supervised app : supervised.values()) {
      if (app.isRemoved && !desired.containsKey(app.name)) {
        supervised.remove(app.name);
        app.ownThread.ifPresent(ExecutorService::shutdown);
        cleanChecks.setCount(app.name, 0);
      }
    }
    if (listed.names.stream().allMatch(name -> hasFollowed(name, desired.get(name)))) {
      apps.offerPacketsToAll();
    }
    Sets.union(desired.keySet(), supervised.keySet())
        .immutableCopy()
        .forEach(name -> supervise(name).requestCheck(seconds));
    desired.keySet().forEach(name -> tryStep(name, () -> removeRulesIfStopped(name)));
    tryStep(
        "jars",
        () -> jars.retain(neededJars(desired.values().stream(), supervised.values().stream())));
    // The jars of stopped apps and of earlier releases are fetched too, because the replicas that
    // have them may leave the cluster.
    Set<String> missing = new HashSet<>();
    desired.forEach((name, app) ->
        app.releases()
            .filter(release -> !jars.has(release.sha256()) && missing.add(release.sha256()))
            .forEach(release -> fetch(name, release)));
    unavailable.retainAll(missing);
    hasAllJars =
        desired.values().stream().noneMatch(app -> missing.contains(app.release().sha256()));
  }

  private boolean hasFollowed(String name, DesiredApp desired) {
    return desired.run() || !apps.runs(name);
  }

  private static Set<String> neededJars(Stream<DesiredApp> desired, Stream<Supervised> running) {
    return Stream.concat(
            desired.flatMap(DesiredApp::releases),
            running
                .flatMap(each -> each.supervisor.status.stream())
                .flatMap(status -> status.running().stream()))
        .map(Release::sha256)
        .filter(sha256 -> !sha256.isEmpty())
        .collect(Collectors.toSet());
  }

  /** Runs a step so that its failure does not affect other apps. */
  private static void tryStep(String name, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      LOG.warn("could not update app {}", name, e);
    }
  }

  /**
   * Removes the rules of a stopped app of a user, as Ctrl-C does, and of a built-in one that
   * forwards. Those would go out of date, and keep the packets from the app that takes over.
   * Another replica may stop a moment later, so this is checked a few times. An app that the
   * cluster has stopped for misbehaving keeps its rules, like one that has crashed.
   */
  private void removeRulesIfStopped(String name) {
    Fence run = Fence.ofApp(view, name);
    desired(name).ifPresent(app -> removeRulesIfStopped(name, app, run));
  }

  private void removeRulesIfStopped(String name, DesiredApp desired, Fence run) {
    boolean isOrdinary = !desired.isBuiltIn() || BuiltInApps.create(name).isOrdinary();
    if (desired.run() || statusOf(name).filter(now -> now.state() != State.STOPPED).isPresent()) {
      cleanChecks.setCount(name, 0);
    } else if ((BuiltInApps.isForwarder(name) || isOrdinary)
        && desired.reason().isEmpty()
        && cleanChecks.count(name) < CLEAN_CHECKS) {
      boolean showsAllRules = fences.raise(run).isDone();
      List<NetworkCommand> removals = removalOfRules(view, name);
      removals.forEach(removal -> network.submit(removal.fencedBy(List.of(run))));
      if (isOrdinary) {
        apps.removeEphemeralRules(name);
      }
      cleanChecks.setCount(
          name, showsAllRules && removals.isEmpty() ? cleanChecks.count(name) + 1 : 0);
    }
  }

  /**
   * Returns the commands that remove the rules of an app, and then its groups, meters, filters that
   * fail closed, intents and facts.
   */
  static List<NetworkCommand> removalOfRules(NetworkView view, String name) {
    List<NetworkCommand> commands = new ArrayList<>(Apps.removalOfRules(view, name));
    commands.addAll(FailClosed.change(view, name, List.of()).stream().toList());
    commands.addAll(StoredIntent.removalOfAll(view, name));
    commands.addAll(FactStore.nextChanges(view, name, List.of()));
    return commands;
  }

  /** Fetches a jar. The running version continues until the jar has arrived. */
  private void fetch(String name, Release desired) {
    if (!fetching.add(desired.sha256())) {
      return;
    }
    jars.fetch(desired.sha256(), desired.size())
        .whenComplete((done, error) -> {
          if (error == null) {
            fetching.remove(desired.sha256());
            schedule(0, () -> reconcile(0));
          } else {
            unavailable.add(desired.sha256());
            LOG.warn("could not fetch the jar of app {}: {}", name, error.getMessage());
            schedule(RETRY_SECONDS, () -> fetching.remove(desired.sha256()));
          }
        });
  }

  /** Stops reconciling. The apps keep running. */
  @Override
  public void close() {
    worker.shutdownNow();
    supervised.values().forEach(each -> each.ownThread.ifPresent(ExecutorService::shutdownNow));
  }
}
