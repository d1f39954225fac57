package io.vantage.network;

import io.vantage.cluster.PartitionId;
import java.util.List;

/**
 * What one batch of commands, or one snapshot, has changed in a partition.
 *
 * @param index the log index of the batch, or the last one in the snapshot
 * @param before the {@linkplain NetworkView#image image} without these changes
 */
public record AppliedBatch(
    PartitionId partition, long index, NetworkView before, List<NetworkEvent> events) {}
