package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;

/** The name of a partition: {@code system}, or {@code p1}, {@code p2} and so on. */
@PublicApi
public record PartitionId(String name) implements Comparable<PartitionId> {
  /**
   * The partition for the state of the whole cluster, such as the configuration and the partition
   * of each switch.
   */
  public static final PartitionId SYSTEM = new PartitionId("system");

  public PartitionId {
    NameRule.check("partition", name);
  }

  /** Returns the data partition with the given number, counted from 1. */
  public static PartitionId data(int number) {
    checkArgument(number >= 1, "data partitions are counted from 1, not %s", number);
    return new PartitionId("p" + number);
  }

  /** Returns the number of a data partition, or 0 for any other name. */
  public int number() {
    return name.matches("p[1-9]\\d{0,8}") ? Integer.parseInt(name.substring(1)) : 0;
  }

  public boolean isSystem() {
    return equals(SYSTEM);
  }

  /** Orders {@code system} first, then {@code p1 .. p9, p10 ..} by number. */
  @Override
  public int compareTo(PartitionId other) {
    if (isSystem() || other.isSystem()) {
      return Boolean.compare(!isSystem(), !other.isSystem());
    }
    int byLength = Integer.compare(name.length(), other.name.length());
    return byLength != 0 ? byLength : name.compareTo(other.name);
  }

  /** Written out, because the generated method is slow until the optimising compiler has run. */
  @Override
  public boolean equals(Object other) {
    return other instanceof PartitionId id && name.equals(id.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
