package io.vantage.server.cli.cluster;

import io.vantage.server.ReplicaServer;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.Scratch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A single-replica cluster that runs briefly in this process, for example to read its API. */
public final class SingleReplica implements AutoCloseable {
  public final ReplicaServer server;
  private final Scratch scratch;

  private SingleReplica(ReplicaServer server, Scratch scratch) {
    this.server = server;
    this.scratch = scratch;
  }

  /**
   * Starts a replica on free ports, in a temporary directory.
   *
   * @throws CompletionException if it is not ready within 30 s
   */
  public static SingleReplica start(List<String> apps) throws IOException {
    Scratch scratch = Scratch.inMemory("vantage-lone");
    ReplicaSettings settings =
        settings(
            scratch.path(),
            Map.of(
                "openflow.port", "0",
                "http.port", "0",
                "credentials", "credentials",
                "apps", apps,
                "logging.level", "error",
                "logging.directory", "."));
    LoggingSetup.apply(settings.replica(), settings.logging(), false);
    SingleReplica replica = new SingleReplica(new ReplicaServer(settings), scratch);
    try {
      replica.server.start();
      replica.server.ready().orTimeout(30, TimeUnit.SECONDS).join();
      return replica;
    } catch (RuntimeException e) {
      replica.close();
      throw e;
    }
  }

  /**
   * Starts a replica with the default apps, calls {@code action} with it, and then stops and
   * deletes the replica.
   */
  public static <T> T runWith(Function<ReplicaServer, T> action) throws IOException {
    try (SingleReplica replica = start(LocalCluster.DEFAULT_APPS)) {
      return action.apply(replica.server);
    }
  }

  @Override
  public void close() {
    server.close();
    scratch.close();
  }

  /**
   * Returns the settings of a single replica. The Raft timers are short, because there are no other
   * replicas to wait for.
   *
   * @param directory the directory for the replica's data
   * @param overrides further settings, with keys such as {@code http.port}
   */
  static ReplicaSettings settings(Path directory, Map<String, ?> overrides) {
    Map<String, Object> values = new HashMap<>(overrides);
    values.put("members", List.of(Map.of("id", "r1", "host", "127.0.0.1", "port", freePort())));
    values.put("cluster.election-timeout", "50ms");
    values.put("cluster.heartbeat", "15ms");
    values.put("openflow.await-restore", "false");
    return SettingsReader.read(values, directory);
  }

  /** Returns a port of the loopback address that is free right now. */
  public static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException("there is no free port: " + e.getMessage(), e);
    }
  }
}
