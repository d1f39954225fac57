package io.vantage.seer.elector;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/**
 * A request from the elector to the leader of a partition to transfer its leadership.
 *
 * @param electorTerm the term in which the sender leads the system partition. Requests from an
 *     older term are refused.
 * @param limitMillis the longest time for which commands may be held
 */
record TransferRequest(long electorTerm, PartitionId partition, ReplicaId to, long limitMillis) {}
