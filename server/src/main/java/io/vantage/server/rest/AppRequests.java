package io.vantage.server.rest;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.vantage.northbound.AppRequest;
import io.vantage.server.admin.Await;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.apps.AppControl;
import io.vantage.server.http.HttpExchange;
import io.vantage.server.http.HttpRequest;
import io.vantage.server.remote.RemoteApps;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import tools.jackson.core.JacksonException;

/** Passes REST requests to the apps that serve operations of their own. */
record AppRequests(AppControl apps) {
  static final String PATH = Operation.PREFIX + "apps/{app}/api/<path>";

  void serve(HttpExchange http, byte[] body) {
    String app = http.pathParameters().get("app");
    AppRequest request =
        new AppRequest(
            http.method(),
            http.path().replaceFirst(".*?/apps/[^/]+/api/", ""),
            Map.copyOf(Maps.transformValues(http.query(), values -> Iterables.getLast(values, ""))),
            new String(body, StandardCharsets.UTF_8));
    AppRequest.Response response =
        Await.result(
            apps.serve(app, request)
                .orElseThrow(() ->
                    apps.list().containsKey(app) && apps.list().get(app).run()
                        ? ApiException.unavailable(
                            "app " + app + " has no working copy. 'vantage app list' shows why")
                        : ApiException.notFound("no running app", app, apps.statistics().keySet())),
            RemoteApps.REQUEST_TIMEOUT,
            "app " + app + " does not answer");
    if (response.status() >= 400 && !isObjectOrArray(response.body())) {
      throw new ApiException(response.status(), response.body());
    }
    http.setStatus(response.status());
    http.respond("application/json", response.body().getBytes(StandardCharsets.UTF_8));
  }

  private static boolean isObjectOrArray(String body) {
    try {
      return HttpRequest.STRICT_JSON.readTree(body).isContainer();
    } catch (JacksonException notJson) {
      return false;
    }
  }
}
