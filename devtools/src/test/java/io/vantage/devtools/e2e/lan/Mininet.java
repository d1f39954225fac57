package io.vantage.devtools.e2e.lan;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.lab.MininetNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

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

  /** Starts pings between two hosts, which {@link #stopPings} ends. */
  void startPings(String from, String to, Duration interval) {
    List<List<String>> pairs = List.of(List.of(from, to));
    run(
        Map.of(
            "cmd",
            "pingStart",
            "name",
            "lab",
            "pairs",
            pairs,
            "interval",
            interval.toNanos() / 1e9));
  }

  Pings stopPings() {
    JsonNode answer = run(Map.of("cmd", "pingStop", "name", "lab"));
    return new Pings(
        answer.path("sent").asLong(),
        answer.path("received").asLong(),
        answer.path("longestGapMs").asDouble());
  }

  /** Switches, links and hosts by their names in Mininet, as the script reports them. */
  JsonNode topology() {
    return run(Map.of("cmd", "topology"));
  }

  /** Takes every link between two nodes down at both ends, or brings it up again. */
  void setLink(String a, String b, boolean up) {
    run(Map.of("cmd", "link", "a", a, "b", b, "up", up));
  }

  /** Pings one host from another {@code count} times; returns the number of answers. */
  int ping(String from, String to, int count) {
    Map<String, Object> command =
        Map.of(
            "cmd",
            "ping",
            "from",
            from,
            "to",
            to,
            "count",
            count,
            "timeout",
            PING_TIMEOUT.toSeconds());
    return run(command).path("received").asInt();
  }
}
