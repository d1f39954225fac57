package io.vantage.seer.placement;

/**
 * The limits that apply to every strategy.
 *
 * @param transfersPerMinute the maximum number of leader transfers in the whole cluster in any
 *     minute
 * @param minTimeAsLeaderMillis the minimum time before a leader is transferred again
 * @param staleMillis a replica whose latest observation is older than this counts as silent, and is
 *     not a candidate
 */
public record PlacementSettings(
    int transfersPerMinute, double minTimeAsLeaderMillis, double staleMillis) {}
