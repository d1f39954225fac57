/**
 * Implements the interfaces of {@code io.vantage.cluster} with Atomix's Raft engine. There is one
 * Raft group per partition. Proposals ({@link io.vantage.cluster.raft.ProposalQueue}) and
 * leadership transfers ({@link io.vantage.cluster.raft.LeadershipTransfer}) use our own code.
 *
 * <p>The subpackage {@code engine} embeds the engine and works around its defects, and {@code
 * storage} handles its files. No other code in Vantage depends on Atomix.
 *
 * <p>Each partition has three threads, which interact only through tasks and volatile fields:
 *
 * <pre>{@code
 * callers ---> Raft thread ---> apply thread        partition thread
 *              batches, log,    state machine       deadlines, listeners, and
 *              roles                                a remote leader's responses
 * }</pre>
 */
package io.vantage.cluster.raft;
