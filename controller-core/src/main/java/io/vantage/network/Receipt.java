package io.vantage.network;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;

/**
 * The position of a committed command in its partition's log.
 *
 * @param index the commit index in {@code partition}, for {@link Network#await}
 * @param value the new value if the command changed a counter, and otherwise 0
 */
@PublicApi
public record Receipt(PartitionId partition, long index, long value) {
  public Receipt(PartitionId partition, long index) {
    this(partition, index, 0);
  }
}
