package io.vantage.server.api.apps;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.server.api.Commit;
import io.vantage.server.api.CommitResponse;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Installs, starts, stops and configures apps on all replicas. */
@Description("Apps, their status on each replica, their settings and their logs.")
public interface AppApi {
  int MAX_JAR_BYTES = 16 << 20;
  String APP = "Name of an app.";

  /** The states that an operator can request for an app. */
  enum RunState {
    RUNNING,
    STOPPED
  }

  @Description("The desired state of an app.")
  @RequestBody(examples = "{\"state\": \"running\"}")
  record AppStateRequest(@Description("The desired state.") RunState state) {}

  @Description("The installed app and the position of the commit.")
  record InstallResponse(
      @JsonUnwrapped Commit commit,
      @Description("Name of the app.") String name,
      @Description("Version from the jar's manifest.") String version,
      @Description("SHA-256 of the jar.") String sha256) {}

  @Description("An app.")
  record AppResponse(
      @Description("Name of the app.") String name,
      @Description("What the app does. It may be empty.") String description,
      @Description("The state that was last requested.") RunState desiredState,
      @Description("Number of the latest request to start or stop it.") long attempt,
      @Description(
              "Requested version. It is empty for a built-in app, 'python' for an installed Python app, and 'remote' for an app"
                  + " that runs in its own process, such as a Python app.")
          String version,
      @Description("SHA-256 of the requested jar, or empty for a built-in app.") String sha256,
      @Description("Whether the requested version has not yet worked on any replica.")
          boolean onTrial,
      @Description("Whether a good version before the requested one is stored.")
          boolean canRollBack,
      @Description("Why the last upgrade was refused, or empty.") String refusal,
      @Description("Whether the app is built in.") boolean builtIn,
      @Description(
              "Position among the apps that run on this replica. If several apps would forward a packet, the first one wins.")
          Optional<Integer> order,
      @Description("Status by replica name.") Map<String, AppOnReplica> replicas,
      @Description("Why the settings of a running app may not work as intended.")
          List<String> warnings) {}

  @Description("A part of an app's log.")
  record AppLogResponse(
      @Description("Messages by replica name, oldest first. An unreachable replica has none.")
          Map<String, List<AppLogMessage>> replicas,
      @Description("Pass this value as the parameter 'after' to get the following messages.")
          String next) {}

  @Route("GET apps")
  @Description("Lists the apps and their status on each replica")
  List<AppResponse> listApps();

  @Route("GET apps/{app}")
  @Description("Returns an app and its status on each replica")
  AppResponse getApp(@Description(APP) String app);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "POST apps",
      installsCode = true,
      consumes = "application/java-archive",
      maxBytes = MAX_JAR_BYTES,
      notes =
          "Takes the app's jar, at most 16 MiB. Responds once a majority of the replicas has it. The version is then on trial. If it fails to start, the last good version returns.")
  @Description("Installs an app, or replaces the one with the same name")
  InstallResponse installApp(@Body byte[] jar);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(value = "POST apps/{app}/rollback", notes = "A second rollback undoes the first.")
  @Description("Returns an installed app to its previous version")
  InstallResponse rollBackApp(@Description(APP) String app);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "DELETE apps/{app}",
      notes = "Also deletes its settings, its state, and its flow rules, groups and meters.")
  @Description("Removes an installed app")
  Commit removeApp(@Description(APP) String app);

  @Route("PUT apps/{app}/state")
  @Description("Starts or stops an app")
  CommitResponse setStateOfApp(@Description(APP) String app, @Body AppStateRequest state);

  @Route(value = "GET apps/{app}/settings", notes = "The app need not be running.")
  @Description("Returns the settings of an app")
  JsonNode getSettingsOfApp(@Description(APP) String app);

  @Route(value = "PUT apps/{app}/settings", notes = "Omitted settings get their defaults.")
  @Description("Replaces the settings of an app")
  CommitResponse putSettingsOfApp(@Description(APP) String app, @Body ObjectNode settings);

  @Route(value = "POST apps/{app}/settings", notes = "Omitted settings stay as they are.")
  @Description("Changes some settings of an app")
  CommitResponse changeSettingsOfApp(@Description(APP) String app, @Body ObjectNode settings);

  @Route(
      value = "GET apps/{app}/log",
      waits = true,
      notes =
          "The latest messages and stack traces, also of earlier versions. Each replica keeps"
              + " about 2,000 lines of each app. Repeat the request with the"
              + " parameter 'after' until the response has no messages.")
  @Description("Returns the log of an installed app")
  AppLogResponse getLogOfApp(
      @Description(APP) String app,
      @Description("The value of 'next' in the previous response.") Optional<String> after);
}
