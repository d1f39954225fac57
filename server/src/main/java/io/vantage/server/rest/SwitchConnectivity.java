package io.vantage.server.rest;

import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Optional;

/**
 * The replicas through which a switch can be reached, whichever is its master.
 *
 * @param connected replicas that the switch is connected to
 * @param lost dead replicas that the switch was connected to when they last reported
 * @param lender the replica whose connection the master uses, if it has none of its own
 * @param twin the alarm, if another switch has the same datapath ID
 */
public record SwitchConnectivity(
    List<ReplicaId> connected,
    List<ReplicaId> lost,
    Optional<ReplicaId> lender,
    Optional<String> twin) {
  /** Returns whether all replicas that the switch was connected to are dead. */
  public boolean isLost() {
    return connected.isEmpty() && !lost.isEmpty();
  }
}
