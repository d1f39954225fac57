package io.vantage.server.rest;

import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Replica;
import io.vantage.runtime.Dispatcher;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Delays;
import io.vantage.server.admin.PortSettings;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.SettingNames;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppMapApi;
import io.vantage.server.api.apps.IntentApi;
import io.vantage.server.api.apps.RouteApi;
import io.vantage.server.api.apps.TrafficApi;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.cluster.ConfigurationApi;
import io.vantage.server.api.cluster.DocumentationApi;
import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.cluster.MetricsApi;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.UpgradeApi;
import io.vantage.server.api.events.EventApi;
import io.vantage.server.api.network.AlarmApi;
import io.vantage.server.api.network.CaptureApi;
import io.vantage.server.api.network.ConvergenceApi;
import io.vantage.server.api.network.CounterApi;
import io.vantage.server.api.network.NameApi;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.rules.MeterApi;
import io.vantage.server.api.schema.Document;
import io.vantage.server.api.schema.Role;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.Secrets;
import io.vantage.server.backup.Backups;
import io.vantage.server.backup.Exports;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.ReplicaSettings.HttpSettings;
import io.vantage.server.events.Subscribers;
import io.vantage.server.http.Auditor;
import io.vantage.server.http.Authenticator;
import io.vantage.server.http.ConcurrencyLimit;
import io.vantage.server.http.HttpExchange;
import io.vantage.server.http.HttpServer;
import io.vantage.server.http.Https;
import io.vantage.server.http.RouteTable;
import io.vantage.server.http.Router;
import io.vantage.server.http.WebUi;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Tokens;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Serves the REST API and the web UI of a replica. It connects all resources with their parts. */
public final class RestServer implements AutoCloseable {
  private static final String DESCRIPTION =
      "Every replica serves the whole API. Reads return what this replica has applied, and changes are"
          + " forwarded to the leader. A replica that has lost its leader gives the age of its state in the header Vantage-Age, in seconds."
          + " A switch can be given by its name, or by its datapath ID as 1, 0x1 or 0000000000000001.";

  private final ReplicaSettings settings;
  private final Identity identity;
  private final Administration admin;
  private final Backups backups;
  private final Subscribers events;
  private final Dispatcher dispatcher;
  private final Delays delays;
  private final Predicate<String> isHiddenKey;
  private final HttpServer server;

  /**
   * Starts listening.
   *
   * @param isHiddenKey selects the configuration keys that clients can neither see nor change
   * @throws UncheckedIOException if the address cannot be bound
   */
  public RestServer(
      ReplicaSettings settings,
      Identity identity,
      Administration admin,
      Backups backups,
      Subscribers events,
      Dispatcher dispatcher,
      Delays delays,
      Predicate<String> isHiddenKey) {
    this.settings = settings;
    this.identity = identity;
    this.admin = admin;
    this.backups = backups;
    this.events = events;
    this.dispatcher = dispatcher;
    this.delays = delays;
    this.isHiddenKey = isHiddenKey;
    HttpSettings http = settings.http();
    boolean local = ReplicaSettings.isLoopback(http.bind());
    this.server =
        new HttpServer(
            http.bind(),
            http.port(),
            name -> hostNames().anyMatch(name::equalsIgnoreCase),
            origin -> false,
            local ? Optional.empty() : Optional.of(Https.contexts(identity)),
            this::register);
    String url = (local ? "http://" : "https://") + HostAndPort.fromParts(publicHost(), port());
    admin.health.setUrl(url);
    admin.apps.setPythonEnvironment(app ->
        Map.of(
            "VANTAGE_URL",
            url,
            "VANTAGE_TOKEN",
            Tokens.secretOfApp(app, identity.token()),
            "VANTAGE_CA",
            identity.authorityFile().toString()));
  }

  private void register(RouteTable routes) {
    ReplicatedState state = admin.state;
    Cluster cluster = state.cluster();
    AppControl apps = admin.apps;
    Auditor auditor =
        new Auditor(admin.auditLog, cluster.local(), new AuditedBodies(Secrets.of(apps))::of);
    Tokens tokens =
        new Tokens(state.network(), identity::token, identity.sudoUser(), Clock.systemUTC());
    Authenticator authenticator = new Authenticator(tokens, auditor, cluster);
    routes.setAuthorizer(authenticator::authorize);
    WebUi.register(routes);

    Document document = new Document("Vantage", DESCRIPTION, Json.TYPES, ProblemDetails.class);
    Supplier<ObjectNode> openApi = Suppliers.memoize(document::toJson);
    Router router = new Router(routes, document, state, admin.health, auditor);
    PacketSocket.register(router, state, apps.remote);
    GatewaySocket.register(router, admin.switches::gateway);
    addNetworkApis(router);
    addClusterApis(router);
    router.addPerRequest(
        "access",
        AccessApi.class,
        http ->
            new AccessResource(
                settings, cluster, identity, authenticator, admin.auditLog, admin.health, http));
    router.addPerRequest("health", HealthApi.class, http -> () -> reportHealth(http));
    router.add(
        "metrics",
        MetricsApi.class,
        new MetricsResource(admin, delays, dispatcher.packetInDelays(), identity));
    router.addPerRequest(
        "documentation", DocumentationApi.class, http -> new DocumentationResource(openApi, http));
  }

