package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import java.util.List;
import java.util.function.IntPredicate;

/** A group (OpenFlow 1.3, section 5.6). Not supported by OpenFlow 1.0. */
@PublicApi
public record Group(DatapathId dpid, int id, Type type, List<Bucket> buckets, String owner) {
  /** Identifies a group in the network. */
  public record Key(DatapathId dpid, int id) {}

  public Group withOwner(String other) {
    return new Group(dpid, id, type, buckets, other);
  }

  public Key key() {
    return new Key(dpid, id);
  }

  public Group {
    buckets = List.copyOf(buckets);
  }

  /**
   * Returns the buckets that a frame takes, according to the group's type.
   *
   * @param flowHash a hash of the frame's addresses and ports, which picks the bucket of a {@code
   *     SELECT} group
   */
  public List<Bucket> bucketsFor(int flowHash, IntPredicate isLive) {
    return switch (type) {
      case ALL, INDIRECT -> buckets;
      case SELECT -> byWeight(selectable(isLive), flowHash);
      case FAST_FAILOVER ->
          buckets.stream().filter(each -> isLive.test(each.watchPort)).limit(1).toList();
    };
  }

  /** Returns the buckets of a {@code SELECT} group without those that watch a dead port. */
  public List<Bucket> selectable(IntPredicate isLive) {
    return buckets.stream()
        .filter(each -> each.watchPort == PortNumbers.ANY || isLive.test(each.watchPort))
        .toList();
  }

  private static List<Bucket> byWeight(List<Bucket> buckets, int hash) {
    int remainingWeight =
        Math.floorMod(hash, Math.max(1, buckets.stream().mapToInt(Bucket::weight).sum()));
    for (Bucket bucket : buckets) {
      remainingWeight -= bucket.weight;
      if (remainingWeight < 0) {
        return List.of(bucket);
      }
    }
    return List.of();
  }

  /** How the switch selects buckets. The constants are in the order of their OpenFlow numbers. */
  public enum Type {
    ALL,
    SELECT,
    INDIRECT,
    FAST_FAILOVER
  }

  /**
   * A bucket of a group, with its actions.
   *
   * @param weight the share of packets in a {@code SELECT} group, and 0 in other groups
   * @param watchPort the port that must be live for the bucket to be used, or {@link
   *     PortNumbers#ANY}
   */
  public record Bucket(int weight, int watchPort, List<Action> actions) {
    public Bucket {
      actions = List.copyOf(actions);
    }
  }
}
