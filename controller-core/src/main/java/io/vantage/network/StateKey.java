package io.vantage.network;

import io.vantage.cluster.PartitionId;

/**
 * The key of an entry in an app's replicated state.
 *
 * @param collection {@code map.<name>} for an entry of a map, or {@code counter} for a counter
 */
public record StateKey(String app, String collection, String key) implements Comparable<StateKey> {
  /** The app name for entries and rules that the controller itself owns. */
  public static final String CORE = "core";

  /** The collection that holds the counters of an app. */
  public static final String COUNTERS = "counter";

  /** Maximum length of each part of a key. */
  public static final int MAX_LENGTH = 256;

  /**
   * Checks the lengths.
   *
   * @throws IllegalArgumentException if a part is longer than {@link #MAX_LENGTH}
   */
  public StateKey {
    check("app", app);
    check("collection", collection);
    check("key", key);
  }

  /** Returns the collection that holds a map of an app. */
  public static String ofMap(String map) {
    return "map." + map;
  }

  private static void check(String partName, String text) {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          partName + " of an entry has " + text.length() + " characters. At most " + MAX_LENGTH);
    }
  }

  /**
   * Returns this key's partition, given the number of partitions. The function must never change,
   * because stored entries depend on it.
   */
  public PartitionId partitionAmong(int count) {
    int hash = (app + '\n' + collection + '\n' + key).hashCode();
    return PartitionId.data(1 + Math.floorMod(hash ^ (hash >>> 16), count));
  }

  @Override
  public int compareTo(StateKey other) {
    int order = app.compareTo(other.app);
    order = order != 0 ? order : collection.compareTo(other.collection);
    return order != 0 ? order : key.compareTo(other.key);
  }
}
