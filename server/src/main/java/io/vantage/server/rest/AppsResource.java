package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.javalin.http.Context;
import io.vantage.network.Receipt;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.AppOnReplica;
import io.vantage.server.apps.BadAppException;
import io.vantage.server.apps.DesiredApp;
import io.vantage.server.apps.StoredSettings;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The apps of the cluster and their status on each replica. */
@Description("Apps and their status on each replica.")
record AppsResource(AppControl apps) {
  private static final Duration STATUS_DEADLINE = Duration.ofSeconds(5);
  private static final Duration COMMIT_DEADLINE = Duration.ofSeconds(60);
  private static final String LATE = "not done by the deadline; the change may still happen";
  private static final String JAR_TYPE = "application/java-archive";
  private static final String ONE = "apps/{app}";
  private static final String APP = "Name of an app.";

  AppsResource(ApiContext backend) {
    this(backend.apps());
  }

  private enum Wanted {
    RUNNING,
    STOPPED
  }

  @Description("The requested state of an app.")
  @Sent(examples = "{\"state\": \"running\"}")
  private record AppStateSent(@Description("The requested state.") Wanted state) {}

  @Description("The installed app and the position of the commit.")
  private record InstalledAnswer(
      @JsonUnwrapped Json.ReceiptAnswer commit,
      @Description("Name of the app.") String name,
      @Description("Version from the jar's manifest.") String version,
      @Description("SHA-256 of the jar.") String sha256) {}

  @Description("An app.")
  private record AppAnswer(
      @Description("Name of the app.") String name,
      @Description("The requested state.") Wanted wanted,
      @Description("Number of the latest request to start or stop it.") long attempt,
      @Description(
              "Requested version; empty for a built-in app, remote for one in another process.")
          String version,
      @Description("SHA-256 of the requested jar; empty for a built-in app.") String sha256,
      @Description("Whether the app is built in.") boolean broughtAlong,
      @Description(
              "Place among the apps that run on this replica: 1 gets a packet first, the next one"
                  + " only if that does not handle it.")
          OptionalInt order,
      @Description("Status by replica name.") Map<String, AppOnReplica> replicas,
      @Description("What keeps the settings of a running app from doing what they say.")
          List<String> warnings) {}

  @Route("GET apps")
  @Description("Lists the apps and their status on each replica")
  Collection<AppAnswer> listApps() {
    Map<String, AppControl.AppsOnReplica> status =
        ApiContext.await(apps.status(), STATUS_DEADLINE, "the other replicas do not answer");
    List<String> inOrder = List.copyOf(apps.statistics().keySet());
    Map<String, DesiredApp> all = new TreeMap<>(apps.list());
    apps.remote.names().forEach(name -> all.putIfAbsent(name, DesiredApp.REMOTE));
    return List.copyOf(
        Maps.transformEntries(
                all,
                (name, app) -> {
                  int place = inOrder.indexOf(name) + 1;
                  return new AppAnswer(
                      name,
                      app.run() ? Wanted.RUNNING : Wanted.STOPPED,
                      app.attempt(),
                      app.version(),
                      app.sha256(),
                      app.isBuiltIn(),
                      place == 0 ? OptionalInt.empty() : OptionalInt.of(place),
                      Maps.transformValues(status, replica -> replica.of(name)),
                      app.run()
                          ? apps.settings(name).map(StoredSettings::warnings).orElse(List.of())
                          : List.of());
                })
            .values());
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "POST apps",
      maxBytes = AppControl.MAX_JAR_BYTES,
      notes =
          "Takes the app's jar, at most 16 MiB. Responds once a majority of the replicas has it.",
      accepts = JAR_TYPE)
  @Description("Installs an app, or replaces the one with the same name")
  InstalledAnswer installApp(Context context) {
    byte[] jar = new Api.Request(context).body(JAR_TYPE);
    try {
      AppControl.Installed done = ApiContext.await(apps.install(jar), COMMIT_DEADLINE, LATE);
      return new InstalledAnswer(
          Json.ReceiptAnswer.of(done.receipt()), done.name(), done.version(), done.sha256());
    } catch (BadAppException e) {
      throw Problem.badRequest("body", String.valueOf(e.getMessage()));
    }
  }

  @Route("GET " + ONE)
  @Description("Returns an app and its status on each replica")
  AppAnswer getApp(@Description(APP) String app) {
    return Problem.find("no app", app, listApps(), AppAnswer::name);
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "DELETE " + ONE,
      notes = "Also deletes its settings, its state, and its flow rules, groups and meters.")
  @Description("Removes an installed app")
  Receipt removeApp(@Description(APP) String app) {
    if (find(app).isBuiltIn()) {
      throw Problem.conflict("app " + app + " is built in and cannot be removed, only stopped");
    }
    return ApiContext.await(apps.remove(app), COMMIT_DEADLINE, LATE);
  }

  private DesiredApp find(String app) {
    if (apps.remote.names().contains(app)) {
      throw Problem.conflict("app " + app + " runs in another process; control it there");
    }
    return Problem.find("no app", app, apps.list().entrySet(), Map.Entry::getKey).getValue();
  }

  @Route("PUT " + ONE + "/state")
  @Description("Starts or stops an app")
  Receipt setStateOfApp(@Description(APP) String app, AppStateSent body) {
    find(app);
    return ApiContext.await(
        apps.setRunning(app, body.state == Wanted.RUNNING), COMMIT_DEADLINE, LATE);
  }

  @Route(value = "GET " + ONE + "/settings", notes = "The app need not be running.")
  @Description("Returns the settings of an app")
  JsonNode getSettingsOfApp(@Description(APP) String app) {
    return settings(app).get();
  }

  private StoredSettings settings(String app) {
    find(app);
    return apps.settings(app)
        .orElseThrow(() -> Problem.notFound("app " + app + " has no settings"));
  }

  @Route(value = "PUT " + ONE + "/settings", notes = "Omitted settings get their defaults.")
  @Description("Replaces the settings of an app")
  Json.CheckedReceiptAnswer putSettingsOfApp(@Description(APP) String app, ObjectNode body) {
    return change(app, settings -> settings.replace(body));
  }

  @Route(value = "POST " + ONE + "/settings", notes = "Omitted settings stay as they are.")
  @Description("Changes some settings of an app")
  Json.CheckedReceiptAnswer changeSettingsOfApp(@Description(APP) String app, ObjectNode body) {
    return change(app, settings -> settings.adjust(body));
  }

  private Json.CheckedReceiptAnswer change(
      String app, Function<StoredSettings, CompletableFuture<Receipt>> change) {
    StoredSettings settings = settings(app);
    try {
      Receipt commit = ApiContext.await(change.apply(settings), COMMIT_DEADLINE, LATE);
      List<String> warnings = new ArrayList<>(settings.warnings());
      if (settings.defaults().isEmpty()) {
        warnings.add(
            "app " + app + " is not running, so the settings are not checked until it starts");
      } else if (!find(app).run()) {
        warnings.add("app " + app + " is stopped; the settings take effect when it starts");
      }
      return Json.CheckedReceiptAnswer.of(commit, warnings);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest("body", String.valueOf(e.getMessage()));
    }
  }
}
