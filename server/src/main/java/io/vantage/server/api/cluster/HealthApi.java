package io.vantage.server.api.cluster;

import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;

/** Reports whether a replica is ready. Load balancers and scripts call this without a token. */
@Description("The health of this replica.")
public interface HealthApi {
  @Description("Health of a replica. The status is 503 if it is not ready.")
  record HealthResponse(
      @Description("Whether the replica can do its work.") boolean ready,
      ReplicaId replica,
      @Description("Why it is not ready.") List<String> reasons,
      @Description("Risks that do not affect readiness.") List<String> warnings) {}

  @RequiresRole(Role.ANYONE)
  @Route(
      value = "GET /health",
      statuses = {200, 503},
      replicated = false)
  @Description("Returns whether this replica is ready")
  HealthResponse getHealth();

  @RequiresRole(Role.ANYONE)
  @Route(
      value = "GET health",
      statuses = {200, 503},
      replicated = false)
  @Description("Returns the same as /health")
  default HealthResponse getHealthOfApi() {
    return getHealth();
  }
}
