package io.vantage.server.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Confirmations;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.seer.elector.Seer;
import io.vantage.server.admin.Alarms;
import io.vantage.server.admin.AppLogs;
import io.vantage.server.admin.AppMaps;
import io.vantage.server.admin.AuditLog;
import io.vantage.server.admin.ClusterHealth;
import io.vantage.server.admin.Delays;
import io.vantage.server.admin.FlowRules;
import io.vantage.server.admin.Health;
import io.vantage.server.admin.HostFinder;
import io.vantage.server.admin.IntentStore;
import io.vantage.server.admin.Maintenance;
import io.vantage.server.admin.ManualMoves;
import io.vantage.server.admin.PortCounterReader;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.RulesOnSwitches;
import io.vantage.server.admin.SeerControl;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.admin.Tracers;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppMapApi;
import io.vantage.server.api.apps.IntentApi;
import io.vantage.server.api.apps.RouteApi;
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
import io.vantage.server.api.network.ConvergenceApi;
import io.vantage.server.api.network.CounterApi;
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
import io.vantage.server.backup.Backups;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.ReplicaSettings.HttpSettings;
import io.vantage.server.events.Subscribers;
import io.vantage.server.http.Auditor;
import io.vantage.server.http.Authenticator;
import io.vantage.server.http.ConcurrencyLimit;
import io.vantage.server.http.HttpServer;
import io.vantage.server.http.Https;
import io.vantage.server.http.Router;
import io.vantage.server.http.WebUi;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Tokens;
import io.vantage.server.switches.Queues;
import io.vantage.server.switches.SwitchRequests;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves the REST API and the web UI of a replica. It connects all resources with their parts. */
public final class RestServer implements AutoCloseable {
  private static final String DESCRIPTION =
      "Every replica serves the whole API. Reads return what this replica has applied, and changes are"
          + " forwarded to the leader. Datapath IDs can be written as 1, 0x1 or 0000000000000001.";

  /**
   * The parts of a replica that exist without servers, and so in simulations too.
   *
   * @param isHiddenKey selects the configuration keys that clients can neither see nor change
   */
  public record Services(
      ReplicatedState state,
      Seer seer,
      AppControl apps,
      Backups backups,
      Paths paths,
      Subscribers events,
      Predicate<String> isHiddenKey,
      Delays delays,
      Dispatcher dispatcher) {}

  /**
   * The parts of a replica that talk to switches.
   *
   * @param isUnreachable whether a replica does not respond to this one
   * @param versionAlarms describes the switches that were refused for their OpenFlow version
   */
  public record Switches(
      SwitchAccess access,
      SwitchRequests requests,
      Queues queues,
      RulesOnSwitches rules,
      PortCounterReader counters,
      Predicate<ReplicaId> isUnreachable,
      Supplier<List<String>> versionAlarms,
      Function<DatapathId, Optional<GatewaySwitch>> gateway) {}

  private final ReplicaSettings settings;
  private final Services services;
  private final Switches switches;
  private final Identity identity;
  private final ClusterHealth health;
  private final HttpServer server;

  /**
   * Starts listening.
   *
   * @throws UncheckedIOException if the address cannot be bound
   */
  public RestServer(
      ReplicaSettings settings,
      Identity identity,
      Services services,
      Switches switches,
      Supplier<Health> ownHealth) {
    this.settings = settings;
    this.identity = identity;
    this.services = services;
    this.switches = switches;
    CompletableFuture<String> url = new CompletableFuture<>();
    this.health =
        new ClusterHealth(
            services.state.cluster(), ownHealth, switches.access, switches.isUnreachable, url);
    HttpSettings http = settings.http();
    boolean local = ReplicaSettings.isLoopback(http.bind());
    this.server =
        new HttpServer(
            http.bind(),
            http.port(),
            name -> hostNames().anyMatch(name::equalsIgnoreCase),
            origin -> false,
            local ? Optional.empty() : Optional.of(Https.context(identity)),
            this::register);
    url.complete((local ? "http://" : "https://") + HostAndPort.fromParts(publicHost(), port()));
  }

