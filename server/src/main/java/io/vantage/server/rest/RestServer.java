package io.vantage.server.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import com.google.common.io.Resources;
import com.google.common.net.HostAndPort;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.vantage.cluster.Replica;
import io.vantage.server.config.NodeSettings.HttpSettings;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Document;
import io.vantage.server.openapi.Route;
import io.vantage.server.page.WebPage;
import io.vantage.server.rest.Problem.ProblemAnswer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The REST API of a replica. */
public final class RestServer implements AutoCloseable {
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

  private static final String DESCRIPTION =
      "Every replica serves the whole API. Reads return what this replica has applied; changes are"
          + " forwarded to the leader. Datapath IDs can be written as 1, 0x1 or 0000000000000001.";

  /** The documentation of all operations. */
  record DocumentResource(Supplier<ObjectNode> document) {
    @Route(value = "GET docs", answers = "text/html", replicated = false)
    @Description("Returns this documentation as an interactive page")
    void getDocs(Context context) throws IOException {
      context.contentType("text/html; charset=utf-8");
      context.header(
          "Content-Security-Policy",
          "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline';"
              + " style-src 'unsafe-inline'; base-uri 'none'; frame-ancestors 'none'");
      context.result(Resources.toByteArray(DocumentResource.class.getResource("docs.html")));
    }

    @Route(value = "GET openapi.json", replicated = false)
    @Description("Returns this documentation as OpenAPI")
    ObjectNode getOpenApi() {
      return document.get();
    }
  }

  private final EventResource events;
  private final CompletableFuture<String> url = new CompletableFuture<>();
  private final HttpServer server;

  /** Starts listening; fails with {@link UncheckedIOException} if the address cannot be bound. */
  public RestServer(ApiContext backend) {
    this(backend, new EventResource(backend, EventResource.Limits.DEFAULTS));
  }

  RestServer(ApiContext backend, EventResource events) {
    this.events = events;
    HttpSettings http = backend.settings().http();
    server = new HttpServer(http.bind(), http.port(), routes -> register(routes, backend));
    url.complete("http://" + HostAndPort.fromParts(host(backend), server.port()));
  }

  /** Returns the host for browsers; if bound to all addresses, the one that other replicas use. */
  private static String host(ApiContext backend) {
    String bind = backend.settings().http().bind();
    return WILDCARDS.contains(bind)
        ? backend.cluster().members().stream()
            .filter(member -> member.id().equals(backend.cluster().local()))
            .findFirst()
            .map(Replica::host)
            .orElse(bind)
        : bind;
  }

  private void register(RoutesConfig routes, ApiContext backend) {
    WebPage.register(routes);
    Document document = new Document("Vantage", DESCRIPTION, Json.TYPES, ProblemAnswer.class);
    Api api = new Api(routes, document, Optional.of(backend));
    api.add(
        "cluster",
        "Replicas, partitions and their leaders.",
        new ClusterResource(backend, url),
        new MetricsResource(backend));
    api.add("network", "Switches, ports, links, hosts and paths.", new NetworkResource(backend));
    api.add(
        "statistics", "Port counters of switches, and alarms.", new StatisticsResource(backend));
    api.add("flows", "Flow rules and their state on the switches.", new FlowResource(backend));
    api.add("groups", "Groups of switches.", new GroupResource(backend));
    api.add("meters", "Meters of switches.", new MeterResource(backend));
    api.add(
        "intents",
        "Connections between hosts or ports that the controller keeps up.",
        new IntentResource(backend));
    api.add(
        "configuration",
        "Configuration values that all replicas share.",
        new ConfigurationResource(backend));
    api.add("seer", "Leader placement.", new SeerResource(backend));
    api.add(
        "apps",
        "Apps and their status on each replica.",
        new AppResource(backend.apps(), backend.view()));
    api.add("wan", "The emulated wide-area network, if there is one.", new WideAreaProxy(backend));
    api.add("events", "Events as they happen.", events);
    DocumentResource described = new DocumentResource(Suppliers.memoize(document::toJson));
    api.add("description", "Documentation of this API.", described);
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
