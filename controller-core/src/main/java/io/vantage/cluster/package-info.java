/**
 * Defines the cluster as the rest of Vantage sees it: replicas, partitions, leaders, a replicated
 * log per partition, and messages between replicas. This package contains only interfaces, values
 * and settings. The implementation is in {@code cluster.raft}.
 */
package io.vantage.cluster;
