package io.vantage.server.rest;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.apps.AppLog;
import io.vantage.server.apps.AppLog.LogEntry;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The logs of installed apps, collected from all replicas. */
@Description("What installed apps have logged.")
record LogsResource(ApiContext backend) {
  private static final String SUBJECT = "rest/app-log";
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private record LogQuery(String app, long after) {}

  private record LogPart(List<LogEntry> entries) {}

  @Description("A part of an app's log.")
  private record LogAnswer(
      @Description("Messages by replica name, oldest first; none from one that does not answer.")
          Map<String, List<LogEntry>> replicas,
      @Description("The value of after that continues the log.") String next) {}

  LogsResource(ApiContext backend) {
    this.backend = backend;
    backend.cluster().messaging().handle(SUBJECT, (from, message) -> here(message));
  }

  private static CompletableFuture<byte[]> here(byte[] message) {
    LogQuery query = Json.read(message, LogQuery.class);
    return CompletableFuture.completedFuture(
        Json.write(new LogPart(AppLog.read(query.app, query.after))));
  }

  @Route(
      value = "GET apps/{app}/log",
      waits = true,
      notes =
          "Messages and stack traces since the app was last started. Each replica keeps the latest"
              + " 2,000 of all apps. Repeat the request with after until no more come.")
  @Description("Returns the log of an installed app")
  LogAnswer getLogOfApp(
      @Description("Name of an app.") String app,
      @Description("The value of next in the previous response.") Optional<String> after) {
    Problem.find(
        "no app",
        app,
        Sets.union(backend.apps().list().keySet(), backend.apps().remote.names()),
        name -> name);
    Map<String, Long> positions = after.map(LogsResource::positions).orElseGet(TreeMap::new);
    Map<String, CompletableFuture<List<LogEntry>>> asked = new TreeMap<>();
    for (ReplicaId id : backend.cluster().ids()) {
      positions.putIfAbsent(id.name(), 0L);
      asked.put(id.name(), ask(id, new LogQuery(app, positions.get(id.name()))));
    }
    Map<String, List<LogEntry>> entries = new TreeMap<>();
    asked.forEach((replica, answer) -> entries.put(replica, answer.join()));
    entries.forEach((replica, all) -> all.forEach(each -> positions.put(replica, each.number())));
    return new LogAnswer(entries, Joiner.on(',').withKeyValueSeparator(':').join(positions));
  }

  private CompletableFuture<List<LogEntry>> ask(ReplicaId replica, LogQuery query) {
    return backend
        .cluster()
        .messaging()
        .request(replica, SUBJECT, Json.write(query), PATIENCE)
        .thenApply(answer -> Json.read(answer, LogPart.class).entries)
        .exceptionally(silent -> List.of());
  }

  private static Map<String, Long> positions(String text) {
    try {
      return new TreeMap<>(
          Maps.transformValues(
              Splitter.on(',').withKeyValueSeparator(':').split(text), Long::valueOf));
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest("after", "must be the value of next in a response, like r1:17");
    }
  }
}
