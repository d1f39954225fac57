package io.vantage.seer.placement;

/**
 * The limits that apply to every strategy.
 *
 * @param transfersPerMinute the highest sustained rate of the leader transfers of one partition
 * @param minTimeAsLeaderMillis the minimum time before a leader is transferred again
 * @param staleMillis a replica whose latest observation is older than this counts as silent, and is
 *     not a candidate
 */
public record PlacementSettings(
    int transfersPerMinute, double minTimeAsLeaderMillis, double staleMillis) {}
