package io.vantage.server.cli.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.server.api.Json;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppLogResponse;
import io.vantage.server.api.apps.AppLogMessage;
import io.vantage.server.cli.base.ApiOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints the log of an app, and continues where it left off. Not thread-safe. */
final class AppLogPrinter {
  static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());

  /** Limits one call, so that an app that logs without pause cannot hold up the caller. */
  private static final int MAX_REQUESTS = 200;

  /** A message, and the replicas that have logged it. */
  private record Line(String when, String level, String message, List<String> replicas) {
    Instant time() {
      return Instant.parse(when);
    }
  }

  private final ApiOptions api;
  private final String app;
  private Optional<String> next = Optional.empty();

  AppLogPrinter(ApiOptions api, String app) {
    this.api = api;
    this.app = app;
  }

  /** Prints the messages since the last call. */
  void printNew() {
    for (int i = 0; i < MAX_REQUESTS; i++) {
      AppLogResponse part = api.of(AppApi.class).getLogOfApp(app, next);
      next = Optional.of(part.next());
      List<Line> lines = merge(part.replicas());
      if (lines.isEmpty()) {
        return;
      }
      lines.forEach(
          line -> api.out().println(api.json ? new String(Json.write(line), UTF_8) : format(line)));
    }
  }

  /** Sorts the messages by time. A message that several replicas have logged appears once. */
  private static List<Line> merge(Map<String, List<AppLogMessage>> byReplica) {
    Map<List<?>, Line> lines = new LinkedHashMap<>();
    byReplica.forEach((replica, entries) -> {
      Multiset<String> occurrences = HashMultiset.create();
      for (AppLogMessage entry : entries) {
        List<?> key = List.of(entry.message(), occurrences.add(entry.message(), 1));
        lines
            .computeIfAbsent(
                key,
                first -> new Line(entry.when(), entry.level(), entry.message(), new ArrayList<>()))
            .replicas
            .add(replica);
      }
    });
    return lines.values().stream().sorted(Comparator.comparing(Line::time)).toList();
  }

  private static String format(Line line) {
    return "%s %s %-5s %s"
        .formatted(
            TIME.format(line.time()), String.join(",", line.replicas), line.level, line.message);
  }
}
