/**
 * A cluster without Raft, for tests of the code that is built on the replicated logs. {@link
 * io.vantage.cluster.fake.FakeCluster} is its entry point.
 */
package io.vantage.cluster.fake;
