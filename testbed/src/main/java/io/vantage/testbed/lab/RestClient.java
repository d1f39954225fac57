package io.vantage.testbed.lab;

import static java.util.function.Predicate.not;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vantage.server.client.ClientCredentials;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Calls the REST API of a cluster's replicas, numbered from 0. Requests throw {@link IOException}
 * unless the answer is 2xx. Thread-safe.
 *
 * @param urls base URL of each replica
 * @param timeout timeout of each request
 */
public record RestClient(List<String> urls, Duration timeout) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(2))
          .build();

  /** By the URL of their replica. */
  private static final Map<String, String> TOKENS = new ConcurrentHashMap<>();

  public int replicas() {
    return urls.size();
  }

  /** Returns a client for all replicas but one, for example one that was killed. */
  public RestClient without(int replica) {
    return new RestClient(urls.stream().filter(not(urls.get(replica)::equals)).toList(), timeout);
  }

  public JsonNode get(int replica, String path) throws IOException {
    return send(replica, "GET", path, BodyPublishers.noBody());
  }

  /** Posts an object that can be written as JSON. */
  public JsonNode post(int replica, String path, Object body) throws IOException {
    return send(replica, "POST", path, BodyPublishers.ofString(JSON.writeValueAsString(body)));
  }

  /** Puts an object that can be written as JSON. */
  public JsonNode put(int replica, String path, Object body) throws IOException {
    return send(replica, "PUT", path, BodyPublishers.ofString(JSON.writeValueAsString(body)));
  }

  public JsonNode delete(int replica, String path) throws IOException {
    return send(replica, "DELETE", path, BodyPublishers.noBody());
  }

  /** Returns a replica's metrics by their names with labels, such as {@code a_b{c="d"}}. */
  public Map<String, Double> metrics(int replica) throws IOException {
    return text(replica, "GET", "/metrics", BodyPublishers.noBody())
        .lines()
        .filter(line -> !line.startsWith("#"))
        .collect(
            Collectors.toMap(
                line -> line.substring(0, line.lastIndexOf(' ')),
                line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1))));
  }

  private JsonNode send(int replica, String method, String path, BodyPublisher body)
      throws IOException {
    return JSON.readTree(text(replica, method, path, body));
  }

  private HttpResponse<String> send(HttpRequest.Builder request, String url)
      throws IOException, InterruptedException {
    if (!TOKENS.containsKey(url)) {
      ClientCredentials.token(url, timeout).ifPresent(token -> TOKENS.put(url, token));
    }
    request.setHeader("Authorization", "Bearer " + TOKENS.getOrDefault(url, "none"));
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private String text(int replica, String method, String path, BodyPublisher body)
      throws IOException {
    String url = urls.get(replica);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .timeout(timeout)
            .headers("Accept", "application/json, text/plain", "Content-Type", "application/json")
            .method(method, body);
    try {
      HttpResponse<String> response = send(request, url);
      if (response.statusCode() == HttpURLConnection.HTTP_UNAUTHORIZED) { // a new cluster
        TOKENS.remove(url);
        response = send(request, url);
      }
      if (response.statusCode() / 100 != 2) {
        throw new IOException(
            url + path + " answered " + response.statusCode() + ": " + response.body());
      }
      return response.body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
