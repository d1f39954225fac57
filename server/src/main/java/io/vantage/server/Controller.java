package io.vantage.server;

import com.google.common.base.Throwables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.raft.AtomixCluster;
import io.vantage.cluster.raft.ClusterLabel;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.cluster.transport.TcpTransport;
import io.vantage.cluster.transport.Transport;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.layout.Stage;
import io.vantage.network.Fences;
import io.vantage.network.Network;
import io.vantage.network.maintenance.Drain;
import io.vantage.network.maintenance.Upgrade;
import io.vantage.network.names.DeclaredHost;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.network.store.SwitchMoveCoordinator;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.discovery.LinkDiscovery;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.openflow.session.SwitchLoop;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.apps.Composer;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.seer.elector.Seer;
import io.vantage.seer.elector.SwitchMover;
import io.vantage.seer.measurement.MachineLoad;
import io.vantage.seer.measurement.RequestCounters;
import io.vantage.seer.placement.Load;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Delays;
import io.vantage.server.admin.Health;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.apps.ListedApps;
import io.vantage.server.backup.Backups;
import io.vantage.server.backup.RestoreGate;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.events.RecentEvents;
import io.vantage.server.remote.RemoteApps;
import io.vantage.server.security.Tokens;
import io.vantage.server.switches.SwitchCounters;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up all parts of a replica except its servers, which {@link ReplicaServer} adds. Simulations
 * use this class directly, so they run the same parts in the same order as a real process.
 *
 * <p>Start and close an instance only once.
 */
