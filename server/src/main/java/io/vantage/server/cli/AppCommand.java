package io.vantage.server.cli;

import static io.vantage.server.cli.ApiClient.encoded;
import static io.vantage.server.cli.JsonText.STATE;
import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vantage.server.apps.AppControl;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes apps. */
@Command(
    description = {
      "Creates, installs, starts, stops, configures and removes apps, on all replicas at once.",
      "'vantage apps' lists them."
    },
    subcommands = {AppNewCommand.class, AppDevCommand.class})
final class AppCommand {
  private static final String APP = "Name of the app, as listed by 'vantage apps'.";
  private static final String FAILURE =
      """
       has failed {failures} times, last during {lastFailure/during} at {lastFailure/when}:
        {lastFailure/error}
      [  at {lastFailure/place}
      ][Stack trace in the log: {lastFailure/log}
      ]""";

  /** How much longer than others a request may take: as long as an installation. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Time between two requests for the log of an app. */
  static final Duration LOG_PERIOD = Duration.ofMillis(250);

  /** Characters before a mistake that an error shows. */
  private static final int SHOWN = 30;

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  /** Options of a command that changes an app, and waits until all replicas have applied that. */
  static final class Change {
    @Mixin RequestOptions api;

    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        description =
            "How long to wait for all replicas to apply the change (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 30;

    /** Starts or stops an app and waits until all replicas have done so. */
    void setState(String app, String state) {
      api.request("PUT", path(app) + "/state", object().put("state", state), PATIENCE);
      print(await(app, status -> status.path("state").asText().equals(state), state));
    }

    /** An app as the API shows it, and the same in a line. */
    record Outcome(JsonNode app, String text) {}

    void print(Outcome outcome) {
      api.print(outcome.app, outcome.text);
    }

    /** Sends a jar to the cluster and returns the response. */
    JsonNode send(Path jar) {
      return api.request("POST", "apps", "application/java-archive", read(jar), PATIENCE);
    }

    /** Waits until all replicas run the jar of this response. */
    Outcome awaitInstalled(JsonNode sent) {
      JsonNode sha256 = sent.path("sha256");
      return await(
          sent.path("name").asText(),
          status ->
              status.path("state").asText().equals("running")
                  && status.path("sha256").equals(sha256),
          "running " + sent.path("version").asText());
    }

    /**
     * Waits until an app has the requested state on every replica that answers. Fails at once if a
     * replica reports that it cannot get there.
     */
    private Outcome await(String app, Predicate<JsonNode> reached, String what) {
      String error = app + " is not " + what + " on all replicas: ";
      JsonNode answer =
          api.await(path(app), timeoutSeconds, now -> missing(now, reached, error), error::concat);
      String replicas =
          answer
              .path("replicas")
              .propertyStream()
              .map(each -> each.getKey() + (isSilent(each.getValue()) ? " (not responding)" : ""))
              .collect(joining(", "));
      return new Outcome(answer, app + " " + what + " on " + replicas);
    }

    private static boolean isSilent(JsonNode status) {
      return status.path("state").asText().equals("unknown");
    }

    private static Optional<String> missing(
        JsonNode app, Predicate<JsonNode> reached, String error) {
      List<String> missing = new ArrayList<>();
      boolean failed = false;
      for (Map.Entry<String, JsonNode> each : app.path("replicas").properties()) {
        JsonNode status = each.getValue();
        boolean settled = status.path("attempt").equals(app.path("attempt"));
        if (!isSilent(status) && !(settled && reached.test(status))) {
          missing.add(each.getKey() + " " + fill(STATE, status));
          failed |= settled && status.path("state").asText().matches("failed|suspended");
        }
      }
      if (failed) {
        throw new CliException(ExitCode.FAILED, error + String.join("; ", missing));
      }
      return missing.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", missing));
    }
  }

  static String path(String app) {
    return "apps/" + encoded(app);
  }

  @Command(
      description = {
        "Installs an app from its jar on all replicas and starts it.",
        "Replicas that join or restart later install it too. An installed app of the same name is"
            + " replaced while traffic keeps flowing."
      })
  static void install(
      @Mixin Change change,
      @Parameters(
              paramLabel = "JAR",
              description = "Jar of the app, for example target/my-app-1.0.jar.")
          Path jar) {
    change.print(change.awaitInstalled(change.send(jar)));
  }

  @Command(
      description = {
        "Prints what an installed app has logged since its last start, on all replicas.",
        "Includes stack traces. With --json, prints one object per message."
      })
  static void log(
      @Mixin RequestOptions api,
      @Parameters(paramLabel = "APP", description = APP) String app,
      @Option(names = "--follow", description = "Goes on printing new messages until Ctrl-C.")
          boolean follow)
      throws InterruptedException {
    AppLogPrinter log = new AppLogPrinter(api, app);
    log.printNew();
    while (follow && !api.out().checkError()) {
      Thread.sleep(LOG_PERIOD.toMillis());
      log.printNew();
    }
  }

  private static byte[] read(Path jar) {
    try {
      if (Files.size(jar) > AppControl.MAX_JAR_BYTES) {
        throw CliException.usage(
            "%s has %d MiB, but a jar may have at most %d",
            jar, Files.size(jar) >> 20, AppControl.MAX_JAR_BYTES >> 20);
      }
      return Files.readAllBytes(jar);
    } catch (NoSuchFileException e) {
      throw new CliException(ExitCode.USAGE, jar + " does not exist", e);
    } catch (IOException e) {
      throw new CliException(ExitCode.USAGE, "cannot read " + jar + ": " + e.getMessage(), e);
    }
  }

