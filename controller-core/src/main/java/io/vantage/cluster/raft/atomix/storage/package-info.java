/**
 * Stores the log, the snapshots and the vote of a Raft replica, and protects them against crashes,
 * power failures, and disks that fail or are full.
 */
package io.vantage.cluster.raft.atomix.storage;
