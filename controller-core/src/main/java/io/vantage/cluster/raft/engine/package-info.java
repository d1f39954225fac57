/**
 * Atomix's Raft engine as Vantage runs it: {@link io.vantage.cluster.raft.engine.RaftReplica} and
 * the workarounds for the engine's defects, which {@code docs/workarounds.md} lists with their
 * tests.
 */
package io.vantage.cluster.raft.engine;
