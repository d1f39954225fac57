package io.vantage.devtools.e2e.lan;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.lab.LabNetwork.PingReport;
import io.vantage.testbed.lab.MininetNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A network with the commands of the script that only tests need. */
final class Mininet extends MininetNetwork {
  Mininet(Path scripts, String topology, List<LocalReplica> replicas, String protocols, Path log) {
    super(scripts, topology, replicas, log, "--protocols", protocols);
  }

  /**
   * The pings that were started.
   *
   * @param longestGapMillis longest time between sending two answered pings of a pair
   */
  record Pings(long sent, long received, double longestGapMillis) {}

  /**
   * Pings between every ordered pair of hosts once, for a network that should let nothing through.
   */
  PingReport pingOnce(Duration timeout) {
    double seconds = timeout.toNanos() / 1e9;
    JsonNode answer =
        run(Map.of("cmd", "pingall", "timeout", seconds, "attempts", 1, "deadline", 110));
    return pingReport(answer);
  }

  /** Starts pings between a few pairs of distant hosts, every {@code interval}. */
  void startPings(Duration interval) {
    List<String> hosts = topology().path("hosts").findValuesAsText("name");
    int half = hosts.size() / 2;
    List<List<String>> pairs =
        IntStream.range(0, Math.min(4, half))
            .mapToObj(i -> List.of(hosts.get(i), hosts.get(i + half)))
            .toList();
    // On a busy machine, an answer is late, not lost.
    startPings(pairs, interval, 10);
  }

  /** Starts pings between two hosts, which {@link #stopPings} ends. */
  void startPings(String from, String to, Duration interval) {
    startPings(List.of(List.of(from, to)), interval, 2);
  }

  private void startPings(List<List<String>> pairs, Duration interval, int timeoutSeconds) {
    Map<String, Object> command =
        Map.of(
            "cmd",
            "pingStart",
            "name",
            "lab",
            "pairs",
            pairs,
            "interval",
            interval.toNanos() / 1e9,
            "timeout",
            timeoutSeconds);
    run(command);
  }

  Pings stopPings() {
    JsonNode answer = run(Map.of("cmd", "pingStop", "name", "lab"));
    return new Pings(
        answer.path("sent").asLong(),
        answer.path("received").asLong(),
        answer.path("longestGapMs").asDouble());
  }

  /** Switches, links and hosts by their names in Mininet, as the script tells. */
  JsonNode topology() {
    return run(Map.of("cmd", "topology"));
  }

  /** Takes every link between two nodes down at both ends, or brings it up again. */
  void setLink(String a, String b, boolean up) {
    run(Map.of("cmd", "link", "a", a, "b", b, "up", up));
  }

  /** Pings one host from another {@code count} times; returns the number of answers. */
  int ping(String from, String to, int count) {
    Map<String, Object> command = Map.of("cmd", "ping", "from", from, "to", to, "count", count);
    return run(command).path("received").asInt();
  }
}
