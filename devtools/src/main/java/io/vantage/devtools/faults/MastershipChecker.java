package io.vantage.devtools.faults;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.model.DatapathId;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.server.Controller;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks that a switch never accepts a change from a former master that a newer leader has
 * replaced.
 *
 * <p>Only the master may change the switch, and no replica may become master after a newer leader
 * has. The checker ignores generation IDs, because they are the mechanism under test.
 */
final class MastershipChecker implements FaultySwitch.Witness {
  /** The state of a replica at the time when it requested the master role. */
  private record Claim(ReplicaId replica, Leadership leadership, Map<PartitionId, Long> applied) {
    /**
     * Returns whether the other claim is newer. Terms cannot be compared if the switch has moved to
     * another partition. The other claim is then newer if its replica had applied more of the old
     * partition's log, because that log contains the move.
     */
    boolean isDeposedBy(Claim other) {
      PartitionId partition = leadership.partition();
      if (!partition.equals(other.leadership.partition())) {
        return applied.get(partition) < other.applied.getOrDefault(partition, 0L);
      }
      long newer = other.leadership.term() - leadership.term();
      return newer > 0 || (newer == 0 && !replica.equals(other.replica));
    }
  }

  private final DatapathId dpid;
  private final Function<SwitchListener, Controller> replicas;
  private final Consumer<String> violations;
  private Optional<Claim> master = Optional.empty();

  MastershipChecker(
      DatapathId dpid, Function<SwitchListener, Controller> replicas, Consumer<String> violations) {
    this.dpid = dpid;
    this.replicas = replicas;
    this.violations = violations;
  }

  /** Forgets the master, because a switch that has restarted does not know it any more. */
  void forget() {
    master = Optional.empty();
  }

  @Override
  public Runnable claims(SwitchListener replica) {
    Cluster cluster = replicas.apply(replica).cluster();
    PartitionId partition =
        replicas.apply(replica).network().view().partitionOf(dpid).orElseThrow();
    Claim claim =
        new Claim(
            cluster.local(),
            cluster.partition(partition).leadership(),
            Map.copyOf(Maps.transformValues(cluster.partitions(), PartitionLog::appliedIndex)));
    return () -> {
      if (!claim.leadership.isLedBy(claim.replica)
          || master.filter(claim::isDeposedBy).isPresent()) {
        violations.accept("switch %s takes %s as master after %s".formatted(dpid, claim, master));
      }
      master = Optional.of(claim);
    };
  }

  @Override
  public void changes(SwitchListener replica, Role role, SwitchMessage change) {
    // Any replica may install the base rules on a switch that it does not know yet.
    boolean isBaseRule =
        change instanceof FlowMod mod
            && mod.command() == FlowMod.Command.ADD
            && mod.rule().owner().equals(BaseRules.OWNER);
    if (role != Role.MASTER && !isBaseRule) {
      violations.accept(
          "switch %s accepts a change from %s, which is not its master: %s"
              .formatted(dpid, replicas.apply(replica).cluster().local(), change));
    }
  }
}
