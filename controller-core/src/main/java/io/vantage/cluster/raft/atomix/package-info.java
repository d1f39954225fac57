/**
 * Embeds Atomix's Raft engine. It contains {@link io.vantage.cluster.raft.atomix.RaftReplica} and
 * the workarounds for the engine's defects. {@code docs/development/workarounds.md} lists the
 * workarounds and their tests.
 */
package io.vantage.cluster.raft.atomix;
