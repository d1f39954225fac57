package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;

/**
 * A decision to move a switch to another partition.
 *
 * @param reason one sentence for users
 */
@PublicApi
public record Reassignment(DatapathId dpid, PartitionId to, String reason) {}
