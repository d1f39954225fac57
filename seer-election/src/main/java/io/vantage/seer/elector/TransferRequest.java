package io.vantage.seer.elector;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/**
 * A request from the elector to the leader of a partition to transfer its leadership.
 *
 * @param electorTerm term in which the sender leads the system partition; requests from an elector
 *     that has been replaced are refused
 * @param limitMillis longest time for which commands may be held
 */
record TransferRequest(long electorTerm, PartitionId partition, ReplicaId to, long limitMillis) {}
