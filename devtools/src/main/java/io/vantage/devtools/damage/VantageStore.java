package io.vantage.devtools.damage;

import com.google.common.collect.Iterables;
import io.vantage.server.ReplicaServer;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Whole replicas with the real disk, clock and network. They share this JVM, because a sweep starts
 * thousands of them.
 */
final class VantageStore extends Store {
  private static final String MAP = "apps/sweep/maps/values";

  private final Map<Integer, ReplicaServer> running = new HashMap<>();
  private final Credentials credentials;

  VantageStore(Path directory, int size, int subnet) {
    super(directory, size, subnet);
    credentials = new Credentials(directory.resolveSibling("credentials" + subnet));
  }

  @Override
  void start(int replica) {
    List<?> members =
        IntStream.rangeClosed(1, size)
            .mapToObj(i -> Map.of("id", "r" + i, "host", host(i), "port", 5679))
            .toList();
    Map<String, Object> settings = new HashMap<>(Map.of("members", members, "partitions", 1));
    settings.put("replica", "r" + replica);
    settings.put("data-directory", dataDirectory(replica).toString());
    settings.put("credentials", credentials.directory().toString());
    settings.put("openflow.bind", host(replica));
    settings.put("http.bind", host(replica));
    try {
      running.put(replica, new ReplicaServer(SettingsReader.read(settings, directory)));
    } catch (IllegalStateException e) {
      // Only an error that names the place counts as a refusal.
      if (String.valueOf(e.getMessage()).contains(dataDirectory(replica).toString())) {
        return;
      }
      throw e;
    }
    running.get(replica).start();
  }

  @Override
  boolean isRunning(int replica) {
    return running.containsKey(replica);
  }

  @Override
  void stop(int replica) {
    Optional.ofNullable(running.remove(replica)).ifPresent(ReplicaServer::close);
  }

  /** Stores half of the keys in the system partition, and the others in the data partition. */
  @Override
  void write(String key, String value) throws IOException {
    if (key.hashCode() % 2 == 0) {
      call(1, "PUT", "configuration/" + key, Map.of("value", value));
    } else {
      call(1, "POST", MAP + "/entries", Map.of("key", key, "value", value));
    }
  }

  @Override
  Map<String, String> readAll(int replica) throws IOException {
    JsonNode system = call(replica, "GET", "configuration", Map.of()).path("configuration");
    JsonNode data = call(replica, "GET", MAP + "/entries", Map.of()).path("entries");
    Map<String, String> values = new HashMap<>();
    for (JsonNode entry : Iterables.concat(system, data)) {
      values.put(entry.path("key").asString(), entry.path("value").asString());
    }
    return values;
  }

  private JsonNode call(int replica, String method, String path, Map<String, String> body)
      throws IOException {
    String token = credentials.token();
    String url = "http://" + host(replica) + ":8181/api/v1/" + path;
    return request(method, url, Map.of("Authorization", "Bearer " + token), body);
  }
}
