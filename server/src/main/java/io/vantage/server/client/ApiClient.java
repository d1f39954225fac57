package io.vantage.server.client;

import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.schema.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import tools.jackson.core.JacksonException;

/**
 * Calls the REST API of a cluster through the interfaces of {@code api}. Thread-safe.
 *
 * <pre>{@code
 * ApiClient client = new ApiClient(List.of("http://127.0.0.1:8181"), Duration.ofSeconds(10));
 * List<SwitchResponse> switches = client.of(SwitchApi.class).listSwitches();
 * }</pre>
 *
 * <p>Every failure is an {@link ApiException}. Its status is 503 if no replica can be reached, and
 * 504 after a timeout. A request goes to the next replica only if the first has not received it.
 *
 * <p>This uses {@link HttpURLConnection}, because loading the JDK's newer HTTP client takes longer
 * than a whole command should.
 */
public final class ApiClient {
  private static final int CONNECT_MILLIS = 2000;
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
  private static final int BAD_GATEWAY = 502;

  private final List<String> urls;
  private final Duration timeout;
  private final Optional<Commit> minIndex;
  private final TokenCache tokens;
  private final Consumer<String> onOldAnswer;

  /**
   * Creates a client. It finds the token as {@link ClientCredentials} describes.
   *
   * @param urls the base URLs of replicas, which are tried in order
   * @param timeout how long a replica may send nothing
   */
  public ApiClient(List<String> urls, Duration timeout) {
    this(List.copyOf(urls), timeout, Optional.empty(), new TokenCache(false), warning -> {});
  }

  private ApiClient(
      List<String> urls,
      Duration timeout,
      Optional<Commit> minIndex,
      TokenCache tokens,
      Consumer<String> onOldAnswer) {
    this.onOldAnswer = onOldAnswer;
    this.urls = urls;
    this.timeout = timeout;
    this.minIndex = minIndex;
    this.tokens = tokens;
  }

  /** Returns a client for the URL that the user has chosen, which may be that of a tunnel. */
  public static ApiClient ofNamed(String url, Duration timeout) {
    return new ApiClient(
        List.of(url), timeout, Optional.empty(), new TokenCache(true), warning -> {});
  }

  /** Returns a client for operations that take longer than others. */
  public ApiClient withExtraTime(Duration extra) {
    return new ApiClient(urls, timeout.plus(extra), minIndex, tokens, onOldAnswer);
  }

  /** Returns a client whose reads wait until the replica has applied a commit. */
  public ApiClient after(Commit commit) {
    return new ApiClient(urls, timeout, Optional.of(commit), tokens, onOldAnswer);
  }

  /** Returns a client that passes on a warning for each answer of a replica without a leader. */
  public ApiClient reportingOldAnswers(Consumer<String> listener) {
    return new ApiClient(urls, timeout, minIndex, tokens, listener);
  }

  /** Returns an implementation of an API that sends each call as a request. */
  public <T> T of(Class<T> api) {
    return api.cast(
        Proxy.newProxyInstance(
            api.getClassLoader(),
            new Class<?>[] {api},
            (proxy, method, arguments) ->
                method.getDeclaringClass() == Object.class
                    ? method.invoke(this, arguments)
                    : call(new ApiCall(method, arguments, minIndex))));
  }