  private void register(RoutesConfig routes) {
    ReplicatedState state = services.state;
    Cluster cluster = state.cluster();
    AppControl apps = services.apps;
    AuditLog auditLog = new AuditLog(cluster, settings.dataDirectory());
    Auditor auditor = new Auditor(auditLog, cluster.local());
    Tokens tokens = new Tokens(state.network(), identity::token, Clock.systemUTC());
    Authenticator authenticator = new Authenticator(tokens, auditor, cluster::isOperational);
    authenticator.register(routes);
    WebUi.register(routes, new Authenticator.MinimumRole(Role.ANYONE));
    PacketSocket.register(routes, state, apps.remote);
    GatewaySocket.register(routes, switches.gateway);

    SeerControl seer = new SeerControl(state, services.seer, apps::strategies);
    HostFinder hosts = new HostFinder(state, apps);
    ManualMoves moves =
        new ManualMoves(
            state, switches.access, services.seer::movesLeaders, settings.transferTimeout());
    SwitchResource switchResource = new SwitchResource(state, switches.access, moves);
    PartitionResource partitions = new PartitionResource(state, moves);
    Maintenance maintenance = new Maintenance(state, health, switches.access);
    FlowRules flows =
        new FlowRules(
            state, new Confirmations(state.view()), switches.rules, switches.requests, apps);
    ConcurrencyLimit counterStreams =
        ConcurrencyLimit.of(CounterResource.MAX_STREAMS, "subscribers already follow the counters");
    Document document = new Document("Vantage", DESCRIPTION, Json.TYPES, ProblemDetails.class);
    Supplier<ObjectNode> openApi = Suppliers.memoize(document::toJson);

    Router router = new Router(routes, document, state, health, auditor);
    router.add("switches", SwitchApi.class, switchResource);
    router.add("ports", PortApi.class, new PortResource(state, switches.requests, switches.queues));
    router.add(
        "topology",
        TopologyApi.class,
        new TopologyResource(state, switchResource, hosts, services.paths));
    router.add("flows", FlowApi.class, new FlowResource(state, flows, switches.access));
    router.add(
        "groups", GroupApi.class, new GroupResource(state, switches.requests, switches.access));
    router.add(
        "meters", MeterApi.class, new MeterResource(state, switches.requests, switches.access));
    router.add("intents", IntentApi.class, new IntentResource(new IntentStore(state), hosts, apps));
    router.add("routes", RouteApi.class, new RouteResource(state.network(), apps, switches.access));
    router.add(
        "trace", TraceApi.class, new TraceResource(new Tracers(state, apps, switches.rules)));
    Alarms alarms = new Alarms(state, health, switches.access, switches.versionAlarms);
    router.add("alarms", AlarmApi.class, alarms::list);
    router.add(
        "convergence",
        ConvergenceApi.class,
        new ConvergenceResource(services.dispatcher.convergence(), apps));
    router.addPerRequest(
        "counters",
        CounterApi.class,
        http -> new CounterResource(switches.counters, switches.requests, counterStreams, http));
    router.addPerRequest("events", EventApi.class, services.events::serve);
    router.add("apps", AppApi.class, new AppResource(apps, new AppLogs(cluster), switches.access));
    router.add("maps", AppMapApi.class, new AppMapResource(new AppMaps(state.network())));
    router.add(
        "replicas", ReplicaApi.class, new ReplicaResource(settings, maintenance, partitions));
    router.add("partitions", PartitionApi.class, partitions);
    router.add("seer", SeerApi.class, new SeerResource(seer));
    router.add("upgrade", UpgradeApi.class, new UpgradeResource(cluster, state.network()));
    router.add(
        "configuration",
        ConfigurationApi.class,
        new ConfigurationResource(state, seer, apps, services.isHiddenKey));
    router.add("backup", BackupApi.class, new BackupResource(services.backups, seer));
    router.addPerRequest(
        "access",
        AccessApi.class,
        http -> new AccessResource(settings, cluster, identity, authenticator, auditLog, http));
    router.addPerRequest("health", HealthApi.class, http -> () -> reportHealth(http));
    router.add(
        "metrics", MetricsApi.class, new MetricsResource(services, health, alarms, identity));
    router.addPerRequest(
        "documentation", DocumentationApi.class, http -> new DocumentationResource(openApi, http));
  }

  private HealthResponse reportHealth(Context http) {
    HealthResponse response = health.local();
    http.status(response.ready() ? 200 : ApiException.UNAVAILABLE);
    return response;
  }

  private Stream<String> hostNames() {
    return Streams.concat(
        Stream.of(settings.http().bind()),
        settings.http().names().stream(),
        services.state.cluster().members().stream().map(Replica::host));
  }

  /** Returns the host for browsers. If the server listens everywhere, it is the replica's own. */
  private String publicHost() {
    String bind = settings.http().bind();
    boolean everywhere =
        InetAddresses.isInetAddress(bind) && InetAddresses.forString(bind).isAnyLocalAddress();
    return services.state.cluster().members().stream()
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
    services.events.close();
    server.close();
  }
}
