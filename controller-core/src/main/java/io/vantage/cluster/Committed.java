package io.vantage.cluster;

/**
 * The receipt for a committed update. A majority has stored the update, so the cluster will never
 * lose it.
 *
 * @param index the log index of the update. Pass it to {@link PartitionLog#awaitApplied} on any
 *     replica to read your own write
 * @param result return value of {@link StateMachine#apply}
 */
public record Committed(PartitionId partition, long index, byte[] result) {}
