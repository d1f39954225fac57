package io.vantage.seer.placement;

import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Set;

/**
 * The settings of {@link VantageStrategy}.
 *
 * @param marginMillis the minimum gain per request for a transfer
 * @param marginShare the minimum gain as a share of the current response time
 * @param sites groups of replicas that can fail together. A replica in no group is a site by
 *     itself.
 * @param spreadMillis how much response time per request may be given up to spread the leaders over
 *     the sites. The value applies to a transfer to a site that has two leaders fewer than the
 *     current one. It doubles for three leaders fewer, and so on.
 * @param tailMillis the bound on the 99th percentile of the response time, or infinity for none
 */
public record VantageSettings(
    double marginMillis,
    double marginShare,
    List<Set<ReplicaId>> sites,
    double spreadMillis,
    double tailMillis) {}
