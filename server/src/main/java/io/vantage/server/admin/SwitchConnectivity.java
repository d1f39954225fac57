package io.vantage.server.admin;

import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Optional;

/**
 * Says through which replicas a switch can be reached, whichever of them is its master.
 *
 * @param connected the replicas that the switch is connected to
 * @param lost the dead replicas that the switch was connected to when they last reported
 * @param relay the replica whose connection the master uses, if it has none of its own
 * @param duplicate the alarm, if another switch has the same datapath ID
 * @param isUnresponsive whether the switch answers on none of its connections
 */
public record SwitchConnectivity(
    List<ReplicaId> connected,
    List<ReplicaId> lost,
    Optional<ReplicaId> relay,
    Optional<String> duplicate,
    boolean isUnresponsive) {}