public final class Controller implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

  /**
   * The dependencies that differ between a real replica and a simulated one.
   *
   * @param transport carries messages between replicas
   * @param load measures the load of this replica
   * @param limits the size limits of the Raft logs
   * @param diskFailed called when the disk fails. It must end the process immediately.
   */
  public record Environment(
      Transport transport, Load.Probe load, Limits limits, Consumer<Throwable> diskFailed) {
    static Environment real(PeerTls tls) {
      return new Environment(
          new TcpTransport(tls), new MachineLoad(), Limits.defaults(), Environment::halt);
    }

    /**
     * Halts the process, so that it sends and writes nothing more. After a restart, the replica
     * continues from its log.
     */
    private static void halt(Throwable failure) {
      String cause = Throwables.getRootCause(failure).toString();
      String problem =
          cause.contains("Too many open files")
              ? "this process may open no more files, so raise 'ulimit -n'"
              : "the disk has failed, is full or is gone";
      LOG.error("{}. Stopping this replica: {}", problem, cause, failure);
      System.err.println(problem + ". Stopping this replica: " + cause);
      Runtime.getRuntime().halt(Restart.EXIT_CODE);
    }
  }

  /** Configuration keys that the API neither shows nor changes. */
  static final Predicate<String> HIDDEN_KEYS =
      key ->
          Set.of(LinkDiscovery.KEY, Upgrade.KEY, Backups.RESTORED_KEY).contains(key)
              || key.startsWith(Tokens.KEY_PREFIX)
              || key.startsWith(DeclaredHost.KEY_PREFIX);

  private final ReplicaSettings settings;
  private final Cluster cluster;
  private final Network externalNetwork;
  final LinkDiscovery discovery;
  final Delays delays;
  final RestoreGate restoreGate;
  final RecentEvents events;
  final Dispatcher dispatcher;
  private final Southbound southbound;
  private final Seer seer;
  private final AppControl apps;
  private final Backups backups;
  private final ScheduledExecutorService timers = Async.thread("southbound-timers");
  private final SwitchMoveCoordinator moves;
  private final Drain drain;
  private final Fences fences;
  private final SwitchLoop clusterTimer = new SwitchLoop(timers, "the cluster");

  /**
   * Creates the parts of the replica, but does not start them.
   *
   * @throws IllegalStateException if the data directory cannot be used
   */
  public Controller(ReplicaSettings settings, Environment environment) {
    this.settings = settings;
    ClusterSettings membership =
        new ClusterSettings(
            settings.replica(),
            settings.members(),
            // After a restart, the disk may be empty, so the replica must not form a new cluster.
            settings.joins() || Restart.ofThisProcess().count() > 0,
            settings.partitions(),
            settings.dataDirectory(),
            settings.timing(),
            environment.limits());
    LocalView view = new LocalView(membership.partitions());
    this.events = RecentEvents.of(view);
    RequestCounters traffic = new RequestCounters();
    this.cluster = openCluster(membership, environment, id -> traffic.counted(id, view.open(id)));
    events.follow(cluster);
    delays = new Delays(System::nanoTime);
    view.subscribe(delays);
    Network uncounted = delays.measuring(new ReplicatedNetwork(cluster, view));
    Network network = traffic.fromInside(uncounted, cluster);
    Clock clock = Clock.systemUTC();
    SecureRandom random = new SecureRandom();
    this.discovery = new LinkDiscovery(network, clock, random, settings.probeInterval());
    Paths paths = new Paths(view::topology);
    this.dispatcher =
        new Dispatcher(
            cluster, network, paths, discovery, new JsonSettings(), TimeSource.real(clock));
    this.southbound =
        new Southbound(
            cluster,
            network,
            discovery,
            dispatcher,
            traffic.packetInCounter(),
            new Southbound.Settings(settings.openflow().echoInterval(), settings.assignment()),
            new Southbound.Environment(timers, clock, random));

    this.restoreGate = new RestoreGate(southbound, view, settings.openflow().awaitRestore());
    this.seer =
        new Seer(
            cluster,
            view,
            traffic,
            environment.load(),
            settings.seer(),
            name -> apps().strategy(name, settings.seer().vantageStrategy()),
            new SwitchMover(view, settings.assignment()::isRegional, uncounted::submit));
    southbound.reachability().listen(seer.agent::switchRtt, seer.agent::switchGone);
    this.moves = new SwitchMoveCoordinator(cluster, view, timers, System::nanoTime);
    this.drain = new Drain(cluster, uncounted, settings.seer().transferTimeout());
    this.fences = new Fences(uncounted);
    this.externalNetwork = traffic.fromOutside(uncounted, cluster);
    this.apps =
        new AppControl(
            cluster,
            externalNetwork,
            dispatcher.apps(),
            BuiltInApps.running(settings.apps()),
            ListedApps.directoryIn(settings.dataDirectory()),
            settings.logging().directory().map(logs -> logs.resolve(settings.replica() + ".log")));
    this.backups =
        new Backups(
            cluster,
            uncounted,
            view,
            apps,
            settings.assignment(),
            Set.of(BaseRules.OWNER, Composer.OWNER, Stage.DESTINATIONS.owner())::contains,
            HIDDEN_KEYS.or(key -> key.startsWith(ManualTransfers.KEY)));
  }

  private Cluster openCluster(
      ClusterSettings membership,
      Environment environment,
      Function<PartitionId, StateMachine> machines) {
    try {
      new ClusterLabel(membership.directory()).require(settings.clusterId());
      return new AtomixCluster(
          membership, environment.transport(), machines, environment.diskFailed());
    } catch (UncheckedIOException | IllegalStateException e) {
      throw new IllegalStateException(
          "data directory " + membership.directory() + " cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Joins the cluster and starts the apps.
   *
   * @return a future that completes when every partition has a leader and this replica is up to
   *     date
   */
  public CompletableFuture<Void> start() {
    CompletableFuture<Void> joined = cluster.start();
    seer.start();
    dispatcher.start(
        BuiltInApps.running(settings.apps()).stream().map(BuiltInApps::create).toList());
    apps.start(joined);
    drain.start(timers, joined);
    cluster.onLeadership(_ -> fences.raiseTerms(cluster));
    clusterTimer.every(Fences.INTERVAL, () -> fences.raiseTerms(cluster));
    clusterTimer.every(Upgrade.INTERVAL, new Upgrade(cluster, externalNetwork.view())::check);
    return joined;
  }

  /**
   * Starts the services behind the REST API. Call it at most once.
   *
   * @param acceptsSwitches whether this replica's OpenFlow server is ready
   * @param versionAlarms describes the switches that this server has refused for their OpenFlow
   *     version
   */
  public Administration startAdministration(
      BooleanSupplier acceptsSwitches, Supplier<List<String>> versionAlarms, Captures captures) {
    ReplicatedState state = new ReplicatedState(cluster, externalNetwork);
    SwitchCounters counters =
        new SwitchCounters(state.masters(), southbound::channel, southbound::rulesOn);
    return new Administration(
        settings,
        state,
        seer,
        apps,
        dispatcher,
        new SouthboundConnections(
            southbound, restoreGate, counters, dispatcher.convergence(), versionAlarms, captures),
        () -> Health.of(cluster, acceptsSwitches.getAsBoolean()));
  }

  public Cluster cluster() {
    return cluster;
  }

  /**
   * Returns the network for API clients and installed apps. SEER counts their requests as external
   * traffic.
   */
  public Network network() {
    return externalNetwork;
  }

  /** Returns the part that handles switches. */
  public Southbound southbound() {
    return southbound;
  }

  public RemoteApps remoteApps() {
    return apps.remote;
  }

  public AppControl apps() {
    return apps;
  }

  public Backups backups() {
    return backups;
  }

  public Seer seer() {
    return seer;
  }

  /**
   * Stops all parts, each before the parts that it depends on. This takes a few seconds at most.
   */
  @Override
  public void close() {
    closeAndLogFailure("SEER", seer::close);
    closeAndLogFailure("switch moves", moves::close);
    closeAndLogFailure("the periodic checks", clusterTimer::end);
    closeAndLogFailure("the southbound", southbound::close);
    closeAndLogFailure("app control", apps::close);
    closeAndLogFailure("the apps", dispatcher::close);
    closeAndLogFailure("the cluster", cluster::close);
    timers.shutdownNow();
  }

  /**
   * Runs one step of a shutdown. A failure is only logged, so that the remaining steps still run.
   */
  static void closeAndLogFailure(String what, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.warn("{} did not stop cleanly", what, e);
    }
  }
}
