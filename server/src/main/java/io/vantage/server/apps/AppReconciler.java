package io.vantage.server.apps;

import com.google.common.collect.Collections2;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.vantage.apps.intent.StoredIntent;
import io.vantage.concurrent.Async;
import io.vantage.network.FactStore;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.runtime.apps.AppStatistics;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.apps.AppOnReplica.State;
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
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the apps on this replica so that they match the desired state of the cluster. It
 * acts on every change, and also checks once a second in case a jar could not be fetched. An app
 * that fails to start is retried only on request. All changes run on one thread.
 */
final class AppReconciler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AppReconciler.class);
  private static final long CHECK_SECONDS = 1;
  private static final long RETRY_SECONDS = 5;
  private static final int CLEAN_CHECKS = 3;

  private final Network network;
  private final NetworkView view;
  private final Apps apps;
  final Set<String> configured;
  private final Jars jars;
  private final Optional<Path> log;
  private final ScheduledExecutorService worker = Async.thread("apps");
  private final ConcurrentMap<String, ActualState> actual = new ConcurrentHashMap<>();

  /** The running version of each installed app. */
  private final ConcurrentMap<String, RunningVersion> loadedApps = new ConcurrentHashMap<>();

  /** SHA-256 of jars that are being fetched, or could not be fetched a moment ago. */
  private final Set<String> fetching = ConcurrentHashMap.newKeySet();

  /** SHA-256 of the needed jars that no other replica could provide. */
  private final Set<String> unavailable = ConcurrentHashMap.newKeySet();

  /** For each stopped app that forwards, how many checks in a row have found none of its rules. */
  private final Multiset<String> cleanChecks = HashMultiset.create();

  /** Whether this replica had the jars of all installed apps at the last check. */
  volatile boolean hasAllJars;

  /** Tells Python apps how to reach this replica. They wait until its API is there. */
  volatile Optional<Supplier<Map<String, String>>> pythonEnvironment = Optional.empty();

  /** The result of the last change to an app, and the request that it was for. */
  private record ActualState(DesiredApp desired, State state, String reason) {}

  /**
   * Creates a reconciler, which does nothing until {@link #start} is called.
   *
   * @param configured the built-in apps that run unless they have been stopped in the cluster
   * @param log this replica's log file, or empty for standard error
   */
  AppReconciler(Network network, Apps apps, Set<String> configured, Jars jars, Optional<Path> log) {
    this.network = network;
    this.view = network.view();
    this.apps = apps;
    this.configured = configured;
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
    // A configured app that failed to start is left out here. So it is tried once more, which
    // records the reason.
    for (String name : Sets.intersection(configured, apps.statistics().keySet())) {
      actual.put(name, new ActualState(DesiredApp.builtIn(true), State.RUNNING, ""));
    }
    apps.setEnabledCheck(this::isEnabled);
    jars.start();
    var unused = caughtUp.thenRun(this::subscribe);
  }

  private boolean isEnabled(String name) {
    return Optional.ofNullable(view.configuration().get(DesiredApp.key(name)))
        .flatMap(DesiredApp::parse)
        .map(DesiredApp::run)
        .orElse(configured.contains(name));
  }

  private void subscribe() {
    view.subscribe(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.ConfigurationChanged changed
                  && DesiredApp.appOf(changed.key()).isPresent()
              || event instanceof NetworkEvent.PartitionRestored) {
            schedule(0, this::reconcile);
          }
        });
    schedule(
        0,
        () -> worker.scheduleWithFixedDelay(this::reconcile, 0, CHECK_SECONDS, TimeUnit.SECONDS));
  }

  /** Returns whether the controller itself, or a built-in or installed app, has this name. */
  boolean isKnown(String name) {
    return name.equals(StateKey.CORE)
        || BuiltInApps.names().contains(name)
        || view.configuration().containsKey(DesiredApp.key(name));
  }

  boolean isInstalledScript(String name) {
    return Optional.ofNullable(view.configuration().get(DesiredApp.key(name)))
        .flatMap(DesiredApp::parse)
        .filter(DesiredApp::isPython)
        .isPresent();
  }

  /** Returns the desired state of all built-in and installed apps. */
  Map<String, DesiredApp> desired() {
    Map<String, DesiredApp> all = new TreeMap<>();
    BuiltInApps.names()
        .forEach(name -> all.put(name, DesiredApp.builtIn(configured.contains(name))));
    view.configuration()
        .forEach(
            (key, text) ->
                DesiredApp.appOf(key)
                    .ifPresent(
                        name -> DesiredApp.parse(text).ifPresent(app -> all.put(name, app))));
    // The stored state may name a built-in app of an earlier release.
    all.entrySet()
        .removeIf(app -> app.getValue().isBuiltIn() && !BuiltInApps.names().contains(app.getKey()));
    return all;
  }

  /** Returns whether this replica runs the desired version of an app. */
  boolean runsDesiredVersion(String name) {
    ActualState now = actual.get(name);
    return now != null && now.state() == State.RUNNING && now.desired().equals(desired().get(name));
  }

  /** Describes the apps whose jars this replica lacks, and cannot fetch. */
  List<String> lostJars() {
    if (unavailable.isEmpty()) {
      return List.of();
    }
    return desired().entrySet().stream()
        .filter(app -> unavailable.contains(app.getValue().sha256()))
        .map(
            app ->
                "the jar of app %s is missing or damaged, and no other replica provides it. Install the app again"
                    .formatted(app.getKey()))
        .toList();
  }

  /** Returns the status of every app on this replica. */
  Map<String, AppOnReplica> status() {
    Map<String, AppStatistics> statistics = apps.statistics();
    Map<String, AppOnReplica> all = new TreeMap<>();
    // Apps that run without a desired state are remote apps.
    statistics.forEach(
        (name, counters) ->
            all.put(
                name, AppOnReplica.of(State.RUNNING, 0, "", "", "", Optional.of(counters), log)));
    desired()
        .forEach(
            (name, app) ->
                all.put(name, status(name, app, Optional.ofNullable(statistics.get(name)))));
    return all;
  }

  private AppOnReplica status(String name, DesiredApp desired, Optional<AppStatistics> statistics) {
    State before = desired.run() ? State.FETCHING : State.STOPPED;
    ActualState now = actual.getOrDefault(name, new ActualState(desired, before, desired.reason()));
    Optional<String> suspended = statistics.flatMap(AppStatistics::suspended);
    boolean isSuspended = now.state() == State.RUNNING && suspended.isPresent();
    boolean awaitsCopy = desired.isPython() && now.state() == State.RUNNING && statistics.isEmpty();
    Optional<AppJar> jar = Optional.ofNullable(loadedApps.get(name)).map(RunningVersion::jar);
    return AppOnReplica.of(
        isSuspended ? State.SUSPENDED : awaitsCopy ? State.PENDING : now.state(),
        now.desired().attempt(),
        jar.map(AppJar::version).orElse(""),
        jar.map(AppJar::sha256).orElse(""),
        suspended.or(() -> statistics.flatMap(AppReconciler::stuckReason)).orElse(now.reason()),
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

  /** Brings all apps to their requested state. Must be called on the worker thread. */
  private void reconcile() {
    Map<String, DesiredApp> desired = desired();
    Sets.difference(actual.keySet(), desired.keySet())
        .forEach(name -> tryStep(name, () -> stopApp(name)));
    desired.forEach((name, app) -> tryStep(name, () -> reconcile(name, app)));
    desired.forEach((name, app) -> tryStep(name, () -> removeRulesIfStopped(name, app)));
    Set<String> needed = new HashSet<>();
    desired.values().forEach(app -> needed.add(app.sha256()));
    loadedApps.values().forEach(app -> needed.add(app.jar().sha256()));
    tryStep("jars", () -> jars.retain(needed));
    // The jars of stopped apps are fetched too, because the replicas that have them may leave the
    // cluster.
    Map<String, DesiredApp> missing =
        Map.copyOf(
            Maps.filterValues(desired, app -> !app.sha256().isEmpty() && !jars.has(app.sha256())));
    unavailable.retainAll(Collections2.transform(missing.values(), DesiredApp::sha256));
    missing.forEach(this::fetch);
    hasAllJars = missing.isEmpty();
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
  private void removeRulesIfStopped(String name, DesiredApp desired) {
    if (desired.run()) {
      cleanChecks.setCount(name, 0);
    } else if ((BuiltInApps.isForwarder(name) || !desired.isBuiltIn())
        && desired.reason().isEmpty()
        && cleanChecks.count(name) < CLEAN_CHECKS) {
      List<NetworkCommand> removals = removalOfRules(view, name);
      removals.forEach(network::submit);
      if (!desired.isBuiltIn()) {
        apps.removeEphemeralRules(name);
      }
      cleanChecks.setCount(name, removals.isEmpty() ? cleanChecks.count(name) + 1 : 0);
    }
  }

  /**
   * Returns the commands that remove the rules of an app, and then its groups, meters, intents and
   * facts.
   */
  static List<NetworkCommand> removalOfRules(NetworkView view, String name) {
    List<NetworkCommand> commands = new ArrayList<>(Apps.removalOfRules(view, name));
    commands.addAll(StoredIntent.removalOfAll(view, name));
    commands.addAll(FactStore.nextChanges(view, name, List.of()));
    return commands;
  }

  private void reconcile(String name, DesiredApp desired) {
    ActualState now = actual.get(name);
    if (now != null
        && now.state() == State.RUNNING
        && now.desired().equals(desired)
        && loadedApps.containsKey(name)
        && loadedApps.get(name).hasEnded()) {
      AppLog.inContextOf(
          name,
          () -> {
            LOG.warn("the process of app {} has ended, and is started again", name);
            jars.read(desired.sha256()).ifPresent(jar -> run(name, desired, Optional.of(jar)));
          });
    } else if (now == null ? !desired.run() : now.desired().equals(desired)) {
      return; // already in the desired state
    } else if (!desired.run()) {
      stopApp(name);
      actual.put(name, new ActualState(desired, State.STOPPED, desired.reason()));
    } else if (desired.isBuiltIn()) {
      AppLog.begin(name, () -> run(name, desired, Optional.empty()));
    } else if (!desired.isPython() || pythonEnvironment.isPresent()) {
      Optional<byte[]> jar = jars.read(desired.sha256());
      if (jar.isPresent()) {
        AppLog.begin(name, () -> run(name, desired, jar));
      } else {
        fetch(name, desired);
      }
    }
  }

  /** Fetches a jar. The running version continues until the jar has arrived. */
  private void fetch(String name, DesiredApp desired) {
    if (!fetching.add(desired.sha256())) {
      return;
    }
    jars.fetch(desired.sha256(), desired.size())
        .whenComplete(
            (done, error) -> {
              if (error == null) {
                fetching.remove(desired.sha256());
                schedule(0, this::reconcile);
              } else {
                unavailable.add(desired.sha256());
                LOG.warn("could not fetch the jar of app {}: {}", name, error.getMessage());
                schedule(RETRY_SECONDS, () -> fetching.remove(desired.sha256()));
              }
            });
  }

  private void run(String name, DesiredApp desired, Optional<byte[]> jar) {
    try {
      if (jar.isPresent()) {
        load(name, AppJar.read(jar.get()));
      } else {
        apps.start(BuiltInApps.create(name), Apps.Isolation.NONE);
      }
      actual.put(name, new ActualState(desired, State.RUNNING, ""));
      LOG.info("started app {} {}", name, desired.version());
    } catch (BadAppException | RuntimeException | Error e) {
      LOG.warn("could not start app {}", name, e);
      actual.put(name, new ActualState(desired, State.FAILED, String.valueOf(e.getMessage())));
    }
  }

  /** Loads and starts a version of an app. It replaces the running version, if there is one. */
  private void load(String name, AppJar jar) throws BadAppException {
    RunningVersion next =
        jar.pythonName().isPresent()
            ? new AppProcess(jars.file(jar.sha256()), jar, pythonEnvironment.orElseThrow().get())
            : startJava(name, jar);
    Optional.ofNullable(loadedApps.put(name, next)).ifPresent(RunningVersion::close);
  }

  private RunningVersion startJava(String name, AppJar jar) throws BadAppException {
    AppLoader.Loaded loaded = AppLoader.load(jars.file(jar.sha256()), jar);
    try {
      if (!loaded.name().equals(name)) {
        throw new BadAppException("the app's name is " + loaded.name());
      }
      apps.composer.conflicts.forget(name);
      apps.start(loaded.app(), Apps.Isolation.OWN_THREAD);
    } catch (BadAppException | RuntimeException | Error e) {
      loaded.loader().close();
      throw e;
    }
    return loaded;
  }

  private void stopApp(String name) {
    if (!(loadedApps.get(name) instanceof AppProcess)) {
      apps.stop(name);
    }
    actual.remove(name);
    Optional.ofNullable(loadedApps.remove(name)).ifPresent(RunningVersion::close);
  }

  /** Stops reconciling. The apps keep running. */
  @Override
  public void close() {
    worker.shutdownNow();
  }
}
