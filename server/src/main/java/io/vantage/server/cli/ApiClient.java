package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.openapi.FieldError;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import picocli.CommandLine.Option;

/**
 * REST API client for commands. Uses {@link HttpURLConnection}, because loading the newer HTTP
 * client takes longer than a whole command should.
 */
public class ApiClient {
  private static final String PREFIX = "/api/v1/";

  private static final int CONNECT_MILLIS = 2000;
  private static final JsonMapper JSON = new JsonMapper();

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "URL of a replica's API (default: the first that answers locally, from"
              + " http://127.0.0.1:8181 on).")
  private Optional<String> url = Optional.empty();

  /** Those of all requests of a command, so that it reads what it has written. */
  private List<String> urls;

  private final Duration deadline;

  /** Creates the client of a command, which has the option {@code --url} through it. */
  public ApiClient() {
    this(List.of(), Duration.ofSeconds(20));
  }

  /**
   * @param urls base URLs of replicas, tried in order until one accepts the connection
   * @param deadline for the response to a request
   */
  public ApiClient(List<String> urls, Duration deadline) {
    this.urls = List.copyOf(urls);
    this.deadline = deadline;
  }

  private List<String> urls() {
    if (urls.isEmpty()) {
      urls =
          url.map(ApiClient::base).map(List::of).orElseGet(() -> readyFirst(RunningReplica.urls()));
    }
    return urls;
  }

  /** Returns the URL that a user means, who may omit its scheme, and then its port too. */
  static String base(String url) {
    if (url.matches("[^:/]+|\\[.*]")) {
      return base(url + ":" + LocalReplica.HTTP_PORT);
    }
    boolean local = url.matches("(localhost|127\\.[0-9.]+|\\[::1])([:/].*)?");
    String whole = url.matches("https?://.*") ? url : (local ? "http://" : "https://") + url;
    return whole.replaceAll("/+$", "");
  }

  /** Puts the first replica that is ready in front: one that has just started knows little yet. */
  static List<String> readyFirst(List<String> urls) {
    Stream<String> ready =
        urls.stream().filter(each -> health(each).path("ready").asBoolean()).limit(1);
    return Stream.concat(ready, urls.stream()).distinct().toList();
  }

  /** Returns a text for use in a path or query. */
  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  /** Appends those parameters to a path that have a value. */
  static String query(String path, Map<String, Optional<String>> parameters) {
    String query = path;
    for (Map.Entry<String, Optional<String>> each : parameters.entrySet()) {
      if (each.getValue().isPresent()) {
        String field = each.getKey() + "=" + encoded(each.getValue().get());
        query += (query.contains("?") ? "&" : "?") + field;
      }
    }
    return query;
  }

  /** Returns the health of the replica at this URL; a missing node if none answers in time. */
  static JsonNode health(String url) {
    try {
      return body(connection(url + "/health", Duration.ofSeconds(2)));
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /**
   * Sends a GET request and returns the JSON response; throws {@link CliException} on failure.
   *
   * @param path below {@code /api/v1/}, like all paths here
   */
  public JsonNode get(String path) {
    return request("GET", path, object());
  }

  /** Sends a request and returns the JSON response. A body without fields is not sent. */
  public JsonNode request(String method, String path, ObjectNode body) {
    return request(method, path, body, Duration.ZERO);
  }

  JsonNode request(String method, String path, ObjectNode body, Duration patience) {
    byte[] content = (body.isEmpty() ? "" : body.toString()).getBytes(StandardCharsets.UTF_8);
    return request(method, path, "application/json", content, patience);
  }

  /**
   * Sends a request with content of any media type, and returns the JSON response.
   *
   * @param content empty for a request without a body
   * @param patience how much longer than usual the request may take
   */
  public JsonNode request(
      String method, String path, String type, byte[] content, Duration patience) {
    return first(
        url -> {
          HttpURLConnection connection = authorized(url, PREFIX + path, deadline.plus(patience));
          connection.setRequestMethod(method);
          connection.setRequestProperty("Accept", "application/json");
          if (content.length > 0) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", type);
            // Otherwise, Java repeats a POST if the connection breaks, and adds an intent twice.
            connection.setFixedLengthStreamingMode(content.length);
          }
          connection.connect();
          return answer(url, connection, content);
        });
  }

  /** Sends the content and returns the response. No failure from here on allows another try. */
  private JsonNode answer(String url, HttpURLConnection connection, byte[] content) {
    try {
      if (content.length > 0) {
        connection.getOutputStream().write(content);
      }
      return success(url, connection);
    } catch (JsonProcessingException e) {
      throw new CliException(ExitCode.FAILED, url + " did not respond like a Vantage replica", e);
    } catch (SocketTimeoutException e) {
      throw late(url, connection.getReadTimeout() / 1000, e);
    } catch (IOException e) {
      String doubt =
          connection.getRequestMethod().equals("GET")
              ? ""
              : "; the change may have been made, or part of it";
      throw new CliException(
          ExitCode.UNREACHABLE, url + " closed the connection: " + e.getMessage() + doubt, e);
    }
  }

  /**
   * Opens a response stream at the first replica that serves it; the caller closes it. Throws
   * {@link CliException} if none does, or if the request is invalid.
   *
   * @param silence how long the replica may send nothing before a read fails
   */
  public InputStream open(String path, Duration silence) {
    return first(
        url -> {
          HttpURLConnection connection = authorized(url, PREFIX + path, silence);
          int status = connection.getResponseCode();
          if (status == HttpURLConnection.HTTP_UNAVAILABLE) {
            throw new IOException(body(connection).path("detail").asText("HTTP status " + status));
          } else if (status >= 400) {
            success(url, connection);
          }
          return connection.getInputStream();
        });
  }

  /** Returns the token that requests are sent with. */
  String token() {
    return first(
        url ->
            ClientCredentials.token(url, deadline)
                .orElseThrow(() -> ClientCredentials.refusedBy(url)));
  }

  /** Returns a link to a replica's web page that logs a browser in, or else a plain one. */
  public static String pageOf(String url) {
    try {
      return new ApiClient(List.of(url), Duration.ofSeconds(10))
          .request("POST", "logins", object())
          .path("url")
          .asText();
    } catch (CliException e) {
      return url + "/";
    }
  }

  /** A request that fails with {@link IOException} only if another replica may get it. */
  @FunctionalInterface
  private interface Request<T> {
    T send(String url) throws IOException;
  }

  private <T> T first(Request<T> request) {
    List<String> failures = new ArrayList<>();
    IOException last = null;
    for (String each : urls()) {
      try {
        return request.send(each);
      } catch (IOException e) {
        if (e.getCause() instanceof CertificateException) {
          String why =
              String.valueOf(e.getMessage()).contains("PKIX")
                  ? "its authority is unknown, or its certificate has expired; VANTAGE_CA must name the cluster's ca.crt"
                  : "its certificate is not for this host; 'vantage certificates issue' adds one";
          throw new CliException(ExitCode.REFUSED, "cannot trust " + each + ": " + why, e);
        }
        failures.add(each + " (" + e.getMessage() + ")");
        last = e;
      }
    }
    if (failures.size() == 1
        && last instanceof SocketTimeoutException silent
        && silent.getMessage().startsWith("Read")) {
      throw late(urls().get(0), deadline.toSeconds(), silent);
    }
    String where =
        failures.size() == 1
            ? failures.get(0)
            : "any of %d addresses from %s; start one with 'vantage run' or 'vantage cluster start'"
                .formatted(failures.size(), failures.get(0));
    throw new CliException(ExitCode.UNREACHABLE, "no replica answers at " + where);
  }

  private static CliException late(String url, long seconds, SocketTimeoutException e) {
    return new CliException(ExitCode.TIMEOUT, url + " did not respond within " + seconds + " s", e);
  }

  /** Returns a request with the token for a replica, if this user has one. */
  public static HttpURLConnection authorized(String url, String path, Duration silence)
      throws IOException {
    HttpURLConnection connection = connection(url + path, silence);
    ClientCredentials.token(url, silence)
        .ifPresent(token -> connection.setRequestProperty("Authorization", "Bearer " + token));
    return connection;
  }

  static HttpURLConnection connection(String url, Duration silence) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      ClientCredentials.trust(secure);
    }
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout((int) silence.toMillis());
    // The replica may have restarted since the last request, and a POST is not repeated.
    connection.setRequestProperty("Connection", "close");
    return connection;
  }

  static JsonNode body(HttpURLConnection connection) throws IOException {
    try (InputStream in =
        connection.getResponseCode() < 400
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return in == null ? MissingNode.getInstance() : JSON.readTree(in);
    }
  }

  /** Returns the response; throws {@link CliException} if it is an error. */
  private static JsonNode success(String url, HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw ClientCredentials.refusedBy(url);
    }
    JsonNode body = body(connection);
    if (status < 400) {
      return body;
    }
    int code =
        switch (status) {
          case 400, 413, 415, 422 -> ExitCode.USAGE;
          case 403 -> ExitCode.REFUSED;
          case 404 -> ExitCode.NOT_FOUND;
          case 503 -> ExitCode.UNREACHABLE;
          case 504 -> ExitCode.TIMEOUT;
          default -> ExitCode.FAILED;
        };
    if (body.path("errors").isEmpty()) {
      throw new CliException(code, body.path("detail").asText("HTTP status " + status));
    }
    throw new CliException(
        code,
        body.path("errors")
            .valueStream()
            .map(each -> new FieldError(each.path("field").asText(), each.path("rule").asText()))
            .toList());
  }
}
