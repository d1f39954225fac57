package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The number of data partitions in a cluster.
 *
 * @param initial the number that the cluster was created with, which never changes
 * @param current the number including added partitions, which never decreases
 */
public record PartitionCount(int initial, int current) {
  public static final int MAX = 1000;

  public PartitionCount {
    checkArgument(
        0 <= initial && initial <= current && current <= MAX,
        "invalid number of partitions: %s",
        current);
  }

  /** Returns the count of a cluster to which no partition has been added. */
  public static PartitionCount of(int initial) {
    return new PartitionCount(initial, initial);
  }

  /** Returns the data partitions, in order. */
  public List<PartitionId> ids() {
    return IntStream.rangeClosed(1, current).mapToObj(PartitionId::data).toList();
  }

  /** Returns the partition that would be added next. */
  public PartitionId next() {
    return PartitionId.data(current + 1);
  }
}
