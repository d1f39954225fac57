package io.vantage.cluster.raft;

import io.vantage.cluster.contract.StateComparisonContract;
import io.vantage.simulator.junit.InVirtualTime;

/** Runs the contract with Atomix. */
@InVirtualTime
class StateComparisonTest extends StateComparisonContract {

  StateComparisonTest() {
    super(LocalCluster::new);
  }
}