  @Command(
      description = {
        "Stops an app on all replicas and removes it.",
        "Also deletes its settings, flow rules, groups and meters."
      })
  static void remove(
      @Mixin Change change, @Parameters(paramLabel = "APP", description = APP) String app) {
    JsonNode answer = change.api.request("DELETE", path(app), object(), PATIENCE);
    change.api.print(answer, "app " + app + " removed");
  }

  @Command(
      description = {
        "Shows the settings of an app, or changes some of them without restarting it.",
        "The app need not be running. Settings that do not fit the network cause a warning, and are refused if they can only do harm.",
        "Example: vantage app settings my-app priority=20 'hosts=[\"10.0.0.1\"]'"
      })
  static void settings(
      @Mixin RequestOptions api,
      @Parameters(index = "0", paramLabel = "APP", description = APP) String app,
      @Parameters(
              index = "1..*",
              paramLabel = "KEY=VALUE",
              description = "Setting to change. VALUE is JSON, or a string without quotes.")
          List<String> changes) {
    String path = path(app) + "/settings";
    if (changes != null) {
      ObjectNode changed = JSON.createObjectNode();
      changes.forEach(change -> apply(change, changed));
      api.warn(api.request("POST", path, changed));
    }
    JsonNode settings = api.get(path);
    api.print(settings, settings.toPrettyString());
  }

  private static void apply(String change, ObjectNode to) {
    int equals = change.indexOf('=');
    if (equals < 1) {
      throw new CliException(ExitCode.USAGE, "'" + change + "' must be KEY=VALUE");
    }
    String value = change.substring(equals + 1);
    JsonNode parsed = new TextNode(value);
    try {
      parsed = value.isBlank() ? parsed : JSON.readTree(value);
    } catch (JsonProcessingException e) {
      if (value.strip().matches("(?s)[\\[{\"].*")) { // else it is a string without quotes
        int at = (int) Math.max(0, Math.min(value.length(), e.getLocation().getCharOffset()));
        String before = value.substring(Math.max(0, at - SHOWN), at);
        throw new CliException(
            ExitCode.USAGE,
            "%s: invalid JSON after '%s'; write a list as '%s=[\"a\", \"b\"]', with both kinds of quotes"
                .formatted(change.substring(0, equals), before, change.substring(0, equals)),
            e);
      }
    }
    to.set(change.substring(0, equals), parsed);
  }

  @Command(description = "Starts an app on all replicas, even if it has failed or was suspended.")
  static void start(
      @Mixin Change change, @Parameters(paramLabel = "APP", description = APP) String app) {
    change.setState(app, "running");
  }

  @Command(description = "Stops an app on all replicas; it stays installed.")
  static void stop(
      @Mixin Change change,
      @Parameters(paramLabel = "APP", description = APP) String app,
      @Option(
              names = "--clear",
              description =
                  "Also deletes its flow rules, groups and meters, even if it is stopped already.")
          boolean clear) {
    change.setState(app, "stopped");
    RequestOptions api = change.api;
    String owned = "?owner=" + encoded(app);
    if (clear) {
      // Rules first, because they refer to groups and meters.
      api.request("DELETE", "flows" + owned, object(), PATIENCE);
      for (String kind : List.of("groups", "meters")) {
        for (JsonNode each : api.get(kind + owned).path(kind)) {
          if (!each.path("state").asText().equals("PENDING_REMOVE")) {
            api.request("DELETE", fill("switches/{dpid}/" + kind + "/{id}", each), object());
          }
        }
      }
    } else if (!api.json && api.get("flows" + owned + "&limit=1").path("total").asInt() > 0) {
      api.out().println("its flow rules remain on the switches; --clear deletes them");
    }
  }

  /** Prints the apps: replicas where an app is in the same state share a row. */
  static void print(JsonNode answer, PrintWriter out) {
    Table table =
        new Table(
            "APP", "ORDER", "VERSION", "REPLICA", "STATE", "PACKETS", "FAILURES", "LATE", "REASON");
    StringBuilder warnings = new StringBuilder();
    StringBuilder failures = new StringBuilder();
    for (JsonNode app : answer.path("apps")) {
      String name = app.path("name").asText();
      app.path("warnings")
          .forEach(each -> warnings.append("warning: %s: %s%n".formatted(name, each.asText())));
      Map<List<String>, String> replicas = new LinkedHashMap<>();
      for (Map.Entry<String, JsonNode> each : app.path("replicas").properties()) {
        JsonNode status = each.getValue();
        List<String> cells =
            List.of(
                fill("{order}", app),
                app.path("broughtAlong").asBoolean()
                    ? "-"
                    : (app.path("sha256").asText().isEmpty() ? app : status)
                        .path("version")
                        .asText(),
                status.path("state").asText(),
                status.path("packets").asText("0"),
                status.path("failures").asText("0"),
                status.path("late").asText("0"),
                status.path("reason").asText());
        replicas.merge(cells, each.getKey(), (one, more) -> one + "," + more);
        if (status.path("lastFailure").isObject()) {
          failures.append("%n%s on %s%s".formatted(name, each.getKey(), fill(FAILURE, status)));
        }
      }
      replicas.forEach(
          (cells, names) -> {
            List<String> row = new ArrayList<>(cells);
            row.add(0, name);
            row.add(3, names);
            table.row(row.toArray());
          });
    }
    table.print(out);
    out.print(warnings.isEmpty() ? "" : System.lineSeparator() + warnings);
    out.print(failures);
    out.flush();
  }
}
