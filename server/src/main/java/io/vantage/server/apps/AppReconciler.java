package io.vantage.server.apps;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.concurrent.Async;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.runtime.AppStatistics;
import io.vantage.runtime.Apps;
import io.vantage.server.apps.AppOnReplica.State;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the apps that run on this replica in line with those that the cluster wants. Acts on every
 * change, and checks once a second in case a jar could not be fetched. Uses a single thread. An app
 * that fails to start is retried only on request.
 */
final class AppReconciler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AppReconciler.class);
  private static final long CHECK_SECONDS = 1;
  private static final long RETRY_SECONDS = 5;

  private final NetworkView view;
  private final Apps apps;
  private final Set<String> configured;
  private final Jars jars;
  private final Optional<Path> log;
  private final ScheduledExecutorService worker = Async.thread("apps");
  private final ConcurrentMap<String, Actual> actual = new ConcurrentHashMap<>();

  /** The running releases of installed apps. */
  private final ConcurrentMap<String, AppLoader.Loaded> releases = new ConcurrentHashMap<>();

  /** SHA-256 of jars that are being fetched, or could not be fetched a moment ago. */
  private final Set<String> fetching = ConcurrentHashMap.newKeySet();

  /** Whether this replica had the jars of all installed apps at the last look. */
  volatile boolean hasAllJars;

  /** The result of the last change to an app, and the request that it was for. */
  private record Actual(DesiredApp desired, State state, String reason) {}

  /**
   * Does nothing before {@link #start}.
   *
   * @param configured built-in apps that run unless the cluster wants otherwise
   * @param log this replica's log file; empty for standard error
   */
  AppReconciler(
      NetworkView view, Apps apps, Set<String> configured, Jars jars, Optional<Path> log) {
    this.view = view;
    this.apps = apps;
    this.configured = configured;
    this.jars = jars;
    this.log = log;
  }

  /**
   * Starts the work. Call once, after the configured apps have started.
   *
   * @param caughtUp completes when this replica knows what the cluster wants now; before that it
   *     may know only an older state
   */
  void start(CompletableFuture<?> caughtUp) {
    // One that has failed is tried once more, which shows the reason.
    for (String name : Sets.intersection(configured, apps.statistics().keySet())) {
      actual.put(name, new Actual(DesiredApp.builtIn(true), State.RUNNING, ""));
    }
    apps.setEnabledCheck(this::isEnabled);
    jars.start();
    var unused = caughtUp.thenRun(this::begin);
  }

  private boolean isEnabled(String name) {
    return Optional.ofNullable(view.configuration().get(DesiredApp.key(name)))
        .flatMap(DesiredApp::parse)
        .map(DesiredApp::run)
        .orElse(configured.contains(name));
  }

  private void begin() {
    view.subscribe(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.ConfigurationChanged changed
                  && DesiredApp.appOf(changed.key()).isPresent()
              || event instanceof NetworkEvent.PartitionRestored) {
            after(0, this::reconcile);
          }
        });
    after(
        0,
        () -> worker.scheduleWithFixedDelay(this::reconcile, 0, CHECK_SECONDS, TimeUnit.SECONDS));
  }

  /** Returns whether a built-in or installed app has this name. */
  boolean isKnown(String name) {
    return BuiltInApps.names().contains(name)
        || view.configuration().containsKey(DesiredApp.key(name));
  }

  /** Returns all apps that the cluster wants or could run. */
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
    return all;
  }

  /** Returns whether the release that runs here is the one that the cluster wants. */
  boolean runsDesiredRelease(String name) {
    Actual now = actual.get(name);
    return now != null && now.state() == State.RUNNING && now.desired().equals(desired().get(name));
  }

  /** Returns the status of every app on this replica. */
  Map<String, AppOnReplica> status() {
    Map<String, AppStatistics> statistics = apps.statistics();
    Map<String, AppOnReplica> all = new TreeMap<>();
    // Those that run without being desired are remote apps.
    statistics.forEach(
        (name, counted) ->
            all.put(
                name,
                AppOnReplica.of(
                    State.RUNNING, 0, Optional.empty(), "", Optional.of(counted), log)));
    desired()
        .forEach(
            (name, app) ->
                all.put(name, status(name, app, Optional.ofNullable(statistics.get(name)))));
    return all;
  }

  private AppOnReplica status(String name, DesiredApp desired, Optional<AppStatistics> counted) {
    State before = desired.run() ? State.FETCHING : State.STOPPED;
    Actual now = actual.getOrDefault(name, new Actual(desired, before, desired.reason()));
    Optional<String> suspended = counted.flatMap(AppStatistics::suspended);
    boolean isSuspended = now.state() == State.RUNNING && suspended.isPresent();
    return AppOnReplica.of(
        isSuspended ? State.SUSPENDED : now.state(),
        now.desired().attempt(),
        Optional.ofNullable(releases.get(name)).map(AppLoader.Loaded::jar),
        suspended.or(() -> counted.flatMap(AppReconciler::stuck)).orElse(now.reason()),
        counted,
        log);
  }

  private static Optional<String> stuck(AppStatistics statistics) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(statistics.currentNanos());
    return seconds == 0
        ? Optional.empty()
        : Optional.of("a call has not returned for " + seconds + " s");
  }

  private void after(long seconds, Runnable task) {
    Async.tryExecute(later -> worker.schedule(later, seconds, TimeUnit.SECONDS), task);
  }

  /** Brings all apps to their requested state. Must be called on the worker thread. */
  private void reconcile() {
    Map<String, DesiredApp> desired = desired();
    Sets.difference(actual.keySet(), desired.keySet())
        .forEach(name -> guarded(name, () -> end(name)));
    desired.forEach((name, app) -> guarded(name, () -> reconcile(name, app)));
    Set<String> needed = new HashSet<>();
    desired.values().forEach(app -> needed.add(app.sha256()));
    releases.values().forEach(app -> needed.add(app.jar().sha256()));
    guarded("jars", () -> jars.retain(needed));
    // Those of stopped apps too: the replicas that have them may leave the cluster.
    Map<String, DesiredApp> missing =
        Map.copyOf(
            Maps.filterValues(desired, app -> !app.sha256().isEmpty() && !jars.has(app.sha256())));
    missing.forEach(this::fetch);
    hasAllJars = missing.isEmpty();
  }

  /** Runs a step so that its failure does not affect other apps. */
  private static void guarded(String name, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      LOG.warn("could not update app {}", name, e);
    }
  }

  private void reconcile(String name, DesiredApp desired) {
    Actual now = actual.get(name);
    if (now == null ? !desired.run() : now.desired().equals(desired)) {
      return; // it is as it should be
    } else if (!desired.run()) {
      end(name);
      actual.put(name, new Actual(desired, State.STOPPED, desired.reason()));
    } else if (desired.isBuiltIn()) {
      run(name, desired, Optional.empty());
    } else {
      Optional<byte[]> jar = jars.read(desired.sha256());
      if (jar.isPresent()) {
        AppLog.begin(name, () -> run(name, desired, jar));
      } else {
        fetch(name, desired);
      }
    }
  }

  /** Fetches a jar; the running release continues until it has arrived. */
  private void fetch(String name, DesiredApp release) {
    if (!fetching.add(release.sha256())) {
      return;
    }
    jars.fetch(release.sha256(), release.size())
        .whenComplete(
            (done, error) -> {
              if (error == null) {
                fetching.remove(release.sha256());
                after(0, this::reconcile);
              } else {
                LOG.warn("could not fetch the jar of app {}: {}", name, error.getMessage());
                after(RETRY_SECONDS, () -> fetching.remove(release.sha256()));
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
      actual.put(name, new Actual(desired, State.RUNNING, ""));
      LOG.info("started app {} {}", name, desired.version());
    } catch (BadAppException | RuntimeException | Error e) {
      LOG.warn("could not start app {}", name, e);
      actual.put(name, new Actual(desired, State.FAILED, String.valueOf(e.getMessage())));
    }
  }

  /** Starts a release in place of the one that runs, if there is one. */
  private void load(String name, AppJar jar) throws BadAppException {
    AppLoader.Loaded loaded = AppLoader.load(jars.file(jar.sha256()), jar);
    try {
      if (!loaded.name().equals(name)) {
        throw new BadAppException("the app's name is " + loaded.name());
      }
      apps.start(loaded.app(), Apps.Isolation.OWN_THREAD);
    } catch (BadAppException | RuntimeException | Error e) {
      loaded.loader().close();
      throw e;
    }
    Optional.ofNullable(releases.put(name, loaded)).ifPresent(old -> old.loader().close());
  }

  private void end(String name) {
    apps.stop(name);
    actual.remove(name);
    Optional.ofNullable(releases.remove(name)).ifPresent(old -> old.loader().close());
  }

  /** Stops the work, but not the running apps. */
  @Override
  public void close() {
    worker.shutdownNow();
  }
}
