package io.vantage.devtools.e2e.lan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.testbed.lab.ClusterProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Three replicas as processes, which stay when it ends, and a network of Open vSwitch, both real.
 */
final class Laboratory implements AutoCloseable {
  private static final Path HOME = Path.of(System.getProperty("vantage.home"));

  private final Path directory;
  private final ClusterProcesses cluster;
  private Optional<Mininet> network = Optional.empty();

  /** Only the replicas, with these apps. */
  Laboratory(Path directory, List<String> apps) {
    this.directory = directory;
    cluster = SharedReplicas.with(apps);
  }

  Laboratory(Path directory, String topology, String protocols, String... apps) {
    this(directory, List.of(apps));
    connect(topology, protocols);
  }

  /** Builds a network and points it at the replicas; the one before it is taken down. */
  Mininet connect(String topology, String protocols) {
    network.ifPresent(Mininet::close);
    network = Optional.empty();
    Mininet built =
        new Mininet(
            HOME.resolve("testbed/mininet"),
            topology,
            cluster.replicas(),
            protocols,
            directory.resolve("mininet.log"));
    network = Optional.of(built);
    return built;
  }

  /** Takes the network down and has the cluster forget it; nothing of it may be left then. */
  void forgetNetwork(Duration timeout) {
    network.ifPresent(Mininet::close);
    network = Optional.empty();
    SharedReplicas.forgetNetwork(cluster, timeout);
  }

  ClusterProcesses cluster() {
    return cluster;
  }

  /** The network that is connected now. */
  Mininet network() {
    return network.orElseThrow(() -> new IllegalStateException("there is no network"));
  }

  /** What a shell in a host writes; it has to succeed. */
  String shell(String host, String command) {
    ObjectNode exec = JsonNodeFactory.instance.objectNode().put("cmd", "exec").put("host", host);
    exec.putArray("args").add("sh").add("-c").add(command);
    JsonNode done = network().run(exec);
    if (done.path("exitCode").asInt() != 0) {
      throw new AssertionError(command + " in " + host + ": " + done);
    }
    return done.path("out").asText();
  }

  /** Returns a part of the REST API of the first replica. */
  <T> T api(Class<T> api) {
    return cluster.api(0, api);
  }

  /** Waits until the replicas know the network, and it is ready for packets. */
  void awaitNetwork() {
    cluster.awaitNetwork(network().size());
  }

  /**
   * Waits for a condition whose failure is hard to explain.
   *
   * @param clues returns details for the error message
   */
  static void await(String what, Duration timeout, Callable<Boolean> condition, Callable<?> clues) {
    try {
      ClusterProcesses.await(what, timeout, condition);
    } catch (IllegalStateException e) {
      Object diagnostics;
      try {
        diagnostics = clues.call();
      } catch (Exception none) {
        diagnostics = none;
      }
      throw new AssertionError(e.getMessage() + " " + diagnostics, e);
    }
  }

  @Override
  public void close() {
    network.ifPresent(Mininet::close);
  }
}
