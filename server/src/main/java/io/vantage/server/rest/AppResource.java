package io.vantage.server.rest;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.vantage.apps.acl.Acl;
import io.vantage.network.Receipt;
import io.vantage.northbound.AppResponse;
import io.vantage.server.admin.AppLogs;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.SettingNames;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.CommitResponse;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.Secrets;
import io.vantage.server.apps.StoredSettings;
import io.vantage.server.apps.supervisor.BadAppException;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves the operations on apps, for one request. */
record AppResource(
    AppControl apps, AppLogs logs, SwitchAccess access, SettingNames names, Secrets secrets)
    implements AppApi {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public List<AppResponse> listApps() {
    Map<String, AppControl.AppsOnReplica> status =
        Await.result(apps.status(), STATUS_TIMEOUT, "the other replicas do not answer");
    List<String> inOrder = List.copyOf(apps.statistics().keySet());
    List<AppResponse> responses = new ArrayList<>();
    localAndRemote()
        .forEach((name, app) ->
            responses.add(
                new AppResponse(
                    name,
                    apps.description(name),
                    app.run() ? RunState.RUNNING : RunState.STOPPED,
                    app.attempt(),
                    app.release().version(),
                    app.release().sha256(),
                    app.isOnTrial(),
                    !app.earlier().isEmpty(),
                    app.refusal(),
                    app.isBuiltIn(),
                    Optional.of(inOrder.indexOf(name) + 1).filter(position -> position > 0),
                    Maps.transformValues(
                        status,
                        replica ->
                            app.equals(DesiredApp.REMOTE) && hasCrashed(name)
                                ? AppOnReplica.missing(AppOnReplica.State.FAILED, "it has crashed")
                                : replica.of(name)),
                    app.run()
                        ? apps.settings(name).map(this::visibleWarnings).orElse(List.of())
                        : List.of())));
    return responses;
  }

  /** A warning may quote any value of the settings. */
  private List<String> visibleWarnings(StoredSettings settings) {
    List<String> warnings = settings.warnings();
    return warnings.isEmpty() || !secrets.areAmong(settings.app(), settings.get())
        ? warnings
        : List.of("the settings have a problem, which only an operator can see");
  }

  private Map<String, DesiredApp> localAndRemote() {
    Map<String, DesiredApp> all = new TreeMap<>(apps.list());
    Sets.union(apps.remote.names(), apps.crashed())
        .forEach(name -> all.putIfAbsent(name, DesiredApp.REMOTE));
    return all;
  }

  @Override
  public AppResponse getApp(String app) {
    return ApiException.find("no app", app, listApps(), AppResponse::name);
  }

  @Override
  public InstallResponse installApp(byte[] jar) {
    try {
      return toResponse(await(apps.install(jar)));
    } catch (BadAppException e) {
      throw ApiException.badRequest("body", String.valueOf(e.getMessage()));
    }
  }

  @Override
  public InstallResponse rollBackApp(String app) {
    findLocal(app);
    return toResponse(await(apps.rollBack(app)));
  }

  private static InstallResponse toResponse(AppControl.Installed app) {
    return new InstallResponse(
        Commit.of(app.receipt()), app.name(), app.release().version(), app.release().sha256());
  }

  @Override
  public Commit removeApp(String app) {
    if (findLocal(app).isBuiltIn()) {
      throw ApiException.conflict(
          "app " + app + " is built in and cannot be removed, only stopped");
    }
    return Commit.of(await(apps.remove(app)));
  }

  @Override
  public CommitResponse setStateOfApp(String app, AppStateRequest request) {
    if (request.state() == RunState.STOPPED && hasCrashed(app)) {
      return new CommitResponse(Commit.of(await(apps.clearCrashed(app))), List.of());
    }
    findLocal(app);
    Commit commit = Commit.of(await(apps.setRunning(app, request.state() == RunState.RUNNING)));
    return new CommitResponse(commit, access.withWarningIfNotInForce(List.of()));
  }

  @Override
  public JsonNode getSettingsOfApp(String app) {
    return secrets.hide(app, settingsOf(app).get());
  }

  @Override
  public CommitResponse putSettingsOfApp(String app, ObjectNode settings) {
    return changeSettings(app, stored -> stored.replace(resolveNames(app, settings)));
  }

  @Override
  public CommitResponse changeSettingsOfApp(String app, ObjectNode settings) {
    return changeSettings(app, stored -> stored.adjust(resolveNames(app, settings)));
  }

  private ObjectNode resolveNames(String app, ObjectNode settings) {
    return find(app).isBuiltIn() ? names.resolve(settings) : settings;
  }

  private CommitResponse changeSettings(
      String app, Function<StoredSettings, CompletableFuture<Receipt>> change) {
    StoredSettings settings = settingsOf(app);
    try {
      Commit commit = Commit.of(await(change.apply(settings)));
      List<String> warnings = new ArrayList<>(settings.warnings());
      if (settings.defaults().isEmpty() && settings.remoteDefaults().isEmpty()) {
        warnings.add(
            "app " + app + " is not running, so the settings are not checked until it starts");
      } else if (!find(app).run()) {
        warnings.add("app " + app + " is stopped. The settings take effect when it starts");
      } else {
        return new CommitResponse(commit, access.withWarningIfNotInForce(warnings));
      }
      return new CommitResponse(commit, warnings);
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("body", String.valueOf(e.getMessage()));
    }
  }

  @Override
  public AppLogResponse getLogOfApp(String app, Optional<String> after) {
    ApiException.find("no app", app, localAndRemote().keySet(), name -> name);
    return logs.read(app, after);
  }

  private DesiredApp findLocal(String app) {
    if (find(app).equals(DesiredApp.REMOTE)) {
      throw ApiException.conflict("app " + app + " runs in another process. Control it there");
    }
    return find(app);
  }

  private boolean hasCrashed(String app) {
    return apps.crashed().contains(app);
  }

  private DesiredApp find(String app) {
    if (app.equals("firewall") && !localAndRemote().containsKey(app)) {
      throw ApiException.notFound("no app firewall. The built-in firewall is called " + Acl.NAME);
    }
    return ApiException.find("no app", app, localAndRemote().entrySet(), Map.Entry::getKey)
        .getValue();
  }

  private StoredSettings settingsOf(String app) {
    find(app);
    return apps.settings(app)
        .orElseThrow(() -> ApiException.notFound("app " + app + " has no settings"));
  }

  private static <T> T await(CompletableFuture<T> change) {
    return Await.result(
        change, CHANGE_TIMEOUT, "not done by the deadline. The change may still happen");
  }
}
