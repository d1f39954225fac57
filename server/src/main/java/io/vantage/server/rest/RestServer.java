package io.vantage.server.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import com.google.common.io.Resources;
import com.google.common.net.HostAndPort;
import com.google.common.reflect.ClassPath;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.vantage.cluster.Replica;
import io.vantage.cluster.tls.Tls;
import io.vantage.server.config.NodeSettings;
import io.vantage.server.config.NodeSettings.HttpSettings;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Document;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.page.WebPage;
import io.vantage.server.rest.Problem.ProblemAnswer;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** The REST API of a replica. */
public final class RestServer implements AutoCloseable {
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

  private static final String DESCRIPTION =
      "Every replica serves the whole API. Reads return what this replica has applied; changes are"
          + " forwarded to the leader. Datapath IDs can be written as 1, 0x1 or 0000000000000001.";

  /** The documentation of all operations. */
  @Description("Documentation of this API.")
  record DescriptionResource(Supplier<ObjectNode> document) {
    @Needs(Role.ANYONE)
    @Route(value = "GET docs", answers = "text/html", replicated = false)
    @Description("Returns this documentation as an interactive page")
    void getDocs(Context context) throws IOException {
      context.contentType("text/html; charset=utf-8");
      context.header(
          "Content-Security-Policy",
          "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline';"
              + " style-src 'unsafe-inline'; base-uri 'none'; frame-ancestors 'none'");
      context.result(Resources.toByteArray(DescriptionResource.class.getResource("docs.html")));
    }

    @Needs(Role.ANYONE)
    @Route(value = "GET openapi.json", replicated = false)
    @Description("Returns this documentation as OpenAPI")
    ObjectNode getOpenApi() {
      return document.get();
    }
  }

  private final EventsResource events;
  private final CompletableFuture<String> url = new CompletableFuture<>();
  private final HttpServer server;

  /**
   * Starts listening; fails with {@link UncheckedIOException} if the address cannot be bound.
   *
   * @param more resources of other packages
   */
  public RestServer(ApiContext backend, Identity identity, Record... more) {
    this(backend, identity, new EventsResource(backend, EventsResource.Limits.DEFAULTS), more);
  }

  RestServer(ApiContext backend, Identity identity, EventsResource events, Record... more) {
    this.events = events;
    HttpSettings http = backend.settings().http();
    boolean local = NodeSettings.isLoopback(http.bind());
    server =
        new HttpServer(
            http.bind(),
            http.port(),
            name -> names(backend).anyMatch(name::equalsIgnoreCase),
            local ? Optional.empty() : Optional.of(tls(identity)),
            routes -> register(routes, backend, identity, more));
    url.complete(
        (local ? "http://" : "https://") + HostAndPort.fromParts(host(backend), server.port()));
  }

  private static Stream<String> names(ApiContext backend) {
    HttpSettings http = backend.settings().http();
    return Streams.concat(
        Stream.of(http.bind()),
        http.names().stream(),
        backend.cluster().members().stream().map(Replica::host));
  }

  private static SslContextFactory.Server tls(Identity identity) {
    SslContextFactory.Server factory = new SslContextFactory.Server();
    use(identity.keys(), factory);
    identity.onChange(
        keys -> {
          try {
            factory.reload(same -> use(keys, same));
          } catch (Exception e) {
            throw new IllegalStateException("HTTPS cannot use the new certificate", e);
          }
        });
    return factory;
  }

  private static void use(Identity.Keys keys, SslContextFactory factory) {
    try {
      KeyStore store = KeyStore.getInstance(Tls.IN_MEMORY);
      store.load(null, null);
      store.setKeyEntry(
          "replica", keys.key(), new char[0], keys.chain().toArray(X509Certificate[]::new));
      factory.setKeyStore(store);
      factory.setKeyStorePassword("");
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("HTTPS cannot use the certificate", e);
    }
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

  private void register(
      RoutesConfig routes, ApiContext backend, Identity identity, Record... more) {
    AuditResource audit = new AuditResource(backend.cluster(), backend.settings().dataDirectory());
    Tokens tokens = new Tokens(backend.network(), identity::token, Clock.systemUTC());
    Guard guard = new Guard(tokens, audit, backend.cluster()::isUpToDate);
    guard.register(routes);
    WebPage.register(routes, new Guard.Least(Role.ANYONE));
    PacketSocket.register(routes, backend);
    Document document = new Document("Vantage", DESCRIPTION, Json.TYPES, ProblemAnswer.class);
    Api api = new Api(routes, document, Optional.of(backend), Optional.of(audit));
    List<Object> resources = new ArrayList<>(List.of(events, new ClusterResource(backend, url)));
    resources.add(new DescriptionResource(Suppliers.memoize(document::toJson)));
    resources.addAll(List.of(audit, new AccessResource(backend, identity, guard)));
    resources.addAll(plainResources(backend));
    resources.addAll(List.of(more));
    resources.sort(Comparator.comparing(RestServer::tag));
    for (Object each : resources) {
      api.add(tag(each), each.getClass().getAnnotation(Description.class).value(), each);
    }
  }

  /** Returns {@code flows} for a {@code FlowsResource}. */
  private static String tag(Object resource) {
    return Ascii.toLowerCase(resource.getClass().getSimpleName().replace("Resource", ""));
  }

  /** Creates every resource of this package that needs only the context. */
  private static List<Object> plainResources(ApiContext backend) {
    URL[] module = {RestServer.class.getProtectionDomain().getCodeSource().getLocation()};
    List<Object> resources = new ArrayList<>();
    try (URLClassLoader alone = new URLClassLoader(module, null)) { // the whole class path is slow
      for (var each : ClassPath.from(alone).getTopLevelClasses(RestServer.class.getPackageName())) {
        if (each.getName().endsWith("Resource")) {
          for (var constructor : Class.forName(each.getName()).getDeclaredConstructors()) {
            if (List.of(constructor.getParameterTypes()).equals(List.of(ApiContext.class))) {
              resources.add(constructor.newInstance(backend));
            }
          }
        }
      }
    } catch (IOException | ReflectiveOperationException e) {
      throw new IllegalStateException("the resources of the API cannot be created", e);
    }
    return resources;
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
