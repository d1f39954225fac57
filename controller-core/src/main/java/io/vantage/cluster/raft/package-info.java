/**
 * Implements the interfaces of {@code io.vantage.cluster} with Atomix's Raft engine. There is one
 * Raft group per partition. Proposals ({@link io.vantage.cluster.raft.ProposalQueue}) and
 * leadership transfers ({@link io.vantage.cluster.raft.atomix.LeadershipTransfer}) use our own
 * code.
 *
 * <p>The subpackage {@code atomix} embeds the engine, and holds all workarounds for its defects.
 * The classes here use only the threads of Atomix, and no other code in Vantage depends on it.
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
