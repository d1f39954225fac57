package io.vantage.devtools.damage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** Processes of etcd. They have the timeouts of Vantage, and take snapshots about as often. */
final class EtcdStore extends Store {
  private final Map<Integer, Process> processes = new HashMap<>();

  EtcdStore(Path directory, int size, int subnet) {
    super(directory, size, subnet);
  }

  @Override
  void start(int replica) throws IOException {
    String members =
        IntStream.rangeClosed(1, size)
            .mapToObj(i -> "r" + i + "=" + peerUrl(i))
            .collect(joining(","));
    ProcessBuilder etcd =
        new ProcessBuilder(
            "etcd",
            "--name=r" + replica,
            "--data-dir=" + dataDirectory(replica),
            "--initial-cluster=" + members,
            "--listen-peer-urls=" + peerUrl(replica),
            "--initial-advertise-peer-urls=" + peerUrl(replica),
            "--listen-client-urls=" + clientUrl(replica),
            "--advertise-client-urls=" + clientUrl(replica),
            "--election-timeout=400",
            "--heartbeat-interval=80",
            "--snapshot-count=2000");
    processes.put(replica, etcd.redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start());
  }

  private String peerUrl(int replica) {
    return "http://" + host(replica) + ":12380";
  }

  private String clientUrl(int replica) {
    return "http://" + host(replica) + ":12379";
  }

  @Override
  boolean isRunning(int replica) {
    return processes.containsKey(replica) && processes.get(replica).isAlive();
  }

  @Override
  void stop(int replica) {
    Optional.ofNullable(processes.remove(replica))
        .ifPresent(process -> process.destroyForcibly().onExit().join());
  }

  @Override
  void write(String key, String value) throws IOException {
    request(
        "POST",
        clientUrl(1) + "/v3/kv/put",
        Map.of(),
        Map.of("key", encode(key), "value", encode(value)));
  }

  @Override
  Map<String, String> readAll(int replica) throws IOException {
    Map<String, String> allKeys = Map.of("key", encode("\0"), "range_end", encode("\0"));
    Map<String, String> values = new HashMap<>();
    for (JsonNode entry :
        request("POST", clientUrl(replica) + "/v3/kv/range", Map.of(), allKeys).path("kvs")) {
      values.put(decode(entry.path("key")), decode(entry.path("value")));
    }
    return values;
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String decode(JsonNode field) {
    return new String(Base64.getDecoder().decode(field.asString()), UTF_8);
  }
}
