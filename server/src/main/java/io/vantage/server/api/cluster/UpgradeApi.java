package io.vantage.server.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.Commit;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Controls a rolling upgrade, which ends when the cluster's feature level rises. */
@Description("Rolling upgrades.")
public interface UpgradeApi {
  @Description("The feature level of the cluster, and what keeps it from rising.")
  record UpgradeResponse(
      @Description("Feature level of the cluster.") int level,
      @Description("Highest level that this replica supports.") int supported,
      @Description(
              "Whether the upgrade is held, so that the level rises only with 'POST"
                  + " upgrade/finish'.")
          boolean held,
      @Description("Why the level cannot rise yet.") Optional<String> obstacle,
      List<SupportedLevel> replicas) {}

  @Description("The highest feature level that a replica supports.")
  record SupportedLevel(
      ReplicaId id,
      @JsonInclude @Description("Null if the replica is unreachable.")
          Optional<Integer> supported) {}

  @Route(value = "GET upgrade", diagnostic = true)
  @Description("Returns the feature level of the cluster and of each replica")
  UpgradeResponse getUpgrade();

  @RequiresRole(Role.ADMINISTRATOR)
  @Route("PUT upgrade/hold")
  @Description("Keeps the feature level from rising by itself")
  Commit holdUpgrade();

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(value = "POST upgrade/finish", notes = "After this, no replica can be rolled back.")
  @Description("Raises the feature level to the highest that this replica supports")
  UpgradeResponse finishUpgrade(
      @Description("Whether to continue although replicas are unreachable.") @Default("false")
          boolean force);
}
