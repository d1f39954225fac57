package io.vantage.seer.elector;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/**
 * A request from the elector (the leader of the system partition) to the leader of a partition to
 * transfer its leadership.
 *
 * @param electorTerm the term in which the sender leads the system partition. Requests from an
 *     older term are refused.
 * @param limitMillis the timeout of the transfer. New commands wait while it is in progress
 */
record TransferRequest(long electorTerm, PartitionId partition, ReplicaId to, long limitMillis) {}
