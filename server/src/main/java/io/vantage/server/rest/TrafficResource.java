package io.vantage.server.rest;

import io.vantage.apps.traffic.TrafficEngineering;
import io.vantage.northbound.AppRequest;
import io.vantage.server.admin.Await;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.apps.TrafficApi;
import io.vantage.server.api.apps.TrafficApi.LargeFlowResponse;
import io.vantage.server.apps.AppControl;
import io.vantage.server.remote.RemoteApps;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;

/** Serves the large flows, which the app or a subclass of it lists. */
record TrafficResource(AppControl apps) implements TrafficApi {
  @Override
  public List<LargeFlowResponse> listLargeFlows() {
    return apps.running(TrafficEngineering.class).stream()
        .flatMap(name -> flowsOf(name).stream())
        .toList();
  }

  private List<LargeFlowResponse> flowsOf(String name) {
    return apps.serve(name, new AppRequest("GET", "large-flows", Map.of(), ""))
        .map(answer ->
            parse(
                name,
                Await.result(
                    answer, RemoteApps.REQUEST_TIMEOUT, "app " + name + " does not answer")))
        .orElse(List.of());
  }

  private static List<LargeFlowResponse> parse(String app, AppRequest.Response response) {
    try {
      return Json.MAPPER.readerForListOf(LargeFlowResponse.class).readValue(response.body());
    } catch (JacksonException e) {
      throw new ApiException(
          409, "app " + app + " lists no large flows. It says: " + response.body());
    }
  }
}
