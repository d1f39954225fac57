package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How many data partitions a cluster has.
 *
 * @param first those that it began with; never changes
 * @param now these and the added ones; never shrinks
 */
public record PartitionCount(int first, int now) {
  public static final int MAX = 1000;

  public PartitionCount {
    checkArgument(0 <= first && first <= now && now <= MAX, "no count of partitions: %s", now);
  }

  /** Returns the count of a cluster to which nothing was added. */
  public static PartitionCount of(int first) {
    return new PartitionCount(first, first);
  }

  /** Returns the data partitions, in order. */
  public List<PartitionId> ids() {
    return IntStream.rangeClosed(1, now).mapToObj(PartitionId::data).toList();
  }

  /** Returns the partition that would be added next. */
  public PartitionId next() {
    return PartitionId.data(now + 1);
  }
}