  private void addNetworkApis(Router router) {
    ReplicatedState state = admin.state;
    AppControl apps = admin.apps;
    SwitchResource switchResource = new SwitchResource(state, admin.access, admin.moves);
    ConcurrencyLimit counterStreams =
        ConcurrencyLimit.of(CounterResource.MAX_STREAMS, "subscribers already follow the counters");

    router.add("switches", SwitchApi.class, switchResource);
    router.add(
        "ports",
        PortApi.class,
        new PortResource(state, new PortSettings(state, admin.requests, admin.queues)));
    router.add(
        "topology",
        TopologyApi.class,
        new TopologyResource(
            state, switchResource, admin.hosts, dispatcher.paths(), admin.apps, dispatcher.loads));
    router.add("names", NameApi.class, new NameResource(state, admin.hosts));
    router.add(
        "flows",
        FlowApi.class,
        new FlowResource(state, admin.flows, admin.flowLists, admin.access, admin.hosts));
    router.add("groups", GroupApi.class, new GroupResource(state, admin.requests, admin.access));
    router.add("meters", MeterApi.class, new MeterResource(state, admin.requests, admin.access));
    router.add("intents", IntentApi.class, new IntentResource(admin.intents, admin.hosts, apps));
    router.add(
        "routes",
        RouteApi.class,
        new RouteResource(state.network(), apps, admin.access, admin.hosts));
    router.add("traffic", TrafficApi.class, new TrafficResource(apps));
    router.add("trace", TraceApi.class, new TraceResource(admin));
    router.add("capture", CaptureApi.class, admin.capture);
    router.add("alarms", AlarmApi.class, admin.alarms::list);
    router.add("convergence", ConvergenceApi.class, new ConvergenceResource(admin.switches, apps));
    router.addPerRequest(
        "counters",
        CounterApi.class,
        http -> new CounterResource(admin.counters, admin.requests, counterStreams, http));
    router.addPerRequest("events", EventApi.class, events::serve);
    SettingNames settingNames = new SettingNames(admin.hosts);
    router.addPerRequest(
        "apps",
        AppApi.class,
        http -> new AppResource(apps, admin.appLogs, admin.access, settingNames, secretsFor(http)));
    router.addUntyped(AppRequests.PATH, new AppRequests(apps)::serve);
    router.add("maps", AppMapApi.class, new AppMapResource(admin.appMaps));
  }

  private void addClusterApis(Router router) {
    ReplicatedState state = admin.state;
    PartitionResource partitions = new PartitionResource(state, admin.moves);
    router.add(
        "replicas", ReplicaApi.class, new ReplicaResource(settings, admin.maintenance, partitions));
    router.add("partitions", PartitionApi.class, partitions);
    router.add("seer", SeerApi.class, new SeerResource(admin.seer));
    router.add("upgrade", UpgradeApi.class, new UpgradeResource(state.cluster(), state.network()));
    router.addPerRequest(
        "configuration",
        ConfigurationApi.class,
        http ->
            new ConfigurationResource(
                state, admin.seer, admin.apps, isHiddenKey, secretsFor(http)));
    Exports exports = new Exports(backups, admin.seer);
    ConcurrencyLimit backupLimit =
        ConcurrencyLimit.of(
            BackupResource.MAX_RUNNING,
            "backups, restores, exports or imports are already running");
    router.addPerRequest(
        "backup",
        BackupApi.class,
        http -> new BackupResource(backups, exports, admin, backupLimit, secretsFor(http)));
  }

  /** Returns what the caller of a request must not see. */
  private Secrets secretsFor(HttpExchange http) {
    return http.caller().orElseThrow().role().includes(Role.OPERATOR)
        ? Secrets.NONE
        : Secrets.of(admin.apps);
  }

  private HealthResponse reportHealth(HttpExchange http) {
    HealthResponse response = admin.health.local();
    http.setStatus(response.ready() ? 200 : ApiException.UNAVAILABLE);
    return response;
  }

  private Stream<String> hostNames() {
    return Streams.concat(
        Stream.of(settings.http().bind()),
        settings.http().names().stream(),
        admin.state.cluster().members().stream().map(Replica::host));
  }

  /** Returns the host for browsers. If the server listens everywhere, it is the replica's own. */
  private String publicHost() {
    String bind = settings.http().bind();
    boolean everywhere =
        InetAddresses.isInetAddress(bind) && InetAddresses.forString(bind).isAnyLocalAddress();
    return admin.state.cluster().members().stream()
        .filter(replica -> everywhere && replica.id().equals(settings.replica()))
        .findFirst()
        .map(Replica::host)
        .orElse(bind);
  }

  /** Returns the bound port, also if port 0 was requested. */
  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    events.close();
    server.close();
  }
}
