package io.vantage.server.api.cluster;

import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Route;

/** Exposes the metrics of a replica in the text format of Prometheus. */
@Description("Metrics for Prometheus.")
public interface MetricsApi {
  @Route(
      value = "GET /metrics",
      produces = "text/plain",
      replicated = false,
      monitorsOutages = true)
  @Description("Returns the metrics of this replica for Prometheus")
  RawResponse getMetrics();
}
