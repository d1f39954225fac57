/**
 * Implements the interfaces of {@code io.vantage.cluster} with Atomix's Raft engine. There is one
 * Raft group per partition. Proposals ({@link io.vantage.cluster.raft.ProposalQueues}) and
 * leadership transfers ({@link io.vantage.cluster.raft.LeadershipTransfer}) use our own code.
 *
 * <p>The subpackage {@code engine} embeds the engine and works around its defects, and {@code
 * storage} handles its files. No other code in Vantage depends on Atomix.
 *
 * <p>Each partition has three threads, which interact only through tasks and volatile fields:
 *
 * <pre>{@code
 * callers ---> partition thread ---> Raft thread ---> apply thread
 *              queues, waiting       log, roles       state machine
 *              callers, listeners    (the engine's)
 * }</pre>
 */
package io.vantage.cluster.raft;
