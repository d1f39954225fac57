package io.vantage.path;

import io.vantage.annotation.PublicApi;

/**
 * What makes a path the best one. Each link has a cost, and the best path has the lowest sum of
 * costs.
 */
@PublicApi
public enum Metric {
  /** Each link costs the same. */
  HOPS,
  /** A link costs its measured latency. */
  LATENCY,
  /**
   * The cost of a link is inversely proportional to its capacity minus its load. So one link with
   * 10 Mbit/s left costs as much as ten with 100 Mbit/s.
   */
  FREE_CAPACITY,
  /** A link costs the weight that a user has set, or 1. */
  WEIGHT
}
