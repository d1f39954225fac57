package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.config.NodeSettings;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A replica that runs on this machine, whoever started it and however. Commands use its cluster by
 * default.
 *
 * @param process its process ID
 * @param data its data directory
 * @param health its health and its cluster, as it reports them
 */
public record RunningReplica(String id, String url, long process, Path data, JsonNode health) {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Returns the URLs where replicas on this machine serve their API, in order of preference. */
  static List<String> urls() {
    return IntStream.rangeClosed(1, LocalCluster.MAX_REPLICAS)
        .mapToObj(number -> "http://127.0.0." + number + ":" + LocalReplica.HTTP_PORT)
        .toList();
  }

  /** Returns all replicas that answer within two seconds. */
  public static List<RunningReplica> here() {
    return at(urls());
  }

  /** Returns the replicas at these URLs; one that listens on several of them appears once. */
  static List<RunningReplica> at(List<String> urls) {
    Map<Path, RunningReplica> found = new LinkedHashMap<>();
    for (String url : urls) {
      try {
        JsonNode answer = ask(url);
        Path data = Path.of(answer.path("data").asText());
        String id = answer.path("replica").asText();
        long process = answer.path("process").asLong();
        found.putIfAbsent(data, new RunningReplica(id, url, process, data, answer));
      } catch (CliException | IOException e) {
        continue; // no server, or another one
      }
    }
    return List.copyOf(found.values());
  }

  /** Of another user's replica, returns only what it tells everyone. */
  private static JsonNode ask(String url) throws IOException {
    try {
      return new ApiClient(List.of(url), PATIENCE).get("cluster");
    } catch (CliException e) {
      if (e.exitCode() == ExitCode.REFUSED
          && ClientCredentials.local(url, "", PATIENCE) instanceof ObjectNode local
          && local.has("process")
          && ApiClient.health(url) instanceof ObjectNode health) {
        return local.setAll(health);
      }
      throw e;
    }
  }

  /** Returns its cluster; empty if 'vantage cluster' did not set it up. */
  public Optional<LocalCluster> cluster() {
    return LocalCluster.containing(data);
  }

  boolean isOf(LocalCluster other) {
    return cluster().equals(Optional.of(other));
  }

  /**
   * Fails if a new replica would take over switches of another cluster on this machine, by
   * listening on the address of a dead member.
   */
  static void requireNoTakeover(NodeSettings newcomer) {
    Set<String> own =
        newcomer.members().stream().map(member -> member.id().name()).collect(Collectors.toSet());
    String bind = newcomer.openflow().bind();
    for (RunningReplica replica : here()) {
      JsonNode members = replica.health().path("replicas");
      boolean sameSwitches =
          newcomer.openflow().port() == LocalReplica.OPENFLOW_PORT
              && (bind.equals("0.0.0.0") || members.findValuesAsText("host").contains(bind));
      List<String> live = members.findValuesAsText("id");
      // Its file may be older than the last change of members.
      boolean isMember = own.size() > 1 && live.contains(newcomer.replica().name());
      boolean sameCluster =
          newcomer.joins()
              || isMember
              || LocalCluster.containing(newcomer.dataDirectory())
                  .filter(replica::isOf)
                  .isPresent();
      if (sameSwitches && !sameCluster && !Set.copyOf(live).equals(own)) {
        throw conflictError(List.of(replica));
      }
    }
  }

  /** Returns the error for a command that would stop this replica but did not start it. */
  CliException notOurs() {
    return CliException.failed(
        "%s (data in %s) was not started by 'vantage cluster'; stop it %s",
        id,
        data,
        PortUserFinder.stopOfService(process)
            .map(stop -> "with " + stop)
            .orElse("where it was started, or with 'kill %d'".formatted(process)));
  }

  /** Fails if there are replicas of another cluster, which would lose its switches to a new one. */
  public static void requireNone(List<RunningReplica> others) {
    if (!others.isEmpty()) {
      throw conflictError(others);
    }
  }

  private static CliException conflictError(List<RunningReplica> others) {
    Map<Path, List<String>> names = new LinkedHashMap<>();
    String how = "'vantage cluster stop'";
    for (RunningReplica each : others) {
      if (each.cluster().isEmpty()) {
        how =
            PortUserFinder.stopOfService(each.process())
                .orElse("Ctrl-C where it was started, or 'kill %d'".formatted(each.process()));
      }
      Path place = each.cluster().map(LocalCluster::directory).orElse(each.data());
      names.computeIfAbsent(place, directory -> new ArrayList<>()).add(each.id());
    }
    return CliException.failed(
        "another cluster is running on this machine and would lose its switches: %s; stop it with"
            + " %s",
        names.entrySet().stream()
            .map(each -> String.join(", ", each.getValue()) + " in " + each.getKey())
            .collect(Collectors.joining("; ")),
        how);
  }
}
