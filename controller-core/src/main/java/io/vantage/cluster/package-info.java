/**
 * The cluster as the rest of Vantage sees it: replicas, partitions, leaders, a replicated log per
 * partition and messages between replicas. Contains only ports and settings; {@code cluster.raft}
 * implements them.
 */
package io.vantage.cluster;
