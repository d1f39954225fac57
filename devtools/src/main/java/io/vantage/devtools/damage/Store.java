package io.vantage.devtools.damage;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A replicated key-value store on loopback addresses, whose replicas are numbered from 1. Its
 * requests fail with an {@link IOException} if the replica refuses them. Not thread-safe.
 */
abstract sealed class Store permits VantageStore, EtcdStore {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int TIMEOUT_MILLIS = 10_000;

  final Path directory;
  final int size;
  private final int subnet;

  /** Creates a store at the addresses {@code 127.77.SUBNET.*}, and starts nothing. */
  Store(Path directory, int size, int subnet) {
    this.directory = directory;
    this.size = size;
    this.subnet = subnet;
  }

  abstract void start(int replica) throws IOException;

  /** Returns false if the replica was stopped, or has refused to start. */
  abstract boolean isRunning(int replica);

  /** Stops a replica, if it is running. */
  abstract void stop(int replica);

  /** Returns when the first replica has confirmed the value. */
  abstract void write(String key, String value) throws IOException;

  abstract Map<String, String> readAll(int replica) throws IOException;

  final String host(int replica) {
    return "127.77." + subnet + "." + replica;
  }

  final Path dataDirectory(int replica) {
    return directory.resolve("r" + replica);
  }

  /** Sends the body as JSON, unless it is empty. */
  static JsonNode request(
      String method, String url, Map<String, String> headers, Map<String, String> body)
      throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setRequestMethod(method);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Accept", "application/json");
      headers.forEach(connection::setRequestProperty);
      if (!body.isEmpty()) {
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        connection.getOutputStream().write(JSON.writeValueAsBytes(body));
      }
      try (InputStream response = connection.getInputStream()) {
        return JSON.readTree(response.readAllBytes());
      } catch (JacksonException e) {
        throw new IOException("the response is not JSON", e);
      }
    } finally {
      connection.disconnect();
    }
  }
}
