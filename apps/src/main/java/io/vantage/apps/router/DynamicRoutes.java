package io.vantage.apps.router;

import com.google.common.hash.Hashing;
import io.vantage.model.IpPrefix;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The stored form of the routes that are added through the API. They are spread over the entries of
 * one map, called shards, so that thousands of routes need only a few commits.
 */
public final class DynamicRoutes {
  /**
   * The maximum number of routes. It leaves room in each shard even for the longest IPv6 addresses.
   */
  public static final int MAX = 50_000;

  private static final int SHARDS = 128;

  private DynamicRoutes() {}

  /** Returns the key of the entry that holds the route for a prefix. */
  public static String shardOf(IpPrefix prefix) {
    return Integer.toString(
        Math.floorMod(
            Hashing.murmur3_32_fixed().hashBytes(prefix.address().getAddress()).asInt()
                + prefix.length(),
            SHARDS));
  }

  public static String encode(Collection<IpRoute> routes) {
    return routes.stream().map(IpRoute::toString).collect(Collectors.joining("\n"));
  }

  public static List<IpRoute> decode(String shard) {
    return shard.lines().map(IpRoute::parse).toList();
  }
}