  /** Returns the health of the replica at a URL, if one responds within two seconds. */
  public static Optional<HealthResponse> health(String url) {
    try {
      return Optional.of(
          new ApiClient(List.of(url), HEALTH_TIMEOUT).of(HealthApi.class).getHealth());
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  /** Returns a link to a replica's web UI. It logs the browser in if this user has a token. */
  public static String webUiOf(String url) {
    try {
      return new ApiClient(List.of(url), Duration.ofSeconds(10))
          .of(AccessApi.class)
          .createLogin()
          .url();
    } catch (ApiException e) {
      return url + "/";
    }
  }

  /** Returns the token that requests are sent with. */
  public String token() {
    return atFirstReachable(url -> {
      Optional<String> token = tokens.get(url, timeout);
      if (token.isEmpty()) {
        var _ = of(HealthApi.class).getHealth(); // If no replica runs, its error says that instead.
      }
      return token.orElseThrow(() -> ClientCredentials.refusedBy(url));
    });
  }

  private Object call(ApiCall call) {
    return atFirstReachable(url -> {
      boolean tokenWasCached = tokens.has(url);
      try {
        return exchange(url, call);
      } catch (ApiException e) {
        if (e.status() != ApiException.UNAUTHORIZED || !tokenWasCached) {
          throw e;
        }
        tokens.forget(url); // A new cluster may run at this URL.
        return exchange(url, call);
      }
    });
  }

  /** Sends a request. It throws {@link IOException} only if another replica may be tried. */
  private Object exchange(String url, ApiCall call) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url + call.target()).toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      ClientCredentials.trust(secure);
    }
    if (call.needsToken()) {
      tokens
          .get(url, timeout)
          .ifPresent(token -> connection.setRequestProperty("Authorization", "Bearer " + token));
    }
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout((int) timeout.toMillis());
    // A kept connection could lead to a replica that has restarted, and a POST is never repeated.
    connection.setRequestProperty("Connection", "close");
    call.prepare(connection);
    connection.connect();
    try {
      call.sendBody(connection);
      if (call.isSuccess(connection.getResponseCode())) {
        String age = connection.getHeaderField(Route.AGE_HEADER);
        if (age != null) {
          onOldAnswer.accept(
              "this answer may be %s s old, because %s has had no leader since then"
                  .formatted(age, url));
        }
        return call.readResponse(connection);
      }
      ApiException error = errorOf(url, connection);
      if (error.status() != ApiException.UNAVAILABLE || !call.isDownload()) {
        throw error;
      }
      throw new UncheckedIOException(new IOException(error.getMessage())); // Another may serve it.
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (JacksonException | IllegalArgumentException e) {
      throw new ApiException(
          BAD_GATEWAY,
          url
              + " did not respond like a Vantage replica: "
              + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    } catch (SocketTimeoutException e) {
      throw timedOut(url);
    } catch (IOException e) {
      boolean reads = connection.getRequestMethod().equals("GET");
      String doubt = reads ? "" : ". The change may have been made, or part of it";
      throw ApiException.unavailable(url + " closed the connection: " + e.getMessage() + doubt);
    }
  }

  private static ApiException errorOf(String url, HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    if (status == ApiException.UNAUTHORIZED) {
      return ClientCredentials.refusedBy(url);
    }
    try (InputStream body = connection.getErrorStream()) {
      if (body == null) {
        return new ApiException(status, "HTTP status " + status);
      }
      ProblemDetails problem = Json.MAPPER.readValue(body.readAllBytes(), ProblemDetails.class);
      return new ApiException(status, problem.detail(), problem.errors().orElse(List.of()));
    }
  }

  private ApiException timedOut(String url) {
    return ApiException.timeout(url + " did not respond within " + timeout.toSeconds() + " s");
  }

  @FunctionalInterface
  private interface Attempt<T> {
    T at(String url) throws IOException;
  }

  private <T> T atFirstReachable(Attempt<T> attempt) {
    List<String> failures = new ArrayList<>();
    for (String url : urls) {
      try {
        return attempt.at(url);
      } catch (IOException e) {
        if (e.getCause() instanceof CertificateException) {
          throw ClientCredentials.untrusted(url, e);
        } else if (urls.size() == 1 && e.getCause() instanceof ApiException tokenTimeout) {
          throw tokenTimeout;
        }
        failures.add(url + " (" + e.getMessage() + ")");
      }
    }
    String where =
        failures.size() == 1
            ? failures.get(0)
            : "any of %d addresses from %s. Start one with 'vantage run' or 'vantage cluster start', or wait if it is starting"
                .formatted(failures.size(), failures.get(0));
    throw ApiException.unavailable("no replica answers at " + where);
  }
}
