package io.vantage.devtools.faults;

import io.vantage.cluster.ReplicaId;

/** The software that the replicas of a run execute, with its clients and its own checks. */
interface Workload {
  /**
   * Counts the outcomes of the clients' requests.
   *
   * @param answered the number of acknowledged requests
   * @param failed the number of requests that failed or timed out
   */
  record Requests(int answered, int failed) {}

  /** Makes the clients of a replica send requests until the load ends. */
  void addClients(ReplicaId id);

  /** Injects a fault of a kind that only this workload knows. */
  void inject(Fault fault, FaultInjector replicaFaults);

  /** Waits until the new cluster works, and returns whether it does. */
  boolean start();

  /** Is called when the faults have ended, before the membership has settled. */
  void checkProgressOfMajority();

  /** Checks that the cluster recovers, now that all replicas run and all faults have ended. */
  void checkRecovery();

  Requests requests();
}
