package io.vantage.server;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.cluster.tls.Tls;
import io.vantage.concurrent.Async;
import io.vantage.network.Masters;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.connection.ConnectionRelays;
import io.vantage.openflow.connection.OpenFlowServer;
import io.vantage.openflow.connection.OpenFlowSettings;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Health;
import io.vantage.server.apps.PortNameMigration;
import io.vantage.server.backup.OldTables;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.ReplicaSettings.TlsSettings;
import io.vantage.server.events.Subscribers;
import io.vantage.server.rest.RestServer;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Pem;
import io.vantage.server.security.Reloading;
import io.vantage.server.switches.FailModeGuard;
import io.vantage.server.switches.PortReconciler;
import io.vantage.server.switches.Queues;
import io.vantage.southbound.SwitchChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete replica: a {@link Controller} together with the OpenFlow server and the REST API.
 *
 * <p>Start and close an instance only once. Any thread may call {@link #health}.
 */
public final class ReplicaServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaServer.class);
  private static final int REFRESH_SECONDS = 2;
  private static final int MIGRATION_RETRY_SECONDS = 2;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final ReplicaSettings settings;

  private final Identity identity;
  private final Optional<Reloading<SslContext>> switchTls;
  private final ScheduledExecutorService scheduler = Async.thread("credentials");
  private final Controller controller;
  private final OpenFlowServer switches;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile Optional<InetSocketAddress> openflowAddress = Optional.empty();
  private volatile Optional<RestServer> rest = Optional.empty();
  private volatile Optional<PortReconciler> ports = Optional.empty();
  private volatile Optional<FailModeGuard> failModes = Optional.empty();

  /**
   * Creates the parts of the replica, but does not start them.
   *
   * @throws IllegalStateException if the data directory or a certificate cannot be used
   */
  public ReplicaServer(ReplicaSettings settings) {
    this.settings = settings;
    PeerTls peerTls = new PeerTls();
    this.identity = identity(settings, peerTls);
    this.switchTls = settings.openflow().tls().map(ReplicaServer::switchTls);
    OpenFlowSettings openflowSettings = openflow();
    this.controller = new Controller(settings, Controller.Environment.real(peerTls));
    Cluster cluster = controller.cluster();
    Southbound southbound = controller.southbound();
    this.switches = new OpenFlowServer(openflowSettings, controller.restoreGate);
    Masters masters = new Masters(cluster, controller.network().view());
    southbound.setRelays(
        new ConnectionRelays(
            switches,
            cluster.local(),
            cluster.messaging(),
            (replica, dpid) -> masters.of(dpid).equals(Optional.of(replica)),
            southbound.reachability()));
  }

  private RestServer startRestServer() {
    Administration admin =
        controller.startAdministration(
            this::acceptsSwitches, switches::versionAlarms, switches.captures);
    keepSettingsOfSwitches(admin);
    return new RestServer(
        settings,
        identity,
        admin,
        controller.backups(),
        new Subscribers(controller.events, controller.cluster(), Subscribers.Limits.DEFAULTS),
        controller.dispatcher,
        controller.delays,
        Controller.HIDDEN_KEYS);
  }

  private void keepSettingsOfSwitches(Administration admin) {
    NetworkView view = admin.state.view();
    ports =
        Optional.of(
            new PortReconciler(
                admin.state.masters(), admin.switches::channel, admin.requests, admin.queues));
    failModes =
        Optional.of(
            new FailModeGuard(
                view,
                dpid -> admin.switches.channel(dpid).flatMap(SwitchChannel::origin),
                Queues.defaultSocket()));
    PortNameMigration.start(admin.apps, view, scheduler);
  }

  private OpenFlowSettings openflow() {
    InetSocketAddress address =
        new InetSocketAddress(settings.openflow().bind(), settings.openflow().port());
    checkState(
        !address.isUnresolved(), "openflow.bind: unknown host %s", settings.openflow().bind());
    return OpenFlowSettings.of(
        address, settings.openflow().maxConnections(), switchTls.map(tls -> tls::get));
  }

  /**
   * Checks the certificate and key files in the settings, without starting anything.
   *
   * @throws IllegalStateException if a file is missing or invalid
   */
  public static void check(ReplicaSettings settings) {
    if (settings.credentials().isPresent()) {
      identity(settings, new PeerTls());
    }
    settings.openflow().tls().ifPresent(ReplicaServer::switchTls);
  }

  private static Identity identity(ReplicaSettings settings, PeerTls peers) {
    try {
      return new Identity(settings, peers);
    } catch (IOException e) {
      String what = e instanceof FileSystemException ? "cannot write " : "";
      throw new IllegalStateException("credentials: " + what + e.getMessage(), e);
    }
  }

  private static Reloading<SslContext> switchTls(TlsSettings tls) {
    try {
      return new Reloading<>(
          Stream.concat(Stream.of(tls.certificate(), tls.key()), tls.trusted().stream()).toList(),
          () -> sslContext(tls));
    } catch (IOException e) {
      throw new IllegalStateException("openflow.tls: " + e.getMessage(), e);
    }
  }

  private static SslContext sslContext(TlsSettings tls) throws IOException {
    List<X509Certificate> chain = Pem.certificates(tls.certificate());
    SslContextBuilder builder =
        SslContextBuilder.forServer(Pem.key(tls.key(), chain.get(0)), chain);
    if (tls.trusted().isPresent()) {
      builder.trustManager(Pem.certificates(tls.trusted().get())).clientAuth(ClientAuth.REQUIRE);
    }
    return builder.keyStoreType(Tls.IN_MEMORY).build();
  }

  private void refreshCredentials() {
    try {
      identity.refresh();
      switchTls.ifPresent(Reloading::refresh);

    } catch (RuntimeException e) {
      LOG.error("cannot refresh the credentials", e);
    }
  }

  /**
   * Runs a replica until the process receives a stop signal.
   *
   * @param started called as soon as the replica is listening
   * @throws IllegalStateException if the replica cannot start
   */
  public static void run(ReplicaSettings settings, Consumer<ReplicaServer> started)
      throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> LOG.error("thread {} failed", thread.getName(), failure));
    Restart.ofThisProcess().awaitDisk(settings.dataDirectory());
    ReplicaServer server = new ReplicaServer(settings);
    Runtime.getRuntime().addShutdownHook(new Thread(server::stop, "stop"));
    server.start();
    started.accept(server);
    new CountDownLatch(1).await();
  }

  /** Closes the replica. Gives up after {@link #STOP_TIMEOUT}, so that the process can exit. */
  private void stop() {
    Thread closer = Async.daemon("stop-replica", this::close);
    closer.start();
    Uninterruptibles.joinUninterruptibly(closer, STOP_TIMEOUT);
    if (closer.isAlive()) {
      LOG.error("the replica did not stop within {} s", STOP_TIMEOUT.toSeconds());
    }
  }

  /**
   * Starts listening and joins the cluster. Returns before the replica is {@link #ready}.
   *
   * @throws IllegalStateException if an address cannot be bound. The caller must then close this
   *     object.
   */
  public void start() {
    LOG.info(
        "replica {} of {}, data partitions: {}, data in {}",
        settings.replica(),
        controller.cluster().ids(),
        controller.cluster().partitions().size() - 1,
        settings.dataDirectory());
    try {
      controller.start().whenComplete(this::onJoined);
      openflowAddress = Optional.of(switches.start());
      rest = Optional.of(startRestServer());
      scheduler.scheduleWithFixedDelay(
          this::refreshCredentials, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
    } catch (CompletionException | UncheckedIOException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalStateException(String.valueOf(cause.getMessage()), e);
    }
  }

  /** Moves the rules of earlier releases, and tries again until a majority has committed that. */
  private void migrate() {
    var _ =
        OldTables.migrate(controller.network())
            .whenComplete((_, failure) -> {
              if (failure == null) {
                ready.complete(null);
              } else {
                LOG.warn("cannot migrate the stored rules yet: {}", failure.getMessage());
                Async.tryExecute(
                    task -> scheduler.schedule(task, MIGRATION_RETRY_SECONDS, TimeUnit.SECONDS),
                    this::migrate);
              }
            });
  }

  private void onJoined(Void unused, Throwable failure) {
    if (failure == null) {
      LOG.info("every partition has a leader, and this replica is up to date");
      migrate();
    } else {
      LOG.error("the cluster did not start", failure);
      ready.completeExceptionally(failure);
    }
  }

  public Health health() {
    return Health.of(controller.cluster(), acceptsSwitches());
  }

  private boolean acceptsSwitches() {
    return openflowAddress.isPresent();
  }

  /**
   * Returns a future that completes when every partition has a leader and this replica is up to
   * date.
   */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  public Topology topology() {
    return controller.network().view().topology();
  }

  /**
   * Returns whether link discovery has classified every port that is up, as an edge port or as part
   * of a link. The result is meaningful only in a cluster of one replica.
   */
  public boolean hasSettledPorts() {
    return topology().ports().values().stream()
        .allMatch(port -> !port.up() || controller.discovery.isSettled(port.connectPoint()));
  }

  /** Accepts switches at a second port too. Returns false if that port is in use. */
  public boolean listenAlsoAt(int port) {
    try {
      switches.listenAt(new InetSocketAddress(settings.openflow().bind(), port));
      return true;
    } catch (UncheckedIOException inUse) {
      return false;
    }
  }

  /** Returns the OpenFlow port, or 0 if the replica is not listening yet. */
  public int openflowPort() {
    return openflowAddress.map(InetSocketAddress::getPort).orElse(0);
  }

  /** Returns the port of the REST API, or 0 if the replica is not listening yet. */
  public int httpPort() {
    return rest.map(RestServer::port).orElse(0);
  }

  /**
   * Stops all parts, each before the parts that it depends on. This takes a few seconds at most.
   */
  @Override
  public void close() {
    scheduler.shutdownNow();
    ports.ifPresent(PortReconciler::close);
    failModes.ifPresent(FailModeGuard::close);
    Controller.closeAndLogFailure("remote apps", controller.remoteApps()::close);
    Controller.closeAndLogFailure("the REST API", () -> rest.ifPresent(RestServer::close));
    // Close the southbound before the OpenFlow server, so that it does not report the closed
    // connections as lost switches.
    Controller.closeAndLogFailure("the southbound", controller.southbound()::close);
    Controller.closeAndLogFailure("the OpenFlow server", switches::close);
    controller.close();
    LOG.info("replica {} has stopped", settings.replica());
  }
}
