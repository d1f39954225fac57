package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Three replicas as processes, which the tests of this package use one after the other: to start
 * them takes more than most of what the tests do. Each test gets them as if they were new: all
 * alive, with its own apps, and without a trace of another network. For one thread.
 */
final class SharedReplicas {

  /** The app that runs whatever a configuration lists. */
  private static final String FRAGMENTS = "fragments";

  private static Optional<SharedReplicas> shared = Optional.empty();

  private final Scratch files;
  private final ClusterProcesses cluster;

  private SharedReplicas() throws IOException {
    files = Scratch.onDisk("vantage-shared");
    cluster = new ClusterProcesses(files.path(), new LocalClusterPlan(3, 3, List.of(), "text"));
  }

  /** Returns the replicas with these apps, started in this order, and no others. */
  static ClusterProcesses with(List<String> apps) {
    try {
      shared.ifPresent(SharedReplicas::tidy);
    } catch (IllegalStateException e) {
      // What a test has left must not fail the next one.
      System.out.println("the shared replicas are replaced: " + e.getMessage());
      end();
    }
    if (shared.isEmpty()) {
      try {
        shared = Optional.of(new SharedReplicas());
      } catch (IOException e) {
        throw new IllegalStateException("no place for the files of replicas: " + e.getMessage(), e);
      }
    }
    apps.forEach(shared.get()::start);
    return shared.get().cluster;
  }

  /** Stops the replicas, if there are any. */
  static void end() {
    Optional<SharedReplicas> last = shared;
    shared = Optional.empty();
    last.ifPresent(
        replicas -> {
          replicas.cluster.close();
          replicas.files.close();
        });
  }

  private void tidy() {
    for (int replica = 0; replica < cluster.replicas().size(); replica++) {
      if (cluster.replicas().get(replica).process().isEmpty()) {
        cluster.restart(replica);
      }
    }
    ClusterProcesses.await("no intent and no app to be left", TIMEOUT, this::removeIntentsAndApps);
    forgetNetwork(cluster, TIMEOUT);
  }

  /** Asks for what is still to go; returns whether that was nothing. */
  private boolean removeIntentsAndApps() throws IOException {
    JsonNode intents = list(cluster, "intents");
    for (JsonNode intent : intents) {
      cluster.rest().delete(0, "/api/v1/intents/" + intent.path("id").asText());
    }
    boolean none = intents.isEmpty();
    for (JsonNode app : list(cluster, "apps")) {
      String name = app.path("name").asText();
      if (!app.path("builtIn").asBoolean()) {
        cluster.rest().delete(0, path(name));
        none = false;
      } else if (!name.equals(FRAGMENTS) && !isEverywhere(app, "stopped")) {
        if (app.path("desiredState").asText().equals("running")) {
          ask(name, "stopped");
        }
        none = false;
      }
    }
    return none;
  }

  /** With the settings that it has by default, whatever another test has told it. */
  private void start(String app) {
    ClusterProcesses.await(
        app + " to be started",
        TIMEOUT,
        () -> {
          ask(app, "running");
          return true;
        });
    ClusterProcesses.await(
        app + " to run at every replica",
        TIMEOUT,
        () -> isEverywhere(cluster.rest().get(0, path(app)), "running"));
    ClusterProcesses.await(
        app + " to forget its settings",
        TIMEOUT,
        () -> {
          try {
            cluster.rest().put(0, path(app) + "/settings", Map.of());
          } catch (IOException e) {
            if (!e.getMessage().contains("answered 404")) { // it has none
              throw e;
            }
          }
          return true;
        });
  }

  /** Every such request starts an app anew, also one that runs. */
  private void ask(String app, String state) throws IOException {
    cluster.rest().put(0, path(app) + "/state", Map.of("state", state));
  }

  /** Returns whether the latest request has led to this state at all replicas. */
  private static boolean isEverywhere(JsonNode app, String state) {
    for (JsonNode replica : app.path("replicas")) {
      if (!replica.path("state").asText().equals(state)
          || replica.path("attempt").asLong() != app.path("attempt").asLong()) {
        return false;
      }
    }
    return true;
  }

  private static String path(String app) {
    return "/api/v1/apps/" + app;
  }

  /** Has the cluster forget a network that is gone; nothing of it may be left then. */
  static void forgetNetwork(ClusterProcesses cluster, Duration timeout) {
    ClusterProcesses.await(
        "all switches to go",
        timeout,
        () -> {
          for (JsonNode sw : list(cluster, "switches")) {
            if (sw.path("connected").asBoolean()) {
              return false;
            }
          }
          return true;
        });
    ClusterProcesses.await(
        "nothing to be left of the network",
        timeout,
        () -> {
          for (JsonNode sw : list(cluster, "switches")) {
            cluster.rest().delete(0, "/api/v1/switches/" + sw.path("id").asText());
          }
          return list(cluster, "switches").isEmpty()
              && list(cluster, "links").isEmpty()
              && list(cluster, "hosts").isEmpty();
        });
  }

  /** All of one kind, as the first replica knows them. */
  private static JsonNode list(ClusterProcesses cluster, String kind) throws IOException {
    return cluster.rest().get(0, "/api/v1/" + kind).path(kind);
  }
}
