/**
 * The log, the snapshots and the vote of a Raft replica on disk, safe from crashes, power failures
 * and disks that fail or are full.
 */
package io.vantage.cluster.raft.storage;
