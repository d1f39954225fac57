package io.vantage.server.apps;

import com.google.common.base.Throwables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.apps.fragments.Fragments;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.rule.Match;
import io.vantage.model.text.MatchText;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Fence;
import io.vantage.network.GatewayMode;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.ForgetState;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.NetworkCommand.ReplaceConfiguration;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.NetworkView;
import io.vantage.network.OutdatedDecisionException;
import io.vantage.network.Receipt;
import io.vantage.network.StaleVersionException;
import io.vantage.network.StateKey;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.AppResponse;
import io.vantage.runtime.apps.AppStatistics;
import io.vantage.runtime.apps.Apps;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.StrategyApp;
import io.vantage.seer.placement.VantageSettings;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.apps.AppOnReplica.State;
import io.vantage.server.apps.supervisor.AppLog;
import io.vantage.server.apps.supervisor.BadAppException;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.apps.supervisor.Release;
import io.vantage.server.remote.RemoteApps;
import io.vantage.server.remote.Subscription;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Installs, starts, stops and removes apps in the whole cluster. A request to any replica applies
 * to all replicas. Thread-safe.
 */
public final class AppControl implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AppControl.class);

  private static final Rpc<Rpc.Empty, AppsOnReplica> STATUS =
      Rpc.of("apps.status", Rpc.Empty.class, AppsOnReplica.class);
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final AppsOnReplica UNREACHABLE =
      new AppsOnReplica(
          Map.of(), AppOnReplica.missing(State.UNKNOWN, "the replica does not answer"));
  private static final AppOnReplica PENDING =
      AppOnReplica.missing(State.PENDING, "the replica has not received the app yet");

  /** The apps on this replica. */
  public final Apps local;

  /** The apps in other processes. */
  public final RemoteApps remote;

  /** The jars of installed apps. */
  public final Jars jars;

  private final Cluster cluster;
  private final Network network;
  private final AppReconciler reconciler;
  private final OldRules oldRules;

  /**
   * Creates the control for one replica.
   *
   * @param configured the built-in apps that have been started from the configuration file
   * @param directory the directory for jars and the files of apps, which is created when needed
   * @param log this replica's log file, or empty for standard error
   */
  public AppControl(
      Cluster cluster,
      Network network,
      Apps apps,
      Set<String> configured,
      Path directory,
      Optional<Path> log) {
    this.cluster = cluster;
    this.network = network;
    this.local = apps;
    this.jars = new Jars(cluster, directory);
    this.oldRules = new OldRules(cluster, network, apps);
    this.reconciler =
        new AppReconciler(
            cluster.local(),
            network,
            apps,
            new ListedApps(network, configured, directory),
            jars,
            new AppLauncher(apps, jars, directory.resolve("files"), oldRules),
            log);
    this.remote =
        new RemoteApps(
            cluster,
            network,
            apps,
            reconciler::isKnown,
            reconciler::isInstalledScript,
            reconciler::mayRunUnprovenVersion);
    reconciler.standsBy = remote::standsByHere;
  }

  /**
   * Starts to run the apps that are enabled in the cluster. Call this once, after the configured
   * apps have started.
   *
   * @param caughtUp completes when this replica has applied everything committed earlier
   */
  public void start(CompletableFuture<?> caughtUp) {
    AppLog.attach();
    STATUS.serve(
        cluster.messaging(),
        (from, empty) ->
            CompletableFuture.completedFuture(new AppsOnReplica(reconciler.status(), PENDING)));
    oldRules.start();
    local.onSuspended(this::stopEverywhere);
    cluster.joinOnlyIf(() -> reconciler.hasAllJars);
    reconciler.start(caughtUp);
  }

  /**
   * Stops an app on all replicas after this replica has suspended it for misbehaving. Otherwise,
   * the app would misbehave in the same way on the next replica that gets its packets. Does nothing
   * if the app has been changed meanwhile, for example upgraded.
   */
  private void stopEverywhere(String name, String reason) {
    if (!reconciler.runsDesiredVersion(name)) {
      return; // another version is about to replace it
    }
    NetworkCommand stop;
    try {
      stop = runStateCommand(name, false, cluster.local() + ": " + reason);
    } catch (CommandRejectedException e) {
      return; // it was removed in the meantime
    }
    network
        .submit(stop)
        .whenComplete((receipt, error) -> {
          if (error != null
              && !(Throwables.getRootCause(error) instanceof StaleVersionException)
              && !(Throwables.getRootCause(error) instanceof OutdatedDecisionException)) {
            LOG.error("could not stop app {} on all replicas", name, error);
          }
        });
  }

  /**
   * Returns a command that starts or stops an app. The command fails if the app's desired state has
   * changed since this replica read it.
   *
   * @param reason why the cluster stops the app by itself, or an empty string
   */
  private NetworkCommand runStateCommand(String name, boolean run, String reason) {
    DesiredApp app =
        reconciler
            .requested(name)
            .orElseThrow(() -> new CommandRejectedException("there is no app " + name));
    if (run && BuiltInApps.names().contains(name) && GatewayMode.isOn(network.view())) {
      throw new CommandRejectedException(GatewayMode.EXPLANATION);
    }
    Set<String> others = new HashSet<>(Maps.filterValues(list(), DesiredApp::run).keySet());
    boolean wasValid = BuiltInApps.conflict(others).isEmpty();
    others.remove(name);
    Optional<String> conflict =
        BuiltInApps.conflict(run ? Sets.union(others, Set.of(name)) : others);
    if (wasValid && conflict.isPresent()) {
      throw new CommandRejectedException(
          conflict.get() + ". Run '" + remedy(name, others) + "' first");
    }
    return replacement(name, app, app.next(run, reason));
  }

  /** Returns the command that ends the conflict between an app and the others that run. */
  private static String remedy(String name, Set<String> others) {
    List<String> missing =
        BuiltInApps.create(name).requires().stream().filter(app -> !others.contains(app)).toList();
    if (!missing.isEmpty()) {
      return "vantage app start " + missing.get(0);
    }
    return "vantage app stop "
        + others.stream()
            .sorted()
            .filter(BuiltInApps.names()::contains)
            .filter(app ->
                BuiltInApps.isForwarder(app) || BuiltInApps.create(app).requires().contains(name))
            .findFirst()
            .orElse("APP");
  }

  /** Returns whether the configuration file starts an app. */
  public boolean runsByDefault(String name) {
    return reconciler.listed.names.contains(name);
  }

  /** Returns a configuration in which the listed apps run, unless it says otherwise. */
  public Map<String, String> withListedApps(Map<String, String> configuration) {
    Map<String, String> all = new TreeMap<>(configuration);
    all.putAll(reconciler.listed.missingIn(configuration));
    return all;
  }

  /**
   * Checks a change of the whole configuration.
   *
   * @throws CommandRejectedException if it would leave an app without effect, because an external
   *     controller owns the switches
   */
  public void requireEffect(Map<String, String> before, Map<String, String> after) {
    if (!after.containsKey(GatewayMode.KEY)) {
      return;
    }
    Set<String> idle = new TreeSet<>(runningIn(after));
    idle.removeAll(before.containsKey(GatewayMode.KEY) ? runningIn(before) : Set.of());
    idle.remove(Fragments.NAME);
    strategies().forEach(idle::remove);
    CommandRejectedException.rejectUnless(
        idle.isEmpty(),
        "%s cannot run while %s gives the switches to an external controller. Stop these apps, or remove that key",
        String.join(", ", idle),
        GatewayMode.KEY);
  }

  private Set<String> runningIn(Map<String, String> configuration) {
    return withListedApps(configuration).entrySet().stream()
        .flatMap(entry ->
            DesiredApp.appOf(entry.getKey())
                .filter(_ -> DesiredApp.parse(entry.getValue()).filter(DesiredApp::run).isPresent())
                .stream())
        .collect(Collectors.toSet());
  }

  /** Returns all apps by name. */
  public Map<String, DesiredApp> list() {
    return reconciler.desired();
  }

  /**
   * Lets installed Python apps start, with the variables that a function returns for their names.
   */
  public void setPythonEnvironment(Function<String, Map<String, String>> variables) {
    reconciler.launcher.pythonEnvironment = Optional.of(variables);
  }

  /** Returns the apps that users have started themselves, and that have crashed. */
  public Set<String> crashed() {
    return Sets.difference(remote.crashes.names(), list().keySet());
  }

  /** Returns the apps whose handlers fail closed, and that do not run. */
  public Set<String> droppingPackets() {
    return Sets.filter(
        Sets.intersection(local.composer.failClosed.byApp().keySet(), remote.crashes.names()),
        name -> !local.runs(name));
  }

  /** Describes the apps that should work, but do not. */
  public List<String> outages() {
    List<String> outages = new ArrayList<>();
    for (String name : crashed()) {
      outages.add(
          "app %s does not run, but its rules stay in force. Start it again, or remove them with 'vantage app stop %1$s'"
                  .formatted(name)
              + droppedFor(name, ". "));
    }
    list().forEach((name, app) -> outageOf(name, app).ifPresent(outages::add));
    return outages;
  }

  private Optional<String> outageOf(String name, DesiredApp app) {
    Optional<String> failure =
        reconciler
            .statusOf(name)
            .filter(status -> status.state() == State.FAILED)
            .map(status -> " On " + cluster.local() + ", it has failed: " + status.reason());
    if (app.reason().equals(GatewayMode.EXPLANATION)) {
      return Optional.of("app %s does not run, because %s".formatted(name, app.reason()));
    } else if (!app.reason().isEmpty()) {
      return Optional.of(
          "app %s was stopped, until you run 'vantage app start %1$s'. The reason is from %s"
                  .formatted(name, app.reason())
              + droppedFor(name, ". "));
    } else if (!app.run() || local.runs(name) || (failure.isEmpty() && !app.isPython())) {
      return Optional.empty();
    }
    return Optional.of(
        "app %s has no working copy. Its rules stay in force, and Vantage keeps starting it.%s"
                .formatted(name, failure.orElse(""))
            + droppedFor(name, failure.isEmpty() ? " " : ". "));
  }

  /** Says how to release the packets of an app's handlers, if any of them fails closed. */
  private String droppedFor(String name, String separator) {
    List<String> matches =
        local.composer.failClosed.byApp().get(name).stream()
            .map(filter ->
                filter.match().equals(Match.ANY)
                    ? "those that no rule forwards"
                    : MatchText.text(filter.match()))
            .distinct()
            .toList();
    return matches.isEmpty()
        ? ""
        : "%sThe packets for its handlers are dropped meanwhile (%s). To let them pass, run 'vantage app stop %s'"
            .formatted(separator, String.join(" and ", matches), name);
  }

  /** Returns the installed Python apps that work, but would have no other copy after a crash. */
  public List<String> withoutStandby() {
    return Maps.filterValues(list(), app -> app.isPython() && app.run()).keySet().stream()
        .filter(name -> cluster.members().size() > 1 && remote.lacksStandby(name))
        .toList();
  }

  /** Removes what a crashed app has left. */
  public CompletableFuture<Receipt> clearCrashed(String name) {
    commitAll(
        Fence.ofRemoval(network.view(), name), AppReconciler.removalOfRules(network.view(), name));
    local.removeEphemeralRules(name);
    return remote.crashes.forget(name);
  }

  /** Returns what an app does. That is empty for a stopped one, unless it is built in. */
  public String description(String name) {
    return BuiltInApps.names().contains(name)
        ? BuiltInApps.create(name).description()
        : remote
            .subscriptionOf(name)
            .map(Subscription::description)
            .orElseGet(() -> local.description(name));
  }

  /** Returns the names of the Java apps of a type that run on this replica. */
  public List<String> running(Class<?> type) {
    return list().keySet().stream().filter(name -> local.caller(name, type).isPresent()).toList();
  }

  /** Passes a REST request to an app, or returns empty if the app does not run. */
  public Optional<CompletableFuture<AppRequest.Response>> serve(String name, AppRequest request) {
    return remote.serve(name, request).or(() -> local.serve(name, request, AppControl::encode));
  }

  private static AppRequest.Response encode(AppResponse response) {
    return new AppRequest.Response(
        response.status(),
        response.status() >= 400 && response.body() instanceof String message
            ? message
            : JsonSettings.toJson(response.body()));
  }

  /** Describes the apps whose jars this replica lacks, and cannot fetch. */
  public List<String> lostJars() {
    return reconciler.lostJars();
  }

  /** Returns the names of the installed strategies that run on this replica. */
  public List<String> strategies() {
    return list().keySet().stream()
        .filter(name -> local.caller(name, StrategyApp.class).isPresent())
        .toList();
  }

  /**
   * Returns the placement strategy with this name. It is either a built-in strategy, or an adapter
   * that calls the installed app whenever that is running.
   *
   * @throws IllegalArgumentException if there is neither
   */
  public Strategy strategy(String name, VantageSettings settings) {
    return !Strategies.isKnown(name) && storedState(name).isPresent()
        ? new InstalledStrategy(name, local, cluster.ids())
        : Strategies.named(name, cluster.ids(), settings, new SecureRandom().nextLong());
  }

  /**
   * The status of all apps on a replica.
   *
   * @param known by name
   * @param missing status of an app that is not among them
   */
  public record AppsOnReplica(Map<String, AppOnReplica> known, AppOnReplica missing) {
    public AppOnReplica of(String app) {
      return known.getOrDefault(app, missing);
    }
  }

  /** Returns the status of the apps on each replica, by the replica's name. */
  public CompletableFuture<Map<String, AppsOnReplica>> status() {
    return STATUS
        .callAll(cluster, Rpc.EMPTY, STATUS_TIMEOUT)
        .thenApply(responses -> {
          Map<String, AppsOnReplica> all = new TreeMap<>();
          cluster.ids().forEach(id -> all.put(id.name(), responses.getOrDefault(id, UNREACHABLE)));
          return all;
        });
  }

  /** Returns the status of an app on this replica, if it knows the app. */
  public Optional<AppOnReplica> local(String name) {
    return Optional.ofNullable(reconciler.status().get(name));
  }

  /** Returns the statistics of the apps on this replica, in the order in which they get packets. */
  public Map<String, AppStatistics> statistics() {
    return local.statistics();
  }

  /**
   * Installs or upgrades an app from its jar, and starts it on all replicas. The call blocks while
   * it loads the app once to check it. The future completes when a majority has the jar and the
   * change is committed, and fails with {@link TooFewReplicasException} if no majority can be
   * reached.
   *
   * @throws BadAppException if the jar does not contain a valid app
   */
  public CompletableFuture<Installed> install(byte[] jar) throws BadAppException {
    AppJar descriptor = AppJar.read(jar);
    jars.put(jar);
    String name =
        descriptor.python().isPresent() ? descriptor.python().get().name() : nameOf(descriptor);
    Release release = descriptor.release();
    if (name.equals(StateKey.CORE) || BuiltInApps.names().contains(name)) {
      throw new BadAppException(name + " is the name of a built-in app. Give your app another one");
    }
    return jars.replicate(release.sha256(), release.size())
        .thenCompose(done -> change(() -> installCommand(name, release)))
        .thenApply(receipt -> new Installed(name, release, receipt));
  }

  /**
   * Returns to the good release before the current one, and starts it. That release is on trial
   * like a new one, and a second rollback undoes the first.
   *
   * @throws CommandRejectedException if there is none
   */
  public CompletableFuture<Installed> rollBack(String name) {
    Release before =
        reconciler.desired(name).stream()
            .flatMap(app -> app.earlier().stream())
            .findFirst()
            .orElseThrow(() ->
                new CommandRejectedException(
                    "app %s has no earlier version. A version that fails to start is never kept, so it needs no rollback"
                        .formatted(name)));
    return change(() -> installCommand(name, before))
        .thenApply(receipt -> new Installed(name, before, receipt));
  }

  /** An installed app. */
  public record Installed(String name, Release release, Receipt receipt) {}

  /** Loads the app once, to get its name and to check that it can be loaded. */
  private String nameOf(AppJar jar) throws BadAppException {
    AppLoader.Loaded loaded = AppLoader.load(jars.file(jar.release().sha256()), jar);
    loaded.loader().close();
    return loaded.name();
  }

  private NetworkCommand installCommand(String name, Release release) {
    DesiredApp before = reconciler.desired(name).orElse(DesiredApp.builtIn(false));
    return replacement(name, before, before.withRelease(release));
  }

  /** Returns a command that fails if another replica has changed the state in the meantime. */
  private NetworkCommand replacement(String name, DesiredApp before, DesiredApp after) {
    NetworkCommand command =
        storedState(name).isPresent()
            ? new ReplaceConfiguration(
                DesiredApp.key(name), before.text(), Optional.of(after.text()))
            : new SetConfiguration(DesiredApp.key(name), after.text());
    return before.run() && after.run()
        ? command
        : DesiredApp.withNewRun(network.view(), name, command);
  }

  /** Changes the state of an app. If this replica has missed a run, it catches up first. */
  private CompletableFuture<Receipt> change(Supplier<NetworkCommand> command) {
    return network
        .change(command)
        .exceptionallyCompose(error ->
            Async.unwrap(error) instanceof OutdatedDecisionException
                ? network.change(NetworkCommand.LogBarrier::new).thenCompose(_ -> change(command))
                : CompletableFuture.failedFuture(error));
  }

  /** Starts or stops an app. Starting also restarts an app, without a back-off. */
  public CompletableFuture<Receipt> setRunning(String name, boolean run) {
    return change(() -> runStateCommand(name, run, ""));
  }

  /**
   * Stops an installed app and deletes it with its settings, its state, and its flow rules, groups
   * and meters. Does not wait for replicas that do not answer.
   */
  public CompletableFuture<Receipt> remove(String name) {
    return CompletableFuture.supplyAsync(
        () -> removeNow(name), task -> Async.daemon("remove-app", task).start());
  }

  private Receipt removeNow(String name) {
    setRunning(name, false).join();
    NetworkView view = network.view();
    List<Fence> run = List.of(Fence.ofApp(view, name));
    Optional<String> stopped = storedState(name);
    awaitStopped(name, stopped);
    commitAll(run, Lists.transform(view.dataPartitions(), each -> new ForgetState(each, name)));
    // After those commits, this replica's view shows everything that the app has changed.
    commitAll(run, cleanUpCommands(name));
    remote.crashes.forget(name).join();
    String key = DesiredApp.key(name);
    Receipt removed =
        change(() ->
                DesiredApp.withNewRun(
                    view,
                    name,
                    new ReplaceConfiguration(
                        key, requireUnchanged(name, stopped), Optional.empty())))
            .join();
    reconciler.fences.raise(Fence.ofApp(view, name)).join(); // A script may take the name next.
    return removed;
  }

  private Optional<String> storedState(String name) {
    return Optional.ofNullable(network.view().configuration().get(DesiredApp.key(name)));
  }

  /**
   * Returns the stored state of the app. Fails if the app has been installed or started again since
   * it was stopped, because it must then not be removed.
   */
  private String requireUnchanged(String name, Optional<String> stopped) {
    Optional<String> now = storedState(name);
    boolean runsAgain = now.flatMap(DesiredApp::parse).filter(DesiredApp::run).isPresent();
    if (now.isEmpty() || runsAgain || !now.equals(stopped)) {
      throw new CommandRejectedException(
          "app " + name + " was installed or started again while it was removed");
    }
    return now.get();
  }

  private void commitAll(List<Fence> fences, List<? extends NetworkCommand> commands) {
    Async.allOf(
            commands.stream()
                .map(command -> network.change(() -> command.fencedBy(fences)))
                .toList())
        .join();
  }

  /** Waits until no replica runs the app, which could otherwise recreate what is being deleted. */
  private void awaitStopped(String name, Optional<String> expected) {
    long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
    while (true) {
      boolean stopped =
          status().join().values().stream()
              .map(replica -> replica.of(name).state())
              .allMatch(EnumSet.of(State.STOPPED, State.PENDING, State.UNKNOWN)::contains);
      requireUnchanged(name, expected);
      if (stopped || System.nanoTime() - end >= 0) {
        return;
      }
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }

  private List<NetworkCommand> cleanUpCommands(String name) {
    NetworkView view = network.view();
    List<NetworkCommand> commands = new ArrayList<>(AppReconciler.removalOfRules(view, name));
    if (view.configuration().containsKey(Apps.settingsKey(name))) {
      commands.add(new RemoveConfiguration(Apps.settingsKey(name)));
    }
    if (!Strategies.isReserved(name)
        && name.equals(view.configuration().get(SeerSettings.STRATEGY_KEY))) {
      commands.add(new RemoveConfiguration(SeerSettings.STRATEGY_KEY));
    }

    return commands;
  }

  /** Returns the settings of an app, or empty if it has none or does not exist. */
  public Optional<StoredSettings> settings(String name) {
    DesiredApp desired = list().get(name);
    boolean isStopped = desired != null && !(desired.run() && local.statistics().containsKey(name));
    boolean isBuiltIn = BuiltInApps.names().contains(name);
    Optional<Record> defaults =
        isBuiltIn ? BuiltInApps.create(name).defaultSettings() : local.defaultSettings(name);
    Optional<ObjectNode> remoteDefaults =
        remote
            .subscriptionOf(name)
            .map(each -> JsonSettings.object(each.defaults()))
            .filter(each -> !each.isEmpty());
    return defaults.isPresent() || remoteDefaults.isPresent() || (!isBuiltIn && isStopped)
        ? Optional.of(new StoredSettings(network, name, defaults, remoteDefaults))
        : Optional.empty();
  }

  @Override
  public void close() {
    remote.close();
    reconciler.close();
    oldRules.close();
    jars.close();
  }
}
