package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints the log of an app, and continues where it left off. Not thread-safe. */
final class AppLogPrinter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());

  /** More than replicas keep; an app that logs without pause must not hold up the caller. */
  private static final int MAX_REQUESTS = 200;

  private final RequestOptions api;
  private final String app;
  private Optional<String> next = Optional.empty();

  AppLogPrinter(RequestOptions api, String app) {
    this.api = api;
    this.app = app;
  }

  String app() {
    return app;
  }

  /** Prints the messages since the last call. */
  void printNew() {
    for (int i = 0; i < MAX_REQUESTS; i++) {
      JsonNode part =
          api.get(ApiClient.query(AppCommand.path(app) + "/log", Map.of("after", next)));
      next = Optional.of(part.path("next").asText());
      List<ObjectNode> messages = merged(part.path("replicas"));
      if (messages.isEmpty()) {
        return;
      }
      messages.forEach(each -> api.out().println(api.json ? each.toString() : line(each)));
    }
  }

  /** Returns the messages in order of time; one that several replicas have logged comes once. */
  private static List<ObjectNode> merged(JsonNode replicas) {
    Map<List<?>, ObjectNode> all = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> replica : replicas.properties()) {
      Multiset<JsonNode> seen = HashMultiset.create();
      for (JsonNode entry : replica.getValue()) {
        JsonNode message = entry.path("message");
        all.computeIfAbsent(
                List.of(message, seen.add(message, 1)),
                key -> ((ObjectNode) entry).without("number"))
            .withArrayProperty("replicas")
            .add(replica.getKey());
      }
    }
    return all.values().stream().sorted(Comparator.comparing(AppLogPrinter::when)).toList();
  }

  private static Instant when(JsonNode entry) {
    return Instant.parse(entry.path("when").asText());
  }

  private static String line(JsonNode entry) {
    List<String> replicas = entry.path("replicas").valueStream().map(JsonNode::asText).toList();
    return "%s %s %-5s %s"
        .formatted(
            TIME.format(when(entry)),
            String.join(",", replicas),
            entry.path("level").asText(),
            entry.path("message").asText());
  }
}
